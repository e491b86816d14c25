/** The entry point of `import ... from 'coxswain/testcontainers'`. */
export { formatDiagnosis, type Diagnosis, type Finding } from '../../diagnosis/client/findings.ts';
export { diagnose, diagnoseOnFailure, type DiagnoseOptions } from '../../recording/diagnose-on-failure.ts';
export { ClusterError, type ClusterErrorCode } from '../../base/cluster-error.ts';
export { CoxswainContainer, StartedCoxswainContainer } from './coxswain-container.ts';
export type {
  BuildImageOptions,
  ClusterState,
  SnapshotOptions,
  WorkloadCluster,
} from '../../cluster-model/contracts/workload-cluster.ts';
export type { ClusterHandle } from '../../recording/cluster-handle.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../recording/record-on-failure.ts';
