/** The entry point of `import ... from 'coxswain'`. */
export { formatDiagnosis, type Diagnosis, type Finding } from '../diagnosis/client/findings.ts';
export { diagnose, diagnoseOnFailure, type DiagnoseOptions } from '../recording/diagnose-on-failure.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../recording/record-on-failure.ts';
export type { ClusterHandle } from '../recording/cluster-handle.ts';
export type {
  BuildImageOptions,
  ClusterState,
  SnapshotOptions,
  WorkloadCluster,
} from '../cluster-model/contracts/workload-cluster.ts';
export {
  ClusterError,
  type ClusterErrorCode,
} from '../cluster-model/contracts/cluster-error.ts';
export type {
  Cluster,
  ClusterNode,
  CommandOptions,
  CommandResult,
  PublishedPort,
  StopOptions,
} from '../cluster-model/contracts/node.ts';
export { startCluster, type ClusterOptions } from './library/start-cluster.ts';
