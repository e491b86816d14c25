import type { StorageEvent, WatchedField } from './storage.ts';

interface Watching {
  readonly field?: WatchedField | undefined;
}
type Change = Exclude<StorageEvent, { readonly type: 'BOOKMARK' }>;

/**
 * The watchers of one resource. Those that select on a field value, as each kubelet does on its node name, are indexed
 * by that value, so the cost of a change does not grow with the number of nodes.
 */
export class WatcherSet<W extends Watching> implements Iterable<W> {
  readonly #all = new Set<W>();
  readonly #general = new Set<W>();
  readonly #byField = new Map<WatchedField['of'], Map<string, Set<W>>>();

  get size(): number {
    return this.#all.size;
  }
  [Symbol.iterator](): Iterator<W> {
    return this.#all.values();
  }
  add(watcher: W): void {
    this.#all.add(watcher);
    const { field } = watcher;
    if (field === undefined) {
      this.#general.add(watcher);
      return;
    }
    let values = this.#byField.get(field.of);
    if (values === undefined) this.#byField.set(field.of, (values = new Map()));
    const same = values.get(field.value);
    if (same === undefined) values.set(field.value, new Set([watcher]));
    else same.add(watcher);
  }
  delete(watcher: W): void {
    this.#all.delete(watcher);
    this.#general.delete(watcher);
    const { field } = watcher;
    if (field === undefined) return;
    const values = this.#byField.get(field.of);
    const same = values?.get(field.value);
    same?.delete(watcher);
    if (same?.size === 0) values?.delete(field.value);
    if (values?.size === 0) this.#byField.delete(field.of);
  }
  /** Returns the watchers that a change may affect: those that select on its old or new value. */
  *concerned({ stored, previous }: Change): Generator<W, void, undefined> {
    yield* this.#general;
    for (const [of, values] of this.#byField) {
      const now = of(stored);
      yield* values.get(now) ?? [];
      const before = previous === undefined ? now : of(previous);
      if (before !== now) yield* values.get(before) ?? [];
    }
  }
}
