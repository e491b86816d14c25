import { extendedClaimAnnotation, extendedRequests } from '../../../api/extended-claims.ts';
import { claimNameOf, consumersMax, isReservedFor, isUsableBy } from '../../../api/devices/resource-claims.ts';
import type { Features } from '../../../api/features/features.ts';
import { CelError } from '../../../cel/errors.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { AllocationResult, DeviceClass, ResourceClaim } from '../../../generated/types/resource-v1.ts';
import type { OwnClaim } from '../../framework/device-claims.ts';
import { fits, type Plugin, type NodeRejection, Unschedulable } from '../../framework/framework.ts';
import { declares, type NodeState, podAmounts } from '../../framework/node-state.ts';
import { matchesNodeSelector } from '../../../api/selectors/node-affinity.ts';
import { allocateDevices, type Allocations } from './allocation.ts';
import { type ClaimedDevice, devicesWithNodeResources, nodeResourceRejection } from './node-resource-fit.ts';
import { devicesFor, type Pools } from './pools.ts';
import type { Preparation } from './preparation.ts';
import type { TakenDevices } from './usage.ts';
import { type Alternative, alternativesOf } from './device-requests.ts';

export const pluginName = 'DynamicResources';
export const claimElsewhere = 'resourceclaim not available on the node';
const claimOfBefore = 'cannot schedule extended resource claim';

/** Claims and devices, including allocations that this scheduler has decided but not yet seen written. */
export interface DeviceView {
  readonly features: Features;
  readonly claim: (namespace: string, name: string) => ResourceClaim | undefined;
  readonly deviceClass: (name: string) => DeviceClass | undefined;
  /** Returns the DeviceClass that backs an extended resource. */
  readonly classOf: (resource: string) => DeviceClass | undefined;
  /** Returns the claim left over from an earlier scheduling attempt. */
  readonly leftClaim: (pod: Pod) => ResourceClaim | undefined;
  readonly pools: () => Pools;
  readonly usage: () => TakenDevices;
  /** Generates a device share ID. */
  readonly shareId: () => string;
  /** Whether the driver has prepared the devices of an allocated claim for binding. */
  readonly preparation: (claim: ResourceClaim, pod: Pod) => Preparation;
}

interface PodClaims {
  readonly pod: Pod;
  readonly allocated: readonly ResourceClaim[];
  readonly unallocated: readonly ResourceClaim[];
  /** The requests of the claims that are not allocated yet, each with its alternatives. */
  readonly requests: readonly (readonly Alternative[])[];
  /** The extended resources of the pod that drivers may provide, with the names of their classes. */
  readonly classNames: ReadonlyMap<string, string>;
}

/** Returns the pod's extended resources that are backed by a DeviceClass, with the class names. */
export function claimableResources(pod: Pod, { classOf }: Pick<DeviceView, 'classOf'>): ReadonlyMap<string, string> {
  const { requested } = podAmounts(pod);
  const names = new Map<string, string>();
  for (const resource in requested) {
    const found = (requested[resource] ?? 0) > 0 && resource.includes('/') ? classOf(resource) : undefined;
    if (found !== undefined) names.set(resource, found.metadata.name ?? '');
  }
  return names;
}

/** Returns a claim for the extended resources that no device plugin provides on the node. */
export function ownClaimOn({ allocatable }: NodeState, { pod, classNames }: PodClaims): OwnClaim | undefined {
  const missing = [...classNames].filter(([resource]) => (allocatable[resource] ?? 0) === 0);
  if (missing.length === 0) return undefined;
  const { requests, mappings } = extendedRequests(pod.spec, new Map(missing));
  const { namespace, name = '', uid = '' } = pod.metadata;
  const claim = {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: {
      namespace,
      annotations: { [extendedClaimAnnotation]: 'true' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid, controller: true }],
    },
    spec: { devices: { requests } },
    status: {},
  } as ResourceClaim;
  return { claim, mappings };
}

/** Returns the claims that the pod names, or why one of them is missing. */
function existingClaims(pod: Pod, view: DeviceView): readonly ResourceClaim[] | Unschedulable {
  const { namespace = '' } = pod.metadata;
  const claims: ResourceClaim[] = [];
  for (const entry of pod.spec.resourceClaims ?? []) {
    const name = claimNameOf(pod, entry);
    if (name === null) continue;
    if (name === undefined) return new Unschedulable(`waiting for the resourceclaim of "${entry.name}" to be created`);
    const claim = view.claim(namespace, name);
    if (claim === undefined) return new Unschedulable(`resourceclaim "${name}" not found`);
    if (claim.metadata.deletionTimestamp !== undefined) {
      return new Unschedulable(`resourceclaim "${name}" is being deleted`);
    }
    if (!isUsableBy(claim, pod, entry)) {
      return new Unschedulable(
        `ResourceClaim ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name ?? ''} (pod is not owner)`,
      );
    }
    claims.push(claim);
  }
  return claims;
}

