import { quantityToMilli } from '../../../api/quantity.ts';
import type { Counter, Device, ResourceSlice } from '../../../generated/types/resource-v1.ts';

/** Amounts by `set/counter`, in thousandths. */
type Amounts = ReadonlyMap<string, bigint>;

/**
 * The counters that the devices of a pool share. A driver can offer one piece of hardware as several devices of
 * different sizes, each of which consumes part of the same counters:
 *
 *   gpu-0: memory 40Gi        offered as   whole  uses gpu-0 memory 40Gi
 *                                          half-1 uses gpu-0 memory 20Gi
 *                                          half-2 uses gpu-0 memory 20Gi
 */
export class SharedCounters {
  readonly #total: Amounts;
  /** Counter consumption by device name. */
  readonly #uses = new Map<string, Amounts>();
  /** Whether every counter set is defined once and has all counters that devices consume. */
  readonly isValid: boolean;
  constructor(slices: readonly ResourceSlice[]) {
    const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
    this.#total = amountsOf(sets.map(({ name, counters }) => [name, counters]));
    for (const device of slices.flatMap(({ spec }) => spec.devices ?? []))
      if ((device.consumesCounters ?? []).length > 0) this.#uses.set(device.name, usedBy(device));
    this.isValid =
      new Set(sets.map(({ name }) => name)).size === sets.length &&
      [...this.#uses.values()].every((used) => [...used.keys()].every((counter) => this.#total.has(counter)));
  }

  /**
   * Reports whether the counters suffice for this device in addition to the named devices in use. A shared device
   * consumes them only once.
   */
  suffice(device: string, others: () => ReadonlySet<string>): boolean {
    const wanted = this.#uses.get(device);
    if (wanted === undefined) return true;
    const inUse = others();
    if (inUse.has(device)) return true;
    const left = new Map([...wanted.keys()].map((counter) => [counter, this.#total.get(counter) ?? 0n]));
    for (const other of inUse)
      for (const [counter, amount] of this.#uses.get(other) ?? []) {
        const before = left.get(counter);
        if (before !== undefined) left.set(counter, before - amount);
      }
    return [...wanted].every(([counter, amount]) => amount <= (left.get(counter) ?? 0n));
  }
}

function usedBy({ consumesCounters = [] }: Device): Amounts {
  return amountsOf(consumesCounters.map(({ counterSet, counters }) => [counterSet, counters]));
}

function amountsOf(sets: readonly (readonly [string, Readonly<Record<string, Counter>>])[]): Amounts {
  return new Map(
    sets.flatMap(([set, counters]) =>
      Object.entries(counters).map(([name, { value }]): [string, bigint] => [
        `${set}/${name}`,
        quantityToMilli(String(value)),
      ]),
    ),
  );
}
