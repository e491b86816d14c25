import type { Stored, WatchedField } from './storage.ts';

/** The keys of a resource's objects by the value of one field, such as the node name of pods. */
export class FieldIndex {
  readonly #valueOf: WatchedField['of'];
  readonly #keys = new Map<string, Set<string>>();
  constructor(valueOf: WatchedField['of'], objects: ReadonlyMap<string, Stored>) {
    this.#valueOf = valueOf;
    for (const [key, stored] of objects) this.change(key, undefined, stored);
  }

  keys(value: string): Iterable<string> {
    return this.#keys.get(value) ?? [];
  }

  /** Undefined means that the object does not exist. */
  change(key: string, before: Stored | undefined, after: Stored | undefined): void {
    const [from, to] = [before && this.#valueOf(before), after && this.#valueOf(after)];
    if (from === to) return;
    if (from !== undefined) {
      const keys = this.#keys.get(from);
      keys?.delete(key);
      if (keys?.size === 0) this.#keys.delete(from);
    }
    if (to !== undefined) this.#keys.set(to, (this.#keys.get(to) ?? new Set<string>()).add(key));
  }
}
