import type { ExtendedRequests } from '../../api/extended-claims.ts';
import type { ExtraNodeAllocatableResource, Pod } from '../../generated/types/core-v1.ts';
import type { ResourceClaim } from '../../generated/types/resource-v1.ts';
import type { ClusterEvent, Plugin } from './framework.ts';
import type { NodeState } from './node-state.ts';

/** The claim that a pod needs for its extended resources on a given node. */
export interface OwnClaim {
  readonly claim: ResourceClaim;
  readonly mappings: ExtendedRequests['mappings'];
}

/** The claim updates to make for one pod before it is bound. */
export interface ClaimPlan {
  /** The desired state of the claims. */
  readonly writes: readonly ResourceClaim[];
  /** The keys of the claims with devices that their drivers must prepare. */
  readonly awaited: readonly string[];
  /** The write that creates a claim for the pod's extended resources, if any. */
  readonly made?: OwnClaim;
  /** The resources of the node that come with the devices. Absent if the pod's status already has them. */
  readonly extraResources?: readonly ExtraNodeAllocatableResource[];
}

export const noClaims: ClaimPlan = { writes: [], awaited: [] };

export function withExtraResources(pod: Pod, extra: readonly ExtraNodeAllocatableResource[] | undefined): Pod {
  return extra === undefined ? pod : { ...pod, status: { ...pod.status, extraNodeAllocatableResources: extra } };
}

/** Allocates devices for the ResourceClaims of pods. Allocations are assumed immediately, so the next pod sees them. */
export interface DeviceClaims {
  /** Filters out nodes that lack the pod's devices. */
  readonly plugin: Plugin;
  /** Calls `changed` whenever a change may help a pod that waits for devices. */
  follow(changed: (event: ClusterEvent) => void): void;
  /** Assumes the allocations of a pod's claims on this node. */
  assume(pod: Pod, node: NodeState | undefined): ClaimPlan;
  /** Writes the plan and waits until the devices are ready. Rejects if that fails; nothing is then reserved for the pod. */
  bind(pod: Pod, nodeName: string, plan: ClaimPlan, signal: AbortSignal): Promise<void>;
  /** Call when the pod could not be bound. Drops the assumed allocations that were not written. */
  forget(plan: ClaimPlan): void;
  /**
   * Runs when the pod fits on no node, and may deallocate a claim. `message` is added to the FailedScheduling message.
   */
  release(
    pod: Pod,
    rejections: ReadonlyMap<unknown, { readonly reasons: readonly string[] }>,
  ): { readonly message: string; readonly write?: () => Promise<void> };
}
