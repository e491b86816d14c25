import type { BootedNodes, Bootstrap, BringUpOptions } from './bootstrap.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import type { ShutdownMode } from './shutdown/shut-down.ts';
import type { VersionMode } from './upgrade/change-version.ts';

/** How a cluster starts, stops and upgrades: as kubeadm has installed it, or as one process on each node. */
export interface ClusterMode extends ShutdownMode, VersionMode {
  /** How many RSA keys a new control plane needs before it can start. */
  readonly earlyKeyCount: number;
  bootstrap(options: BringUpOptions, booted: BootedNodes): Bootstrap;
  /** Whether the control plane runs the programs of another build than the nodes have. */
  runsOtherBuild(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<boolean>;
  /** Moves the control plane and the add-ons to the build that the nodes have. Other pods keep running. */
  upgradeComponents(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<void>;
}

export interface BackendOptions extends BringUpOptions {
  readonly mode: ClusterMode;
}
