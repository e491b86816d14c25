import { claimFinalizer, consumerOf, isReservedFor } from '../../../api/devices/resource-claims.ts';
import { splitKey } from '../../../api/meta/accessors.ts';
import { formatTime } from '../../../api/meta/time.ts';
import type { Clock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../../client/client-error.ts';
import { keyOf } from '../../../client/resource.ts';
import { pods, resourceClaims } from '../../../client/resources.ts';
import type { ExtraNodeAllocatableResource, Pod } from '../../../generated/types/core-v1.ts';
import type { ResourceClaim } from '../../../generated/types/resource-v1.ts';
import type { OwnClaim } from '../../framework/device-claims.ts';

const writesMax = 5;

const devicesOf = ({ status }: ResourceClaim): string =>
  (status.allocation?.devices?.results ?? [])
    .map(({ driver, pool, device, shareID = '' }) => `${driver}/${pool}/${device} ${shareID}`)
    .join();

/** Writes the scheduler's decisions to ResourceClaims. */
export class ClaimWriter {
  readonly #client: ApiClient;
  readonly #clock: Clock;
  constructor(client: ApiClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  /** Creates a planned claim under its chosen name. Returns it with its allocation, which is not written yet. */
  async make({ status, ...planned }: ResourceClaim, signal: AbortSignal): Promise<ResourceClaim> {
    const { metadata } = await this.#client.create(resourceClaims, planned, { signal });
    return { ...planned, metadata, status };
  }

  /** Records in the pod's status which container uses which devices of its extended resource claim. */
  async tell(pod: Pod, { claim, mappings }: OwnClaim, signal: AbortSignal): Promise<void> {
    const { namespace, name = '', uid } = pod.metadata;
    const made = { resourceClaimName: claim.metadata.name, requestMappings: mappings };
    const body = { metadata: { uid }, status: { extendedResourceClaimStatus: made } };
    await this.#client.patch(pods, { namespace, name }, { type: 'merge', body, subresource: 'status' }, { signal });
  }

  async recordExtraResources(
    pod: Pod,
    extra: readonly ExtraNodeAllocatableResource[],
    signal: AbortSignal,
  ): Promise<void> {
    const status = { extraNodeAllocatableResources: extra.length === 0 ? null : extra };
    const body = { metadata: { uid: pod.metadata.uid }, status };
    await this.#client.patch(pods, splitKey(keyOf(pod)), { type: 'merge', body, subresource: 'status' }, { signal });
  }

  /** Deletes a claim and frees its devices. */
  async remove({ metadata: { namespace, name = '' } }: ResourceClaim): Promise<void> {
    const found = await readOrUndefined(this.#client.get(resourceClaims, { namespace, name }));
    if (found === undefined) return;
    const finalizers = (found.metadata.finalizers ?? []).filter((each) => each !== claimFinalizer);
    if (finalizers.length < (found.metadata.finalizers ?? []).length)
      await this.#client.update(resourceClaims, { ...found, metadata: { ...found.metadata, finalizers } });
    await this.#client.delete(resourceClaims, { namespace, name }, { preconditions: { uid: found.metadata.uid } });
  }

  /** Reserves the claim for the pod, and writes its planned allocation if it has none yet. */
  async reserve(pod: Pod, planned: ResourceClaim, signal: AbortSignal): Promise<ResourceClaim> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.#tryReserve(pod, planned, signal);
      } catch (err) {
        // Another pod may be reserving the same claim.
        if (!hasCode(err, 'conflict') || tries === writesMax) throw err;
      }
    }
  }

  async #tryReserve(pod: Pod, planned: ResourceClaim, signal: AbortSignal): Promise<ResourceClaim> {
    const { namespace, name = '' } = planned.metadata;
    const current = await this.#client.get(resourceClaims, { namespace, name }, { signal });
    if (current.metadata.uid !== planned.metadata.uid) throw new Error(`resourceclaim "${name}" was replaced`);
    if (isReservedFor(current, pod)) return current;
    if (current.metadata.deletionTimestamp !== undefined)
      throw new Error(`claim ${keyOf(planned)} got deleted in the meantime`);
    const isNew = current.status?.allocation === undefined;
    if (isNew && planned.status.allocation?.allocationTimestamp !== undefined)
      throw new Error(`claim ${keyOf(planned)} lost its devices in the meantime`);
    if (!isNew && devicesOf(current) !== devicesOf(planned))
      throw new Error(`claim ${keyOf(planned)} got allocated elsewhere in the meantime`);
    const kept = current.metadata.finalizers ?? [];
    const protectedClaim =
      !isNew || kept.includes(claimFinalizer)
        ? current
        : await this.#client.update(
            resourceClaims,
            { ...current, metadata: { ...current.metadata, finalizers: [...kept, claimFinalizer] } },
            { signal },
          );
    const allocationTimestamp = formatTime(this.#clock.nowMs());
    const status = {
      ...protectedClaim.status,
      allocation: isNew ? { ...planned.status.allocation, allocationTimestamp } : current.status.allocation,
      reservedFor: [...(current.status?.reservedFor ?? []), consumerOf(pod)],
    };
    return this.#client.update(resourceClaims, { ...protectedClaim, status }, { signal, subresource: 'status' });
  }

  /** Removes the reservation of a pod that could not be bound. Other pods keep theirs. */
  async unreserve(pod: Pod, claim: ResourceClaim, signal: AbortSignal): Promise<ResourceClaim> {
    const body = {
      metadata: { uid: claim.metadata.uid },
      status: { reservedFor: [{ $patch: 'delete', uid: pod.metadata.uid }] },
    };
    return this.#client.patch(
      resourceClaims,
      splitKey(keyOf(claim)),
      { type: 'strategic', body, subresource: 'status' },
      { signal },
    );
  }

  /** Frees the devices of a claim, so that it can be allocated again. */
  async deallocate(claim: ResourceClaim): Promise<void> {
    const { allocation: _, reservedFor: __, devices: ___, ...status } = claim.status;
    await this.#client.update(resourceClaims, { ...claim, status }, { subresource: 'status' });
  }
}
