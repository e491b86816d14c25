import { writeFileSync } from 'node:fs';
import { credentials, makeGenericClientConstructor, status, type Client, type ServiceError } from '@grpc/grpc-js';
import type { PutResponse, RangeResponse, TxnRequest, TxnResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import {
  compareAndSwap,
  get,
  put,
  remove,
  type HistoryEntry,
  type Operation,
  type Outcome,
  type Value,
} from '../../robustness/simulation/linearizability.ts';

/**
 * A separate program, because clients and members run in other network namespaces. It reads and writes at full speed
 * until its stdin is closed, then writes the results to a file. It prints one byte per entry in `acknowledged`.
 */
export interface ClientConfig {
  readonly endpoints: readonly string[];
  readonly clients: number;
  readonly keys: number;
  /** Part of keys and values, so that different runs do not share data. */
  readonly run: string;
  readonly resultFile: string;
}

export interface ClientResult {
  /** Operations on a few keys that all clients share. */
  readonly history: readonly HistoryEntry[];
  /** Acknowledged writes to keys that only one client uses. */
  readonly acknowledged: readonly { readonly key: string; readonly value: string; readonly revision: number }[];
  /** Number of errors by message. */
  readonly errors: Readonly<Record<string, number>>;
  /** The longest time without an acknowledged write. */
  readonly longestGapMs: number;
}

const timeoutMs = 2000;
const pauseMs = 20;

type Call = (
  request: object,
  options: { readonly deadline: number },
  callback: (err: ServiceError | null, response: unknown) => void,
) => void;

class Connection {
  readonly #client: Client;
  constructor(endpoint: string) {
    const make = makeGenericClientConstructor(serviceDefinition('etcdserverpb.KV'), 'KV');
    this.#client = new make(endpoint, credentials.createInsecure(), {
      'grpc.initial_reconnect_backoff_ms': 50,
      'grpc.max_reconnect_backoff_ms': 500,
      'grpc.use_local_subchannel_pool': 1,
    });
  }
  call<T>(method: string, request: object): Promise<T> {
    return new Promise((resolve, reject) => {
      (this.#client as unknown as Record<string, Call>)[method]?.call(
        this.#client,
        request,
        { deadline: Date.now() + timeoutMs },
        (err, response) => {
          if (err === null) resolve(response as T);
          else reject(err);
        },
      );
    });
  }
}

/** Returns whether an operation was certainly not executed: it was not sent, or the server rejected it. */
function isNotExecuted(err: ServiceError): boolean {
  return (
    err.code === status.RESOURCE_EXHAUSTED ||
    err.code === status.DATA_LOSS ||
    /No connection established|etcdserver: no leader|too many requests/.test(err.details)
  );
}

