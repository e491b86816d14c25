import type { Duplex } from 'node:stream';

/** The first byte of a command's WebSocket messages. */
export const commandChannels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

/** In earlier versions, a WebSocket client can end its input only by closing the connection. */
export const halfCloseProtocol = 'v5.channel.k8s.io';

/** How long a command whose client has left may write output while it reads the rest of its input. */
export const inputGraceMs = 10_000;

/** The streams that the client of a command requests. */
export interface Streams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/** The streams that a client has opened for one command. Absent ones were not requested. */
export interface RemoteStreams {
  readonly stdin?: Duplex;
  readonly stdout?: Duplex;
  readonly stderr?: Duplex;
  /** Terminal sizes, as JSON: {"Width":80,"Height":24}. */
  readonly resize?: Duplex;
  /** Receives the command's result. */
  readonly error: Duplex;
  /** The version of the `channel.k8s.io` protocol. */
  readonly version: number;
  /** Resolves when the client has disconnected. The input that it has sent can still be read. */
  readonly closed: Promise<void>;
  /** Closes the connection after everything written has been sent. */
  close(): void;
}

/** The Status with which a command ends. */
export interface CommandStatus {
  readonly metadata: object;
  readonly status: 'Success' | 'Failure';
  readonly message?: string;
  readonly reason?: string;
  readonly details?: { readonly causes?: { readonly reason?: string; readonly message: string }[] };
  readonly code?: number;
}

export function exitStatus(exitCode: number | undefined): CommandStatus {
  if ((exitCode ?? 0) === 0) return { metadata: {}, status: 'Success' };
  return {
    metadata: {},
    status: 'Failure',
    message: `command terminated with non-zero exit code: command terminated with exit code ${exitCode}`,
    reason: 'NonZeroExitCode',
    details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
  };
}

export function failureStatus(message: string): CommandStatus {
  return {
    metadata: {},
    status: 'Failure',
    message: `Internal error occurred: ${message}`,
    reason: 'InternalError',
    details: { causes: [{ message }] },
    code: 500,
  };
}

/** Sends the result to the client, and closes the connection once everything is flushed. */
export async function finish(streams: RemoteStreams, status: CommandStatus): Promise<void> {
  // Unread input would block the connection, which would then never close.
  streams.stdin?.unpipe().resume();
  // Before version 4, only a failure is reported, and only by its message.
  const result = streams.version >= 4 ? JSON.stringify(status) : status.message;
  // Some clients stop reading when they get the result.
  await Promise.race([Promise.all([end(streams.stdout), end(streams.stderr)]), streams.closed]);
  await Promise.race([end(streams.error, result), streams.closed]);
  streams.close();
}

function end(stream: Duplex | undefined, last?: string): Promise<void> {
  return new Promise((resolve) => {
    if (stream === undefined || stream.destroyed) resolve();
    else stream.end(last, resolve);
  });
}
