/** What `import ... from 'coxswain/testing'` gives. */
export type { ControlPlaneOptions, Snapshot } from './control-plane.ts';
export { startControlPlane, type ControlPlane } from './recorded-control-plane.ts';
export { recordOnFailure, type FailureOptions, type RecordOptions } from '../recording/record-on-failure.ts';
export type { Faults, Refusal, WriteFilter } from './faults/faults.ts';
export { VirtualClock } from '../base/clock.ts';

import { enableWorkTracking } from '../base/async-work-tracker.ts';

enableWorkTracking();
