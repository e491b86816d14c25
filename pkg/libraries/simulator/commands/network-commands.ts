import { sleep } from '../../../base/clock.ts';
import { resolvePath } from '../files.ts';
import type { SimulatedRequest, SimulatedResponse } from '../http.ts';
import { NetworkError } from '../network.ts';
import { CommandError } from '../command-error.ts';
import type { Executable, Process } from '../process.ts';
import { readFile } from './input.ts';
import { type Options, getopt } from './options.ts';

interface Url {
  readonly host: string;
  readonly port: number;
  readonly path: string;
}

interface Request extends Omit<SimulatedRequest, 'from' | 'path'> {
  readonly timeoutMs: number;
}

const redirectsMax = 10;
/** Linux gives up on a TCP connection after about this time. */
const connectTimeoutSeconds = 135;

const reasonPhrases: Readonly<Record<number, string>> = {
  200: 'OK',
  201: 'Created',
  301: 'Moved Permanently',
  302: 'Found',
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
};

function parseUrl(text: string): Url | undefined {
  const [, scheme, host, port, path = '/'] =
    /^(?:(https?):\/\/)?([^/:?]+|\[[^\]]+\])(?::(\d*))?([/?].*)?$/.exec(text) ?? [];
  if (host === undefined) return undefined;
  return { host, port: Number(port || (scheme === 'https' ? 443 : 80)), path: path.replace(/^\?/, '/?') };
}

/** Sends a request. If the packets are dropped, it waits for the timeout before it rejects. */
async function send({ system }: Process, { host, port, path }: Url, { timeoutMs, ...request }: Request) {
  try {
    return await system.network.request(host, port, { ...request, path, headers: { host, ...request.headers } });
  } catch (err) {
    if (err instanceof NetworkError && err.code === 'timeout')
      await sleep(system.clock, timeoutMs, { signal: system.killed });
    throw err;
  }
}

const statusLine = ({ status }: SimulatedResponse): string => `HTTP/1.1 ${status} ${reasonPhrases[status] ?? ''}`;

