import type { Duplex } from 'node:stream';
import { drained } from '../../../base/drained.ts';
import { errorMessage } from '../../../base/errors.ts';
import { failureText, finish, type RemoteStreams, statusText } from '../../../transport/spdy/remote-streams.ts';
import { framesOf, type Session } from '../commands.ts';

/** Connects a client to a process until the process exits or the client disconnects. */
export async function runSession(session: Session, streams: RemoteStreams, tty: boolean): Promise<void> {
  const { socket } = session;
  socket.on('error', () => undefined);
  if (streams.stdin !== undefined) {
    streams.stdin.pipe(socket);
  }
  followSizes(streams.resize, session);
  void streams.closed.then(() => socket.destroy());
  try {
    if (tty) {
      for await (const chunk of socket) await write(streams.stdout, chunk as Buffer);
    } else {
      for await (const { source, payload } of framesOf(socket)) await write(streams[source], payload);
    }
    await finish(streams, statusText(await session.exitCode()));
  } catch (err) {
    await finish(streams, failureText(errorMessage(err)));
  }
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
