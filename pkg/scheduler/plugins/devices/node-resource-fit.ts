/** Checks whether a node has room for the CPU and memory that come with a pod's devices. */
import { deviceId } from '../../../api/devices/device-taints.ts';
import { claimNameOf } from '../../../api/devices/resource-claims.ts';
import { compareQuantities } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { AllocationResult, ResourceClaim } from '../../../generated/types/resource-v1.ts';
import { type OwnClaim, withExtraResources } from '../../framework/device-claims.ts';
import type { NodeRejection } from '../../framework/framework.ts';
import { declares, type NodeState, podAmounts } from '../../framework/node-state.ts';
import { extraResourcesFor, type UsedDevice } from './extra-resources.ts';
import type { Pools } from './pools.ts';

export interface ClaimedDevice extends UsedDevice {
  readonly claim: ResourceClaim;
}

/** `request` may name an alternative, as in `gpu/large`. */
function containersUsing(
  pod: Pod,
  claim: ResourceClaim,
  request: string,
  own: OwnClaim | undefined,
): readonly string[] {
  if (claim === own?.claim) {
    return own.mappings.filter(({ requestName }) => requestName === request).map(({ containerName }) => containerName);
  }
  const entries = (pod.spec.resourceClaims ?? []).filter((entry) => claimNameOf(pod, entry) === claim.metadata.name);
  const [mainRequest] = request.split('/');
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers]
    .filter(({ resources }) =>
      resources?.claims?.some(
        (use) => entries.some(({ name }) => name === use.name) && ['', mainRequest].includes(use.request ?? ''),
      ),
    )
    .map(({ name }) => name);
}

/** Returns those of the allocated devices that take resources of their node. Admin access takes none. */
export function devicesWithNodeResources(
  pod: Pod,
  allocations: Iterable<readonly [ResourceClaim, AllocationResult | undefined]>,
  own: OwnClaim | undefined,
  { withNodeResources }: Pools,
): readonly ClaimedDevice[] {
  const devices: ClaimedDevice[] = [];
  for (const [claim, allocation] of allocations) {
    for (const result of allocation?.devices?.results ?? []) {
      const device = withNodeResources.get(deviceId(result));
      if (device === undefined || result.adminAccess === true) continue;
      devices.push({ claim, device, result, containers: containersUsing(pod, claim, result.request, own) });
    }
  }
  return devices;
}

function isMappedForAnotherPod({ claim, device }: ClaimedDevice, pod: Pod): boolean {
  const isMapped = Object.values(device.nodeAllocatableResources ?? {}).some(({ mapping }) => mapping !== undefined);
  return isMapped && (claim.status?.reservedFor ?? []).some(({ uid }) => uid !== pod.metadata.uid);
}

/** Returns undefined if the pod fits on the node together with these devices. */
export function nodeResourceRejection(
  pod: Pod,
  node: NodeState,
  devices: readonly ClaimedDevice[],
): Pick<NodeRejection, 'kind' | 'reasons'> | undefined {
  if (devices.length === 0) return undefined;
  if (!declares(node, 'DRANodeAllocatableResources')) {
    return { kind: 'unresolvable', reasons: ["node(s) didn't match Pod's required features"] };
  }
  const taken = devices.find((device) => isMappedForAnotherPod(device, pod));
  if (taken !== undefined) {
    const reason = `resourceclaim "${taken.claim.metadata.name}" has node allocatable resources, and another pod uses it`;
    return { kind: 'unresolvable', reasons: [reason] };
  }
  const whole = withExtraResources(pod, extraResourcesFor(pod, devices));
  const needed = podRequests(whole, { excludePodLevel: true, excludeOverhead: true });
  const exceeded = Object.entries(pod.spec.resources?.requests ?? {})
    .filter(([resource, budget]) => compareQuantities(needed[resource] ?? '0', budget) > 0)
    .map(([resource]) => `the pod-level request for ${resource} is less than its containers and devices need`);
  if (exceeded.length > 0) return { kind: 'unresolvable', reasons: exceeded };
  const { requested } = podAmounts(whole);
  const resources = new Set(devices.flatMap(({ device }) => Object.keys(device.nodeAllocatableResources ?? {})));
  const lacking = [...resources].filter(
    (resource) => (requested[resource] ?? 0) + (node.requested[resource] ?? 0) > (node.allocatable[resource] ?? 0),
  );
  if (lacking.length === 0) return undefined;
  return { kind: 'unschedulable', reasons: lacking.map((resource) => `Insufficient ${resource}`) };
}
