/** The entry point of `import ... from 'coxswain/testcontainers'`. */
export { formatDiagnosis, type Diagnosis, type Finding } from '../../diagnosis/client/findings.ts';
export { diagnose, diagnoseOnFailure, type DiagnoseOptions } from '../../recording/diagnose-on-failure.ts';
export { CoxswainContainer, StartedCoxswainContainer, type ClusterState } from './coxswain-container.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../recording/record-on-failure.ts';
