import type {
  Compare,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '../../../pkg/generated/grpc/etcd.ts';
import { compact } from '../../../pkg/etcd/rpc/kv-compact.ts';
import { deleteRange } from '../../../pkg/etcd/rpc/kv-delete-range.ts';
import { put } from '../../../pkg/etcd/rpc/kv-put.ts';
import { range } from '../../../pkg/etcd/rpc/kv-range.ts';
import { txn } from '../../../pkg/etcd/rpc/kv-txn.ts';
import type { UnaryRpc } from '../../../pkg/etcd/rpc/unary.ts';
import { Caller } from './caller.ts';
import type { ClientChecks } from './client-checks.ts';
import type { ClientEnvironment } from './environment.ts';
import type { HistoryEntry, Operation, Outcome, Step, Value } from './linearizability.ts';
import { textOf } from './model.ts';
import type { Life } from './world.ts';

/** Transactions and ranges use the keys of one group only. */
const groups = ['a', 'b', 'c'] as const;
const keysPerGroup = 3;

/** A client that reads and writes keys and records every call in the history. */
export class KvClient {
  readonly #caller: Caller;
  readonly #cluster: ClientEnvironment;
  readonly #checks: ClientChecks;
  readonly #history: HistoryEntry[] = [];
  /** A pending write, which may still take effect. */
  #open: HistoryEntry | undefined;
  #values = 0;
  answered = 0;
  readonly #onlyReads: boolean;
  constructor(cluster: ClientEnvironment, number: number, onlyReads: boolean) {
    this.#cluster = cluster;
    this.#caller = new Caller(cluster, number);
    this.#checks = cluster.checks;
    this.#onlyReads = onlyReads;
    this.#later();
  }
  get life(): Life {
    return this.#caller.life;
  }
  /** The member it calls now. */
  get member(): number {
    return this.#caller.member;
  }
  get history(): readonly HistoryEntry[] {
    return this.#open === undefined ? this.#history : [...this.#history, this.#open];
  }

  #later(): void {
    const { world } = this.#cluster;
    world.after(world.between(5, this.#onlyReads ? 60 : 2 * this.#cluster.thinkMs), this.life, 'client', () =>
      this.#act(),
    );
  }
  #act(): void {
    if (this.#cluster.quiet) return;
    const { world } = this.#cluster;
    const key = `${world.pick(groups)}${world.int(0, keysPerGroup)}`;
    // A client that only reads is never blocked by a write that cannot be committed, so it detects stale reads.
    const dice = this.#onlyReads ? world.int(24, 60) : world.int(0, 100);
    if (dice < 24) this.#put(key);
    else if (dice < 44) this.#read(key, undefined, false);
    else if (dice < 52) this.#read(key, undefined, true);
    else if (dice < 60) this.#read(`${key[0] ?? ''}`, true, world.chance(0.3));
    else if (dice < 66) this.#readPast(key[0] ?? '');
    else if (dice < 73) this.#delete(key);
    else if (dice < 86) this.#compareAndSwap(key);
    else if (dice < 94) this.#transfer(key[0] ?? '');
    else if (dice < 97) this.#deleteGroup(key[0] ?? '');
    else this.#compact();
  }

  #value(): string {
    return `v${this.#caller.number}.${++this.#values}`;
  }

  /** Makes a call that changes keys, and records it even when its outcome is unknown. */
  #write<Q, T extends { readonly header?: ResponseHeader | undefined }>(
    kind: string,
    operation: Operation,
    rpc: UnaryRpc<Q, T>,
    request: Q,
    read: (response: T) => Outcome,
    check: (response: T, revision: number) => void,
  ): void {
    const { world } = this.#cluster;
    const invokedAt = world.now;
    const floor = this.#checks.floor;
    const client = String(this.#caller.number);
    this.#open = { client, operation, invokedAt, completedAt: Infinity, outcome: undefined };
    this.#caller.call(kind, rpc, request, (answer) => {
      const entry = { client, operation, invokedAt, completedAt: world.now };
      this.#open = undefined;
      if (answer.kind === 'answered') {
        const revision = Number(answer.value.header?.revision ?? 0);
        this.answered++;
        this.#history.push({ ...entry, outcome: read(answer.value) });
        this.#checks.answered(kind, revision, floor);
        check(answer.value, revision);
      } else if (answer.kind === 'unknown') this.#history.push({ ...entry, outcome: undefined });
      this.#later();
    });
  }

  #put(key: string): void {
    const value = this.#value();
    const seesBefore = this.#cluster.world.chance(0.5);
    const request: PutRequest = {
      key: Buffer.from(key),
      value: Buffer.from(value),
      ...(seesBefore ? { prev_kv: true } : {}),
    };
    this.#write(
      'put',
      { when: [], then: [{ kind: 'put', key, value }], otherwise: [] },
      put,
      request,
      (response) => ({
        succeeded: true,
        seen: [
          seesBefore ? { value: response.prev_kv === undefined ? null : textOf(response.prev_kv.value) } : 'unseen',
        ],
      }),
      (response, revision) => {
        this.#checks.wrote(revision, key, value);
        if (seesBefore) this.#checks.sawPrevious(revision, key, response.prev_kv);
      },
    );
  }
  #delete(key: string): void {
    const operation: Operation = { when: [], then: [{ kind: 'delete', key }], otherwise: [] };
    this.#write(
      'delete',
      operation,
      deleteRange,
      { key: Buffer.from(key), prev_kv: true },
      (response) => ({
        succeeded: true,
        seen: [{ value: response.prev_kvs?.[0] === undefined ? null : textOf(response.prev_kvs[0].value) }],
      }),
      (response, revision) => this.#checks.deleted(revision, response.prev_kvs ?? []),
    );
  }
  #deleteGroup(group: string): void {
    const keys = Array.from({ length: keysPerGroup }, (_, i) => `${group}${i}`);
    const operation: Operation = { when: [], then: keys.map((key): Step => ({ kind: 'delete', key })), otherwise: [] };
    this.#write(
      'delete group',
      operation,
      deleteRange,
      { key: Buffer.from(group), range_end: Buffer.from(after(group)), prev_kv: true },
      (response) => {
        const found = new Map((response.prev_kvs ?? []).map((kv) => [textOf(kv.key), textOf(kv.value)]));
        return { succeeded: true, seen: keys.map((key) => ({ value: found.get(key) ?? null })) };
      },
      (response, revision) => this.#checks.deleted(revision, response.prev_kvs ?? []),
    );
  }

  /** Reads a key, and changes it in a second step if it is still the same. */
  #compareAndSwap(key: string): void {
    this.#caller.call('look', range, { key: Buffer.from(key), serializable: true }, (answer) => {
      if (answer.kind !== 'answered') {
        this.#later();
        return;
      }
      const kv = answer.value.kvs?.[0];
      const expected: Value = kv === undefined ? null : textOf(kv.value);
      const byRevision = this.#cluster.world.chance(0.5);
      const compare: Compare =
        expected === null || kv === undefined
          ? { target: 'VERSION', result: 'EQUAL', key: Buffer.from(key), version: 0 }
          : byRevision
            ? { target: 'MOD', result: 'EQUAL', key: Buffer.from(key), mod_revision: Number(kv.mod_revision ?? 0) }
            : { target: 'VALUE', result: 'EQUAL', key: Buffer.from(key), value: Buffer.from(expected) };
      const value = this.#value();
      const operation: Operation = {
        when: [{ key, value: expected }],
        then: [{ kind: 'put', key, value }],
        otherwise: [{ kind: 'get', key }],
      };
      this.#transaction(operation, { compare: [compare], success: [putOp(key, value)], failure: [getOp(key)] });
    });
  }
  /** Writes two keys of the group and reads the third in one transaction. */
  #transfer(group: string): void {
    const [x, y, z] = [`${group}0`, `${group}1`, `${group}2`];
    const [first, second] = [this.#value(), this.#value()];
    const operation: Operation = {
      when: [],
      then: [
        { kind: 'get', key: z },
        { kind: 'put', key: x, value: first },
        { kind: 'put', key: y, value: second },
      ],
      otherwise: [],
    };
    this.#transaction(operation, { success: [getOp(z), putOp(x, first), putOp(y, second)] });
  }
  #transaction(operation: Operation, request: TxnRequest): void {
    this.#write(
      'txn',
      operation,
      txn,
      request,
      (response) => outcomeOf(operation, response),
      (response, revision) => {
        const steps = response.succeeded === true ? operation.then : operation.otherwise;
        for (const step of steps) if (step.kind === 'put') this.#checks.wrote(revision, step.key, step.value);
      },
    );
  }

  #read(key: string, group: true | undefined, serializable: boolean): void {
    const request: RangeRequest = {
      key: Buffer.from(key),
      ...(group ? { range_end: Buffer.from(after(key)) } : {}),
      ...(serializable ? { serializable: true } : {}),
    };
    const { world } = this.#cluster;
    const invokedAt = world.now;
    const floor = this.#checks.floor;
    this.#caller.call('range', range, request, (answer) => {
      if (answer.kind === 'answered') {
        const revision = Number(answer.value.header?.revision ?? 0);
        this.answered++;
        this.#checks.read(answer.value, key, group ? after(key) : `${key}\0`, revision);
        this.#checks.answered('range', revision, serializable ? 0 : floor);
        if (!serializable) {
          const found = (answer.value.kvs ?? []).map((kv) => [textOf(kv.key), textOf(kv.value)] as const);
          const step: Step = group ? { kind: 'range', from: key, to: after(key) } : { kind: 'get', key };
          const seen = group ? { found } : { value: found[0]?.[1] ?? null };
          this.#history.push({
            client: String(this.#caller.number),
            operation: { when: [], then: [step], otherwise: [] },
            outcome: { succeeded: true, seen: [seen] },
            invokedAt,
            completedAt: world.now,
          });
        }
      }
      this.#later();
    });
  }
  /** Reads at a past revision, which may be compacted. */
  #readPast(group: string): void {
    const { world, model } = this.#cluster;
    const revision = Math.max(1, this.#checks.floor - world.int(0, 12));
    const compacted = this.#checks.compactedFloor;
    const request: RangeRequest = { key: Buffer.from(group), range_end: Buffer.from(after(group)), revision };
    this.#caller.call('past', range, request, (answer) => {
      if (answer.kind === 'answered') this.#checks.readPast(answer.value, group, after(group), revision, compacted);
      else if (answer.kind === 'refused' && answer.code === 'compacted' && revision >= model.compactRevision)
        world.fail(
          'compacted-read',
          `a read at revision ${revision} was rejected as compacted, but the compact revision is ${model.compactRevision}`,
        );
      this.#later();
    });
  }
  #compact(): void {
    const { world } = this.#cluster;
    const revision = this.#checks.floor - world.int(0, 10);
    if (revision < 2) {
      this.#later();
      return;
    }
    this.#caller.call('compact', compact, { revision }, (answer) => {
      if (answer.kind === 'answered') this.#checks.compacted(revision);
      this.#later();
    });
  }
}

function after(group: string): string {
  return String.fromCharCode(group.charCodeAt(0) + 1);
}

function putOp(key: string, value: string): RequestOp {
  return { request_put: { key: Buffer.from(key), value: Buffer.from(value) } };
}
function getOp(key: string): RequestOp {
  return { request_range: { key: Buffer.from(key) } };
}

function outcomeOf(operation: Operation, response: TxnResponse): Outcome {
  const succeeded = response.succeeded === true;
  const steps = succeeded ? operation.then : operation.otherwise;
  return {
    succeeded,
    seen: steps.map((step, i) => {
      if (step.kind !== 'get') return 'unseen';
      const found: RangeResponse | undefined = response.responses?.[i]?.response_range;
      return { value: found?.kvs?.[0] === undefined ? null : textOf(found.kvs[0].value) };
    }),
  };
}
