/** The public face of the package: what `import ... from 'coxswain'` gives. */
export { startCluster, type ClusterOptions } from './start-cluster.ts';
export {
  MachineError,
  type Cluster,
  type CommandOptions,
  type CommandResult,
  type Machine,
  type StopOptions,
} from './node.ts';
