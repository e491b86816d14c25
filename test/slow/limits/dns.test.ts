import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { decode, encode, streamDecode, streamEncode, type Packet } from 'dns-packet';
import { eventually } from '../../integration/etcd/test-cluster.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { LimitedProcess } from '../../robustness/limits/limited-process.ts';

let dns: LimitedProcess;
let port = 0;
const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
  return dns.stop();
});

const query = (name: string, type: 'A' | 'TXT' = 'A'): Packet => ({ type: 'query', questions: [{ name, type }] });
const open = (): Socket => connect(port, '127.0.0.1').on('error', () => undefined);

async function spawnDns(corefile: (port: number) => string): Promise<void> {
  port = await freePort();
  dns = new LimitedProcess(60, (directory) => {
    writeFileSync(`${directory}/Corefile`, corefile(port));
    return [bundledBinary('cluster-dns'), `--conf=${directory}/Corefile`];
  });
}

async function start(plugins: string): Promise<void> {
  await spawnDns((own) => `.:${own} {\n bind 127.0.0.1\n ${plugins}\n}\n`);
  await eventually(() => resolve(query('small.test')));
}

/** Sends one query over a new TCP connection. */
function resolve(packet: Packet): Promise<Packet> {
  return new Promise((done, fail) => {
    let received = Buffer.alloc(0);
    const socket = open().once('close', () => fail(new Error('the connection was closed')));
    socket.write(streamEncode(packet));
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return;
      done(streamDecode(received));
      socket.destroy();
    });
  });
}

const small = 'hosts {\n 192.0.2.1 small.test\n fallthrough\n }';

test('clients that send many queries for the largest response, and read none', async () => {
  const records = Array.from({ length: 4000 }, (_, index) => `198.18.${index >> 8}.${index & 255} large.test\n`);
  await start(`hosts {\n 192.0.2.1 small.test\n${records.join('')}}`);
  expect((await resolve(query('large.test'))).answers).toHaveLength(4000);
  const queries = Buffer.concat(Array.from({ length: 2000 }, () => streamEncode(query('large.test'))));
  const sockets = Array.from({ length: 8 }, open);
  await Promise.all(sockets.map((socket) => (socket.write(queries), once(socket, 'readable'))));
  expect((await resolve(query('small.test'))).answers).toHaveLength(1);
  expect(await dns.report()).toBeLessThan(300);

  // A client that starts to read gets every response.
  let bytes = 0;
  const length = 2 + ((sockets[0]?.read(2) as Buffer | null)?.readUInt16BE(0) ?? 0);
  for await (const chunk of sockets[0] ?? []) if ((bytes += (chunk as Buffer).length) >= 2000 * length - 2) break;
  expect(bytes).toBe(2000 * length - 2);
  for (const socket of sockets) socket.destroy();
});

test('more forwarded responses than the caches hold', async () => {
  const data = Array.from({ length: 240 }, () => Buffer.alloc(250, 't'));
  const upstream = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      const { id, questions = [] } = streamDecode(chunk);
      const answers = questions.map(({ name }) => ({ name, type: 'TXT' as const, ttl: 300, data }));
      socket.write(streamEncode({ type: 'response', id, questions, answers }));
    });
  });
  cleanups.push(() => upstream.close());
  await once(upstream.listen(0, '127.0.0.1'), 'listening');
  await start(`${small}\n cache\n forward . 127.0.0.1:${(upstream.address() as AddressInfo).port} {\n force_tcp\n }`);
  for (let index = 0; index < 600; index++)
    expect((await resolve(query(`n${index}.test`, 'TXT'))).answers).toHaveLength(1);
  expect(await dns.report()).toBeLessThan(300);
});

test('more queries than may wait for an upstream server that does not respond', async () => {
  const [upstream, client] = [createSocket('udp4'), createSocket('udp4')];
  cleanups.push(
    () => upstream.close(),
    () => client.close(),
  );
  await once(upstream.bind(0, '127.0.0.1'), 'listening');
  await start(`${small}\n forward . 127.0.0.1:${upstream.address().port}`);
  let isRefused = false;
  client.on('message', (message) => (isRefused ||= (decode(message) as { rcode?: string }).rcode === 'REFUSED'));
  for (let index = 0; index < 20_000 && !isRefused; index++) {
    client.send(encode(query(`n${index}.test`)), port, '127.0.0.1');
    // Keeps the queue of the server's socket short, so that the kernel drops no query.
    if (index % 100 === 99) await resolve(query('small.test'));
  }
  expect(isRefused).toBe(true);
  expect(await dns.report()).toBeLessThan(300);
});

test('more connections than are allowed', async () => {
  await start(small);
  const sockets: Socket[] = [];
  let isRejected = false;
  while (sockets.length < 3000 && !isRejected) {
    const socket = open().once('close', () => (isRejected = true));
    // The longest message, of which the last byte never comes.
    socket.resume().write(Buffer.alloc(65_536, 0xff));
    sockets.push(socket);
    await once(socket, 'connect');
  }
  expect(isRejected).toBe(true);
  for (const socket of sockets) socket.destroy();
  await eventually(() => resolve(query('small.test')));
  expect(await dns.report()).toBeLessThan(300);
});

test('a Corefile whose imports multiply', async () => {
  const words = 'w '.repeat(5000);
  await spawnDns((own) => `(a) {\n log ${words}\n}\n.:${own} {\n${' import a\n'.repeat(90)}}\n`);
  await expect(dns.output()).rejects.toThrow('100000');
});
