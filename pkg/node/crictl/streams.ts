import { failOnBrokenPipe } from '../../base/broken-pipe.ts';
import { drained } from '../../base/drained.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { type Options, OptionError } from '../../base/options.ts';
import { SpdyClient, type SpdyStream } from '../../transport/spdy/client.ts';
import { nodeOutgoing } from '../../apiserver/outgoing/node-outgoing.ts';
import { readUpgrade } from '../../apiserver/streams/upgrade.ts';
import type { ContainerStatusResponse, ExecResponse } from '../../generated/grpc/cri.ts';
import { readLog } from '../../kubelet/logs/log-reader.ts';
import type { ExecStreams } from '../../cri/client/cri-client.ts';
import { needArguments } from './inspect.ts';
import type { RuntimeConnection } from './runtime.ts';

export async function execute(options: Options, runtime: RuntimeConnection): Promise<void> {
  const [id, ...command] = needArguments(options, 'container ID and command');
  if (command.length === 0) throw new OptionError('missing argument: command; for example, crictl exec -it ID sh');
  const tty = options.bool('tty');
  const streams = { stdin: options.bool('interactive'), stdout: true, stderr: !tty, tty };
  const { url = '' } = await runtime.call<ExecResponse>('Exec', { container_id: id, cmd: command, ...streams });
  process.exitCode = await connect(url, streams);
}

export async function attach(options: Options, runtime: RuntimeConnection): Promise<void> {
  const [id] = needArguments(options, 'container ID');
  const tty = options.bool('tty');
  const streams = { stdin: options.bool('stdin'), stdout: true, stderr: !tty, tty };
  const { url = '' } = await runtime.call<ExecResponse>('Attach', { container_id: id, ...streams });
  process.exitCode = await connect(url, streams);
}

/** Returns the exit code from the Status that the runtime sends when the command exits. Throws if there is none. */
export function exitCode(text: string): number {
  if (text === '') throw new Error('the runtime ended the stream');
  const response = JSON.parse(text) as {
    readonly status?: string;
    readonly message?: string;
    readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
  };
  if (response.status === 'Success') return 0;
  const code = response.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (code === undefined) throw new Error(response.message ?? 'the command failed');
  return Number(code);
}

/** Connects this terminal to the runtime's streaming server until the command exits, and returns its exit code. */
async function connect(url: string, streams: ExecStreams): Promise<number> {
  const headers = {
    connection: 'Upgrade',
    upgrade: 'SPDY/3.1',
    'x-stream-protocol-version': 'v4.channel.k8s.io',
  };
  const { protocol, hostname, port, pathname, search } = new URL(url);
  if (protocol !== 'http:') throw new Error(`the runtime streams over ${protocol}, which is not supported`);
  const host = hostname.replace(/^\[|\]$/g, '');
  const request = {
    host,
    port: port === '' ? 80 : Number(port),
    method: 'POST',
    path: `${pathname}${search}`,
    headers,
  } as const;
  const response = await readUpgrade(nodeOutgoing().upgrade({ ...request, tls: 'none' }), (err) => err.message);
  if (response.kind === 'refused')
    throw new Error(`the runtime rejected the stream: ${response.status} ${response.body}`);
  failOnBrokenPipe(process.stdout);
  const raw = streams.tty && process.stdin.isTTY;
  if (raw) process.stdin.setRawMode(true);
  try {
    return exitCode(await new Promise<string>((resolve, reject) => join(response, streams, resolve, reject)));
  } finally {
    if (raw) process.stdin.setRawMode(false);
    process.stdin.destroy();
  }
}

function join(
  { socket, head }: Extract<Awaited<ReturnType<typeof readUpgrade>>, { readonly kind: 'upgraded' }>,
  streams: ExecStreams,
  resolve: (status: string) => void,
  reject: (cause: Error) => void,
): void {
  let [status, open] = ['', 0];
  const spdy = new SpdyClient(socket, head, (cause) => reject(cause ?? new Error('the runtime ended the stream')));
  const receive = (type: string, onData: (payload: Buffer) => void): void => {
    open++;
    const onEnd = (): void => {
      open--;
      if (open > 0) return;
      resolve(status);
      spdy.close();
    };
    spdy.open({ streamtype: type }, { onData, onEnd });
  };
  const send = (type: string): SpdyStream =>
    spdy.open({ streamtype: type }, { onData: () => undefined, onEnd: () => undefined });
  receive('error', (payload) => {
    status += payload.toString();
  });
  const stdin = streams.stdin ? send('stdin') : undefined;
  if (streams.stdout) receive('stdout', (payload) => spdy.deliver(payload, process.stdout));
  if (streams.stderr) receive('stderr', (payload) => spdy.deliver(payload, process.stderr));
  if (streams.tty) {
    const resize = send('resize');
    const reportSize = (): void => {
      const { columns: Width, rows: Height } = process.stdout;
      if (process.stdout.isTTY) resize.write(Buffer.from(JSON.stringify({ Width, Height })));
    };
    reportSize();
    process.stdout.on('resize', reportSize);
  }
  if (stdin === undefined) return;
  spdy.onDrain(() => process.stdin.resume());
  process.stdin.on('data', (chunk: Buffer) => {
    if (!stdin.write(chunk)) process.stdin.pause();
  });
  process.stdin.on('end', () => stdin.end());
}

/** Parses a timestamp or a relative duration such as 10m. */
function sinceMs(text: string, nowMs: number): number | undefined {
  if (text === '') return undefined;
  const time = /^\d{4}-/.test(text) ? Date.parse(text) : nowMs - parseDurationMs(text);
  if (Number.isNaN(time)) throw new OptionError(`--since: "${text}" must be a time or a duration such as 10m`);
  return time;
}

export async function showLogs(options: Options, runtime: RuntimeConnection): Promise<void> {
  const [id, ...more] = needArguments(options, 'container ID; "crictl ps -a" lists them');
  if (more.length > 0) throw new OptionError(`expected one container, got extra arguments "${more.join(' ')}"`);
  const query = async (): Promise<NonNullable<ContainerStatusResponse['status']>> =>
    (await runtime.call<ContainerStatusResponse>('ContainerStatus', { container_id: id })).status ?? {};
  const { log_path: path = '', metadata } = await query();
  if (path === '') throw new Error('the container has no log file');
  const attempt = (metadata?.attempt ?? 0) - 1;
  if (options.bool('previous') && attempt < 0) throw new Error('there is no previous container instance');
  const file = options.bool('previous') ? path.replace(/\d+\.log$/, `${attempt}.log`) : path;
  const [tail, limit] = [options.int('tail'), options.int('limit-bytes')];
  const log = readLog(
    file,
    {
      follow: options.bool('follow'),
      timestamps: options.bool('timestamps'),
      tailLines: tail < 0 ? undefined : tail,
      limitBytes: limit > 0 ? limit : undefined,
      sinceMs: sinceMs(options.string('since'), runtime.clock.nowMs()),
    },
    { clock: runtime.clock, running: async () => (await query()).state === 'CONTAINER_RUNNING' },
    new AbortController().signal,
  );
  for await (const { bytes } of log) {
    if (!process.stdout.write(bytes)) await drained(process.stdout);
  }
}
