import { spend } from '../base/work.ts';

/** Searches for use inside a loop over a client's list, where the methods of an array would take quadratic time. */

const indexedLengthMin = 16;
const indexes = new WeakMap<
  readonly unknown[],
  { readonly length: number; readonly first: ReadonlyMap<unknown, number> }
>();

/** As `list.indexOf(value)`. A long list is indexed at the first search, and its items must not be replaced afterwards. */
export function firstIndex<T>(list: readonly T[], value: T): number {
  if (list.length < indexedLengthMin) return list.indexOf(value);
  let index = indexes.get(list);
  if (index?.length !== list.length) {
    spend(2 * list.length);
    const made = new Map<unknown, number>();
    for (let at = list.length - 1; at >= 0; at--) made.set(list[at], at);
    indexes.set(list, (index = { length: list.length, first: made }));
  }
  return index.first.get(value) ?? -1;
}

/** As `list.includes(value)`, by `firstIndex`. */
export function isListed<T>(list: readonly T[], value: T): boolean {
  return firstIndex(list, value) >= 0;
}

/** Returns the list, and counts a search through it as work. */
export function searched<List extends readonly unknown[] | undefined>(list: List): List {
  spend(list?.length ?? 0);
  return list;
}
