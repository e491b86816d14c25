import { compareQuantities, quantityToInteger } from '../../../api/quantity.ts';
import { formatTime } from '../../../api/meta/time.ts';
import { errorMessage } from '../../../base/errors.ts';
import { CriError } from '../../../cri/client/cri-error.ts';
import type { PersistentVolumeClaim, PersistentVolumeClaimCondition } from '../../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../../cluster/cluster-objects.ts';

const resizeConditions = ['Resizing', 'FileSystemResizePending', 'ControllerResizeError', 'NodeResizeError'];

/** The resizer sets this if the driver has expanded the volume without the nodes. */
const notRequiredAnnotation = 'volume.kubernetes.io/node-expansion-not-required';

/** The result of an expansion. */
export interface Expansion {
  readonly isDone: boolean;
  /** How large the volume is on this node, as a quantity. */
  readonly size: string | undefined;
}

/**
 * Expands the file system of a volume that is larger than its PVC's status shows, then updates the status. Other nodes
 * that use the volume detect the expansion by comparing it with the size that they last saw. Driver errors are written
 * to the status. If the size is infeasible, nothing is retried until the resize controller has rolled the claim back to
 * a smaller size.
 */
export async function expandClaim(
  objects: ClusterObjects,
  { metadata }: PersistentVolumeClaim,
  { nowMs, size }: { readonly nowMs: number; readonly size: string | undefined },
  expand: (bytes: number) => Promise<void>,
): Promise<Expansion> {
  let claim = await objects.claim(metadata.namespace ?? '', metadata.name ?? '');
  const volume = await objects.volume(claim?.spec.volumeName ?? '');
  const storage = volume?.spec.capacity?.['storage'] as string | undefined;
  const present = claim?.status.capacity?.['storage'] as string | undefined;
  if (claim === undefined || storage === undefined || present === undefined) return { isDone: false, size };
  const unchanged = { isDone: false, size: size ?? present };
  if (compareQuantities(storage, present) <= 0) {
    const isSkipped = claim.metadata.annotations?.[notRequiredAnnotation] !== undefined;
    if (isSkipped || compareQuantities(storage, size ?? storage) <= 0) return { isDone: false, size: storage };
    try {
      await expand(Number(quantityToInteger(storage)));
    } catch (err) {
      if (rejectionOf(err) === 'in use') return unchanged;
      throw err;
    }
    return { isDone: true, size: storage };
  }
  const stage = claim.status.allocatedResourceStatuses?.['storage'];
  // Otherwise the controller has not finished, or must choose another size. Older controllers do not record this.
  if (stage !== undefined && stage !== 'NodeResizePending' && stage !== 'NodeResizeInProgress') return unchanged;
  if (stage === 'NodeResizePending') claim = await objects.setClaimStatus(withStage(claim, 'NodeResizeInProgress'));
  try {
    await expand(Number(quantityToInteger(storage)));
  } catch (err) {
    const rejection = rejectionOf(err);
    if (rejection === 'in use') return unchanged;
    if (rejection !== undefined) {
      const wanted = String(claim.spec.resources?.requests?.['storage'] ?? storage);
      const failedBefore = claim.status.conditions?.some(({ type }) => type === 'NodeResizeError') === true;
      const isHopeless = rejection === 'infeasible' || (failedBefore && compareQuantities(wanted, storage) !== 0);
      const failed = withError(claim, `failed to expand pvc with ${errorMessage(err)}`, nowMs);
      await objects.setClaimStatus(isHopeless ? withStage(failed, 'NodeResizeInfeasible') : failed);
    }
    throw err;
  }
  const { allocatedResourceStatuses, ...status } = claim.status;
  const { storage: _, ...others } = allocatedResourceStatuses ?? {};
  await objects.setClaimStatus({
    ...claim,
    status: {
      ...status,
      capacity: { ...status.capacity, storage },
      conditions: (status.conditions ?? []).filter(({ type }) => !resizeConditions.includes(type)),
      ...(Object.keys(others).length === 0 ? {} : { allocatedResourceStatuses: others }),
    },
  });
  return { isDone: true, size: storage };
}

/** Classifies final driver errors. After any other error, the call may still take effect. */
function rejectionOf(err: unknown): 'infeasible' | 'in use' | 'failed' | undefined {
  if (!(err instanceof CriError)) return undefined;
  switch (err.code) {
    case 'invalidArgument':
    case 'outOfRange':
    case 'notFound':
      return 'infeasible';
    case 'failedPrecondition':
      return 'in use';
    case 'failed':
    case 'unimplemented':
      return 'failed';
    default:
      return undefined;
  }
}

function withStage(
  claim: PersistentVolumeClaim,
  stage: 'NodeResizeInProgress' | 'NodeResizeInfeasible',
): PersistentVolumeClaim {
  const { status } = claim;
  const allocatedResourceStatuses = { ...status.allocatedResourceStatuses, storage: stage };
  return { ...claim, status: { ...status, allocatedResourceStatuses } };
}

function withError(claim: PersistentVolumeClaim, message: string, nowMs: number): PersistentVolumeClaim {
  const { conditions = [] } = claim.status;
  const error: PersistentVolumeClaimCondition = {
    type: 'NodeResizeError',
    status: 'True',
    lastTransitionTime: formatTime(nowMs),
    message,
  };
  const others = conditions.filter(({ type }) => type !== error.type);
  return { ...claim, status: { ...claim.status, conditions: [...others, error] } };
}
