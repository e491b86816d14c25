import { findCondition, isConditionTrue } from '../../../api/meta/conditions.ts';
import { parseTime } from '../../../api/meta/time.ts';
import type {
  AllocatedDeviceStatus,
  DeviceRequestAllocationResult,
  ResourceClaim,
} from '../../../generated/types/resource-v1.ts';

/** Whether a pod with an allocated claim may be bound. `failed`: the claim needs other devices. */
export type Preparation =
  { readonly kind: 'ready' | 'waiting' } | { readonly kind: 'failed'; readonly message: string };

/** Returns the devices that their driver must prepare before the pod is bound. */
export function devicesToPrepare({ status }: ResourceClaim): readonly DeviceRequestAllocationResult[] {
  const results = status?.allocation?.devices?.results ?? [];
  return results.filter(({ bindingConditions = [] }) => bindingConditions.length > 0);
}

/**
 * Evaluates the device conditions in the claim's status. A device is prepared when all its binding conditions are true.
 * The claim fails if any binding failure condition is true, or on timeout.
 */
export function preparationOf(claim: ResourceClaim, nowMs: number, maxMs: number): Preparation {
  const devices = devicesToPrepare(claim);
  const name = claim.metadata.name ?? '';
  for (const device of devices) {
    const { conditions } = reportOn(claim, device) ?? {};
    const failure = (device.bindingFailureConditions ?? [])
      .map((type) => findCondition(conditions, type))
      .find((condition) => condition?.status === 'True');
    if (failure !== undefined)
      return {
        kind: 'failed',
        message: `device binding failed: claim=${name}, reason=${failure.reason}, message=${JSON.stringify(failure.message)}`,
      };
  }
  const isPrepared = devices.every((device) =>
    (device.bindingConditions ?? []).every((type) => isConditionTrue(reportOn(claim, device)?.conditions, type)),
  );
  if (isPrepared) return { kind: 'ready' };
  const since = parseTime(claim.status.allocation?.allocationTimestamp);
  return since !== undefined && nowMs - since > maxMs
    ? { kind: 'failed', message: `device binding timeout: claim=${name}` }
    : { kind: 'waiting' };
}

function reportOn(
  { status }: ResourceClaim,
  { driver, pool, device, shareID }: DeviceRequestAllocationResult,
): AllocatedDeviceStatus | undefined {
  return status.devices?.find(
    (row) => row.driver === driver && row.pool === pool && row.device === device && row.shareID === shareID,
  );
}
