interface Store<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/** Returns the value of a key in a map or cache. If there is none, it computes and stores one. */
export function getOrCompute<K, V>(store: Store<K, V>, key: NoInfer<K>, compute: () => NoInfer<V>): V {
  const known = store.get(key);
  if (known !== undefined) return known;
  const value = compute();
  store.set(key, value);
  return value;
}
