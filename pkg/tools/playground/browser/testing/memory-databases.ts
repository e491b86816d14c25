import type { DatabaseFactory } from '../browser-store.ts';

/** A fake of the IndexedDB API that `openBrowserStore` uses, backed by `values`. */
export function memoryDatabases(values: Map<string, unknown>): DatabaseFactory {
  const later = <T>(result: T) => {
    const request = {
      result,
      error: null,
      onsuccess: null as (() => void) | null,
      onerror: null,
      onupgradeneeded: null,
    };
    setTimeout(() => request.onsuccess?.(), 0);
    return request;
  };
  const objects = {
    get: (key: string) => later(values.get(key)),
    put: (value: unknown, key: string) => later(values.set(key, structuredClone(value))),
  };
  const database = { createObjectStore: () => undefined, transaction: () => ({ objectStore: () => objects }) };
  return { open: () => later(database) };
}
