import { Duplex } from 'node:stream';
import { encodeData, encodePing, encodeRstStream, encodeSynStream, HeaderBlockWriter } from './frames.ts';
import { SpdyServer } from './server.ts';

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Opens streams 1 and 3 for a client that reads nothing. */
async function connect(): Promise<{ readonly socket: Duplex; readonly stream: Duplex }> {
  const socket = new Duplex({ read: () => undefined, write: () => undefined });
  const streams: Duplex[] = [];
  await new Promise<void>((resolve) => {
    new SpdyServer(socket, Buffer.alloc(0), (stream) => {
      if (streams.push(stream) === 2) resolve();
    });
    const headers = new HeaderBlockWriter();
    for (const id of [1, 3]) socket.push(encodeSynStream(id, headers.write({})));
  });
  return { socket, stream: streams[0] as Duplex };
}

test('unread frames of one byte are joined', async () => {
  const { socket, stream } = await connect();
  socket.push(Buffer.concat(Array.from({ length: 1000 }, () => encodeData(1, Buffer.from('a'), false))));
  await nextTurn();
  const chunks: string[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk.toString()));
  await nextTurn();
  expect(chunks).toEqual(['a'.repeat(1000)]);
});

test('the end of one stream does not unblock a connection that another has filled', async () => {
  const { socket, stream } = await connect();
  socket.push(Buffer.concat([encodeData(1, Buffer.alloc(100_000), false), encodeRstStream(3, 5)]));
  await nextTurn();
  expect(socket.isPaused()).toBe(true);
  stream.resume();
  await nextTurn();
  expect(socket.isPaused()).toBe(false);
});

test('a client that sends pings without reading is disconnected', async () => {
  const { socket } = await connect();
  socket.push(Buffer.concat(Array.from({ length: 10_000 }, () => encodePing(1))));
  await nextTurn();
  expect(socket.errored?.message).toBe('too many unread replies');
});
