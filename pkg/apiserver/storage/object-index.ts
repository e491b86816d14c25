import { FieldIndex } from './field-index.ts';
import { keyText } from './keys.ts';
import { SortedKeys } from './sorted-keys.ts';
import type { Stored, WatchedField } from './storage.ts';

/**
 * The objects of one resource in key order. A namespace is a contiguous range of keys, so the order serves as the
 * namespace index:
 *
 *   a-b/x  a/x  a/y  b/x      namespace a is all from "a/" on and before "a0", because "0" is the byte after "/"
 *
 * An insertion costs two binary searches and a move of few pointers; loading sorts once.
 */
export class ObjectIndex {
  readonly #keys = new SortedKeys();
  readonly #objects = new Map<string, Stored>();
  /** Each is built when a request first selects by its field. */
  readonly #byField = new Map<WatchedField['of'], FieldIndex>();

  get size(): number {
    return this.#keys.size;
  }
  get(text: string): Stored | undefined {
    return this.#objects.get(text);
  }
  load(items: readonly Stored[]): void {
    this.#objects.clear();
    this.#byField.clear();
    for (const item of items) this.#objects.set(keyText(item.key), item);
    this.#keys.load([...this.#objects.keys()]);
  }
  set(text: string, item: Stored): void {
    const before = this.#objects.get(text);
    if (before === undefined) this.#keys.add(text);
    for (const index of this.#byField.values()) index.change(text, before, item);
    this.#objects.set(text, item);
  }
  delete(text: string): void {
    for (const index of this.#byField.values()) index.change(text, this.#objects.get(text), undefined);
    if (this.#objects.delete(text)) this.#keys.delete(text);
  }
  /** Returns the keys of the objects that have the field's value, in no particular order. */
  keysWith({ of, value }: WatchedField): Iterable<string> {
    const index = this.#byField.get(of) ?? new FieldIndex(of, this.#objects);
    this.#byField.set(of, index);
    return index.keys(value);
  }
  /** Returns the keys of one namespace, or all for ''. The array is a copy. */
  keys(namespace: string): string[] {
    return namespace === '' ? this.#keys.between('', undefined) : this.#keys.between(`${namespace}/`, `${namespace}0`);
  }
}
