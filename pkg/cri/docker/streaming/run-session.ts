import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Clock } from '../../../base/clock.ts';
import { drained } from '../../../base/drained.ts';
import { errorMessage } from '../../../base/errors.ts';
import {
  exitStatus,
  failureStatus,
  finish,
  inputGraceMs,
  type RemoteStreams,
} from '../../../transport/streaming/remote-streams.ts';
import { framesOf, type Session } from '../commands.ts';

/** Connects a client to a process until the process exits or the client disconnects. */
export async function runSession(session: Session, streams: RemoteStreams, tty: boolean, clock: Clock): Promise<void> {
  const { socket } = session;
  socket.on('error', () => undefined);
  void forwardInput(streams, socket, clock);
  followSizes(streams.resize, session);
  try {
    if (tty) {
      for await (const chunk of socket) await write(streams.stdout, chunk as Buffer);
    } else {
      for await (const { source, payload } of framesOf(socket)) await write(streams[source], payload);
    }
    await finish(streams, exitStatus(await session.exitCode()));
  } catch (err) {
    await finish(streams, failureStatus(errorMessage(err)));
  }
}

/** Passes all input to the engine. When the client has left, this closes the engine's connection. */
async function forwardInput({ stdin, closed }: RemoteStreams, socket: Duplex, clock: Clock): Promise<void> {
  stdin?.once('close', () => socket.end()).pipe(socket);
  await closed;
  if (stdin !== undefined) await finished(socket, { readable: false }).catch(() => undefined);
  if (stdin?.readableDidRead !== true || socket.destroyed) {
    socket.destroy();
    return;
  }
  // The engine drops the input that it still holds as soon as it cannot write the output.
  const timer = clock.after(inputGraceMs, () => socket.destroy());
  socket.once('close', () => timer.cancel());
}

/** Output is discarded if the client did not request it, or has reset its stream. */
async function write(target: Duplex | undefined, output: Buffer): Promise<void> {
  if (target === undefined || !target.writable) return;
  if (!target.write(output)) await drained(target);
}

function followSizes(sizes: Duplex | undefined, session: Session): void {
  sizes?.on('data', (chunk: Buffer) => {
    for (const text of chunk.toString().split('\n')) {
      const [, width, height] = /"Width":\s*(\d+).*"Height":\s*(\d+)/i.exec(text) ?? [];
      if (width !== undefined) void session.resize(Number(width), Number(height)).catch(() => undefined);
    }
  });
}
