/** For counts in a status: upstream writes some of them also when they are 0, and some not. */
export function withoutZeros<T extends object>(counts: T | null | undefined): Partial<T> {
  return Object.fromEntries(Object.entries(counts ?? {}).filter(([, value]) => value !== 0)) as Partial<T>;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

/** For recordings of functions that read the system's clock, where the times of conditions say nothing. */
export function withoutTimes(conditions: readonly Condition[] | null | undefined): readonly Condition[] {
  return (conditions ?? []).map(({ type, status, reason = '', message = '' }) => ({ type, status, reason, message }));
}
