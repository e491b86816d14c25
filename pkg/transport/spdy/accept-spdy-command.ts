import type { Duplex } from 'node:stream';
import type { Clock } from '../../base/clock.ts';
import type { RemoteStreams, Streams } from './remote-streams.ts';
import { SpdyServer } from './server.ts';

const openMsMax = 30_000;

type StreamType = 'stdin' | 'stdout' | 'stderr' | 'resize' | 'error';

/** Resolves when the client has opened all streams of its command. */
export function acceptSpdyCommand(
  socket: Duplex,
  head: Buffer,
  streams: Streams,
  clock: Clock,
): Promise<RemoteStreams> {
  const wanted = new Set<string>([
    'error',
    ...(streams.stdin ? ['stdin'] : []),
    ...(streams.stdout ? ['stdout'] : []),
    ...(streams.stderr && !streams.tty ? ['stderr'] : []),
    ...(streams.tty ? ['resize'] : []),
  ]);
  return new Promise((resolve, reject) => {
    const opened: Partial<Record<StreamType, Duplex>> = {};
    const timer = clock.after(openMsMax, () => {
      reject(new Error(`the client did not open its streams: ${[...wanted].join(', ')}`));
      server.close();
    });
    const server = new SpdyServer(socket, head, (stream, headers) => {
      const type = headers.get('streamtype') ?? '';
      if (!wanted.delete(type)) {
        stream.destroy();
        return;
      }
      opened[type as StreamType] = stream;
      if (wanted.size > 0) return;
      timer.cancel();
      const { error = stream, ...rest } = opened;
      resolve({ ...rest, error, closed: server.closed, close: () => server.close() });
    });
    void server.closed.then(() => {
      timer.cancel();
      reject(new Error('the client disconnected before its streams were open'));
    });
  });
}
