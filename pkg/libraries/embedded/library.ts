/** The exports of `coxswain/testing`. */
export { formatDiagnosis, type Diagnosis, type Finding } from '../../tools/diagnosis/client/findings.ts';
export { diagnose, diagnoseOnFailure, type DiagnoseOptions } from '../../tools/recording/diagnose-on-failure.ts';
export type { ControlPlaneOptions, Snapshot } from './control-plane.ts';
export { startControlPlane, type ControlPlane } from './recorded-control-plane.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../../tools/recording/record-on-failure.ts';
export type { ClusterHandle } from '../../tools/recording/cluster-handle.ts';
export type { ExecCall, ExecRule, FakeExec } from './fake-nodes/fake-exec.ts';
export type {
  ApiRequest,
  RequestResult,
  StoredWrite,
  WatchFilter,
  WriteFault,
  WriteFilter,
} from './faults/fault-types.ts';
export type { Faults } from './faults/faults.ts';
export { ClusterError, type ClusterErrorCode } from '../../base/cluster-error.ts';
export { VirtualClock } from '../../base/clock.ts';

import { enableWorkTracking } from '../../base/tracing/async-work-tracker.ts';

enableWorkTracking();
