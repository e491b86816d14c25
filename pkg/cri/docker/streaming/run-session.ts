import { once } from 'node:events';
import type { Duplex } from 'node:stream';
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
    if (tty) await copy(socket, streams.stdout);
    else
      for await (const { source, payload } of framesOf(socket)) {
        const target = streams[source];
        if (target?.write(payload) === false) await Promise.race([once(target, 'drain'), streams.closed]);
      }
    await finish(streams, statusText(await session.exitCode()));
  } catch (err) {
    await finish(streams, failureText(errorMessage(err)));
  }
}

async function copy(source: Duplex, target: Duplex | undefined): Promise<void> {
  for await (const chunk of source) if (target?.write(chunk) === false) await once(target, 'drain');
}

function followSizes(sizes: Duplex | undefined, session: Session): void {
  sizes?.on('data', (chunk: Buffer) => {
    for (const text of chunk.toString().split('\n')) {
      const [, width, height] = /"Width":\s*(\d+).*"Height":\s*(\d+)/i.exec(text) ?? [];
      if (width !== undefined) void session.resize(Number(width), Number(height)).catch(() => undefined);
    }
  });
}
