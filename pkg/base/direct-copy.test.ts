import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { DirectCopy } from './direct-copy.ts';
import { socketPair, type Transport, transports } from './testing/socket-pair.ts';

const large = randomBytes(24 * 1024 * 1024);
const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Data goes from `sender` to `source`, and from `destination` to `receiver`. */
async function connect(from: Transport, to: Transport) {
  const [sender, source] = await socketPair(from);
  const [destination, receiver] = await socketPair(to);
  for (const socket of [sender, source, destination, receiver]) sockets.push(socket.on('error', () => undefined));
  const sentSizes: number[] = [];
  const start = (): boolean => {
    source.on('end', () => destination.end());
    return DirectCopy.start(source, destination, (chunk, done) => {
      sentSizes.push(chunk.length);
      destination.write(chunk, done);
    });
  };
  return { sender, source, destination, receiver, sentSizes, start };
}

/** Resolves once the kernel takes no more of the socket's data. */
async function untilBlocked(socket: Socket): Promise<void> {
  for (let blockedTurns = 0; blockedTurns < 200; blockedTurns = socket.writableLength > 0 ? blockedTurns + 1 : 0) {
    await nextTurn();
  }
}

describe.each(transports.flatMap((from) => transports.map((to) => [from, to])))('from %s to %s', (from, to) => {
  test('this Node.js lets the copy take over, after the data that the socket has read already', async () => {
    const { sender, source, receiver, start } = await connect(from, to);
    sender.write('early, ');
    await once(source, 'readable');
    expect(start()).toBe(true);
    sender.end('late');
    expect(String(await buffer(receiver))).toBe('early, late');
  });

  test('a slow receiver holds the source back, and gets intact data', async () => {
    const { sender, destination, receiver, start } = await connect(from, to);
    start();
    sender.end(large);
    await untilBlocked(destination);
    expect(destination.writableLength).toBeLessThan(2 * 1024 * 1024);
    const chunks: Buffer[] = [];
    for await (const chunk of receiver) {
      chunks.push(chunk as Buffer);
      await nextTurn();
    }
    expect(Buffer.concat(chunks).equals(large)).toBe(true);
  }, 60_000);

  test('data that is discarded does not overwrite what is still to be sent', async () => {
    const { sender, source, destination, receiver, start } = await connect(from, to);
    start();
    sender.end(large);
    await untilBlocked(destination);
    destination.end();
    await once(source.resume(), 'end');
    const received = await buffer(receiver);
    expect(received.equals(large.subarray(0, received.length))).toBe(true);
  }, 60_000);

  test('small messages stay intact across the ends of the buffers', async () => {
    const { sender, receiver, start } = await connect(from, to);
    start();
    for (let offset = 0; offset < 100_000; offset += 1000) {
      const message = large.subarray(offset, offset + 1000);
      sender.write(message);
      const [received] = (await once(receiver, 'data')) as [Buffer];
      expect(received.equals(message)).toBe(true);
    }
  });
});

test('TLS records that arrive together are sent together', async () => {
  const { sender, source, receiver, sentSizes, start } = await connect('TLS', 'TCP');
  start();
  await nextTurn();
  source.pause();
  sender.setNoDelay(true);
  for (const text of ['a', 'b', 'c']) await new Promise((resolve) => sender.write(text, resolve));
  source.resume();
  await once(receiver, 'data');
  expect(sentSizes).toEqual([3]);
});

test('a destination that keeps the chunks gets no reused buffers', async () => {
  const { source } = await connect('TCP', 'TCP');
  expect(DirectCopy.start(source, new PassThrough(), jest.fn())).toBe(false);
});
