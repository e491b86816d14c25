import { must } from '../base/assert.ts';
import type { Runnable } from '../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { Reflector, type ReflectorOptions, type Store } from './reflector.ts';
import { keyOf, type ApiObject, type Persisted, type Resource } from './resource.ts';

export type InformerEvent<T extends ApiObject> =
  | { readonly kind: 'added'; readonly object: Persisted<T>; readonly previous?: undefined }
  | { readonly kind: 'updated'; readonly object: Persisted<T>; readonly previous: Persisted<T> }
  | { readonly kind: 'deleted'; readonly object: Persisted<T>; readonly previous?: undefined };

export type IndexFunction<T> = (object: T) => readonly string[];

/** The members of an informer that do not depend on the type of its objects, for lists of different informers. */
export type AnyInformer = Pick<
  Informer<ApiObject>,
  'name' | 'resource' | 'synced' | 'size' | 'resourceVersion' | 'get' | 'list' | 'onChange' | 'waitForSync' | 'run'
>;

export interface InformerOptions<T extends ApiObject> extends ReflectorOptions {
  readonly indexes?: Readonly<Record<string, IndexFunction<T>>>;
  /**
   * Applied to every object before it is cached; must return a value that is safe to share. Default: removes
   * managedFields.
   */
  readonly transform?: (object: T) => T;
}

/**
 * A read-only cache of one collection, kept current by a reflector. Objects are shared by all readers: never modify
 * them. `onChange` listeners run synchronously, in the order of the server's history, after the cache and its indexes
 * are updated; a listener added late first gets every object as `added`. If a listener throws, the error is logged and
 * the other listeners still get the event. An object that was deleted and recreated under the same name between two
 * lists is reported as deleted (last known state), then added.
 */
export class Informer<T extends ApiObject> implements Runnable {
  readonly name: string;
  readonly resource: Resource<T>;
  readonly #objects = new Map<string, Persisted<T>>();
  readonly #byNamespace = new Map<string, Map<string, Persisted<T>>>();
  readonly #indexes = new Map<
    string,
    { readonly valuesOf: IndexFunction<T>; readonly buckets: Map<string, Map<string, Persisted<T>>> }
  >();
  readonly #listeners: ((event: InformerEvent<T>) => void)[] = [];
  readonly #reflector: Reflector<T>;
  readonly #logger: ClientDependencies['logger'];
  #synced = false;
  #waiters: (() => void)[] = [];
  constructor(client: ApiClient, resource: Resource<T>, options: InformerOptions<T>, deps: ClientDependencies) {
    const { indexes = {}, transform = dropManagedFields, ...query } = options;
    this.name = `informer ${resource.plural}`;
    this.resource = resource;
    this.#logger = deps.logger;
    const store: Store<T> = {
      trim: transform,
      replace: (objects) => this.#replace(objects as readonly Persisted<T>[]),
      upsert: (object) => this.#notify(this.#upsert(object as Persisted<T>)),
      remove: (object) => this.#notify(this.#remove(keyOf(object), object as Persisted<T>)),
    };
    this.#reflector = new Reflector(client, resource, query, store, deps);
    this.addIndexes(indexes);
  }

  /** Whether the first list is complete. */
  get synced(): boolean {
    return this.#synced;
  }

  get size(): number {
    return this.#objects.size;
  }

  get resourceVersion(): string {
    return this.#reflector.resourceVersion;
  }

  get(key: string): Persisted<T> | undefined {
    return this.#objects.get(key);
  }

