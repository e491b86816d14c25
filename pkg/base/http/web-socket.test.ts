import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { acceptWebSocket } from './web-socket.ts';

test('closes the connection after the last message, without waiting for the client', async () => {
  const server = createServer();
  server.on('upgrade', (request, socket: Duplex, head) => {
    void acceptWebSocket(request, socket, head, '').then((client) => {
      client.send('last');
      client.close(1000);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write(
    'GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n',
  );
  const chunks: Buffer[] = [];
  socket.on('data', (chunk: Buffer) => chunks.push(chunk));
  // Use a deadline, because the library would close the connection after 30 seconds anyway.
  await once(socket, 'end', { signal: AbortSignal.timeout(15_000) });
  const text = Buffer.concat(chunks).toString('latin1');
  expect(text.slice(text.indexOf('\r\n\r\n') + 4)).toBe('\x81\x04last\x88\x02\x03\xe8');
  server.close();
});

test('rejects a message whose fragments could hold more memory than the largest message', async () => {
  const server = createServer();
  const failure = new Promise((resolve) => {
    server.on('upgrade', (request, socket: Duplex, head) => {
      void acceptWebSocket(request, socket, head, '').then((client) =>
        client.on('error', resolve).on('message', resolve).resume(),
      );
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await once(client, 'open');
  for (let left = 600; left >= 0; left--) client.send('a', { fin: left === 0 });
  expect(await failure).toMatchObject({ code: 'WS_ERR_TOO_MANY_BUFFERED_PARTS' });
  client.terminate();
  server.close();
});
