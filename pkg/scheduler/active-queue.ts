import type { Pod } from '../generated/types/core-v1.ts';

export interface QueuedPod {
  readonly key: string;
  readonly pod: Pod;
  readonly attempts: number;
  /** Consecutive attempts that ended with an error, and all attempts in which no node fit. */
  readonly failures: { readonly errors: number; readonly rejections: number };
  readonly addedMs: number;
  /** When the pod was added, or returned from its last attempt. */
  readonly queuedMs: number;
  /** The plugins that rejected the pod in its last attempt, if any. */
  readonly rejectedBy: readonly string[];
}

interface Item {
  readonly entry: QueuedPod;
  /** Orders pods that were added in the same millisecond. */
  readonly order: number;
}

const priorityOf = ({ entry }: Item): number => entry.pod.spec.priority ?? 0;

function isBefore(a: Item, b: Item): boolean {
  return (
    priorityOf(a) > priorityOf(b) ||
    (priorityOf(a) === priorityOf(b) &&
      (a.entry.queuedMs < b.entry.queuedMs || (a.entry.queuedMs === b.entry.queuedMs && a.order < b.order)))
  );
}

/**
 * Pods that can be scheduled now: highest priority first, then longest queued. A binary heap with lazy deletion: stale items
 * stay until they reach the top or make up most of the heap.
 */
export class ActiveQueue {
  readonly #items = new Map<string, Item>();
  #heap: Item[] = [];
  #order = 0;

  get size(): number {
    return this.#items.size;
  }

  get(key: string): QueuedPod | undefined {
    return this.#items.get(key)?.entry;
  }

  /** Replaces the entry with the same key, keeping its position. */
  set(entry: QueuedPod): void {
    const item = { entry, order: this.#items.get(entry.key)?.order ?? this.#order++ };
    this.#items.set(entry.key, item);
    this.#push(item);
    if (this.#heap.length <= 2 * this.#items.size + 16) return;
    this.#heap = [];
    for (const current of this.#items.values()) this.#push(current);
  }

  delete(key: string): void {
    this.#items.delete(key);
  }

  /** Removes and returns the first entry. */
  take(): QueuedPod | undefined {
    for (let first = this.#pull(); first !== undefined; first = this.#pull()) {
      const { key } = first.entry;
      if (this.#items.get(key) !== first) continue;
      this.#items.delete(key);
      return first.entry;
    }
    return undefined;
  }

  #push(item: Item): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!isBefore(item, heap[parent] as Item)) break;
      heap[at] = heap[parent] as Item;
      at = parent;
    }
    heap[at] = item;
  }

  #pull(): Item | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return first;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1] as Item, heap[child] as Item)) child++;
      if (!isBefore(heap[child] as Item, last)) break;
      heap[at] = heap[child] as Item;
      at = child;
    }
    heap[at] = last;
    return first;
  }
}
