import { advice, coxswain } from '../../../base/advice.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { CheckpointSummary } from '../contracts.ts';
import type { ObjectStore, StoreEntries } from './object-store.ts';

/** The part of a checkpoint that the first node keeps. */
export interface SavedObjects extends CheckpointSummary {
  /** The fingerprint of the store that the entries came from. */
  readonly storeFingerprint: string;
  /** The `buildSuffix` of the build that took the checkpoint. Formats 1 to 3 lack it. */
  readonly build?: string;
  readonly entries: StoreEntries;
}

/** Keeps checkpoints by name. `load` and `remove` reject for a name that it does not have. */
export interface CheckpointStorage {
  save(name: string, saved: SavedObjects): Promise<void>;
  load(name: string, store: Pick<ObjectStore, 'decode'>): Promise<SavedObjects>;
  remove(name: string): Promise<void>;
  listNames(): Promise<readonly string[]>;
  listVolumesIds(): Promise<readonly string[]>;
}

export function unknownCheckpointError(name: string, names: readonly string[]): ClusterError {
  const fix =
    names.length === 0 ? advice`take one with ${coxswain('checkpoint')}` : `choose one of these: ${names.join(', ')}`;
  return new ClusterError('bad-file', `the cluster has no checkpoint named "${name}"`, fix);
}
