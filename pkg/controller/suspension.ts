/**
 * A rollback writes to etcd directly, and brings deleted objects back. The controllers must not act on a half-restored
 * cluster, and must forget what they knew. A restart of the process would take seconds, and cost a leader election.
 *
 * The rollback listens on `suspensionSocket` and sends `suspensionSignal`. kube-controller-manager stops its
 * controllers, and then connects. It starts new ones when that connection closes, also if the rollback is killed.
 */
import { aborted, linkSignal, type LinkedSignal } from '../base/signals.ts';

export const suspensionSignal = 'SIGUSR2';
/** An abstract socket, because the two processes share the node's network but no directory. */
export const suspensionSocket = '\0coxswain-rollback';

export class ControllerSuspension {
  #running: { readonly stop: LinkedSignal; readonly stopped: Promise<void> } | undefined;
  readonly #suspensions = new Set<Promise<void>>();

  /** Runs the controllers until the signal aborts. It calls `runControllers` again after each suspension. */
  async run(runControllers: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const stop = linkSignal(signal);
      try {
        if (this.#suspensions.size > 0) {
          await Promise.race([...this.#suspensions, aborted(stop.signal)]);
          continue;
        }
        this.#running = { stop, stopped: runControllers(stop.signal) };
        await this.#running.stopped;
        if (!stop.signal.aborted) return;
      } finally {
        stop.unlink();
      }
    }
  }

  /** Calls `work` when no controller runs, and starts them again afterwards. `work` must not reject. */
  suspend(work: () => Promise<void>): void {
    this.#running?.stop.abort(new Error('the cluster is being rolled back'));
    const suspension: Promise<void> = Promise.allSettled([this.#running?.stopped])
      .then(work)
      .finally(() => this.#suspensions.delete(suspension));
    this.#suspensions.add(suspension);
  }
}
