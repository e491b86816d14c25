import type { Duplex } from 'node:stream';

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
  /** Receives the command's result, a Status as JSON. */
  readonly error: Duplex;
  /** Resolves when the client has disconnected. */
  readonly closed: Promise<void>;
  /** Closes the connection after everything written has been sent. */
  close(): void;
}

/** The final status for the client. */
export function statusText(exitCode: number | undefined): string {
  if ((exitCode ?? 0) === 0) return JSON.stringify({ metadata: {}, status: 'Success' });
  return JSON.stringify({
    metadata: {},
    status: 'Failure',
    message: `command terminated with non-zero exit code: exit status ${exitCode}`,
    reason: 'NonZeroExitCode',
    details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
  });
}

export function failureText(message: string): string {
  return JSON.stringify({ metadata: {}, status: 'Failure', message, reason: 'InternalError', code: 500 });
}

/** Sends the result to the client, and closes the connection once everything is flushed. */
export async function finish(streams: RemoteStreams, status: string): Promise<void> {
  // Unread input would block the connection, which would then never close.
  streams.stdin?.unpipe().resume();
  const ended = [streams.stdout, streams.stderr].map((stream) => end(stream));
  await Promise.race([Promise.all([...ended, end(streams.error, status)]), streams.closed]);
  streams.close();
}

function end(stream: Duplex | undefined, last = ''): Promise<void> {
  return new Promise((resolve) => {
    if (stream === undefined || stream.destroyed) resolve();
    else stream.end(last, resolve);
  });
}
