import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { credentials, makeGenericClientConstructor, type ClientDuplexStream } from '@grpc/grpc-js';
import { eventually, TestClient } from '../../integration/etcd/test-cluster.ts';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import { peerGreeting, peerMessageBytesMax } from '../../../pkg/etcd/wire/definitions.ts';
import { startLimitedEtcd } from '../../robustness/limits/limited-etcd.ts';
import type { LimitedProcess } from '../../robustness/limits/limited-process.ts';

const mebibyte = 2 ** 20;
const key = Buffer.from('k');
let [clientPort, peerPort] = [0, 0];
let etcd: LimitedProcess;
let kv: TestClient;

beforeEach(async () => {
  ({ etcd, clientPort, peerPort } = await startLimitedEtcd(60));
  kv = new TestClient(clientPort, 'etcdserverpb.KV');
  await eventually(() => kv.call('Put', { key, value: key }));
});

afterEach(async () => {
  kv.close();
  await etcd.stop();
});

const outcomeOf = (method: string, message: object): Promise<string> =>
  kv.call(method, message, 100_000).then(
    () => 'ok',
    (err: { details: string }) => err.details,
  );

async function expectServing(peakMbMax: number): Promise<void> {
  expect(await outcomeOf('Put', { key, value: key })).toBe('ok');
  expect(await etcd.report()).toBeLessThan(peakMbMax);
}

test('more writes at once than may be pending, with watchers that do not read', async () => {
  const Watch = makeGenericClientConstructor(serviceDefinition('etcdserverpb.Watch'), 'Watch');
  const client = new Watch(`127.0.0.1:${clientPort}`, credentials.createInsecure());
  const watch = (): ClientDuplexStream<object, object> => {
    const stream = client['Watch']?.() as ClientDuplexStream<object, object>;
    stream.on('error', () => undefined).write({ create_request: { key, start_revision: 1 } });
    return stream;
  };
  const live = Array.from({ length: 4 }, watch);
  const value = Buffer.alloc(mebibyte, 'v');
  const outcomes = await Promise.all(Array.from({ length: 140 }, () => outcomeOf('Put', { key, value })));
  expect(outcomes.filter((outcome) => !/^ok$|too many requests|request timed out/.test(outcome))).toEqual([]);
  expect(outcomes).toContain('ok');
  const catchingUp = Array.from({ length: 4 }, watch);
  await Promise.all(catchingUp.map((stream) => once(stream, 'readable')));
  // Without limits, each of the eight watchers would hold its own 140 MiB.
  await expectServing(900);
  for (const stream of [...live, ...catchingUp]) stream.cancel();
  client.close();
});

test('nested transactions, a gateway stream without an end, and the largest peer message', async () => {
  const nested = (depth: number): object =>
    depth === 1 ? { success: [{ request_range: { key } }] } : { success: [{ request_txn: nested(depth - 1) }] };
  expect(await outcomeOf('Txn', nested(48))).toBe('ok');

  for (const text of ['[', ' ', '"']) {
    const body = `{"create_request":${text.repeat(3 * mebibyte)}`;
    const response = await new Promise<string>((resolve) => {
      const options = { host: '127.0.0.1', port: clientPort, method: 'POST', path: '/v3/watch', agent: false };
      const sent = request(options, (found) => found.once('data', (chunk) => resolve(String(chunk))));
      sent.on('error', () => resolve('closed')).end(body);
    });
    expect(response).toMatch(/more than 2097152 bytes|^closed$/);
  }

  for (const length of [peerMessageBytesMax, peerMessageBytesMax + 1]) {
    const header = Buffer.alloc(5);
    header.writeUInt32BE(length, 1);
    const socket = connect(peerPort, '127.0.0.1').on('error', () => undefined);
    socket.resume().end(Buffer.concat([peerGreeting, header, Buffer.alloc(length, 0x0a)]));
    await new Promise((resolve) => socket.once('close', resolve));
  }
  await expectServing(500);
});