/** Returns the pod's claims, or why it cannot be scheduled yet. */
export function podClaimsOf(pod: Pod, view: DeviceView): PodClaims | Unschedulable {
  const claims = existingClaims(pod, view);
  if (claims instanceof Unschedulable) return claims;
  const allocated: ResourceClaim[] = [];
  const unallocated: ResourceClaim[] = [];
  const requests: (readonly Alternative[])[] = [];
  for (const claim of claims) {
    if (claim.status?.allocation !== undefined) {
      if (!isReservedFor(claim, pod) && (claim.status.reservedFor ?? []).length >= consumersMax)
        return new Unschedulable('resourceclaim in use');
      allocated.push(claim);
      continue;
    }
    const alternatives = alternativesOf(claim, view.deviceClass);
    if (alternatives instanceof Unschedulable) return alternatives;
    unallocated.push(claim);
    requests.push(...alternatives);
  }
  const classNames = claimableResources(pod, view);
  if (classNames.size > 0 && view.leftClaim(pod) !== undefined) return new Unschedulable(claimOfBefore);
  return { pod, allocated, unallocated, requests, classNames };
}

/** Returns the allocations of the pod's claims on a node, or why it cannot use that node. */
export function allocateOn(
  node: NodeState,
  claims: PodClaims,
  view: DeviceView,
  own: OwnClaim | undefined = ownClaimOn(node, claims),
): Allocations {
  const { pod, allocated, unallocated, requests } = claims;
  const isUnusable = allocated.some((claim) => {
    const selector = claim.status.allocation?.nodeSelector;
    const isElsewhere = selector !== undefined && !matchesNodeSelector(selector, node.node);
    const skipsCalls = claim.status.allocation?.devices?.results?.some(
      (result) => result.skipNodeOperations !== undefined,
    );
    if (skipsCalls === true && !declares(node, 'DRAOptionalNodeOperations')) return true;
    return isElsewhere || view.preparation(claim, pod).kind === 'failed';
  });
  if (isUnusable) return { kind: 'none', reason: claimElsewhere };
  if (unallocated.length === 0 && own === undefined) return { kind: 'found', byClaim: new Map() };
  const alternatives = own === undefined ? [] : alternativesOf(own.claim, view.deviceClass);
  if (alternatives instanceof Unschedulable) return { kind: 'none', reason: alternatives.reason };
  const all = own === undefined ? unallocated : [...unallocated, own.claim];
  try {
    return allocateDevices(all, [...requests, ...alternatives], devicesFor(node, view.pools()), {
      usage: view.usage(),
      shareId: view.shareId,
      features: view.features,
    });
  } catch (err) {
    if (err instanceof CelError) return { kind: 'none', reason: err.message, isForAll: true };
    throw err;
  }
}

/** Returns the devices that take resources of their node, among the pod's existing and planned allocations. */
export function resourceDevices(
  { pod, allocated }: PodClaims,
  planned: ReadonlyMap<ResourceClaim, AllocationResult>,
  own: OwnClaim | undefined,
  view: DeviceView,
): readonly ClaimedDevice[] {
  if (!view.features.enabled('DRANodeAllocatableResources')) return [];
  const existing = allocated.map((claim) => [claim, claim.status.allocation] as const);
  return devicesWithNodeResources(pod, [...existing, ...planned], own, view.pools());
}

export function usesDevices(pod: Pod, view: Pick<DeviceView, 'classOf'>): boolean {
  return (pod.spec.resourceClaims ?? []).length > 0 || claimableResources(pod, view).size > 0;
}

/** Schedules pods onto nodes that have the devices for their ResourceClaims. */
export function dynamicResources(view: DeviceView): Plugin {
  const reject = (reason: string): NodeRejection => ({ kind: 'unresolvable', plugin: pluginName, reasons: [reason] });
  return {
    name: pluginName,
    retryOn: [
      'claim-changed',
      'device-class-changed',
      'node-added',
      'node-updated',
      // Other pods can free the CPU and memory that come with a device.
      ...(view.features.enabled('DRANodeAllocatableResources') ? (['pod-deleted', 'pod-updated'] as const) : []),
    ],
    preEnqueue: (pod) => {
      const claims = existingClaims(pod, view);
      return claims instanceof Unschedulable ? claims.reason : undefined;
    },
    preFilter: (pod) => {
      if (!usesDevices(pod, view)) return { skip: true };
      const claims = podClaimsOf(pod, view);
      return claims instanceof Unschedulable ? { verdict: reject(claims.reason) } : { state: claims };
    },
    filter: (pod, node, state) => {
      const claims = state as PodClaims;
      const own = ownClaimOn(node, claims);
      const found = allocateOn(node, claims, view, own);
      if (found.kind === 'found') {
        const rejection = nodeResourceRejection(pod, node, resourceDevices(claims, found.byClaim, own, view));
        return rejection === undefined ? fits : { ...rejection, plugin: pluginName };
      }
      const { reason, isForAll } = found;
      return isForAll === true ? { ...reject(reason), isForAll } : reject(reason);
    },
  };
}
