import { sleep } from '../../../base/clock.ts';
import { fullPath } from '../files.ts';
import type { PageAnswer, PageRequest, Serve } from '../http.ts';
import type { Process, Program } from '../process.ts';
import { untilTold } from '../process.ts';
import { readOptions } from '../commands/options.ts';

/** A program that writes for ever begins its file anew after so much. */
const logBytesMax = 100_000;

const types: Readonly<Record<string, string>> = {
  html: 'text/html',
  css: 'text/css',
  js: 'text/javascript',
  json: 'application/json',
  txt: 'text/plain',
};

const two = (value: number): string => String(value).padStart(2, '0');

/** `24/Dec/2026:02:55:00 +0000` */
function logTime(nowMs: number): string {
  const [, day = '', month = '', year = '', time = ''] =
    /^\w+, (\d+) (\w+) (\d+) ([\d:]+)/.exec(new Date(nowMs).toUTCString()) ?? [];
  return `${day}/${month}/${year}:${time} +0000`;
}

const errorPage = (status: number, reason: string, server: string): PageAnswer => ({
  status,
  type: 'text/html',
  body: `<html><head><title>${status} ${reason}</title></head><body><h1>${status} ${reason}</h1><hr>${server}</body></html>\n`,
});

/** Answers with the files of a folder. */
function filesOf(process: Process, root: string, server: string): Serve {
  const { files } = process.around;
  return ({ path }) => {
    const asked = fullPath(root, `.${decodeURIComponent(path.replace(/\?.*/, ''))}`);
    const file = files.isFolder(asked) ? fullPath(asked, 'index.html') : asked;
    const body = files.read(file);
    if (body !== undefined)
      return { status: 200, type: types[file.split('.').at(-1) ?? ''] ?? 'application/octet-stream', body };
    return files.isFolder(asked) ? errorPage(403, 'Forbidden', server) : errorPage(404, 'Not Found', server);
  };
}

/** Writes a line about each request to the log, as web servers do. */
function logged({ around, out }: Process, serve: Serve): Serve {
  return async (request) => {
    const answer = await serve(request);
    const agent = request.headers['user-agent'] ?? '-';
    const what = `"${request.method} ${request.path} HTTP/1.1" ${answer.status} ${answer.body.length}`;
    out(`${request.from} - - [${logTime(around.clock.nowMs())}] ${what} "-" "${agent}"\n`);
    return answer;
  };
}

function listenAll({ around, err }: Process, ports: readonly number[], serve: Serve): boolean {
  for (const port of ports)
    try {
      around.listen(port, serve);
    } catch {
      err(`bind() to 0.0.0.0:${port} failed (98: Address already in use)\n`);
      return false;
    }
  return true;
}

