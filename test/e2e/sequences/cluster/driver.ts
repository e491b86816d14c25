/** What a sequence needs from the way in which its clusters are run. Everything else goes through the Kubernetes API. */
import type { FormerRelease } from '../model/places.ts';
import type { Copy, Operation, Setup } from '../model/sequence.ts';

export interface Driver {
  /** Without a release, this checkout creates the cluster. */
  create(setup: Setup, release: FormerRelease | undefined): Promise<DrivenCluster>;
}

/** Disposing of it deletes the cluster. */
export interface DrivenCluster extends AsyncDisposable {
  kubeconfig(): Promise<string>;
  /** Rejects if the cluster refuses, or if it cannot recover from the kill. */
  perform(operation: Operation): Promise<void>;
  /** Returns a running copy, and leaves this cluster running. */
  copy(step: Copy): Promise<DrivenCluster>;
}
