import type { ResponseHeader, TxnRequest, TxnResponse } from '../../generated/grpc/etcd.ts';
import type { Caller } from '../server/access-rules.ts';
import { inRange, keyOfBytes, type Key, type Version } from '../mvcc/types.ts';
import { EtcdError } from '../wire/errors.ts';
import { range } from '../rpc/kv-range.ts';
import { txn } from '../rpc/kv-txn.ts';
import { leaseGrant } from '../rpc/lease-grant.ts';
import { renewAs } from '../rpc/lease-keep-alive.ts';
import type { RpcMember } from '../rpc/member.ts';
import type { CallContext } from '../rpc/unary.ts';

/** The ttl in seconds of the lease that is granted to a caller without one. */
const ttlDefault = 60;

/**
 * A place in a queue under a prefix, held by a lease: `prefix/lease-in-hex`. The oldest key is at the head.
 *
 *   enter -> put prefix/1a2b (unless there already) -> wait until every older key is deleted -> head
 */
export interface QueuePlace {
  readonly prefix: Buffer;
  readonly key: Buffer;
  readonly lease: bigint;
  /** The revision at which the key was created. Keys with a lower one are ahead in the queue. */
  readonly revision: number;
  readonly header: ResponseHeader | undefined;
  /** The existing version of the key, if the lease was already in the queue. */
  readonly held: Version | undefined;
}

export class Session {
  readonly #member: RpcMember;
  readonly #caller: Caller;
  readonly #context: CallContext;
  constructor(member: RpcMember, caller: Caller, context: CallContext) {
    this.#member = member;
    this.#caller = caller;
    this.#context = context;
  }

  async run(request: TxnRequest): Promise<TxnResponse> {
    return txn(this.#member, request, await this.#callerNow());
  }
  /** Authenticates the caller again, because users may change during a long wait. */
  async #callerNow(): Promise<Caller> {
    const { credentials } = this.#context;
    return credentials === undefined ? this.#caller : this.#member.access.callerOf(credentials());
  }

  /** Joins the queue by creating the key, unless the lease has one already. Rejects with leaseNotFound. */
  async enter(name: Uint8Array, lease: bigint, value: Uint8Array): Promise<QueuePlace> {
    const member = this.#member;
    const id = lease === 0n ? BigInt((await leaseGrant(member, { TTL: ttlDefault }, this.#caller)).ID ?? 0) : lease;
    if (lease !== 0n && Number((await renewAs(member, { ID: id.toString() }, this.#caller)).TTL ?? 0) === 0)
      throw new EtcdError('leaseNotFound');
    const prefix = Buffer.concat([name, Buffer.from('/')]);
    const key = Buffer.concat([prefix, Buffer.from(BigInt.asUintN(64, id).toString(16))]);
    const response = await this.run({
      compare: [{ key, target: 'CREATE', result: 'EQUAL', create_revision: 0 }],
      success: [{ request_put: { key, value, lease: id.toString() } }],
      failure: [{ request_range: { key } }],
    });
    const found = response.responses?.[0]?.response_range?.kvs?.[0];
    const revision = Number(found?.create_revision ?? response.header?.revision ?? 0);
    return {
      prefix,
      key,
      lease: id,
      revision,
      header: response.header,
      held: found === undefined ? undefined : member.server.state.store.get(keyOfBytes(key)),
    };
  }

  /**
   * Resolves when the place is at the head of the queue. Leaves the queue and rejects with sessionExpired, or with
   * canceled when the caller has disconnected.
   */
  async waitForHead(place: QueuePlace): Promise<void> {
    try {
      for (;;) {
        const older = await this.#newestOlder(place);
        if (older === undefined) break;
        await this.#waitForDeletion(older);
      }
    } catch (cause) {
      await this.leave(place.key).catch(() => undefined);
      throw cause;
    }
    const own = await range(this.#member, { key: place.key }, await this.#callerNow());
    if (Number(own.kvs?.[0]?.create_revision ?? 0) !== place.revision) throw new EtcdError('sessionExpired');
  }

  async leave(key: Uint8Array): Promise<ResponseHeader | undefined> {
    return (await this.run({ success: [{ request_delete_range: { key } }] })).header;
  }

  async #newestOlder(place: QueuePlace): Promise<Key | undefined> {
    const response = await range(
      this.#member,
      {
        ...prefixRange(place.prefix),
        max_create_revision: place.revision - 1,
        sort_order: 'DESCEND',
        sort_target: 'CREATE',
        limit: 1,
      },
      await this.#callerNow(),
    );
    const key = response.kvs?.[0]?.key;
    return key === undefined || place.revision <= 1 ? undefined : keyOfBytes(key);
  }
  /** The lease of a waiting client is not renewed here, so that a client that has died loses its place. */
  async #waitForDeletion(key: Key): Promise<void> {
    const { signal } = this.#context;
    const deletion = watchKeys(this.#member, { key, end: undefined }, (version) => version.version === 0, signal);
    try {
      // The key may have been deleted between the range request and the watch.
      if (this.#member.server.state.store.get(key) !== undefined) await deletion.found;
    } finally {
      deletion.stop();
    }
  }
}

export function prefixRange(prefix: Buffer): { readonly key: Buffer; readonly range_end: Buffer } {
  const end = Buffer.from(prefix);
  // The prefix ends in '/', so the next byte is enough.
  end[end.length - 1] = (end[end.length - 1] as number) + 1;
  return { key: prefix, range_end: end };
}

export interface KeyWatch {
  /** Resolves with the first change that the predicate accepts; rejects with canceled when the caller has disconnected. */
  readonly found: Promise<Version>;
  stop(): void;
}

/** Watches this member's own store for a future change. */
export function watchKeys(
  member: RpcMember,
  keys: { readonly key: Key; readonly end: Key | undefined },
  accept: (version: Version) => boolean,
  signal: AbortSignal,
): KeyWatch {
  const { hub } = member.server;
  let settle: { resolve: (version: Version) => void; reject: (err: Error) => void } | undefined;
  const found = new Promise<Version>((resolve, reject) => {
    settle = { resolve, reject };
  });
  found.catch(() => undefined);
  const watcher = hub.watch(
    { ...keys, startRevision: 0, withPrevious: false, noPut: false, noDelete: false },
    {
      deliver: (_revision, events) => {
        const hit = events.find(({ version }) => inRange(keys, version.key) && accept(version));
        if (hit !== undefined) settle?.resolve(hit.version);
        return true;
      },
      compacted: () => settle?.reject(new EtcdError('compacted')),
    },
  );
  const onAbort = (): void => settle?.reject(new EtcdError('canceled'));
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) onAbort();
  return {
    found,
    stop: () => {
      hub.remove(watcher);
      signal.removeEventListener('abort', onAbort);
    },
  };
}
