/** The entry point of `import ... from 'coxswain/testcontainers'`. */
export { formatDiagnosis, type Diagnosis, type Finding } from '../../tools/diagnosis/client/findings.ts';
export { diagnose, diagnoseOnFailure, type DiagnoseOptions } from '../../tools/recording/diagnose-on-failure.ts';
export { ClusterError, type ClusterErrorCode } from '../../base/cluster-error.ts';
export { CoxswainContainer, StartedCoxswainContainer } from './coxswain-container.ts';
export type {
  BuildImageOptions,
  ClusterState,
  SnapshotOptions,
  WorkloadCluster,
} from '../../cluster/model/contracts/workload-cluster.ts';
export type { ClusterHandle } from '../../tools/recording/cluster-handle.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../tools/recording/record-on-failure.ts';
