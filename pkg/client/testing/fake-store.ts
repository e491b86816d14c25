import { readJson } from '../../api/decode/json-text.ts';
import { deepFreeze, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import type { Random } from '../../base/random.ts';
import { randomName } from '../../base/random.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { sameJson } from '../../base/same-json.ts';

export interface StoredObject extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: JsonObject & ObjectMeta;
}

export interface StoredEvent {
  readonly revision: number;
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: StoredObject;
  readonly previous: StoredObject | undefined;
}

/** An error response with the server's message. */
export class FakeStatusError extends Error {
  override readonly name = 'FakeStatusError';
  readonly status: number;
  readonly reason: string;
  readonly details: JsonObject | undefined;
  constructor(status: number, reason: string, message: string, details?: JsonObject) {
    super(message);
    this.details = details;
    this.status = status;
    this.reason = reason;
  }
}

interface Collection {
  readonly row: KindRow;
  readonly objects: Map<string, StoredObject>;
  readonly events: StoredEvent[];
  readonly watchers: Set<(event: StoredEvent) => void>;
}

/** Objects, one revision counter for all of them, and the events of each collection since the last `forgetHistory`. */
export class FakeStore {
  readonly #collections = new Map<string, Collection>();
  readonly #random: Random;
  readonly #now: () => string;
  #revision = 1;
  #forgottenUpTo = 0;
  constructor(rows: readonly KindRow[], random: Random, now: () => string) {
    for (const row of rows)
      this.#collections.set(collectionId(row), { row, objects: new Map(), events: [], watchers: new Set() });
    this.#random = random;
    this.#now = now;
  }

  get revision(): number {
    return this.#revision;
  }

  now(): string {
    return this.#now();
  }

  /** Takes over all objects and events of a store that serves the same kinds. */
  copy(other: FakeStore): void {
    this.#revision = other.#revision;
    this.#forgottenUpTo = other.#forgottenUpTo;
    for (const [id, { objects, events }] of this.#collections) {
      const from = other.#collections.get(id);
      for (const [key, object] of from?.objects ?? []) objects.set(key, object);
      events.push(...(from?.events ?? []));
    }
  }

