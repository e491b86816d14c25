import { sleep } from '../../../base/clock.ts';
import { resolvePath } from '../files.ts';
import { NetworkError } from '../network.ts';
import type { HttpResponse } from '../http.ts';
import type { Process, Executable } from '../process.ts';
import { parseOptions } from './options.ts';

interface Address {
  readonly host: string;
  readonly port: number;
  readonly path: string;
  readonly isSecure: boolean;
}

const redirectsMax = 10;

function parseAddress(text: string): Address | undefined {
  const [whole, scheme = 'http', host = '', port, path = '/'] =
    /^(?:(https?):\/\/)?([^/:?]+|\[[^\]]+\])(?::(\d+))?([/?].*)?$/.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const isSecure = scheme === 'https';
  return {
    host,
    port: Number(port ?? (isSecure ? 443 : 80)),
    path: path.startsWith('/') ? path : `/${path}`,
    isSecure,
  };
}

interface Wanted {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs: number;
}

/** Asks for a page. An address on which nobody answers takes the whole time that the program waits. */
async function fetchPage(process: Process, { host, port, path }: Address, wanted: Wanted): Promise<HttpResponse> {
  const { network, clock, killed } = process.system;
  const { timeoutMs, ...request } = wanted;
  try {
    return await network.request(host, port, { ...request, path, headers: { host, ...request.headers } });
  } catch (err) {
    if (err instanceof NetworkError && err.code === 'timeout') await sleep(clock, timeoutMs, { signal: killed });
    throw err;
  }
}

const reasons: Readonly<Record<number, string>> = {
  200: 'OK',
  301: 'Moved Permanently',
  302: 'Found',
  403: 'Forbidden',
  404: 'Not Found',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
};

const lastPart = (path: string): string => path.replace(/\?.*/, '').split('/').at(-1) || 'index.html';

const wget: Executable = async (process) => {
  const { has, value, rest } = parseOptions(process.argv.slice(1), [
    'O',
    'T',
    't',
    'header',
    'post-data',
    'timeout',
    'tries',
  ]);
  const address = parseAddress(rest[0] ?? '');
  if (address === undefined) {
    process.err(`wget: bad address '${rest[0] ?? ''}'\n`);
    return 1;
  }
  const { host, port, path } = address;
  const say = (text: string): void => {
    if (!has('q')) process.err(text);
  };
  try {
    const found = await process.system.network.resolve(host);
    if (found === undefined) throw new NetworkError('unknown host');
    say(`Connecting to ${host} (${found.addresses[0] ?? ''}:${port})\n`);
    const seconds = Number(value('T', 'timeout') ?? 900);
    const body = value('post-data');
    const answer = await fetchPage(process, address, {
      method: body === undefined ? 'GET' : 'POST',
      headers: { 'user-agent': 'Wget' },
      ...(body !== undefined && { body }),
      timeoutMs: seconds * 1000,
    });
    if (answer.status >= 400) {
      process.err(`wget: server returned error: HTTP/1.1 ${answer.status} ${reasons[answer.status] ?? ''}\n`);
      return 1;
    }
    if (has('spider')) {
      say('remote file exists\n');
      return 0;
    }
    const target = value('O') ?? lastPart(path);
    if (target === '-') process.out(answer.body);
    else if (target !== '/dev/null') process.system.files.write(resolvePath(process.cwd, target), answer.body);
    if (target !== '-') say(`saving to '${target}'\n'${target}' saved\n`);
    return 0;
  } catch (err) {
    if (!(err instanceof NetworkError)) throw err;
    const text = {
      'unknown host': `bad address '${host}'`,
      refused: `can't connect to remote host (${await addressOf(process, host)}): Connection refused`,
      timeout: 'download timed out',
    };
    process.err(`wget: ${text[err.code]}\n`);
    return 1;
  }
};

const addressOf = async ({ system }: Process, host: string): Promise<string> =>
  (await system.network.resolve(host))?.addresses[0] ?? host;

const curlOptions = [
  'o',
  'X',
  'H',
  'd',
  'm',
  'w',
  'u',
  'A',
  'max-time',
  'connect-timeout',
  'data',
  'header',
  'request',
  'retry',
  'output',
  'write-out',
];

