import type { BootstrapFactory, BringUpOptions } from './bring-up.ts';
import type { ClusterNode } from '../../cluster-model/contracts/node.ts';
import type { ShutdownMode } from './shutdown/shut-down.ts';
import type { VersionMode } from './upgrade/change-version.ts';

/** How Kubernetes runs on the nodes: as kubeadm installs it, or as one process on each. A back end chooses it once. */
export interface ClusterMode extends ShutdownMode, VersionMode {
  /** How many RSA keys a new control plane needs before it can start. */
  readonly earlyKeyCount: number;
  readonly createBootstrap: BootstrapFactory;
  /** Throws if the nodes cannot move to this release while they are running. */
  requireLiveUpgrade(): void;
  /** Whether the nodes run another release, which an upgrade can replace while they are running. */
  needsLiveUpgrade(nodes: readonly ClusterNode[]): Promise<boolean>;
}

export interface BackendOptions extends BringUpOptions {
  readonly mode: ClusterMode;
}
