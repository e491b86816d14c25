import { spend } from '../base/work.ts';

/** Sets a field. `__proto__` is a field like any other. */
export function setMember<T>(map: Record<string, T>, key: string, value: T): void {
  if (key !== '__proto__') map[key] = value;
  else Object.defineProperty(map, key, { value, writable: true, enumerable: true, configurable: true });
}

/** Builds a map with the keys in this order. For a large map it takes a fraction of the time of Object.fromEntries. */
export function mapOfKeys<T>(keys: readonly string[], valueOf: (key: string) => T): Record<string, T> {
  spend(2 * keys.length);
  const map: Record<string, T> = {};
  for (const key of keys) setMember(map, key, valueOf(key));
  return map;
}
