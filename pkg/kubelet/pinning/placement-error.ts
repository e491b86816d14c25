import { errorMessage } from '../../base/errors.ts';
import type { PodRejection } from '../pod/admission.ts';

/** Why a pod cannot have what it asks for. `reason` becomes that of its status. */
export class PlacementError extends Error {
  override readonly name = 'PlacementError';
  readonly reason: 'SMTAlignmentError' | 'TopologyAffinityError';
  constructor(reason: PlacementError['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Returns what the pod's status says about the failure. */
export function placementRejection(err: unknown): PodRejection {
  return err instanceof PlacementError
    ? { reason: err.reason, message: err.message }
    : {
        reason: 'UnexpectedAdmissionError',
        message: `Allocate failed due to ${errorMessage(err)}, which is unexpected`,
      };
}
