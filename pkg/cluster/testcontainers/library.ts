/** What `import ... from 'coxswain/testcontainers'` gives. */
export { CoxswainContainer, StartedCoxswainContainer, type ClusterState } from './coxswain-container.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../recording/record-on-failure.ts';
