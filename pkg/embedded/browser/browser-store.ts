/** As much of IndexedDB as is used here. */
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

const answerOf = <T>(request: StoreRequest<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error('the browser keeps nothing'));
  });

/** One value that outlives the page. */
export interface BrowserStore {
  load(): Promise<unknown>;
  save(value: unknown): Promise<void>;
  /** Keeps a value that this version cannot read beside the next ones: a later version may. */
  setAside(value: unknown): Promise<void>;
}

/** Rejects where the browser keeps nothing, as in some private windows. */
export async function openBrowserStore(databases: DatabaseFactory, name: string): Promise<BrowserStore> {
  const opening = databases.open(name, 1);
  opening.onupgradeneeded = () => void opening.result.createObjectStore(storeName);
  const database = await answerOf(opening);
  const store = (mode: 'readonly' | 'readwrite'): ObjectStore =>
    database.transaction(storeName, mode).objectStore(storeName);
  const put = async (value: unknown, key: string): Promise<void> => {
    await answerOf(store('readwrite').put(value, key));
  };
  return {
    load: () => answerOf(store('readonly').get('cluster')),
    save: (value) => put(value, 'cluster'),
    setAside: (value) => put(value, 'unread'),
  };
}
