/** Normalizes a value as in the recordings, where null, absent and empty are equal. */
export function canonical(value: unknown): unknown {
  if (value === null) return undefined;
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Map) return canonical(Object.fromEntries(value));
  if (value instanceof Set) return canonical([...value]);
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((item) => canonical(item) ?? null);
  if (typeof value !== 'object') return value;
  const entries = Object.entries(value)
    .map(([key, item]) => [key, canonical(item)] as const)
    .filter(([, item]) => item !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

export function textOf(value: unknown): string {
  return JSON.stringify(canonical(value) ?? null);
}

/** Sorts a list whose order is irrelevant. */
export function sorted(values: readonly unknown[] = []): readonly string[] {
  return values.map(textOf).sort();
}
