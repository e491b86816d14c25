import { setTimeout as delay } from 'node:timers/promises';
import { codec } from '../../../pkg/etcd/wire/codec.ts';
import type { StoreUnderTest } from './store.ts';
import { Connection, frame } from './wire.ts';

const putRequest = codec<object>('etcdserverpb.PutRequest');
const rangeRequest = codec<object>('etcdserverpb.RangeRequest');
const watchRequest = codec<object>('etcdserverpb.WatchRequest');
const watchResponse = codec<{ readonly created?: boolean }>('etcdserverpb.WatchResponse');
const leaseGrantRequest = codec<object>('etcdserverpb.LeaseGrantRequest');
const leaseKeepAliveRequest = codec<object>('etcdserverpb.LeaseKeepAliveRequest');

/** Number of clients that share one connection. */
const clientsPerConnection = 32;

export interface Measurement {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Number of all responses, including the warm-up; for a fan-out, the events delivered. */
  readonly answers: number;
}

function figures(latencies: number[], elapsedMs: number, answers = latencies.length): Measurement {
  latencies.sort((a, b) => a - b);
  const at = (share: number): number =>
    latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * share))] ?? NaN;
  return { perSecond: latencies.length / (elapsedMs / 1000), p50Ms: at(0.5), p99Ms: at(0.99), answers };
}

/** Runs `clients` concurrent callers, each with one call at a time, for `durationMs` after a short warm-up. */
async function closedLoop(
  store: StoreUnderTest,
  clients: number,
  durationMs: number,
  call: (connection: Connection, n: number) => Promise<unknown>,
): Promise<Measurement> {
  const count = Math.max(store.origins.length, Math.ceil(clients / clientsPerConnection));
  const connections = Array.from(
    { length: count },
    (_, i) => new Connection(store.origins[i % store.origins.length] ?? ''),
  );
  const latencies: number[] = [];
  const warmUntilMs = performance.now() + durationMs / 5;
  const endMs = warmUntilMs + durationMs;
  let n = 0;
  await Promise.all(
    Array.from({ length: clients }, async (_, i) => {
      const connection = connections[i % connections.length] as Connection;
      for (;;) {
        const startMs = performance.now();
        if (startMs > endMs) return;
        await call(connection, n++);
        if (startMs > warmUntilMs) latencies.push(performance.now() - startMs);
      }
    }),
  );
  const elapsedMs = performance.now() - warmUntilMs;
  for (const connection of connections) connection.close();
  return figures(latencies, elapsedMs, n);
}

function keyOf(n: number): Buffer {
  return Buffer.from(`/bench/${String(n).padStart(8, '0')}`);
}

export function put(store: StoreUnderTest, clients: number, durationMs: number): Promise<Measurement> {
  const value = Buffer.alloc(256, 'v');
  return closedLoop(store, clients, durationMs, (connection, n) =>
    connection.unary('/etcdserverpb.KV/Put', frame(putRequest.encode({ key: keyOf(n % 5000), value }))),
  );
}

/** Measures linearizable reads. */
export function get(store: StoreUnderTest, clients: number, durationMs: number): Promise<Measurement> {
  return closedLoop(store, clients, durationMs, (connection, n) =>
    connection.unary('/etcdserverpb.KV/Range', frame(rangeRequest.encode({ key: keyOf(n % 1000) }))),
  );
}

export function rangeThousand(store: StoreUnderTest, clients: number, durationMs: number): Promise<Measurement> {
  const request = frame(rangeRequest.encode({ key: keyOf(0), range_end: keyOf(1000) }));
  return closedLoop(store, clients, durationMs, (connection) => connection.unary('/etcdserverpb.KV/Range', request));
}

const txnRequest = codec<object>('etcdserverpb.TxnRequest');
const keysPerTransaction = 10;