class Clients {
  readonly #config: ClientConfig;
  readonly #history: HistoryEntry[] = [];
  readonly #acknowledged: { key: string; value: string; revision: number }[] = [];
  readonly #errors = new Map<string, number>();
  #stopped = false;
  #longestGapMs = 0;
  #lastWriteMs = performance.now();
  constructor(config: ClientConfig) {
    this.#config = config;
  }
  stop(): void {
    this.#stopped = true;
  }
  async run(): Promise<ClientResult> {
    await Promise.all(Array.from({ length: this.#config.clients }, (_, i) => this.#work(i)));
    this.#recordWrite();
    return {
      history: this.#history,
      acknowledged: this.#acknowledged,
      errors: Object.fromEntries(this.#errors),
      longestGapMs: Math.round(this.#longestGapMs),
    };
  }

  async #work(client: number): Promise<void> {
    const { endpoints, keys, run } = this.#config;
    const connections = endpoints.map((endpoint) => new Connection(endpoint));
    const last = new Map<string, Value>();
    for (let at = client, sequence = 0; !this.#stopped; sequence++) {
      const connection = connections[at % connections.length] as Connection;
      const key = `${run}/shared/${(sequence * 7 + client) % keys}`;
      const value = `${client}-${sequence}`;
      const kind = sequence % 8;
      const succeeded =
        kind === 0
          ? await this.#putOwn(connection, `${run}/own/${client}/${sequence}`, `${value}${'x'.repeat(sequence % 1500)}`)
          : await this.#record(
              `c${client}`,
              this.#choose(kind, key, value, last),
              (operation) => runOperation(connection, operation),
              last,
            );
      if (succeeded) continue;
      at++;
      await new Promise((resolve) => {
        setTimeout(resolve, pauseMs);
      });
    }
  }
  #choose(kind: number, key: string, value: string, last: ReadonlyMap<string, Value>): Operation {
    if (kind < 4) return get(key);
    if (kind < 6) return compareAndSwap(key, last.get(key) ?? null, value);
    return kind === 6 && value.endsWith('6') ? remove(key) : put(key, value);
  }
  async #putOwn(connection: Connection, key: string, value: string): Promise<boolean> {
    try {
      const response = await connection.call<PutResponse>('Put', { key: Buffer.from(key), value: Buffer.from(value) });
      this.#acknowledged.push({ key, value, revision: Number(response.header?.revision) });
      process.stdout.write('.');
      this.#recordWrite();
      return true;
    } catch (err) {
      this.#count(err as ServiceError);
      return false;
    }
  }
  async #record(
    client: string,
    operation: Operation,
    run: (operation: Operation) => Promise<Outcome>,
    last: Map<string, Value>,
  ): Promise<boolean> {
    const invokedAt = performance.now();
    try {
      const outcome = await run(operation);
      this.#history.push({ client, operation, outcome, invokedAt, completedAt: performance.now() });
      remember(operation, outcome, last);
      if (operation.then[0]?.kind === 'put') this.#recordWrite();
      return true;
    } catch (err) {
      this.#count(err as ServiceError);
      if (!isNotExecuted(err as ServiceError))
        this.#history.push({ client, operation, outcome: undefined, invokedAt, completedAt: performance.now() });
      return false;
    }
  }
  #recordWrite(): void {
    const nowMs = performance.now();
    this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - this.#lastWriteMs);
    this.#lastWriteMs = nowMs;
  }
  #count(err: ServiceError): void {
    const text = err.details.replace(/\d+\.\d+\.\d+\.\d+:\d+|[\d.]+s\b/g, '#').slice(0, 90);
    this.#errors.set(text, (this.#errors.get(text) ?? 0) + 1);
  }
}

/** Remembers the last known value of a key, as the expected value of the next compare-and-swap. */
function remember(operation: Operation, outcome: Outcome, last: Map<string, Value>): void {
  const step = (outcome.succeeded ? operation.then : operation.otherwise)[0];
  const seen = outcome.seen[0];
  if (step?.kind === 'put') last.set(step.key, step.value);
  else if (step?.kind === 'get' && typeof seen === 'object' && 'value' in seen) last.set(step.key, seen.value);
}

async function runOperation(connection: Connection, operation: Operation): Promise<Outcome> {
  const [step] = operation.then;
  if (step === undefined || step.kind === 'range') throw new Error('unexpected operation');
  const key = Buffer.from(step.key);
  if (operation.when.length === 0) {
    if (step.kind === 'get')
      return { succeeded: true, seen: [{ value: valueIn(await connection.call<RangeResponse>('Range', { key })) }] };
    if (step.kind === 'put') await connection.call('Put', { key, value: Buffer.from(step.value) });
    else await connection.call('DeleteRange', { key });
    return { succeeded: true, seen: ['unseen'] };
  }
  const expected = operation.when[0]?.value ?? null;
  const request: TxnRequest = {
    compare: [
      expected === null
        ? { key, target: 'VERSION', result: 'EQUAL', version: 0 }
        : { key, target: 'VALUE', result: 'EQUAL', value: Buffer.from(expected) },
    ],
    success: [{ request_put: { key, value: Buffer.from(step.kind === 'put' ? step.value : '') } }],
    failure: [{ request_range: { key } }],
  };
  const response = await connection.call<TxnResponse>('Txn', request);
  if (response.succeeded === true) return { succeeded: true, seen: ['unseen'] };
  return { succeeded: false, seen: [{ value: valueIn(response.responses?.[0]?.response_range ?? {}) }] };
}

function valueIn(response: RangeResponse): Value {
  const found = response.kvs?.[0];
  return found === undefined ? null : Buffer.from(found.value ?? []).toString();
}

export async function main(argv: readonly string[]): Promise<void> {
  const config = JSON.parse(argv[0] ?? '{}') as ClientConfig;
  const clients = new Clients(config);
  process.stdin.on('end', () => clients.stop());
  process.stdin.resume();
  writeFileSync(config.resultFile, JSON.stringify(await clients.run()));
  process.exit(0);
}
