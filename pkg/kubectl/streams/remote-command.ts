import type { Call } from '../command.ts';
import { Failure, unsupported } from '../failure.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import type { MessageSocket } from '../terminal.ts';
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

/** Sends input until the input or the command ends. */
async function sendInput(input: AsyncIterator<Uint8Array>, socket: MessageSocket): Promise<void> {
  for (;;) {
    const { done, value } = await input.next();
    if (done === true) break;
    socket.send(message(channels.stdin, value));
  }
  socket.send(Uint8Array.of(channels.closed, channels.stdin));
}

/** Returns the exit code in a Status. Throws Failure if the command could not run. */
function exitCodeOf(text: string): number {
  if (text === '') return 0;
  const status = JSON.parse(text) as Partial<Status>;
  if (status.status === 'Success') return 0;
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
    socket.send(message(channels.size, new TextEncoder().encode(JSON.stringify({ Width, Height }))));
  const giveBack = remote.tty ? terminal.takeOver?.(resize) : undefined;
  const input = remote.stdin ? terminal.input?.[Symbol.asyncIterator]() : undefined;
  const decoders = new Map([channels.stdout, channels.stderr].map((channel) => [channel, new TextDecoder()] as const));
  const write = { [channels.stdout]: terminal.out, [channels.stderr]: terminal.err };
  let status = '';
  try {
    // If the socket closes, the loop below ends the command.
    if (input !== undefined) sendInput(input, socket).catch(() => undefined);
    for await (const bytes of socket.messages) {
      const [channel] = bytes;
      const rest = bytes.subarray(1);
      if (channel === channels.stdout && terminal.outBytes !== undefined) terminal.outBytes(rest);
      else if (channel === channels.stdout || channel === channels.stderr)
        write[channel](decoders.get(channel)?.decode(rest, { stream: true }) ?? '');
      else if (channel === channels.status) status += new TextDecoder().decode(rest);
    }
  } finally {
    giveBack?.();
    socket.close();
  }
  return exitCodeOf(status);
}
