import type { BringUpOptions } from './bootstrap.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import type { ShutdownMode } from './shutdown/shut-down.ts';
import type { VersionMode } from './upgrade/change-version.ts';

/** How a running cluster stops and upgrades: as kubeadm has installed it, or as one process on each node. */
export interface ClusterMode extends ShutdownMode, VersionMode {
  /** Whether the control plane runs the programs of another build than the nodes have. */
  runsOtherBuild(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<boolean>;
  /** Moves the control plane and the add-ons to the build that the nodes have. Other pods keep running. */
  upgradeComponents(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<void>;
}

export interface BackendOptions extends BringUpOptions {
  readonly mode: ClusterMode;
}