const curl: Executable = async (process) => {
  const options = parseOptions(process.argv.slice(1), curlOptions);
  const { has, value, rest } = options;
  let address = parseAddress(rest[0] ?? '');
  if (address === undefined) {
    process.err(
      rest.length === 0
        ? 'curl: (2) no URL specified\n'
        : 'curl: (3) URL rejected: Malformed input to a URL function\n',
    );
    return rest.length === 0 ? 2 : 3;
  }
  const isSilent = has('s', 'silent') && !has('S', 'show-error');
  const fail = (code: number, text: string): number => {
    if (!isSilent) process.err(`curl: (${code}) ${text}\n`);
    return code;
  };
  const body = value('d', 'data');
  const headers = [...options.all('H'), ...options.all('header')].map((line) => line.split(/:\s*/));
  const wanted: Wanted = {
    method: value('X', 'request') ?? (has('I', 'head') ? 'HEAD' : body === undefined ? 'GET' : 'POST'),
    headers: {
      'user-agent': 'curl/8.14.1',
      ...Object.fromEntries(headers.map(([name = '', text = '']) => [name.toLowerCase(), text])),
    },
    ...(body !== undefined && { body }),
    timeoutMs: Number(value('m', 'max-time', 'connect-timeout') ?? 135) * 1000,
  };
  try {
    let answer = await fetchPage(process, address, wanted);
    for (
      let hops = 0;
      has('L', 'location') && answer.headers?.['location'] !== undefined && hops < redirectsMax;
      hops++
    ) {
      address =
        parseAddress(new URL(answer.headers['location'], `http://${address.host}:${address.port}`).href) ?? address;
      answer = await fetchPage(process, address, wanted);
    }
    if (has('f', 'fail') && answer.status >= 400) return fail(22, `The requested URL returned error: ${answer.status}`);
    const lines = {
      'content-type': answer.type ?? 'text/html',
      'content-length': String(answer.body.length),
      ...answer.headers,
    };
    const head = `HTTP/1.1 ${answer.status} ${reasons[answer.status] ?? ''}\n${Object.entries(lines)
      .map(([name, text]) => `${name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase())}: ${text}\n`)
      .join('')}\n`;
    const text = `${has('i', 'I', 'include', 'head') ? head : ''}${has('I', 'head') ? '' : answer.body}`;
    const target = value('o', 'output');
    if (target === undefined) process.out(text);
    else if (target !== '/dev/null') process.system.files.write(resolvePath(process.cwd, target), text);
    const format = value('w', 'write-out');
    if (format !== undefined)
      process.out(format.replace(/%\{(?:http_code|response_code)\}/g, String(answer.status)).replaceAll('\\n', '\n'));
    return 0;
  } catch (err) {
    if (!(err instanceof NetworkError)) throw err;
    const { host, port } = address;
    if (err.code === 'unknown host') return fail(6, `Could not resolve host: ${host}`);
    if (err.code === 'refused')
      return fail(7, `Failed to connect to ${host} port ${port} after 0 ms: Could not connect to server`);
    return fail(28, `Connection timed out after ${wanted.timeoutMs} milliseconds`);
  }
};

const nslookup: Executable = async ({ argv, out, system: { network } }) => {
  const name = argv.slice(1).find((word) => !word.startsWith('-')) ?? '';
  out(`Server:\t\t${network.nameServer}\nAddress:\t${network.nameServer}:53\n\n`);
  const found = await network.resolve(name);
  if (found === undefined) {
    out(`** server can't find ${name}: NXDOMAIN\n\n`);
    return 1;
  }
  for (const address of found.addresses) out(`Name:\t${found.name}\nAddress: ${address}\n`);
  out('\n');
  return 0;
};

const nc: Executable = async (process) => {
  const {
    has,
    value,
    rest: [host = '', port = ''],
  } = parseOptions(process.argv.slice(1), ['w', 'p']);
  const { network, clock, killed } = process.system;
  try {
    await network.connect(host, Number(port));
    if (has('v')) process.err(`${host} (${await addressOf(process, host)}:${port}) open\n`);
    return 0;
  } catch (err) {
    if (!(err instanceof NetworkError)) throw err;
    if (err.code === 'timeout') await sleep(clock, Number(value('w') ?? 135) * 1000, { signal: killed });
    const text = { 'unknown host': 'bad address', refused: 'Connection refused', timeout: 'timed out' }[err.code];
    if (!has('z') || has('v')) process.err(`nc: ${host}:${port}: ${text}\n`);
    return 1;
  }
};

/** Commands that ask other pods, Services and the name server. */
export const networkCommands: Readonly<Record<string, Executable>> = { wget, curl, nslookup, nc };
