import { assert } from '../../base/assert.ts';
import type { PodTermination } from '../pod/termination.ts';

/** What PodWorkers does with a trigger. */
export interface TriggerReceiver {
  /** Looks at the pod again: what runs of it, or its devices have changed. */
  readonly syncSoon: (uid: string) => void;
  /** The same for the result of a probe, which goes to the API even while a step of the pod is under way. */
  readonly probeChanged: (uid: string) => void;
  /** Looks at all pods again: they may have waited for the runtime or the network. */
  readonly syncAllSoon: () => void;
  /** Ends a pod that cannot go on with what this node has. */
  readonly end: (uid: string, ending: PodTermination) => unknown;
}

/**
 * Carries triggers up to PodWorkers, which is made last because it uses all parts that have some. Each call is passed
 * on at once.
 */
export class PodTriggers implements TriggerReceiver {
  #reader: TriggerReceiver | undefined;

  /** Call once, before any part runs. */
  connect(reader: TriggerReceiver): void {
    this.#reader = reader;
  }

  readonly syncSoon = (uid: string): void => this.#connected.syncSoon(uid);
  readonly probeChanged = (uid: string): void => this.#connected.probeChanged(uid);
  readonly syncAllSoon = (): void => this.#connected.syncAllSoon();
  readonly end = (uid: string, ending: PodTermination): void => void this.#connected.end(uid, ending);

  get #connected(): TriggerReceiver {
    assert(this.#reader !== undefined, 'PodWorkers is not connected yet');
    return this.#reader;
  }
}