/** Serves its files at the ports of its configuration. It understands `listen` and `root`, and no other directive. */
export const nginx: Program = (process) => {
  const { files, clock } = process.around;
  const folder = '/etc/nginx/conf.d';
  const texts = (files.list(folder) ?? [])
    .filter((name) => name.endsWith('.conf'))
    .map((name) => files.read(`${folder}/${name}`) ?? '');
  const all = [files.read('/etc/nginx/nginx.conf') ?? '', ...texts].join('\n').replace(/#.*/g, '');
  const ports = [...all.matchAll(/\blisten\s+(?:[\d.*]+:)?(\d+)/g)].map(([, port]) => Number(port));
  const root = /\broot\s+([^\s;]+)/.exec(all)?.[1] ?? '/usr/share/nginx/html';
  const now = new Date(clock.nowMs());
  const day = `${now.getUTCFullYear()}/${two(now.getUTCMonth() + 1)}/${two(now.getUTCDate())}`;
  const stamp = `${day} ${now.toISOString().slice(11, 19)}`;
  const serve = filesOf(process, root, 'nginx');
  const named: Serve = async (request) => ({
    ...(await serve(request)),
    headers: { server: `nginx/${process.around.version}` },
  });
  if (!listenAll(process, [...new Set(ports)], logged(process, named))) return 1;
  process.err(`${stamp} [notice] 1#1: nginx: ready for connections at ${[...new Set(ports)].join(', ')}\n`);
  return untilTold(process);
};

export const httpd: Program = (process) => {
  process.err(
    `[${logTime(process.around.clock.nowMs())}] [mpm_event:notice] [pid 1] Apache: resuming normal operations\n`,
  );
  const serve = logged(process, filesOf(process, '/usr/local/apache2/htdocs', 'Apache'));
  return listenAll(process, [80], serve) ? untilTold(process) : 1;
};

/** `python -m http.server PORT` */
export const python: Program = (process) => {
  const [, flag, module, port = '8000'] = process.words;
  if (flag === undefined) return 0;
  if (flag === '-m' && module === 'http.server')
    return listenAll(process, [Number(port)], logged(process, filesOf(process, process.folder, 'SimpleHTTP')))
      ? untilTold(process)
      : 1;
  return missingFile(process);
};

/** A program of the user's that is in no image here. */
export const missingFile: Program = ({ words, around, folder, err }) => {
  const file = words.slice(1).find((word) => !word.startsWith('-'));
  if (file === undefined) return 0;
  const isThere = around.files.read(fullPath(folder, file)) !== undefined;
  err(
    `${words[0] ?? ''}: ${isThere ? `${file}: this program cannot be played` : `can't open file '${file}': No such file or directory`}\n`,
  );
  return isThere ? 1 : 2;
};

const text = (body: string): PageAnswer => ({ status: 200, type: 'text/plain', body });

/** A server that says who it is. */
const greeter =
  (port: number, say: (process: Process, request: PageRequest) => PageAnswer): Program =>
  (process) => {
    process.out(`listening on port ${port}\n`);
    return listenAll(
      process,
      [port],
      logged(process, (request) => say(process, request)),
    )
      ? untilTold(process)
      : 1;
  };

export const helloApp = greeter(8080, ({ env, around }) =>
  text(`Hello, world!\nVersion: ${env.get('VERSION') ?? '1.0.0'}\nHostname: ${around.hostname}\n`),
);

export const whoami = greeter(80, ({ around }, { path, method, from }) =>
  text(`Hostname: ${around.hostname}\nIP: ${around.ip}\nRemoteAddr: ${from}\n${method} ${path} HTTP/1.1\n`),
);

export const echoServer = greeter(8080, ({ around }, { path, method, from, headers, body = '' }) => {
  const lines = Object.entries(headers).map(([name, value]) => `\t${name}=${value}\n`);
  return text(
    `Hostname: ${around.hostname}\n\nRequest Information:\n\tclient_address=${from}\n\tmethod=${method}\n\treal path=${path}\n\nRequest Headers:\n${lines.join('')}\nRequest Body:\n${body}\n`,
  );
});

/** Answers everything with the name of its pod. */
export const echoHostname = greeter(80, ({ around }) => text(`${around.hostname}\n`));

export const bootcamp = greeter(8080, ({ around }) =>
  text(`Hello Kubernetes bootcamp! | Running on: ${around.hostname} | v=${around.version}\n`),
);

const users = ['USER1', 'USER2', 'USER3', 'USER4'];
const deeds = ['logged in', 'logged out', 'is viewing page1', 'is viewing page2', 'is viewing page3'];

/** Writes what visitors of a shop do, to its log and to `/log/app.log`, where a second container may read it. */
export const eventSimulator: Program = async ({ around, out }) => {
  const { clock, files, killed } = around;
  for (let turn = 0; ; turn++) {
    const time = new Date(clock.nowMs()).toISOString().replace('T', ' ').replace('.', ',').replace('Z', '');
    const line = `[${time}] INFO in event-simulator: ${users[turn % users.length]} ${deeds[turn % deeds.length]}\n`;
    out(line);
    const before = files.read('/log/app.log') ?? '';
    files.write('/log/app.log', before.length > logBytesMax ? line : before + line);
    await sleep(clock, 1000, { signal: killed });
  }
};

/** `http-echo -text=hello -listen=:5678` */
export const httpEcho: Program = (process) => {
  const words = process.words.slice(1).map((word) => word.replace(/^-(?=\w\w)/, '--'));
  const { value } = readOptions(words, ['text', 'listen']);
  const port = Number((value('listen') ?? ':5678').split(':').at(-1));
  return greeter(port, () => text(`${value('text') ?? 'hello-world'}\n`))(process);
};

/** The parts of the tests' image that answer requests: `netexec` and `serve-hostname`. */
export const agnhost: Program = (process) => {
  const { value, rest } = readOptions(process.words.slice(1), ['http-port', 'port', 'udp-port']);
  const [part = 'pause'] = rest;
  if (part === 'pause') return untilTold(process);
  const port = Number(value('http-port', 'port') ?? (part === 'netexec' ? 8080 : 9376));
  return greeter(port, ({ around }, { path }) => {
    const { pathname, searchParams } = new URL(path, 'http://pod');
    if (pathname === '/echo') return text(searchParams.get('msg') ?? '');
    if (pathname === '/hostname' || part === 'serve-hostname') return text(around.hostname);
    return text(pathname === '/healthz' ? 'ok' : `NOW: ${new Date(around.clock.nowMs()).toISOString()}`);
  })(process);
};
