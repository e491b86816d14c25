import { assert } from '../../base/assert.ts';
import type { PodTermination } from '../pod/termination.ts';

/** The triggers that PodWorkers handles. */
export interface TriggerReceiver {
  /** Syncs the pod, because its containers or devices have changed. */
  readonly syncSoon: (uid: string) => void;
  /** Syncs the pod and refreshes its live volumes. */
  readonly volumesChanged: (uid: string) => void;
  /** Reports a probe result, even while a sync of the pod is in progress. */
  readonly probeChanged: (uid: string) => void;
  /** Syncs all pods, which may have been waiting for the runtime, the network or a CSI driver. */
  readonly syncAllSoon: () => void;
  /** Fails a pod that cannot continue on this node. */
  readonly end: (uid: string, ending: PodTermination) => unknown;
}

/**
 * Forwards triggers to PodWorkers, which is created last because it depends on all modules that raise them. Calls are
 * forwarded synchronously.
 */
export class PodTriggers implements TriggerReceiver {
  #reader: TriggerReceiver | undefined;

  /** Call this once, before any module runs. */
  connect(reader: TriggerReceiver): void {
    this.#reader = reader;
  }

  readonly syncSoon = (uid: string): void => this.#connected.syncSoon(uid);
  readonly volumesChanged = (uid: string): void => this.#connected.volumesChanged(uid);
  readonly probeChanged = (uid: string): void => this.#connected.probeChanged(uid);
  readonly syncAllSoon = (): void => this.#connected.syncAllSoon();
  readonly end = (uid: string, ending: PodTermination): void => void this.#connected.end(uid, ending);

  get #connected(): TriggerReceiver {
    assert(this.#reader !== undefined, 'PodWorkers is not connected yet');
    return this.#reader;
  }
}
