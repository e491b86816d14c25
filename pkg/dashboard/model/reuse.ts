export const sameItems = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a === b || (a.length === b.length && a.every((item, place) => item === b[place]));

/**
 * The earlier of two lists if both have the very same items. Whoever compares by identity then sees at once that nothing
 * has changed, and neither looks at them nor draws them again.
 */
export const reuse = <T>(before: readonly T[] | undefined, now: readonly T[]): readonly T[] =>
  before !== undefined && sameItems(before, now) ? before : now;
