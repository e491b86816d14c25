import type { JsonObject } from '../../../base/json.ts';

/** One stored object. It is never modified. */
export interface StoreEntry {
  /** The key without the storage prefix, such as "pods/default/web". */
  readonly key: string;
  /** Undefined if the value is encrypted. It can have an outdated resourceVersion. */
  readonly object: JsonObject | undefined;
  /** The revision of the last change. It means nothing in a checkpoint. */
  readonly revision: number;
  /** Whether another entry of the same store has the same content. */
  equals(other: StoreEntry): boolean;
  withObject(object: JsonObject): StoreEntry;
  /** Returns the value in the form that the store's `decode` reads. */
  encode(): Buffer;
}

/** Entries by their keys. */
export type StoreEntries = ReadonlyMap<string, StoreEntry>;

export interface StoreChange {
  readonly type: 'put' | 'delete';
  readonly entry: StoreEntry;
}

/** The storage below the API server. Its writes reach watches, but pass no admission and ignore finalizers. */
export interface ObjectStore {
  /** Describes the settings that the values depend on, such as the encryption keys. */
  readonly fingerprint: string;
  /** Reads all entries at one revision, or only those of some collections. */
  read(only?: readonly string[]): Promise<StoreEntries>;
  /** Applies the changes in their order. */
  write(changes: readonly StoreChange[]): Promise<void>;
  decode(key: string, value: Buffer): StoreEntry;
  /** Returns the object of an encrypted entry, or undefined if only a KMS plugin has its key. */
  decrypt?(entry: StoreEntry): JsonObject | undefined;
  /** Called once in each rollback. */
  trimHistory?(): Promise<void>;
}

/** The beginnings of the keys of some resources. They are the same as upstream's. */
export const collections = {
  pods: 'pods/',
  nodes: 'minions/',
  namespaces: 'namespaces/',
  events: 'events/',
  leases: 'leases/',
  services: 'services/specs/',
  endpoints: 'services/endpoints/',
  endpointSlices: 'endpointslices/',
  volumes: 'persistentvolumes/',
  claims: 'persistentvolumeclaims/',
  configMaps: 'configmaps/',
  secrets: 'secrets/',
  deployments: 'deployments/',
  replicaSets: 'replicasets/',
  statefulSets: 'statefulsets/',
  daemonSets: 'daemonsets/',
  jobs: 'jobs/',
  cronJobs: 'cronjobs/',
  definitions: 'apiextensions.k8s.io/customresourcedefinitions/',
  apiServices: 'apiregistration.k8s.io/apiservices/',
} as const;

export function entriesIn(entries: StoreEntries, collection: string): readonly StoreEntry[] {
  return [...entries.values()].filter(({ key }) => key.startsWith(collection));
}

/** Returns the objects of a collection, without those that are encrypted. */
export function objectsIn<T>(entries: StoreEntries, collection: string): readonly T[] {
  return entriesIn(entries, collection).flatMap(({ object }) => (object === undefined ? [] : [object as T]));
}

/** Returns the entry with a changed object. An encrypted one stays as it is. */
export function edit<T>(entry: StoreEntry | undefined, change: (object: T) => T): StoreEntry | undefined {
  const object = typedObject<T>(entry);
  if (object === undefined) return entry;
  const changed = change(object);
  return changed === object ? entry : entry?.withObject(changed as JsonObject);
}

/** Returns the object of an entry whose key tells its type. */
export function typedObject<T>(entry: StoreEntry | undefined): T | undefined {
  return entry?.object as T | undefined;
}
