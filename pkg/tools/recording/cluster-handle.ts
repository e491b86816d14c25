import type { RecordOptions } from './record-on-failure.ts';

/**
 * What `startControlPlane()`, `startCluster()` and `CoxswainContainer` have in common. A suite that uses only these
 * members runs on all three. `recordOnFailure` and `diagnoseOnFailure` work with each: the evidence of a test that has
 * timed out is collected before `restore`, `reset` or `stop` destroys it.
 */
export interface ClusterHandle<State = unknown> {
  /** The content of an administrator's kubeconfig. It stays valid after `restore` and `reset`. */
  readonly kubeconfig: string;
  /** Saves the current state. Await the result: only the embedded control plane returns it synchronously. */
  snapshot(): State | Promise<State>;
  /**
   * Returns to a state from `snapshot()`. Watchers see ordinary events. Snapshots can be restored any number of times,
   * in any order, and also after `reset`.
   */
  restore(state: State): Promise<void>;
  /** Returns to the state that the cluster had at the end of its start. */
  reset(): Promise<void>;
  /** Writes the recent changes, or those since a revision, to a file. Open it with `coxswain dashboard FILE`. */
  record(file: string, options?: RecordOptions): Promise<void>;
  /**
   * Ends the cluster. It can be called more than once. Afterward, `restore` and `reset` reject, except that those of the
   * embedded control plane do nothing.
   */
  stop(): Promise<unknown>;
  /** Calls `stop`, to support `await using`. */
  [Symbol.asyncDispose](): PromiseLike<void>;
}
