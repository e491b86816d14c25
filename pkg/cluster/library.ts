/** The entry point of `import ... from 'coxswain'`. */
import { ClusterError } from './cluster-error.ts';
import type { ClusterNode } from './node.ts';

export { ClusterError, type ClusterErrorCode } from './cluster-error.ts';
export type { Cluster, ClusterNode, CommandOptions, CommandResult, StopOptions } from './node.ts';
export { startCluster, type ClusterOptions } from './start-cluster.ts';

/** @deprecated Use `ClusterNode`. */
export type Machine = ClusterNode;
/** @deprecated Use `ClusterError`. */
export const MachineError = ClusterError;
/** @deprecated Use `ClusterError`. */
export type MachineError = ClusterError;
