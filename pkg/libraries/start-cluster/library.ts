/** The entry point of `import ... from 'coxswain'`. */
export { formatDiagnosis, type Diagnosis, type Finding } from '../../tools/diagnosis/client/findings.ts';
export { diagnose, diagnoseOnFailure, type DiagnoseOptions } from '../../tools/recording/diagnose-on-failure.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../tools/recording/record-on-failure.ts';
export type { ClusterHandle } from '../../tools/recording/cluster-handle.ts';
export type {
  BuildImageOptions,
  ClusterState,
  SnapshotOptions,
  WorkloadCluster,
} from '../../cluster/model/contracts/workload-cluster.ts';
export {
  ClusterError,
  type ClusterErrorCode,
} from '../../cluster/model/contracts/cluster-error.ts';
export type {
  Cluster,
  ClusterNode,
  CommandOptions,
  CommandResult,
  PublishedPort,
  StopOptions,
} from '../../cluster/model/contracts/node.ts';
export { startCluster, type ClusterOptions } from './start-cluster.ts';
