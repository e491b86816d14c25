import type { ClusterNode } from '../node.ts';

const pidFile = '/run/kubeadm-join.pid';
/** The shell becomes the program, so that its pid is the program's. */
const script = `echo $$ > ${pidFile}; exec "$0" "$@"`;

/** The file stays after a join, and its number may be another process's by now. */
const endJoin = `pid=$(cat ${pidFile}) && grep -qzx join "/proc/$pid/cmdline" && kill "$pid"; rm -f ${pidFile}`;

/**
 * Joins workers while the control plane still starts: `kubeadm join` waits for it, and half of its time goes by beside
 * that of `kubeadm init`.
 */
export class WorkerJoiner {
  readonly #workers: readonly ClusterNode[];
  readonly #join: (worker: ClusterNode, wrap: readonly string[]) => Promise<void>;
  #joining: Promise<readonly PromiseSettledResult<void>[]> | undefined;
  constructor(workers: readonly ClusterNode[], join: (worker: ClusterNode, wrap: readonly string[]) => Promise<void>) {
    this.#workers = workers;
    this.#join = join;
  }

  /** Later calls change nothing. */
  begin(): void {
    this.#joining ??= Promise.allSettled(this.#workers.map((worker) => this.#join(worker, ['sh', '-c', script])));
  }

  /** Resolves when all have joined; rejects with the first failure. */
  async finish(): Promise<void> {
    this.begin();
    for (const result of (await this.#joining) ?? []) if (result.status === 'rejected') throw result.reason;
  }

  /** Ends joins that wait for a control plane which did not start. */
  async abandon(): Promise<void> {
    if (this.#joining === undefined) return;
    await Promise.all(this.#workers.map((worker) => worker.exec(['sh', '-c', endJoin])));
    await this.#joining;
  }
}
