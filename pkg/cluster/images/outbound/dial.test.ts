import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { dial, isHostOnly } from './dial.ts';

const servers: Server[] = [];
const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
  for (const server of servers.splice(0)) server.close();
});

/** Starts a server that responds to each chunk with the next reply, and closes after the last. */
async function scripted(
  ...replies: readonly (string | readonly number[])[]
): Promise<{ port: number; received: Buffer[] }> {
  const received: Buffer[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    socket.on('data', (chunk: Buffer) => {
      const reply = replies[received.push(chunk) - 1];
      if (reply !== undefined) socket.write(typeof reply === 'string' ? reply : Buffer.from(reply));
      if (received.length === replies.length) socket.end();
    });
  });
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, received };
}

const open = (url: string, proxy = '', isTrusted = false): ReturnType<typeof dial> =>
  dial(new URL(url), { env: { HTTPS_PROXY: proxy }, signal: new AbortController().signal, isTrusted });

test("the host's loopback and metadata services are recognized in every spelling", () => {
  const hidden = ['127.1.2.3', '0.0.0.0', '::1', '::ffff:7f00:1', '169.254.169.254', 'fd00:ec2::254', 'a.localhost'];
  expect([...hidden, '203.0.113.7', 'localhost.example'].filter(isHostOnly)).toEqual(hidden);
});

test('a port of the loopback is reached only when the user configured it', async () => {
  const { port } = await scripted();
  for (const host of ['127.0.0.1', 'localhost', '2130706433'])
    await expect(open(`https://${host}:${port}`)).rejects.toMatchObject({ code: 'forbidden' });
  expect(sockets).toEqual([]);
  const { socket } = await open(`https://127.0.0.1:${port}`, '', true);
  expect(socket.remotePort).toBe(port);
  socket.destroy();
});

test('an HTTP proxy gets the credentials, and a rejection is reported', async () => {
  const willing = await scripted('HTTP/1.1 200 OK\r\n\r\nhello');
  expect(await text((await open('https://r.test', `http://u:p%40@127.0.0.1:${willing.port}`)).socket)).toBe('hello');
  expect(String(willing.received[0])).toMatch(new RegExp(`^CONNECT r.test:443 [^]+Basic ${btoa('u:p@')}`));
  const { port } = await scripted('HTTP/1.1 403 Blocked\r\n\r\n');
  await expect(open('https://r.test', `127.0.0.1:${port}`)).rejects.toThrow(
    'responded with 403 Blocked for r.test:443',
  );
});

test('a SOCKS5 proxy gets the credentials and the host name', async () => {
  const { port, received } = await scripted([5, 2], [1, 0], [5, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...Buffer.from('hello')]);
  const { socket } = await open('https://r.test', `socks5://u:p@127.0.0.1:${port}`);
  expect(String(await once(socket, 'data'))).toBe('hello');
  expect(received.map((chunk) => chunk.toString('latin1'))).toEqual([
    '\x05\x02\x00\x02',
    '\x01\x01u\x01p',
    '\x05\x01\x00\x03\x06r.test\x01\xbb',
  ]);
});
