import { Peak } from './peak.ts';

export interface InFlightLimits {
  /** --max-requests-inflight: concurrent reads; 0: no limit. */
  readonly readsMax: number;
  /** --max-mutating-requests-inflight: concurrent writes; 0: no limit. */
  readonly writesMax: number;
}

const writes: ReadonlySet<string> = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

/** Counts the requests in flight. Watches and streams are not counted. */
export class InFlight {
  readonly #limits: InFlightLimits;
  readonly #reads = new Peak();
  readonly #writes = new Peak();
  constructor(limits: InFlightLimits) {
    this.#limits = limits;
  }
  /** Returns the function that ends the count, or undefined when the limit is reached, unless `always`. */
  enter(verb: string, always: boolean, nowMs: number): (() => void) | undefined {
    const [{ count }, max] = writes.has(verb)
      ? [this.#writes, this.#limits.writesMax]
      : [this.#reads, this.#limits.readsMax];
    return max > 0 && count >= max && !always ? undefined : this.count(verb, nowMs);
  }
  /** Counts without checking the limit, for requests that priority and fairness has admitted. */
  count(verb: string, nowMs: number): () => void {
    const counted = writes.has(verb) ? this.#writes : this.#reads;
    counted.enter(nowMs);
    return () => {
      counted.count--;
    };
  }
  get counts(): { readonly reads: number; readonly writes: number } {
    return { reads: this.#reads.count, writes: this.#writes.count };
  }
  /** The highest counts of the last second. */
  peaks(nowMs: number): { readonly reads: number; readonly writes: number } {
    return { reads: this.#reads.last(nowMs), writes: this.#writes.last(nowMs) };
  }
}
