// Acts as the debugger in docs/development/tour.md: sets a breakpoint in `create`, runs COMMAND to send a request, and
// prints the line at which the server paused. Usage: stop-in-create.ts COMMAND
import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { WebSocket } from 'ws';

interface Location {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}
interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: unknown;
  readonly result?: unknown;
}
interface Script {
  readonly scriptId: string;
  readonly url: string;
  readonly sourceMapURL: string;
}

const file = 'pkg/apiserver/verbs/create.ts';
const command = process.argv[2] ?? '';

async function main(): Promise<void> {
  const [target] = (await (await fetch('http://127.0.0.1:9229/json')).json()) as [{ webSocketDebuggerUrl: string }];
  const socket = new WebSocket(target.webSocketDebuggerUrl);
  const pending = new Map<number, (result: unknown) => void>();
  const scripts: Script[] = [];
  let paused: (location: Location) => void = () => undefined;
  const stop = new Promise<Location>((resolve) => {
    paused = resolve;
  });
  socket.on('message', (data: Buffer) => {
    const { id, method, params, result } = JSON.parse(data.toString()) as Message;
    if (id !== undefined) pending.get(id)?.(result);
    if (method === 'Debugger.scriptParsed') scripts.push(params as Script);
    if (method === 'Debugger.paused')
      paused((params as { callFrames: [{ location: Location }] }).callFrames[0].location);
  });
  await new Promise((resolve) => socket.on('open', resolve));
  const call = <T>(method: string, params: object = {}): Promise<T> =>
    new Promise((resolve) => {
      const id = pending.size + 1;
      pending.set(id, resolve as (result: unknown) => void);
      socket.send(JSON.stringify({ id, method, params }));
    });

  await call('Debugger.enable');
  const script = scripts.find(({ url }) => url.endsWith(file));
  if (script === undefined) throw new Error(`${file} is not loaded`);
  const map = new SourceMap(
    JSON.parse(Buffer.from(script.sourceMapURL.replace(/^.*base64,/, ''), 'base64').toString()) as SourceMapPayload,
  );
  const lines = readFileSync(file, 'utf8').split('\n');
  const wanted = lines.findIndex((line) => line.startsWith('export async function create(')) + 1;
  const { scriptSource } = await call<{ scriptSource: string }>('Debugger.getScriptSource', {
    scriptId: script.scriptId,
  });
  const position = scriptSource
    .split('\n')
    .flatMap((line, lineNumber) => [...line].map((_, columnNumber) => ({ lineNumber, columnNumber })))
    .find(({ lineNumber, columnNumber }) => originalLine(map, lineNumber, columnNumber) === wanted);
  await call('Debugger.setBreakpoint', { location: { scriptId: script.scriptId, ...position } });
  const sent = new Promise<string>((resolve, reject) => {
    exec(command, (err, stdout) => (err === null ? resolve(stdout) : reject(err)));
  });
  const { lineNumber, columnNumber } = await stop;
  process.stdout.write(`stopped at: ${lines[originalLine(map, lineNumber, columnNumber) ?? 0]?.trim() ?? ''}\n`);
  await call('Debugger.resume');
  process.stdout.write(await sent);
  socket.close();
}

/** Lines and columns are zero-based. */
function originalLine(map: SourceMap, line: number, column: number): number | undefined {
  const entry = map.findEntry(line, column);
  return 'originalLine' in entry ? entry.originalLine : undefined;
}

void main();
