import type { ClusterNode } from '../contracts/node.ts';

/**
 * Joins workers while the control plane is still starting. `kubeadm join` waits for the API server, so half of its work
 * overlaps with `kubeadm init`.
 */
export class WorkerJoiner {
  readonly #workers: readonly ClusterNode[];
  readonly #join: (worker: ClusterNode) => Promise<void>;
  #joining: Promise<readonly PromiseSettledResult<void>[]> | undefined;
  constructor(workers: readonly ClusterNode[], join: (worker: ClusterNode) => Promise<void>) {
    this.#workers = workers;
    this.#join = join;
  }

  /** Starts the joins. Later calls do nothing. */
  start(): void {
    this.#joining ??= Promise.allSettled(this.#workers.map((worker) => this.#join(worker)));
  }

  /** Resolves when all workers have joined, or rejects with the first failure. */
  async finish(): Promise<void> {
    this.start();
    for (const result of (await this.#joining) ?? []) if (result.status === 'rejected') throw result.reason;
  }

  /** Terminates joins that are waiting for a control plane that failed to start. */
  async cancel(): Promise<void> {
    if (this.#joining === undefined) return;
    // Aborting the exec would end only the client on the host, such as docker exec or ssh.
    await Promise.all(this.#workers.map((worker) => worker.exec(['pkill', '-f', 'kubeadm join '])));
    await this.#joining;
  }
}
