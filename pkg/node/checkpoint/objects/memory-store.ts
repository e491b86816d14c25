import { readJson } from '../../../api/decode/json-text.ts';
import { sameContent, storeKey, withoutRevision } from '../../../apiserver/storage/keys.ts';
import type { MemoryStorage } from '../../../apiserver/storage/memory-storage.ts';
import type { ObjectKey, StorageResource } from '../../../apiserver/storage/storage.ts';
import { assert } from '../../../base/assert.ts';
import type { JsonObject } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import type {
  ObjectStore,
  StoreChange,
  StoreEntries,
  StoreEntry,
} from '../../../cluster/checkpoint/stored/object-store.ts';

const storagePrefix = '/registry/';
/** The history reaches back this many rollbacks, so that a long suite does not keep all of its deleted objects. */
const rollbacksInHistory = 20;

/** A checkpoint includes the resource, because a restarted storage does not know a CRD that was deleted. */
interface MemoryValue {
  readonly resource: StorageResource;
  readonly key: ObjectKey;
  readonly object: JsonObject;
}

class MemoryEntry implements StoreEntry {
  readonly key: string;
  readonly object: JsonObject;
  readonly revision: number;
  readonly value: MemoryValue;
  /** Stored objects never change, so this one need not be compared again. */
  #equalObject: JsonObject | undefined;
  constructor(value: MemoryValue, revision = 0) {
    this.key = storeKey(value.resource, value.key).slice(storagePrefix.length);
    this.object = value.object;
    this.revision = revision;
    this.value = value;
  }

  equals({ object }: StoreEntry): boolean {
    if (object === undefined) return false;
    if (object !== this.#equalObject && sameContent(this.object, object)) this.#equalObject = object;
    return object === this.#equalObject;
  }

  withObject(object: JsonObject): StoreEntry {
    return new MemoryEntry({ ...this.value, object });
  }

  encode(): Buffer {
    const { name, prefix, group, kind, namespaced, storageVersion } = this.value.resource;
    const resource = { name, prefix, group, kind, namespaced, storageVersion };
    return Buffer.from(jsonText({ resource, key: { ...this.value.key }, object: withoutRevision(this.object) }));
  }
}

/** The objects of a quick cluster. */
export class MemoryObjectStore implements ObjectStore {
  readonly fingerprint = 'memory';
  readonly #storage: MemoryStorage;
  readonly #rollbackRevisions: number[] = [];
  constructor(storage: MemoryStorage) {
    this.#storage = storage;
  }

  async read(only?: readonly string[]): Promise<StoreEntries> {
    const entries = new Map<string, StoreEntry>();
    const isWanted = ({ prefix }: StorageResource): boolean =>
      only?.includes(`${prefix.slice(storagePrefix.length)}/`) ?? true;
    for (const { resource, stored } of this.#storage.entries(isWanted)) {
      const entry = new MemoryEntry({ resource, key: stored.key, object: stored.object }, stored.revision);
      entries.set(entry.key, entry);
    }
    return entries;
  }

  async write(changes: readonly StoreChange[]): Promise<void> {
    for (const { type, entry } of changes) {
      assert(entry instanceof MemoryEntry, 'a store writes only its own entries');
      const { resource, key, object } = entry.value;
      this.#storage.overwrite(resource, key, type === 'put' ? object : undefined);
    }
  }

  decode(_key: string, value: Buffer): StoreEntry {
    return new MemoryEntry(readJson(value.toString()) as unknown as MemoryValue);
  }

  async trimHistory(): Promise<void> {
    this.#rollbackRevisions.push(await this.#storage.currentRevision());
    if (this.#rollbackRevisions.length > rollbacksInHistory) this.#storage.compact(this.#rollbackRevisions.shift());
  }
}
