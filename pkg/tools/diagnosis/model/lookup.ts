/** Returns a table's entry for a key that comes from the cluster, and may be `__proto__` or `constructor`. */
export const lookup = <T>(table: Readonly<Record<string, T>>, key: string | undefined): T | undefined =>
  key !== undefined && Object.hasOwn(table, key) ? table[key] : undefined;
