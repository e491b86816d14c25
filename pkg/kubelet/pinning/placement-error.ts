import { errorMessage } from '../../base/errors.ts';
import type { PodRejection } from '../pod/admission.ts';

/** Why a pod's resources cannot be allocated. `reason` becomes the reason in the pod's status. */
export class PlacementError extends Error {
  override readonly name = 'PlacementError';
  readonly reason: 'SMTAlignmentError' | 'TopologyAffinityError';
  constructor(reason: PlacementError['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Converts an allocation error to a pod rejection. */
export function placementRejection(err: unknown): PodRejection {
  return err instanceof PlacementError
    ? { reason: err.reason, message: err.message }
    : {
        reason: 'UnexpectedAdmissionError',
        message: `Allocate failed due to ${errorMessage(err)}, which is unexpected`,
      };
}
