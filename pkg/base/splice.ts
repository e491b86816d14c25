import type { Duplex } from 'node:stream';
import { SystemClock } from './clock.ts';
import { type ChunkJoiner, DirectCopy } from './direct-copy.ts';
import { attempt, errorCode } from './errors.ts';
import { PacedWriter } from './paced-writer.ts';

/** How long a peer has to read the last data of a broken connection. A reset discards whatever is still unsent. */
const lingerMs = 1_000;

type WriteCallback = (err?: Error | null) => void;

const clock = new SystemClock();

/**
 * Copies data between two connections, and resolves when both have closed.
 *
 * - Each side is read only as fast as the other accepts the data.
 * - Data is sent on in the turn of the event loop in which it arrives.
 * - Each direction ends separately, after all its data.
 * - If one side breaks, the other gets the data that has arrived, and is then aborted.
 *
 * `joiner` gets the data of `second`.
 */
export async function splice(first: Duplex, second: Duplex, joiner?: ChunkJoiner): Promise<void> {
  for (const side of [first, second]) {
    side.allowHalfOpen = true;
    sendAtOnce(side);
    readBeforeWriteErrors(side);
    // A failure is handled when the side closes.
    side.on('error', () => undefined);
  }
  await Promise.all([copy(first, second), copy(second, first, joiner)]);
}

/**
 * Turns off Nagle's algorithm, as Go does for every socket. A small write would otherwise wait for the ACK of the one
 * before, which the peer delays by 40 ms.
 */
export function sendAtOnce(connection: Duplex & { setNoDelay?(noDelay: boolean): unknown }): void {
  connection.setNoDelay?.(true);
}

/**
 * Delays the failure of a write until the socket's remaining data has been read. A server that responds and closes
 * without reading all input resets the connection, as containerd does when a command exits. Node.js would destroy the
 * socket at the next write, and so lose the response.
 */
export function readBeforeWriteErrors(socket: Duplex): void {
  const writev = socket._writev?.bind(socket);
  if (!('resetAndDestroy' in socket) || writev === undefined) return;
  const write = socket._write.bind(socket);
  const delayed = (done: WriteCallback): WriteCallback => {
    return (err) => {
      if (!err || !socket.readable) {
        done(err);
        return;
      }
      const fail = (): void => {
        timer.cancel();
        socket.off('end', fail).off('close', fail);
        done(err);
      };
      const timer = clock.after(lingerMs, fail);
      socket.prependListener('end', fail).on('close', fail);
    };
  };
  socket._write = (chunk, encoding, done) => write(chunk, encoding, delayed(done));
  socket._writev = (chunks, done) => writev(chunks, delayed(done));
}

/**
 * Calls the listener when the peer has ended its data normally. Node.js also emits `end` for a TCP reset that arrives
 * together with data. An empty write reveals that reset, and destroys the socket.
 */
export function onNormalEnd(connection: Duplex, listener: () => void): void {
  const isPlainSocket = 'resetAndDestroy' in connection && !isEncrypted(connection);
  connection.once('end', () => {
    if (errorCode(connection.errored) === 'ECONNRESET') return;
    if (!isPlainSocket || !connection.writable || connection.writableLength > 0) {
      listener();
      return;
    }
    connection.write(Buffer.alloc(0), (err) => {
      if (errorCode(err) !== 'ECONNRESET') listener();
    });
  });
}

/**
 * Closes a connection so that its peer sees a failure, after the data that was written. Only plain TCP and multiplexed
 * streams can be reset. Over TLS or a Unix socket, the protocol inside must detect that it was cut off.
 */
export function abortConnection(connection: Duplex): void {
  if (connection.writableLength === 0) {
    reset(connection);
    return;
  }
  resetAfterLinger(connection);
  if (connection.writable) {
    connection.write(Buffer.alloc(0), () => reset(connection));
  }
}

/** Closes a connection after the data that was written. The peer may read at its own pace, but not send forever. */
export function closeAfterWriting(connection: Duplex): void {
  connection.end(() => resetAfterLinger(connection));
}

/** Closes a stream whose peer has left, once the data that has arrived has been read. */
export function closeAfterReading(stream: Duplex): void {
  if (stream.readableEnded) stream.destroy();
  else stream.once('end', () => stream.destroy());
}

async function copy(from: Duplex, to: Duplex, joiner?: ChunkJoiner): Promise<void> {
  const writer = new PacedWriter(to, from);
  const forward = (chunk: Buffer): void => writer.write(joiner?.join(chunk) ?? chunk);
  const sendHeldBytes = (): void => {
    const bytes = joiner?.end();
    if (bytes !== undefined && bytes.length > 0) writer.write(bytes);
  };
  const end = (): void => {
    sendHeldBytes();
    to.end();
  };
  const isDirect = DirectCopy.start(from, to, (chunk, done) => to.write(chunk, done), joiner);
  if (!isDirect) from.on('data', forward).resume();
  if (from.readableEnded) end();
  else onNormalEnd(from, end);
  await closed(from);
  from.off('data', forward);
  sendHeldBytes();
  passOnClose(from, to);
}

function closed(connection: Duplex): Promise<void> {
  if (connection.destroyed) return Promise.resolve();
  return new Promise((resolve) => {
    connection.once('close', () => resolve());
  });
}

function passOnClose(from: Duplex, to: Duplex): void {
  if (to.destroyed) return;
  if (to.writableEnded && to.readableEnded) return;
  // Further input is discarded, because a peer that is blocked in a write may never read.
  to.resume();
  for (let chunk: unknown = from.read(); chunk !== null && to.writable; chunk = from.read()) {
    to.write(chunk);
  }
  if (to.writableEnded || isEncrypted(to)) {
    // There is no failure to report, or no way to report it.
    closeAfterWriting(to);
  } else {
    abortConnection(to);
  }
}

function isEncrypted(connection: Duplex): boolean {
  return 'encrypted' in connection;
}

function resetAfterLinger(connection: Duplex): void {
  if (connection.destroyed) return;
  const timer = clock.after(lingerMs, () => reset(connection));
  connection.once('close', () => timer.cancel());
}

function reset(connection: Duplex & { resetAndDestroy?(): Duplex }): void {
  if (connection.destroyed) return;
  // Node.js cannot reset a socket that it is shutting down, and throws for one that is not plain TCP.
  const resetSocket = connection.writableEnded ? undefined : attempt(() => connection.resetAndDestroy?.());
  if (resetSocket === undefined) connection.destroy();
}
