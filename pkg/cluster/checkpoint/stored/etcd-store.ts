import type { Transformer } from '../../../apiserver/storage/encryption/transformer.ts';
import { sameContent } from '../../../apiserver/storage/keys.ts';
import type { StorageResource } from '../../../apiserver/storage/storage.ts';
import { createValueCodec } from '../../../apiserver/storage/value-codec.ts';
import { must } from '../../../base/assert.ts';
import { prefixEnd } from '../../../base/bytes.ts';
import { attempt } from '../../../base/errors.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { EtcdClient } from '../../../etcd/client/etcd-client.ts';
import type { RangeRequest, TxnOperation } from '../../../etcd/client/requests.ts';
import type { ObjectStore, StoreChange, StoreEntries, StoreEntry } from './object-store.ts';

const pageSize = 500;
/** These stay within the defaults of etcd's --max-txn-ops and --max-request-bytes. */
const operationsMax = 128;
const transactionBytesMax = 2 ** 20;

const codec = createValueCodec('application/vnd.kubernetes.protobuf');
/** A value names its own kind. The codec uses the resource only in its errors. */
const anyResource = { name: 'object' } as StorageResource;

export class EtcdEntry implements StoreEntry {
  readonly key: string;
  readonly revision: number;
  readonly #value: Buffer;
  #object: JsonObject | undefined;
  constructor(key: string, value: Buffer, revision = 0) {
    this.key = key;
    this.revision = revision;
    this.#value = value;
  }

  /** Most values are only compared, so they are decoded on demand. */
  get object(): JsonObject | undefined {
    this.#object ??= attempt(() => codec.decode(anyResource, this.key, this.#value));
    return this.#object;
  }

  equals(other: StoreEntry): boolean {
    if (this.#value.equals(other.encode())) return true;
    return this.object !== undefined && other.object !== undefined && sameContent(this.object, other.object);
  }

  withObject(object: JsonObject): StoreEntry {
    if (this.object !== undefined && sameContent(object, this.object)) return this;
    return new EtcdEntry(this.key, codec.encode(anyResource, this.key, object));
  }

  encode(): Buffer {
    return this.#value;
  }
}

function byKey(entries: readonly StoreEntry[]): StoreEntries {
  return new Map(entries.map((entry) => [entry.key, entry]));
}

/** Splits operations into transactions that etcd accepts. A transaction must not name a key twice. */
function* inTransactions(operations: readonly TxnOperation[]): Generator<readonly TxnOperation[]> {
  let batch = new Map<string, TxnOperation>();
  let batchBytes = 0;
  for (const operation of operations) {
    const bytes = operation.key.length + (operation.kind === 'put' ? operation.value.length : 0);
    const isFull = batch.size === operationsMax || batchBytes + bytes > transactionBytesMax;
    if (batch.has(operation.key) || (isFull && batch.size > 0)) {
      yield [...batch.values()];
      batch = new Map();
      batchBytes = 0;
    }
    batch.set(operation.key, operation);
    batchBytes += bytes;
  }
  if (batch.size > 0) yield [...batch.values()];
}

/** The objects of a kubeadm cluster. Encrypted values are copied as they are. */
export class EtcdObjectStore implements ObjectStore {
  readonly fingerprint: string;
  readonly #client: Pick<EtcdClient, 'range' | 'txn'>;
  readonly #prefix: string;
  readonly #keys: Pick<Transformer, 'decrypt'> | undefined;
  /** The entries of the last complete read, which keep their decoded objects. */
  #known: StoreEntries = new Map();
  /** `prefix` is the API server's --etcd-prefix. */
  constructor(
    client: Pick<EtcdClient, 'range' | 'txn'>,
    prefix: string,
    fingerprint: string,
    keys?: Pick<Transformer, 'decrypt'>,
  ) {
    this.#keys = keys;
    this.#client = client;
    this.#prefix = `${prefix}/`;
    this.fingerprint = fingerprint;
  }

  async read(only?: readonly string[]): Promise<StoreEntries> {
    if (only === undefined) {
      this.#known = await this.#readAll();
      return this.#known;
    }
    const ranges = await Promise.all(only.map((collection) => this.#readRange(collection)));
    return byKey(ranges.flatMap(({ entries }) => entries));
  }

  /** CRDs can have many megabytes, so this reads the keys, and then only the values that have changed. */
  async #readAll(): Promise<StoreEntries> {
    const known = this.#known;
    if (known.size === 0) return byKey((await this.#readRange('')).entries);
    const { entries: listed, revision } = await this.#readRange('', { keysOnly: true });
    const minModRevision = listed
      .filter((entry) => known.get(entry.key)?.revision !== entry.revision)
      .reduce((oldest, entry) => Math.min(oldest, entry.revision), revision);
    const changed = byKey((await this.#readRange('', { revision, minModRevision })).entries);
    return byKey(listed.map(({ key }) => must(changed.get(key) ?? known.get(key), 'a listed key has a value')));
  }

  async #readRange(
    collection: string,
    options: Pick<RangeRequest, 'revision' | 'keysOnly' | 'minModRevision'> = {},
  ): Promise<{ readonly entries: readonly StoreEntry[]; readonly revision: number }> {
    const entries: StoreEntry[] = [];
    let start = this.#prefix + collection;
    const rangeEnd = prefixEnd(Buffer.from(start));
    let { revision = 0 } = options;
    for (;;) {
      const page = await this.#client.range({ ...options, key: start, rangeEnd, limit: pageSize, revision });
      revision ||= page.revision;
      for (const { key, value, modRevision } of page.items) {
        entries.push(this.#entry(key.slice(this.#prefix.length), value, modRevision));
        start = `${key}\0`;
      }
      if (!page.more) return { entries, revision };
    }
  }

  #entry(key: string, value: Buffer, revision: number): StoreEntry {
    const known = this.#known.get(key);
    if (known?.revision === revision && known.encode().equals(value)) return known;
    // The value is a view of the whole response, which it must not keep in memory.
    return new EtcdEntry(key, Buffer.from(value), revision);
  }

  async write(changes: readonly StoreChange[]): Promise<void> {
    const operations = changes.map(({ type, entry }): TxnOperation => {
      const key = this.#prefix + entry.key;
      return type === 'put' ? { kind: 'put', key, value: entry.encode() } : { kind: 'delete', key };
    });
    for (const success of inTransactions(operations)) {
      await this.#client.txn({ compare: [], success, failure: [] });
    }
  }

  decrypt(entry: StoreEntry): JsonObject | undefined {
    const value = attempt(() => this.#keys?.decrypt(entry.encode(), this.#prefix + entry.key).plain);
    return value && this.decode(entry.key, value).object;
  }

  decode(key: string, value: Buffer): StoreEntry {
    return new EtcdEntry(key, value);
  }
}