const headerLines = (headers: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(headers).map(([name, value]) => `${name.replace(/\b[a-z]/g, (char) => char.toUpperCase())}: ${value}`);

function responseHead(response: SimulatedResponse): readonly string[] {
  const { type = 'text/html', body, headers } = response;
  const length = String(Buffer.byteLength(body));
  return [statusLine(response), ...headerLines({ 'content-type': type, 'content-length': length, ...headers })];
}

const parseHeaders = (lines: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    lines.map((line) => line.split(/:\s*(.*)/s)).map(([name = '', value = '']) => [name.toLowerCase(), value]),
  );

const remoteName = ({ path }: Url): string => path.replace(/\?.*/, '').split('/').at(-1) || 'index.html';

function save({ out, cwd, system }: Process, target: string, text: string): void {
  if (target === '-') out(text);
  else if (target !== '/dev/null') system.files.write(resolvePath(cwd, target), text);
}

const addressOf = async ({ system }: Process, host: string): Promise<string> =>
  (await system.network.resolve(host))?.addresses[0] ?? host;

const wgetOptions = `O|output-document: q|quiet S|server-response T|timeout: t|tries: U|user-agent: header: post-data:
  spider no-check-certificate no-verbose`;

const wget: Executable = async (process) => {
  const { has, value, values, number, operands } = getopt(process.argv, wgetOptions);
  const url = parseUrl(operands[0] ?? '');
  if (url === undefined) throw new CommandError(`bad address '${operands[0] ?? ''}'`);
  const { host, port } = url;
  const progress = (text: string): void => void (has('q') || process.err(text));
  const body = value('post-data');
  try {
    if ((await process.system.network.resolve(host)) === undefined) throw new NetworkError('unknown host');
    progress(`Connecting to ${host} (${await addressOf(process, host)}:${port})\n`);
    const response = await send(process, url, {
      method: body === undefined ? 'GET' : 'POST',
      headers: { 'user-agent': value('U') ?? 'Wget', ...parseHeaders(values('header')) },
      ...(body !== undefined && { body }),
      timeoutMs: number('T', connectTimeoutSeconds) * 1000,
    });
    if (has('S')) for (const line of responseHead(response)) process.err(`  ${line}\n`);
    if (response.status >= 400) throw new CommandError(`server returned error: ${statusLine(response)}`);
    const target = value('O') ?? remoteName(url);
    if (has('spider')) progress('remote file exists\n');
    else save(process, target, response.body);
    if (target !== '-' && !has('spider')) progress(`saving to '${target}'\n'${target}' saved\n`);
    return 0;
  } catch (err) {
    if (!(err instanceof NetworkError)) throw err;
    const messages = {
      'unknown host': `bad address '${host}'`,
      refused: `can't connect to remote host (${await addressOf(process, host)}): Connection refused`,
      timeout: 'download timed out',
    };
    throw new CommandError(messages[err.code]);
  }
};

const curlOptions = `s|silent S|show-error f|fail i|include I|head L|location k|insecure v|verbose o|output: O|remote-name
  X|request: H|header: d|data|data-binary: u|user: A|user-agent: m|max-time: connect-timeout: retry: w|write-out: 4`;

async function curlRequest(process: Process, { has, value, values, number }: Options): Promise<Request> {
  const parts: string[] = [];
  for (const data of values('d')) {
    const text = data.startsWith('@') ? await readFile(process, data.slice(1)) : data;
    if (text === undefined) throw new CommandError('(26) Failed to open/read local data from file', 26);
    parts.push(text);
  }
  const user = value('u');
  return {
    method: value('X') ?? (has('I') ? 'HEAD' : has('d') ? 'POST' : 'GET'),
    headers: {
      'user-agent': value('A') ?? 'curl/8.14.1',
      ...(user !== undefined && { authorization: `Basic ${Buffer.from(user).toString('base64')}` }),
      ...(has('d') && { 'content-type': 'application/x-www-form-urlencoded' }),
      ...parseHeaders(values('H')),
    },
    ...(has('d') && { body: parts.join('&') }),
    timeoutMs: Math.min(number('m', connectTimeoutSeconds), number('connect-timeout', Infinity)) * 1000,
  };
}

function curlError({ code }: NetworkError, { host, port }: Url, timeoutMs: number): CommandError {
  if (code === 'unknown host') return new CommandError(`(6) Could not resolve host: ${host}`, 6);
  if (code === 'timeout') return new CommandError(`(28) Connection timed out after ${timeoutMs} milliseconds`, 28);
  return new CommandError(`(7) Failed to connect to ${host} port ${port} after 0 ms: Could not connect to server`, 7);
}

/** Fetches one URL and prints or saves the response. Returns the HTTP status. */
async function curlFetch(process: Process, first: Url, request: Request, { has, value, number }: Options) {
  let [url, redirects, retries] = [first, 0, number('retry', 0)];
  for (;;) {
    const response = await send(process, url, request).catch((err: unknown) => {
      if (!(err instanceof NetworkError)) throw err;
      if (err.code !== 'timeout' || retries-- <= 0) throw curlError(err, url, request.timeoutMs);
    });
    if (response === undefined) continue;
    if (has('v')) {
      const sent = [`${request.method} ${url.path} HTTP/1.1`, ...headerLines({ host: url.host, ...request.headers })];
      for (const line of [...sent, '']) process.err(`> ${line}\n`);
      for (const line of [...responseHead(response), '']) process.err(`< ${line}\n`);
    }
    const location = has('L') && redirects++ < redirectsMax ? response.headers?.['location'] : undefined;
    if (location !== undefined) {
      url = parseUrl(new URL(location, `http://${url.host}:${url.port}`).href) ?? url;
      continue;
    }
    if (has('f') && response.status >= 400)
      throw new CommandError(`(22) The requested URL returned error: ${response.status}`, 22);
    const head = has('i', 'I') ? `${responseHead(response).join('\n')}\n\n` : '';
    save(process, value('o') ?? (has('O') ? remoteName(url) : '-'), head + (has('I') ? '' : response.body));
    return response.status;
  }
}

const curl: Executable = async (process) => {
  const options = getopt(process.argv, curlOptions);
  const { has, value, operands } = options;
  if (operands.length === 0) throw new CommandError('(2) no URL specified', 2);
  const writeOut = (value('w') ?? '').replaceAll('\\n', '\n').split(/%\{(?:http|response)_code\}/);
  const [unsupported] = /%\{\w+\}/.exec(writeOut.join('')) ?? [];
  if (unsupported !== undefined) throw new CommandError(`unsupported --write-out variable: ${unsupported}`, 2);
  const request = await curlRequest(process, options);
  let exitCode = 0;
  for (const operand of operands) {
    let status = 0;
    try {
      const url = parseUrl(operand);
      if (url === undefined) throw new CommandError('(3) URL rejected: Malformed input to a URL function', 3);
      status = await curlFetch(process, url, request, options);
      exitCode = 0;
    } catch (err) {
      if (!(err instanceof CommandError)) throw err;
      if (!has('s') || has('S')) process.err(`curl: ${err.message}\n`);
      exitCode = err.exitCode;
    }
    if (has('w')) process.out(writeOut.join(String(status).padStart(3, '0')));
  }
  return exitCode;
};

const nslookup: Executable = async ({ argv, out, system: { network } }) => {
  const [name] = getopt(
    argv.filter((arg) => !/^-type=a$/i.test(arg)),
    '',
  ).operands;
  if (name === undefined) throw new CommandError('usage: nslookup HOST');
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

/** Tests whether a port accepts connections. It transfers no data. */
const nc: Executable = async (process) => {
  const { has, number, operands } = getopt(process.argv, 'z v n w:');
  const [host, port] = operands;
  if (host === undefined || port === undefined) throw new CommandError('usage: nc [-z] [-v] [-w SECONDS] HOST PORT');
  const { network, clock, killed } = process.system;
  try {
    await network.connect(host, Number(port));
    if (has('v')) process.err(`${host} (${await addressOf(process, host)}:${port}) open\n`);
    return 0;
  } catch (err) {
    if (!(err instanceof NetworkError)) throw err;
    if (err.code === 'timeout') await sleep(clock, number('w', connectTimeoutSeconds) * 1000, { signal: killed });
    const reason = { 'unknown host': 'bad address', refused: 'Connection refused', timeout: 'timed out' }[err.code];
    if (!has('z') || has('v')) process.err(`nc: ${host}:${port}: ${reason}\n`);
    return 1;
  }
};

export const networkCommands = { curl, nc, nslookup, wget } satisfies Readonly<Record<string, Executable>>;
