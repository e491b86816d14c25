/**
 * A rollback brings back UIDs, names and generations, which Kubernetes never does. Watches update whatever mirrors the
 * objects. A component also remembers what has happened to them: counts, rate limits, back-off and cached decisions.
 * It resets such state through this module. A process serves one cluster, so a rollback applies to all of it.
 */

/** Tells a process of a rollback. Upstream's programs ignore this signal. */
export const rollbackSignal = 'SIGURG';

const listeners = new Set<() => void>();
let rollbackCount = 0;

/** Resets the state of this process. */
export function noteRollback(): void {
  rollbackCount++;
  for (const listener of listeners) listener();
}

/** Calls the listener at each rollback, until the signal aborts. */
export function onRollback(listener: () => void, signal: AbortSignal): void {
  if (signal.aborted) return;
  listeners.add(listener);
  signal.addEventListener('abort', () => listeners.delete(listener), { once: true });
}

/** A value that is created anew after each rollback. */
export class UntilRollback<T> {
  readonly #create: () => T;
  #value: T;
  #rollbackCount = rollbackCount;
  constructor(create: () => T) {
    this.#create = create;
    this.#value = create();
  }

  get value(): T {
    if (this.#rollbackCount !== rollbackCount) this.reset();
    return this.#value;
  }

  reset(): void {
    this.#rollbackCount = rollbackCount;
    this.#value = this.#create();
  }
}
