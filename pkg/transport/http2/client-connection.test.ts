import { Duplex } from 'node:stream';
import { ClientConnection } from './client-connection.ts';
import { flags, frameTypes, FrameWriter } from './frames.ts';

test.each([0, 1000])('a header block that never ends closes the connection (%d bytes a frame)', (bytes) => {
  const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
  const reasons: string[] = [];
  new ClientConnection(socket, { onEnd: (reason) => reasons.push(reason) });
  const out = new FrameWriter();
  out.frame(frameTypes.headers, flags.none, 1, Buffer.alloc(0));
  for (let n = 0; n < 8000; n++) out.frame(frameTypes.continuation, flags.none, 1, Buffer.alloc(bytes));
  for (const piece of out.take()) socket.emit('data', piece);
  expect(reasons).toEqual(['the server violates HTTP/2: more than 65536 bytes of headers']);
});
