import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { silentLogger } from '../../base/log.ts';
import { forwardToLoopback, loopbackRequests } from './forward-loopback.ts';

test('a connection reaches the same port of the loopback interface', async () => {
  const [service, front] = [createServer((socket) => socket.end('served')), createServer()];
  await Promise.all([service, front].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
  const [port = 0, frontPort = 0] = [service, front].map((server) => (server.address() as AddressInfo).port);
  forwardToLoopback(loopbackRequests([port], '127.0.0.1'), [{ server: front, port }], silentLogger);
  const reply = await text(connect(frontPort, '127.0.0.1'));
  for (const server of [service, front]) server.close();
  expect(reply).toBe('served');
});
