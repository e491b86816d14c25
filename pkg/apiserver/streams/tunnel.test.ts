import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { acceptWebSocket } from '../../base/http/web-socket.ts';
import { socketPair, type Transport, transports } from '../../base/testing/socket-pair.ts';
import { encodeData } from '../../transport/spdy/frames.ts';
import { clientFrame } from './testdata/client-frame.ts';
import { runTunnel } from './tunnel.ts';

const large = randomBytes(24 * 1024 * 1024);
const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** `earlyBytes` arrive together with the client's request. */
async function openTunnel(transport: Transport, earlyBytes: Buffer = Buffer.alloc(0), head = Buffer.from('head')) {
  const [clientSocket, accepted] = await socketPair(transport);
  const [backend, node] = await socketPair(transport);
  for (const socket of [clientSocket, accepted, backend, node]) sockets.push(socket.on('error', () => undefined));
  const server = createServer();
  server.emit('connection', accepted);
  const client = new WebSocket('ws://localhost', { createConnection: () => clientSocket });
  const opened = once(client, 'open');
  const messages: Buffer[] = [];
  client.on('message', (message: Buffer) => messages.push(message));
  const closeCode = once(client, 'close').then(([code]) => code as number);
  const [request] = (await once(server, 'upgrade')) as [IncomingMessage];
  const webSocket = await acceptWebSocket(request, accepted, earlyBytes, '');
  const upgraded = { kind: 'upgraded', socket: backend, head, rawHeaders: [] } as const;
  const closed = runTunnel({ webSocket, socket: accepted }, upgraded);
  await opened;
  return { client, clientSocket, node, backend, accepted, messages, closeCode, closed };
}

async function untilPaused(socket: Socket): Promise<void> {
  for (let pausedTurns = 0; pausedTurns < 200; pausedTurns = socket.isPaused() ? pausedTurns + 1 : 0) await nextTurn();
}

describe.each(transports)('over %s', (transport) => {
  test.each([32 * 1024, 100_000])(
    'a slow node gets all messages of %d bytes, and then the end',
    async (bytes) => {
      const { client, node, backend, accepted } = await openTunnel(transport);
      for (let start = 0; start < large.length; start += bytes) client.send(large.subarray(start, start + bytes));
      client.close();
      await untilPaused(accepted);
      expect(backend.writableLength).toBeLessThan(2 * 1024 * 1024);
      expect((await buffer(node)).equals(large)).toBe(true);
    },
    60_000,
  );

  test('a slow client gets all data of the node, and then a normal close', async () => {
    const { client, node, backend, accepted, messages, closeCode, closed } = await openTunnel(transport);
    client.pause();
    node.resume().end(large);
    await untilPaused(backend);
    expect(accepted.writableLength).toBeLessThan(2 * 1024 * 1024);
    client.resume();
    expect(await closeCode).toBe(1000);
    expect(Buffer.concat(messages).equals(Buffer.concat([Buffer.from('head'), large]))).toBe(true);
    await closed;
  }, 60_000);

  test('pings, fragments and text keep the data in order', async () => {
    const { client, clientSocket, node } = await openTunnel(transport);
    const ping = clientFrame('', 0x89);
    const fragments = [clientFrame('b', 0x02), clientFrame('c', 0x80)];
    clientSocket.write(Buffer.concat([clientFrame('a'), ping, ...fragments, clientFrame('d', 0x81), clientFrame('e')]));
    await once(client, 'pong');
    client.send(Buffer.from('f'));
    client.close();
    expect(String(await buffer(node))).toBe('abcdef');
  });

  test('a frame that starts before the handshake has ended arrives once', async () => {
    const frame = clientFrame('early');
    const { client, clientSocket, node } = await openTunnel(transport, frame.subarray(0, 8));
    clientSocket.write(frame.subarray(8));
    client.close();
    expect(String(await buffer(node))).toBe('early');
  });

  test('a frame without a mask closes the tunnel, and nothing after it arrives', async () => {
    const { clientSocket, node, closeCode } = await openTunnel(transport);
    clientSocket.write(Buffer.concat([clientFrame('valid'), Buffer.of(0x82, 1, 0), clientFrame('late')]));
    expect(await closeCode).toBe(1002);
    expect(String(await buffer(node))).toBe('valid');
  });

  test('the data of a client that leaves without a close frame arrives', async () => {
    const { clientSocket, node } = await openTunnel(transport);
    clientSocket.end(clientFrame('last'));
    expect(String(await buffer(node))).toBe('last');
  });
});

test('a frame that is written in parts passes in one piece, in both directions', async () => {
  const { client, node, messages } = await openTunnel('TCP', Buffer.alloc(0), Buffer.alloc(0));
  const frame = encodeData(1, Buffer.from('data'), false);
  const arrivals = Promise.all([once(node, 'data'), once(client, 'message')]);
  node.setNoDelay(true);
  for (const start of [0, 4, 8]) {
    client.send(frame.subarray(start, start + 4));
    node.write(frame.subarray(start, start + 4));
    for (let turn = 0; turn < 20; turn++) await nextTurn();
  }
  const [[request]] = await arrivals;
  expect(request).toEqual(frame);
  expect(messages).toEqual([frame]);
});