/** Writes the keys 0 to count-1 with values of `valueBytes`, in batches. */
export async function fill(store: StoreUnderTest, count: number, valueBytes: number): Promise<void> {
  const value = Buffer.alloc(valueBytes, 'x');
  const connections = Array.from(
    { length: 4 },
    (_, i) => new Connection(store.origins[i % store.origins.length] ?? ''),
  );
  let next = 0;
  await Promise.all(
    Array.from({ length: 128 }, async (_, i) => {
      while (next < count) {
        const first = next;
        next = Math.min(count, first + keysPerTransaction);
        const success = Array.from({ length: next - first }, (_, at) => ({
          request_put: { key: keyOf(first + at), value },
        }));
        await (connections[i % 4] as Connection).unary('/etcdserverpb.KV/Txn', frame(txnRequest.encode({ success })));
      }
    }),
  );
  for (const connection of connections) connection.close();
}

/**
 * Measures events delivered per second to `watchers` watchers of one prefix on ten streams, and how long an event takes
 * to reach all of them.
 */
export async function watchFanOut(store: StoreUnderTest, watchers: number, events: number): Promise<Measurement> {
  const connections = Array.from(
    { length: 10 },
    (_, i) => new Connection(store.origins[i % store.origins.length] ?? ''),
  );
  let created = 0;
  let delivered = 0;
  const streams = connections.map((connection) =>
    connection.duplex('/etcdserverpb.Watch/Watch', (message) => {
      // Decoding every event would cost more than sending it. Each put waits for its events, so a response has one.
      if (created === watchers) delivered++;
      else if (watchResponse.decode(message).created === true) created++;
    }),
  );
  const create = frame(
    watchRequest.encode({ create_request: { key: Buffer.from('/fan/'), range_end: Buffer.from('/fan0') } }),
  );
  for (let i = 0; i < watchers; i++) streams[i % streams.length]?.write(create);
  while (created < watchers) await delay(5);
  const writer = new Connection(store.origins[0] ?? '');
  const latencies: number[] = [];
  const startMs = performance.now();
  for (let i = 0; i < events; i++) {
    const sentMs = performance.now();
    await writer.unary(
      '/etcdserverpb.KV/Put',
      frame(putRequest.encode({ key: Buffer.from(`/fan/${i % 10}`), value: Buffer.alloc(256, 'w') })),
    );
    while (delivered < (i + 1) * watchers)
      await new Promise((resolve) => {
        setImmediate(resolve);
      });
    latencies.push(performance.now() - sentMs);
  }
  const elapsedMs = performance.now() - startMs;
  for (const connection of [...connections, writer]) connection.close();
  return { ...figures(latencies, elapsedMs), perSecond: delivered / (elapsedMs / 1000), answers: delivered };
}

/** Keeps 64 leases alive, each over its own stream, sending the next request as soon as a response arrives. */
export async function keepAlive(store: StoreUnderTest, durationMs: number): Promise<Measurement> {
  const connection = new Connection(store.origins[0] ?? '');
  const latencies: number[] = [];
  const startMs = performance.now();
  const endMs = startMs + durationMs;
  await Promise.all(
    Array.from({ length: 64 }, async (_, i) => {
      const id = String(7000 + i);
      await connection
        .unary('/etcdserverpb.Lease/LeaseGrant', frame(leaseGrantRequest.encode({ ID: id, TTL: 600 })))
        .catch(() => undefined);
      const request = frame(leaseKeepAliveRequest.encode({ ID: id }));
      await new Promise<void>((resolve) => {
        let sentMs = performance.now();
        const stream = connection.duplex('/etcdserverpb.Lease/LeaseKeepAlive', () => {
          const nowMs = performance.now();
          latencies.push(nowMs - sentMs);
          if (nowMs > endMs) {
            stream.end();
            resolve();
            return;
          }
          sentMs = nowMs;
          stream.write(request);
        });
        stream.write(request);
      });
    }),
  );
  const result = figures(latencies, performance.now() - startMs);
  connection.close();
  return result;
}
