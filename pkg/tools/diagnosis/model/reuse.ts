export const sameItems = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a === b || (a.length === b.length && a.every((item, index) => item === b[index]));

/** Returns `before` if both lists have identical items, so that callers which compare by identity can skip work. */
export const reuse = <T>(before: readonly T[] | undefined, now: readonly T[]): readonly T[] =>
  before !== undefined && sameItems(before, now) ? before : now;
