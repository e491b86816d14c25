import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { parseRequestInfo } from '../contracts/request-info.ts';
import type { Target } from '../objects/target.ts';
import { nodeOutgoing } from '../outgoing/node-outgoing.ts';
import { connectOptions } from './connect-options.ts';
import { HtmlLinks } from './html-links.ts';
import { commandOptions } from './pod-location.ts';

test.each(['1', 'true', 'True', 'yes', '', '0', 'False'])('admission sees tty=%s as the kubelet gets it', (value) => {
  const info = parseRequestInfo('POST', `/api/v1/namespaces/a/pods/a/exec?tty=${value}`);
  const target = {
    served: { kind: 'Pod', row: { subresources: [] } },
    subresource: 'exec',
    exchange: { info },
  } as unknown as Target;
  expect(connectOptions(target)['tty'] ?? false).toBe(commandOptions(info.query).tty);
});

test('a tag may have the name of a method of objects', () => {
  const page = '<constructor href="/a">';
  const links = new HtmlLinks(() => 'changed');
  expect(links.write(page) + links.end()).toBe(page);
});

async function responseTo(response: string): Promise<number> {
  const server = createServer((socket) =>
    socket.on('error', () => undefined).once('data', () => socket.end(response)),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  try {
    const reply = await nodeOutgoing().send({
      host: '127.0.0.1',
      port,
      tls: 'none',
      method: 'GET',
      path: '/',
      headers: {},
    });
    reply.cancel();
    return reply.status;
  } finally {
    server.close();
  }
}

test('an unrequested protocol switch by a backend is an error', async () => {
  await expect(
    responseTo('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: a\r\n\r\n'),
  ).rejects.toThrow('switched protocols');
});

test('a backend may send long headers', async () => {
  expect(await responseTo(`HTTP/1.1 200 OK\r\nset-cookie: ${'a'.repeat(50_000)}\r\n\r\n`)).toBe(200);
});
