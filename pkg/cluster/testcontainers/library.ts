/** The entry point of `import ... from 'coxswain/testcontainers'`. */
export { CoxswainContainer, StartedCoxswainContainer, type ClusterState } from './coxswain-container.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../recording/record-on-failure.ts';
