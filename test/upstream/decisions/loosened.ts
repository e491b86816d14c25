/** Removes zero counts from a status, because upstream writes only some of them. */
export function withoutZeros<T extends object>(counts: T | null | undefined): Partial<T> {
  return Object.fromEntries(Object.entries(counts ?? {}).filter(([, value]) => value !== 0)) as Partial<T>;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

/** Removes condition times, for functions that read the system clock. */
export function withoutTimes(conditions: readonly Condition[] | null | undefined): readonly Condition[] {
  return (conditions ?? []).map(({ type, status, reason = '', message = '' }) => ({ type, status, reason, message }));
}
