import { Duplex } from 'node:stream';
import { VirtualClock } from '../../base/clock.ts';
import { ClientConnection } from './client-connection.ts';
import { clientPreface, FrameWriter, frameTypes } from './frames.ts';
import { requestBlock } from './header-encoder.ts';
import { ServerConnection } from './server-connection.ts';
import { ServerStream } from './server-stream.ts';

const streams = 100;
const changes = 900;

/** Returns the frames that a client sends before it has received anything. */
function flood(change: (out: FrameWriter, round: number) => void): Buffer {
  const out = new FrameWriter();
  out.header(frameTypes.settings, 0, 0, 0);
  const block = requestBlock('GET', '/', { scheme: 'https', authority: 'a' }, {});
  for (let i = 0; i < streams; i++) out.headers(1, 2 * i + 1, block, 16_384);
  for (let round = 0; round < changes; round++) change(out, round);
  return Buffer.concat([clientPreface, ...out.take()]);
}

it.each<[string, (out: FrameWriter, round: number) => void]>([
  [
    'SETTINGS',
    (out, round) => out.frame(frameTypes.settings, 0, 0, Buffer.from([0, 4, 0, 0, round >> 8, round & 255])),
  ],
  ['WINDOW_UPDATE', (out) => out.number(frameTypes.windowUpdate, 0, 1)],
])('a batch of %s frames visits each open stream once', (_, change) => {
  const visits = jest.spyOn(ServerStream.prototype, 'windowMoved');
  const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
  const opened: ServerStream[] = [];
  new ServerConnection(socket, {
    clock: new VirtualClock(),
    writer: new FrameWriter(),
    streamsMax: streams,
    keepAlive: undefined,
    open: (stream) => {
      stream.listen({ data: () => undefined, end: () => undefined, closed: () => undefined });
      opened.push(stream);
    },
    closed: () => undefined,
  });
  socket.emit('data', flood(change));
  expect([opened.length, visits.mock.calls.length]).toEqual([streams, streams]);
  visits.mockRestore();
  socket.destroy();
});

it.each([
  ['frames of 0 bytes', [0, 5, 0, 0, 0, 0]],
  ['frames of 16383 bytes', [0, 5, 0, 0, 0x3f, 0xff]],
  ['a window of 4294967295 bytes', [0, 4, 255, 255, 255, 255]],
  ['SETTINGS is truncated', [0, 5, 0]],
])('a client disconnects from a server that announces %s', (reason, payload) => {
  const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
  const ends: string[] = [];
  new ClientConnection(socket, { onEnd: (why) => ends.push(why) });
  const out = new FrameWriter();
  out.frame(frameTypes.settings, 0, 0, Buffer.from(payload));
  for (const piece of out.take()) socket.emit('data', piece);
  expect([ends, socket.destroyed]).toEqual([[`the server violates HTTP/2: ${reason}`], true]);
});
