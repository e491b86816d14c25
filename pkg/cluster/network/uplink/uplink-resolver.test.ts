import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { streamDecode, streamEncode } from 'dns-packet';
import { listen } from '../../../base/http/listen.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { Target } from '../forwarding/forward-plan.ts';
import type { LocalLookup } from './local-answer.ts';
import { hostNameServers, hostSearchDomains, relayQueries } from './uplink-resolver.ts';

const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.close();
});

async function bind(): Promise<Socket> {
  const socket = createSocket('udp4');
  sockets.push(socket);
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return socket;
}

/** Starts a name server that responds with this code, or never. */
async function server(code?: number): Promise<Target> {
  const socket = await bind();
  if (code !== undefined) socket.on('message', (_, { port }) => socket.send(Buffer.of(0, 1, 0x81, code), port));
  return { host: '127.0.0.1', port: socket.address().port };
}

const lookUp: LocalLookup = (hostname) =>
  Promise.resolve(hostname === 'spoke-control-plane' ? { address: '192.0.2.7' } : undefined);

async function codeFrom(...servers: readonly Target[]): Promise<number | undefined> {
  const relay = await bind();
  const client = await bind();
  relayQueries(relay, () => servers, lookUp);
  client.send(Buffer.of(0, 1, 1, 0), relay.address().port);
  return ((await once(client, 'message')) as [Buffer])[0][3];
}

test('the next server is asked if one is down, silent or failing, but not if the name does not exist', async () => {
  const good = await server(0);
  const silent = await server();
  const failing = await server(2);
  const denying = await server(3);
  const down = await server();
  await once(sockets.pop()?.close() as Socket, 'close');
  const codes = [down, silent, failing, denying].map((first) => codeFrom(first, good));
  expect(await Promise.all([...codes, codeFrom(failing, down)])).toEqual([0, 0, 0, 3, 2]);
});

test('over TCP, a known name is answered here, and the next query goes to a name server', async () => {
  const nameServer = createServer((client) => client.pipe(client));
  const target = { host: '127.0.0.1', port: await listen(nameServer, { host: '127.0.0.1', port: 0 }) };
  const relay = createServer();
  relayQueries(relay, () => [target], lookUp);
  const query = (name: string): Buffer => streamEncode({ type: 'query', id: 1, questions: [{ type: 'A', name }] });
  const client = connect(await listen(relay, { host: '127.0.0.1', port: 0 }), '127.0.0.1');
  const replies = await buffer(client.end(Buffer.concat([query('Spoke-Control-Plane'), query('example.org')])));
  relay.close();
  nameServer.close();
  expect(streamDecode(replies)?.answers).toMatchObject([{ name: 'Spoke-Control-Plane', data: '192.0.2.7' }]);
  expect(replies.subarray(2 + replies.readUInt16BE())).toEqual(query('example.org'));
});

test("the host's name servers include those with IPv6 addresses, and default to the loopback", () => {
  const directory = temporaryDirectory('resolver-');
  const file = path.join(directory, 'resolv.conf');
  const hosts = (): readonly string[] => hostNameServers(file).map(({ host }) => host);
  expect(hosts()).toEqual(['127.0.0.1']);
  writeFileSync(
    file,
    '# nameserver 192.0.2.9\r\nnameserver fe80::1%eth0\r\nnameserver x\nnameserver\t192.0.2.1 # home\n',
  );
  expect(hosts()).toEqual(['fe80::1%eth0', '192.0.2.1']);
});

test.each([
  ['search a.example\tb.example # office\r\n', ['a.example', 'b.example']],
  ['search a.example\ndomain b.example\n# search c.example\n', ['b.example']],
  ['nameserver 127.0.0.53\nsearch .\n', []],
])('the search domains of %j', (text, domains) => {
  const file = path.join(temporaryDirectory('resolver-'), 'resolv.conf');
  writeFileSync(file, text);
  expect(hostSearchDomains(file)).toEqual(domains);
});
