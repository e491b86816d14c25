import { sleep } from '../../../base/clock.ts';
import { resolvePath } from '../files.ts';
import type { SimulatedResponse, SimulatedRequest, HttpHandler } from '../http.ts';
import type { Process, Executable } from '../process.ts';
import { runUntilSignaled } from '../process.ts';
import { parseServerOptions } from '../commands/options.ts';

/** The size at which a log file is truncated. */
const logBytesMax = 100_000;

const types: Readonly<Record<string, string>> = {
  html: 'text/html',
  css: 'text/css',
  js: 'text/javascript',
  json: 'application/json',
  txt: 'text/plain',
};

const two = (value: number): string => String(value).padStart(2, '0');

/** Formats a time as in the Common Log Format: `24/Dec/2026:02:55:00 +0000`. */
function logTime(nowMs: number): string {
  const [, day = '', month = '', year = '', time = ''] =
    /^\w+, (\d+) (\w+) (\d+) ([\d:]+)/.exec(new Date(nowMs).toUTCString()) ?? [];
  return `${day}/${month}/${year}:${time} +0000`;
}

const errorPage = (status: number, reason: string, server: string): SimulatedResponse => ({
  status,
  type: 'text/html',
  body: `<html><head><title>${status} ${reason}</title></head><body><h1>${status} ${reason}</h1><hr>${server}</body></html>\n`,
});

/** Serves static files from a directory. */
function filesOf(process: Process, root: string, server: string): HttpHandler {
  const { files } = process.system;
  return ({ path }) => {
    const requested = resolvePath(root, `.${decodeURIComponent(path.replace(/\?.*/, ''))}`);
    const file = files.isDirectory(requested) ? resolvePath(requested, 'index.html') : requested;
    const body = files.read(file);
    if (body !== undefined)
      return { status: 200, type: types[file.split('.').at(-1) ?? ''] ?? 'application/octet-stream', body };
    return files.isDirectory(requested) ? errorPage(403, 'Forbidden', server) : errorPage(404, 'Not Found', server);
  };
}

/** Adds an access log to a handler. */
function logged({ system, out }: Process, serve: HttpHandler): HttpHandler {
  return async (request) => {
    const response = await serve(request);
    const agent = request.headers['user-agent'] ?? '-';
    const what = `"${request.method} ${request.path} HTTP/1.1" ${response.status} ${response.body.length}`;
    out(`${request.from} - - [${logTime(system.clock.nowMs())}] ${what} "-" "${agent}"\n`);
    return response;
  };
}

function listenAll({ system, err }: Process, ports: readonly number[], serve: HttpHandler): boolean {
  for (const port of ports)
    try {
      system.listen(port, serve);
    } catch {
      err(`bind() to 0.0.0.0:${port} failed (98: Address already in use)\n`);
      return false;
    }
  return true;
}