  list(namespace?: string): readonly Persisted<T>[] {
    return [
      ...(namespace === undefined
        ? this.#objects
        : (this.#byNamespace.get(namespace) ?? new Map<string, Persisted<T>>())
      ).values(),
    ];
  }

  /** Returns the number of objects in a namespace. */
  countIn(namespace: string): number {
    return this.#byNamespace.get(namespace)?.size ?? 0;
  }

  /** Returns the objects that the index lists under `value`. Throws if the index was not declared. */
  byIndex(index: string, value: string): readonly Persisted<T>[] {
    const bucket = must(
      this.#indexes.get(index),
      `informer of ${this.resource.plural} has no index ${index}`,
    ).buckets.get(value);
    return bucket === undefined ? [] : [...bucket.values()];
  }

  /** Adds indexes; an existing index of the same name is kept. */
  addIndexes(indexes: Readonly<Record<string, IndexFunction<T>>>): void {
    for (const [name, valuesOf] of Object.entries(indexes)) {
      if (this.#indexes.has(name)) continue;
      this.#indexes.set(name, { valuesOf, buckets: new Map() });
      for (const [key, object] of this.#objects) this.#index(name, key, undefined, object);
    }
  }

  onChange(listener: (event: InformerEvent<T>) => void): void {
    this.#listeners.push(listener);
    for (const object of this.#objects.values()) this.#report(listener, { kind: 'added', object });
  }

  async waitForSync({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    if (this.#synced) return;
    await new Promise<void>((resolve, reject) => {
      const stop = (): void => reject(signal?.reason as Error);
      if (signal?.aborted) stop();
      signal?.addEventListener('abort', stop, { once: true });
      this.#waiters.push(() => {
        signal?.removeEventListener('abort', stop);
        resolve();
      });
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#reflector.run(signal);
  }

  /** Listeners may start work immediately, so they are called only after the whole list is stored. */
  #replace(objects: readonly Persisted<T>[]): void {
    const events: InformerEvent<T>[] = [];
    if (this.#objects.size > 0) {
      const present = new Set(objects.map(keyOf));
      for (const [key, object] of [...this.#objects]) if (!present.has(key)) events.push(...this.#remove(key, object));
    }
    for (const object of objects) events.push(...this.#upsert(object));
    this.#notify(events);
    this.#synced = true;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const wake of waiters) wake();
  }

  #upsert(object: Persisted<T>): readonly InformerEvent<T>[] {
    const key = keyOf(object);
    let previous = this.#objects.get(key);
    if (
      previous?.metadata.resourceVersion === object.metadata.resourceVersion &&
      previous?.metadata.uid === object.metadata.uid
    )
      return [];
    const events: InformerEvent<T>[] = [];
    if (previous !== undefined && previous.metadata.uid !== object.metadata.uid) {
      events.push(...this.#remove(key, previous));
      previous = undefined;
    }
    this.#put(key, previous, object);
    events.push(previous === undefined ? { kind: 'added', object } : { kind: 'updated', object, previous });
    return events;
  }

  #remove(key: string, object: Persisted<T>): readonly InformerEvent<T>[] {
    const previous = this.#objects.get(key);
    if (previous === undefined) return [];
    this.#put(key, previous, undefined);
    return [{ kind: 'deleted', object }];
  }

  #notify(events: readonly InformerEvent<T>[]): void {
    for (const event of events) for (const listener of this.#listeners) this.#report(listener, event);
  }

  #report(listener: (event: InformerEvent<T>) => void, event: InformerEvent<T>): void {
    try {
      listener(event);
    } catch (err) {
      this.#logger.error(
        { resource: this.resource.plural, key: keyOf(event.object), event: event.kind, err },
        'informer event handler failed',
      );
    }
  }

  #put(key: string, previous: Persisted<T> | undefined, object: Persisted<T> | undefined): void {
    const namespace = (object ?? previous)?.metadata.namespace ?? '';
    const inNamespace = this.#byNamespace.get(namespace) ?? new Map<string, Persisted<T>>();
    if (object === undefined) {
      this.#objects.delete(key);
      inNamespace.delete(key);
      if (inNamespace.size === 0) this.#byNamespace.delete(namespace);
    } else {
      this.#objects.set(key, object);
      this.#byNamespace.set(namespace, inNamespace.set(key, object));
    }
    for (const name of this.#indexes.keys()) this.#index(name, key, previous, object);
  }

  #index(name: string, key: string, previous: Persisted<T> | undefined, object: Persisted<T> | undefined): void {
    const { valuesOf, buckets } = must(this.#indexes.get(name), 'index vanished');
    const values = object === undefined ? [] : valuesOf(object);
    for (const value of previous === undefined ? [] : valuesOf(previous)) {
      const bucket = buckets.get(value);
      if (bucket === undefined || values.includes(value)) continue;
      bucket.delete(key);
      if (bucket.size === 0) buckets.delete(value);
    }
    for (const value of values) {
      const bucket = buckets.get(value) ?? new Map<string, Persisted<T>>();
      buckets.set(value, bucket.set(key, object as Persisted<T>));
    }
  }
}

/** Strips metadata down to identity and labels, because annotations can be large. */
export function keepLabels<T extends ApiObject>(object: T): T {
  const { name, namespace, uid, resourceVersion, labels } = object.metadata;
  return { ...object, metadata: { name, namespace, uid, resourceVersion, labels } };
}

/** Removes managedFields: they make up a third of many objects and are not needed here. */
export function dropManagedFields<T extends ApiObject>(object: T): T {
  if (object.metadata.managedFields === undefined) return object;
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
