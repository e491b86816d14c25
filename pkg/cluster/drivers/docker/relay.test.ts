import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { freePort } from '../../../base/testing/free-ports.ts';
import { RelayClient, serveRelay } from './relay.ts';
import { joinStreams } from '../../../base/join-streams.ts';

const host = '127.0.0.1';
const portOf = (server: { address(): unknown }): number => (server.address() as AddressInfo).port;
let links: PassThrough[];
let client: RelayClient;
let opened: { close(): unknown }[];

beforeEach(() => {
  links = [];
  client = new RelayClient(() => {
    const [up, down] = [new PassThrough(), new PassThrough()];
    links.push(down);
    void serveRelay(joinStreams(up, down).on('error', () => undefined));
    return Promise.resolve(joinStreams(down, up));
  });
  opened = [client];
});
afterEach(() => {
  for (const each of opened) each.close();
});

async function listening(server: Server): Promise<number> {
  opened.push(server.on('connection', (socket) => opened.push({ close: () => socket.destroy() })));
  await once(server.listen(0, host), 'listening');
  return portOf(server);
}

function front(...ports: readonly number[]): Promise<number> {
  const server = createServer();
  client.pass(server, () => ports.map((port) => ({ host, port })));
  return listening(server);
}

/** Responds only after the client has closed its side. */
const lateEcho = (): Promise<number> =>
  listening(
    createServer({ allowHalfOpen: true }, (socket) => {
      const chunks: Buffer[] = [];
      socket.on('data', (chunk: Buffer) => chunks.push(chunk)).on('end', () => socket.end(Buffer.concat(chunks)));
    }),
  );

const exchange = (port: number, data: Buffer): Promise<Buffer> =>
  buffer(connect({ host, port, allowHalfOpen: true }).end(data));

test('carries parallel half-closed connections over one link, to the first target that accepts', async () => {
  const port = await front(await freePort(), await lateEcho());
  const sent = [1, 70_000, 3_000_000].map((bytes) => randomBytes(bytes));
  const received = await Promise.all(sent.map((data) => exchange(port, data)));
  expect(received.map((data, index) => data.equals(sent[index] ?? Buffer.alloc(0)))).toEqual([true, true, true]);
  expect(links).toHaveLength(1);
});

test('resets a connection that no target accepts', async () => {
  await expect(buffer(connect({ host, port: await front(await freePort()) }))).rejects.toThrow('ECONNRESET');
});

test('ends the connections of a relay that exits, and starts another relay', async () => {
  const port = await front(
    await listening(createServer((socket) => socket.on('error', () => undefined).write('hello'))),
  );
  const first = connect({ host, port }).on('error', () => undefined);
  await once(first, 'data');
  links[0]?.end();
  await new Promise((resolve) => first.on('close', resolve));
  const second = connect({ host, port }).on('error', () => undefined);
  expect(String(await once(second, 'data'))).toBe('hello');
  expect(links).toHaveLength(2);
  second.destroy();
});

test('carries datagrams in both directions', async () => {
  const [target, server, sender] = [createSocket('udp4'), createSocket('udp4'), createSocket('udp4')];
  opened.push(target, server, sender);
  target.on('message', (data, from) => target.send(data.toString().toUpperCase(), from.port, from.address));
  await Promise.all([target, server].map((socket) => once(socket.bind(0, host), 'listening')));
  client.pass(server, () => [{ host, port: portOf(target) }]);
  for (const word of ['one', 'two']) {
    sender.send(word, portOf(server), host);
    expect(String((await once(sender, 'message'))[0])).toBe(word.toUpperCase());
  }
});
