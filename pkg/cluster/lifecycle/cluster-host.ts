import type { Bootstrap, BringUpOptions } from '../bootstrap/bring-up.ts';
import type { NodeDriver } from '../contracts/node.ts';
import type { Progress } from '../contracts/progress.ts';
import type { Environment } from '../host/host-user.ts';
import type { ClusterSpec } from '../settings/cluster-spec.ts';
import type { ShutdownHost } from '../shutdown/shut-down.ts';
import type { ClusterPaths } from './namespaces-options.ts';

/** The environment that all clusters of one process share. */
export interface ClusterHost extends Omit<ClusterPaths, 'stateDirectory'>, ShutdownHost {
  readonly driverOf: (spec: ClusterSpec, paths: ClusterPaths, env: Environment) => NodeDriver;
  /** Replaces kubeadm in tests. */
  readonly bootstrapOf?: (options: BringUpOptions) => Bootstrap;
  readonly env: Environment;
  readonly progress: Progress;
  /** Interrupts a command that creates or starts a cluster. */
  readonly signal?: AbortSignal;
}
