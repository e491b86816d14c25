import type { Clock } from '../../base/clock.ts';
import { isCriticalPod, isStaticPod } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** A call that takes longer is assumed not to be using the CPU, and releases its slot. */
const heldMsMax = 10_000;
/** After this time, a call runs without a free slot. On a busy node, those of a low priority would never get one. */
const waitMsMax = 5_000;

interface Waiting {
  readonly rank: number;
  readonly staticName: string | undefined;
  readonly begins: boolean;
  readonly order: number;
  readonly enter: () => void;
}

/**
 * Limits parallel runtime calls that create processes, ordered by pod priority. At equal priority, pods that have
 * already begun starting go first, then first come, first served. Otherwise the pods that arrive together would
 * compete for the CPUs, and all would be ready late. Static pods go by their names, so etcd and the API server start
 * before the components that would only wait for them.
 *
 *   2 at a time, requested in this order:  web-1(0) web-2(0) web-3(0) dns(2000000000)
 *   run in this order:                     web-1    web-2    dns      web-3
 */
export class StartGate {
  readonly #clock: Clock;
  readonly #atOnceMax: number;
  readonly #waiting = new Set<Waiting>();
  #active = 0;
  #order = 0;
  constructor(clock: Clock, atOnceMax: number) {
    this.#clock = clock;
    this.#atOnceMax = atOnceMax;
  }

  /** Queues the first call for a pod. */
  async begin<T>(pod: Pod, call: () => Promise<T>): Promise<T> {
    return this.#run(pod, true, call);
  }
  /** Runs all other calls. Without `pod`, the call has the lowest priority, for cleaning up. */
  async run<T>(pod: Pod | undefined, call: () => Promise<T>): Promise<T> {
    return this.#run(pod, false, call);
  }

  async #run<T>(pod: Pod | undefined, begins: boolean, call: () => Promise<T>): Promise<T> {
    await this.#turn(pod, begins);
    let holds = true;
    const leave = (): void => {
      if (!holds) return;
      holds = false;
      this.#active--;
      this.#next();
    };
    const patience = this.#clock.after(heldMsMax, leave);
    try {
      return await call();
    } finally {
      patience.cancel();
      leave();
    }
  }

  #turn(pod: Pod | undefined, begins: boolean): Promise<void> {
    const staticName = pod !== undefined && isStaticPod(pod) ? pod.metadata.name : undefined;
    return new Promise((resolve) => {
      const enter = (): void => {
        deadline.cancel();
        this.#waiting.delete(waiting);
        this.#active++;
        resolve();
      };
      const waiting = { rank: rankOf(pod), staticName, begins, order: this.#order++, enter };
      const deadline = this.#clock.after(waitMsMax, enter);
      this.#waiting.add(waiting);
      this.#next();
    });
  }

  #next(): void {
    if (this.#active >= this.#atOnceMax || this.#waiting.size === 0) return;
    const first = [...this.#waiting].reduce((best, each) => (isBefore(each, best) ? each : best));
    first.enter();
  }
}

function rankOf(pod: Pod | undefined): number {
  if (pod === undefined) return -Infinity;
  return isCriticalPod(pod) ? Infinity : (pod.spec.priority ?? 0);
}

function isBefore(a: Waiting, b: Waiting): boolean {
  if (a.rank !== b.rank) return a.rank > b.rank;
  if (a.staticName && b.staticName && a.staticName !== b.staticName) return a.staticName < b.staticName;
  if (a.begins !== b.begins) return b.begins;
  return a.order < b.order;
}
