import { SortedRuns } from '../../base/collections/sorted-runs.ts';
import { compareKeyText } from './keys.ts';

/** Only keys with such a code unit sort differently as bytes than as JavaScript strings. */
const highUnit = /[\ud800-\uffff]/;

type Order = (a: string, b: string) => number;
const asStrings: Order = (a, b) => (a < b ? -1 : a === b ? 0 : 1);

/** Distinct keys, ordered as etcd orders them. */
export class SortedKeys {
  /** The native comparison, which is much faster, as long as it gives the same order. */
  #order: Order = asStrings;
  #keys = new SortedRuns<string>(asStrings);
  #size = 0;

  get size(): number {
    return this.#size;
  }
  load(keys: readonly string[]): void {
    this.#order = keys.some((key) => highUnit.test(key)) ? compareKeyText : asStrings;
    this.#keys = new SortedRuns(this.#order);
    this.#keys.load([...keys].sort(this.#order));
    this.#size = keys.length;
  }
  /** Adds a key that is not there yet. */
  add(key: string): void {
    if (this.#order === asStrings && highUnit.test(key)) {
      this.load([...this.between('', undefined), key]);
      return;
    }
    this.#keys.insert(key, key);
    this.#size++;
  }
  /** Removes a key that is there. */
  delete(key: string): void {
    this.#keys.remove(key);
    this.#size--;
  }
  /** Returns the keys from `first` on and before `end`, or all that follow. The array is a copy. */
  between(first: string, end: string | undefined): string[] {
    return this.#keys.slice(first, end);
  }
}