/** Serves static files. Only the `listen` and `root` directives are supported. */
export const nginx: Executable = (process) => {
  const { files, clock } = process.system;
  const directory = '/etc/nginx/conf.d';
  const texts = (files.list(directory) ?? [])
    .filter((name) => name.endsWith('.conf'))
    .map((name) => files.read(`${directory}/${name}`) ?? '');
  const all = [files.read('/etc/nginx/nginx.conf') ?? '', ...texts].join('\n').replace(/#.*/g, '');
  const ports = [...all.matchAll(/\blisten\s+(?:[\d.*]+:)?(\d+)/g)].map(([, port]) => Number(port));
  const root = /\broot\s+([^\s;]+)/.exec(all)?.[1] ?? '/usr/share/nginx/html';
  const now = new Date(clock.nowMs());
  const day = `${now.getUTCFullYear()}/${two(now.getUTCMonth() + 1)}/${two(now.getUTCDate())}`;
  const stamp = `${day} ${now.toISOString().slice(11, 19)}`;
  const serve = filesOf(process, root, 'nginx');
  const named: HttpHandler = async (request) => ({
    ...(await serve(request)),
    headers: { server: `nginx/${process.system.version}` },
  });
  if (!listenAll(process, [...new Set(ports)], logged(process, named))) return 1;
  process.err(`${stamp} [notice] 1#1: nginx: ready for connections at ${[...new Set(ports)].join(', ')}\n`);
  return runUntilSignaled(process);
};

export const httpd: Executable = (process) => {
  process.err(
    `[${logTime(process.system.clock.nowMs())}] [mpm_event:notice] [pid 1] Apache: resuming normal operations\n`,
  );
  const serve = logged(process, filesOf(process, '/usr/local/apache2/htdocs', 'Apache'));
  return listenAll(process, [80], serve) ? runUntilSignaled(process) : 1;
};

/** Supports only `python -m http.server PORT`. */
export const python: Executable = (process) => {
  const [, flag, module, port = '8000'] = process.argv;
  if (flag === undefined) return 0;
  if (flag === '-m' && module === 'http.server')
    return listenAll(process, [Number(port)], logged(process, filesOf(process, process.cwd, 'SimpleHTTP')))
      ? runUntilSignaled(process)
      : 1;
  return missingFile(process);
};

/** An interpreter that reports that it cannot run a script. */
export const missingFile: Executable = ({ argv, system, cwd, err }) => {
  const file = argv.slice(1).find((word) => !word.startsWith('-'));
  if (file === undefined) return 0;
  const exists = system.files.read(resolvePath(cwd, file)) !== undefined;
  err(
    `${argv[0] ?? ''}: ${exists ? `${file}: scripts cannot run in a simulated container` : `can't open file '${file}': No such file or directory`}\n`,
  );
  return exists ? 1 : 2;
};

const text = (body: string): SimulatedResponse => ({ status: 200, type: 'text/plain', body });

/** Creates an HTTP server with one handler for all paths. */
const httpServer =
  (port: number, respond: (process: Process, request: SimulatedRequest) => SimulatedResponse): Executable =>
  (process) => {
    process.out(`listening on port ${port}\n`);
    return listenAll(
      process,
      [port],
      logged(process, (request) => respond(process, request)),
    )
      ? runUntilSignaled(process)
      : 1;
  };

export const helloApp = httpServer(8080, ({ env, system }) =>
  text(`Hello, world!\nVersion: ${env.get('VERSION') ?? `${system.version}.0`}\nHostname: ${system.hostname}\n`),
);

export const whoami = httpServer(80, ({ system }, { path, method, from }) =>
  text(`Hostname: ${system.hostname}\nIP: ${system.ip}\nRemoteAddr: ${from}\n${method} ${path} HTTP/1.1\n`),
);

export const echoServer = httpServer(8080, ({ system }, { path, method, from, headers, body = '' }) => {
  const lines = Object.entries(headers).map(([name, value]) => `\t${name}=${value}\n`);
  return text(
    `Hostname: ${system.hostname}\n\nRequest Information:\n\tclient_address=${from}\n\tmethod=${method}\n\treal path=${path}\n\nRequest Headers:\n${lines.join('')}\nRequest Body:\n${body}\n`,
  );
});

/** Responds to every request with the pod's name. */
export const echoHostname = httpServer(80, ({ system }) => text(`${system.hostname}\n`));

export const simpleApp = httpServer(8080, ({ system }) => text(`Hello world from ${system.hostname}\n`));

export const bootcamp = httpServer(8080, ({ system }) =>
  text(`Hello Kubernetes bootcamp! | Running on: ${system.hostname} | v=${system.version}\n`),
);

const users = ['USER1', 'USER2', 'USER3', 'USER4'];
const actions = ['logged in', 'logged out', 'is viewing page1', 'is viewing page2', 'is viewing page3'];

/** Writes user activity to stdout and to `/log/app.log`, where a sidecar can read it. */
export const eventSimulator: Executable = async ({ system, out }) => {
  const { clock, files, killed } = system;
  for (let turn = 0; ; turn++) {
    const time = new Date(clock.nowMs()).toISOString().replace('T', ' ').replace('.', ',').replace('Z', '');
    const line = `[${time}] INFO in event-simulator: ${users[turn % users.length]} ${actions[turn % actions.length]}\n`;
    out(line);
    const before = files.read('/log/app.log') ?? '';
    files.write('/log/app.log', before.length > logBytesMax ? line : before + line);
    await sleep(clock, 1000, { signal: killed });
  }
};

/** `http-echo -text=hello -listen=:5678` */
export const httpEcho: Executable = (process) => {
  const argv = process.argv.map((word) => word.replace(/^-(?=\w\w)/, '--'));
  const { value } = parseServerOptions({ ...process, argv }, 'text: listen:');
  const port = Number((value('listen') ?? ':5678').split(':').at(-1));
  return httpServer(port, () => text(`${value('text') ?? 'hello-world'}\n`))(process);
};

/** Supports the `pause`, `netexec` and `serve-hostname` subcommands of the Kubernetes e2e test image. */
export const agnhost: Executable = (process) => {
  const { value, operands } = parseServerOptions(process, 'http-port|port: udp-port: http');
  const [subcommand = 'pause'] = operands;
  if (subcommand === 'pause') return runUntilSignaled(process);
  const port = Number(value('http-port') ?? (subcommand === 'netexec' ? 8080 : 9376));
  return httpServer(port, ({ system }, { path }) => {
    const { pathname, searchParams } = new URL(path, 'http://pod');
    if (pathname === '/echo') return text(searchParams.get('msg') ?? '');
    if (pathname === '/hostname' || subcommand === 'serve-hostname') return text(system.hostname);
    return text(pathname === '/healthz' ? 'ok' : `NOW: ${new Date(system.clock.nowMs()).toISOString()}`);
  })(process);
};
