/** The subset of the IndexedDB API that is used here. */
interface StoreRequest<T> {
  readonly result: T;
  readonly error: Error | null;
  onsuccess: (() => void) | null;
  onerror: (() => void) | null;
}
interface ObjectStore {
  get(key: string): StoreRequest<unknown>;
  put(value: unknown, key: string): StoreRequest<unknown>;
}
interface Database {
  createObjectStore(name: string): unknown;
  transaction(name: string, mode: 'readonly' | 'readwrite'): { objectStore(name: string): ObjectStore };
}
export interface DatabaseFactory {
  open(name: string, version: number): StoreRequest<Database> & { onupgradeneeded: (() => void) | null };
}

const storeName = 'clusters';

const resultOf = <T>(request: StoreRequest<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error('IndexedDB request failed'));
  });

/** Persists one value across page loads. */
export interface BrowserStore {
  load(): Promise<unknown>;
  save(value: unknown): Promise<void>;
  /** Backs up a value that this version cannot read, so that a later version can recover it. */
  backUp(value: unknown): Promise<void>;
}

/** Opens the store. Rejects if IndexedDB is unavailable, as in some private windows. */
export async function openBrowserStore(databases: DatabaseFactory, name: string): Promise<BrowserStore> {
  const opening = databases.open(name, 1);
  opening.onupgradeneeded = () => void opening.result.createObjectStore(storeName);
  const database = await resultOf(opening);
  const store = (mode: 'readonly' | 'readwrite'): ObjectStore =>
    database.transaction(storeName, mode).objectStore(storeName);
  const put = async (value: unknown, key: string): Promise<void> => {
    await resultOf(store('readwrite').put(value, key));
  };
  return {
    load: () => resultOf(store('readonly').get('cluster')),
    save: (value) => put(value, 'cluster'),
    backUp: (value) => put(value, 'unread'),
  };
}
