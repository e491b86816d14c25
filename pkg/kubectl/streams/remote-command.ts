import { errorMessage } from '../../base/errors.ts';
import { parseJsonObject } from '../../base/json.ts';
import type { Call } from '../command.ts';
import { ConnectionLost, Failure, unsupported } from '../failure.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import type { MessageSocket, Terminal } from '../terminal.ts';
import type { LoggedContainer } from './copy-log.ts';

/** In this protocol, each message starts with its stream number. */
const protocol = 'v5.channel.k8s.io';
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, size: 4, closed: 255 } as const;

const attachNote = `All commands and output from this session will be recorded in container logs, including credentials and sensitive information passed through the command prompt.
If you don't see a command prompt, try pressing enter.
`;

export interface RemoteCommand extends LoggedContainer {
  /** Undefined attaches to the container's main process. */
  readonly command?: readonly string[];
  readonly stdin: boolean;
  readonly tty: boolean;
}

function pathOf({ namespace, pod, container, command, stdin, tty }: RemoteCommand): string {
  const query = new URLSearchParams({ container, stdout: 'true' });
  for (const word of command ?? []) query.append('command', word);
  if (stdin) query.append('stdin', 'true');
  query.append(tty ? 'tty' : 'stderr', 'true');
  const action = command === undefined ? 'attach' : 'exec';
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/${action}?${query}`;
}

function message(channel: number, bytes: Uint8Array): Uint8Array {
  const whole = new Uint8Array(bytes.length + 1);
  whole[0] = channel;
  whole.set(bytes, 1);
  return whole;
}

/** Sends input at the pace of the container, until the input or the command ends. */
async function sendInput(input: AsyncIterable<Uint8Array>, socket: MessageSocket, ended: AbortSignal): Promise<void> {
  const chunks = input[Symbol.asyncIterator]();
  // The iterator stays open, because a terminal passes the same input to its next command.
  for (let chunk = await chunks.next(); chunk.done !== true; chunk = await chunks.next()) {
    if (ended.aborted) return;
    await socket.send(message(channels.stdin, chunk.value));
  }
  await socket.send(Uint8Array.of(channels.closed, channels.stdin));
}

/** Prints the output at the pace of the terminal. Returns the Status that the server sends when the command ends. */
async function receiveOutput(socket: MessageSocket, terminal: Terminal, signal: AbortSignal): Promise<Partial<Status>> {
  const stdout = new TextDecoder();
  const stderr = new TextDecoder();
  let statusText = '';
  let lost: ConnectionLost | undefined;
  try {
    for await (const bytes of socket.messages) {
      const [channel] = bytes;
      const payload = bytes.subarray(1);
      if (channel === channels.stdout && terminal.outBytes !== undefined) terminal.outBytes(payload);
      else if (channel === channels.stdout) terminal.out(stdout.decode(payload, { stream: true }));
      else if (channel === channels.stderr) terminal.err(stderr.decode(payload, { stream: true }));
      else if (channel === channels.status) statusText += new TextDecoder().decode(payload);
      await terminal.drained?.(signal);
    }
  } catch (err) {
    if (!(err instanceof ConnectionLost)) throw err;
    lost = err;
  }
  // The Status follows all output, so it does not matter how the connection ended after it.
  const status = parseJsonObject(statusText);
  if (status !== undefined) return status as Partial<Status>;
  signal.throwIfAborted();
  throw lost ?? new ConnectionLost('the connection closed before the command ended');
}

/** Throws Failure unless the command has succeeded. */
function checkStatus(status: Partial<Status>): void {
  if (status.status === 'Success') return;
  const code = status.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (code === undefined) throw new Failure(`error: ${status.message ?? 'the command failed'}`);
  throw new Failure(`command terminated with exit code ${code}`, Number(code));
}

/** A terminal without raw mode runs the command without a TTY. */
export function wantsTty({ flags, terminal }: Call): boolean {
  if (!flags.on('tty') || !flags.on('stdin')) return false;
  if (terminal.takeOver !== undefined) return true;
  if (!flags.on('quiet')) terminal.err('Unable to use a TTY - input is not a terminal or the right kind of file\n');
  return false;
}

/** Connects the terminal to a process in a container until the process exits. */
export async function runRemotely(
  { command: verb, terminal, signal, flags }: Call,
  remote: RemoteCommand,
): Promise<number> {
  if (terminal.openSocket === undefined)
    throw new Failure(`error: ${verb} requires a streaming connection, which this terminal does not support`);
  if (flags.isSet('as') && terminal.configureRequests === undefined) throw unsupported(`${verb} with --as`);
  if (remote.command === undefined && !flags.on('quiet')) terminal.err(attachNote);
  const socket = await terminal.openSocket(pathOf(remote), protocol, signal);
  const resize = (Width: number, Height: number): void =>
    void socket.send(message(channels.size, new TextEncoder().encode(JSON.stringify({ Width, Height }))));
  const giveBack = remote.tty ? terminal.takeOver?.(resize) : undefined;
  const ended = new AbortController();
  try {
    const status = await new Promise<Partial<Status>>((resolve, reject) => {
      receiveOutput(socket, terminal, signal).then(resolve, reject);
      if (!remote.stdin || terminal.input === undefined) return;
      sendInput(terminal.input, socket, ended.signal).catch((cause: unknown) => {
        reject(new Failure(`error: ${errorMessage(cause)}`, 1, { cause }));
      });
    });
    checkStatus(status);
    return 0;
  } finally {
    ended.abort();
    giveBack?.();
    socket.close();
  }
}
