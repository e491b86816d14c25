import type { Progress } from '../model/contracts/progress.ts';
import type { ClusterSpec, CompleteSpec } from '../model/settings/cluster-spec.ts';
import type { Installation } from '../host/package-directory.ts';
import type { ClusterBackend } from '../drivers/backend.ts';

export interface MigrationContext extends Installation {
  readonly stateDirectory: string;
  /** The cluster's settings. Undefined if the directory has no cluster, but may have the cache of a deleted one. */
  readonly spec: CompleteSpec | undefined;
  /** The settings of this command. */
  readonly requested: ClusterSpec;
  /** Returns the back end, as `list` and `stop` get it. */
  readonly openBackend: () => Promise<ClusterBackend>;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
}

/**
 * One change of the stored data. Each method can be repeated after an interruption at any point, and does nothing if
 * the files do not need it. See README.md.
 */
export interface Migration {
  /** Throws if the user has to act first. It runs before the cluster is stopped, and before any pending migration. */
  check?(context: MigrationContext): Promise<void> | void;
  /** Changes the state directory. */
  migrate?(context: MigrationContext): Promise<void>;
  /** Changes the disk of one node. It also runs on the disks of a saved cluster, after they are unpacked. */
  migrateDisk?(disk: string): Promise<void>;
  /** Returns the settings that change. They are recorded together with the migration's number. */
  changedSettings?(context: MigrationContext): ClusterSpec;
  /** Does what a deletion needs in order to find all files. It must work on a full disk. */
  prepareDeletion?(stateDirectory: string): Promise<void>;
}
