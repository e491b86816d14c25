/** The entry point of `import ... from 'coxswain'`. */
export {
  ClusterError,
  type ClusterErrorCode,
  /** @deprecated Use `ClusterError`. */
  ClusterError as MachineError,
} from './cluster-error.ts';
export type {
  Cluster,
  ClusterNode,
  CommandOptions,
  CommandResult,
  StopOptions,
  /** @deprecated Use `ClusterNode`. */
  ClusterNode as Machine,
} from './node.ts';
export { startCluster, type ClusterOptions } from './start-cluster.ts';