  get collections(): readonly Collection[] {
    return [...this.#collections.values()];
  }

  collection(group: string, version: string, plural: string): Collection {
    const found = this.#collections.get(`${group}/${version}/${plural}`);
    if (found === undefined)
      throw new FakeStatusError(404, 'NotFound', 'the server could not find the requested resource');
    return found;
  }

  /** Later watches from an older revision get 410. */
  forgetHistory(): void {
    this.#revision++;
    this.#forgottenUpTo = this.#revision;
    for (const collection of this.#collections.values()) collection.events.length = 0;
  }

  eventsAfter(collection: Collection, revision: number): readonly StoredEvent[] {
    if (revision < this.#forgottenUpTo)
      throw new FakeStatusError(410, 'Expired', `too old resource version: ${revision} (${this.#forgottenUpTo})`);
    return collection.events.filter((event) => event.revision > revision);
  }

  get(collection: Collection, key: string): StoredObject {
    const found = collection.objects.get(key);
    const name = key.slice(key.indexOf('/') + 1);
    if (found === undefined)
      throw new FakeStatusError(404, 'NotFound', `${qualified(collection.row)} "${name}" not found`);
    return found;
  }

  create(collection: Collection, namespace: string, body: JsonObject): StoredObject {
    const { row } = collection;
    const given = (body['metadata'] ?? {}) as JsonObject & ObjectMeta;
    const name =
      given.name ??
      (given.generateName === undefined ? undefined : `${given.generateName}${randomName(this.#random, 5)}`);
    if (name === undefined)
      throw new FakeStatusError(
        422,
        'Invalid',
        `${row.kind} "" is invalid: metadata.name: Required value: name or generateName is required`,
      );
    const key = namespace === '' ? name : `${namespace}/${name}`;
    if (collection.objects.has(key))
      throw new FakeStatusError(409, 'AlreadyExists', `${qualified(row)} "${name}" already exists`);
    const metadata = {
      ...given,
      name,
      ...(namespace === '' ? {} : { namespace }),
      uid: given.uid ?? this.#random.uuid(),
      creationTimestamp: given.creationTimestamp ?? this.#now(),
      ...(body['spec'] === undefined ? {} : { generation: 1 }),
    };
    return this.#write(
      collection,
      key,
      {
        ...body,
        apiVersion: row.group === '' ? row.version : `${row.group}/${row.version}`,
        kind: row.kind,
        metadata: metadata as StoredObject['metadata'],
      },
      undefined,
    );
  }

  /**
   * Replaces an object. Increments generation if the spec changed; removes a deleted object once its last finalizer is
   * gone.
   */
  put(collection: Collection, key: string, object: StoredObject): StoredObject {
    const old = this.get(collection, key);
    const { generation = 0 } = old.metadata;
    const changed = jsonText(old['spec']) !== jsonText(object['spec']);
    const metadata = {
      ...object.metadata,
      uid: old.metadata.uid,
      creationTimestamp: old.metadata.creationTimestamp,
      deletionTimestamp: old.metadata.deletionTimestamp,
      deletionGracePeriodSeconds: old.metadata.deletionGracePeriodSeconds,
      resourceVersion: old.metadata.resourceVersion,
      ...(generation === 0 ? {} : { generation: changed ? generation + 1 : generation }),
    };
    const next = readJson(jsonText({ ...object, metadata })) as StoredObject;
    if (sameJson(next, old)) return old;
    const gone =
      next.metadata.deletionTimestamp !== undefined &&
      (next.metadata.finalizers ?? []).length === 0 &&
      (next.metadata.deletionGracePeriodSeconds ?? 0) === 0 &&
      (((next['spec'] as JsonObject | undefined)?.['finalizers'] as JsonValue[] | undefined) ?? []).length === 0;
    return gone ? this.#drop(collection, key, next) : this.#write(collection, key, next, old);
  }

  /** Marks an object for deletion if finalizers or a grace period delay it, else removes it and returns undefined. */
  delete(
    collection: Collection,
    key: string,
    options: {
      readonly graceSeconds: number;
      readonly addFinalizer?: string;
      readonly uid?: string;
      readonly resourceVersion?: string;
    },
  ): StoredObject | undefined {
    const old = this.get(collection, key);
    if (options.uid !== undefined && options.uid !== old.metadata.uid)
      throw new FakeStatusError(
        409,
        'Conflict',
        `the UID in the precondition (${options.uid}) does not match the UID in record (${old.metadata.uid ?? ''})`,
      );
    if (options.resourceVersion !== undefined && options.resourceVersion !== old.metadata.resourceVersion)
      throw new FakeStatusError(409, 'Conflict', 'the ResourceVersion in the precondition does not match');
    const finalizers = [
      ...(old.metadata.finalizers ?? []),
      ...(options.addFinalizer === undefined || old.metadata.finalizers?.includes(options.addFinalizer)
        ? []
        : [options.addFinalizer]),
    ];
    const specFinalizers = (((old['spec'] as JsonObject | undefined)?.['finalizers'] as JsonValue[] | undefined) ?? [])
      .length;
    const graceSeconds = Math.min(
      options.graceSeconds,
      Number(old.metadata.deletionGracePeriodSeconds ?? options.graceSeconds),
    );
    if (finalizers.length === 0 && graceSeconds === 0 && specFinalizers === 0) {
      this.#drop(collection, key, old);
      return undefined;
    }
    const { status } = old as { status?: JsonObject };
    const metadata = {
      ...old.metadata,
      deletionTimestamp: old.metadata.deletionTimestamp ?? this.#now(),
      deletionGracePeriodSeconds: graceSeconds,
      ...(finalizers.length === 0 ? {} : { finalizers }),
      ...(old.metadata.generation !== undefined &&
        old.metadata.deletionTimestamp === undefined && { generation: old.metadata.generation + 1 }),
    };
    const next: StoredObject = {
      ...old,
      metadata: metadata as StoredObject['metadata'],
      ...(collection.row.kind === 'Namespace' ? { status: { ...status, phase: 'Terminating' } } : {}),
    };
    return sameJson(next.metadata, old.metadata) ? old : this.#write(collection, key, next, old);
  }

  #drop(collection: Collection, key: string, last: StoredObject): StoredObject {
    const object = this.#stamp(last);
    collection.objects.delete(key);
    this.#publish(collection, { revision: this.#revision, type: 'DELETED', object, previous: last });
    return object;
  }

  #write(collection: Collection, key: string, object: StoredObject, previous: StoredObject | undefined): StoredObject {
    const stored = deepFreeze(this.#stamp(object));
    collection.objects.set(key, stored);
    this.#publish(collection, {
      revision: this.#revision,
      type: previous === undefined ? 'ADDED' : 'MODIFIED',
      object: stored,
      previous,
    });
    return stored;
  }

  #stamp(object: StoredObject): StoredObject {
    this.#revision++;
    return readJson(
      jsonText({ ...object, metadata: { ...object.metadata, resourceVersion: String(this.#revision) } }),
    ) as StoredObject;
  }

  #publish(collection: Collection, event: StoredEvent): void {
    collection.events.push(event);
    for (const watcher of [...collection.watchers]) watcher(event);
  }
}

export type FakeCollection = Collection;

function collectionId(row: KindRow): string {
  return `${row.group}/${row.version}/${row.plural}`;
}

export function qualified(row: KindRow): string {
  return row.group === '' ? row.plural : `${row.plural}.${row.group}`;
}
