import { readOrUndefined } from '../../client/client-error.ts';
import { claimFinalizer, owningPod } from '../../api/devices/resource-claims.ts';
import { pods, resourceClaims } from '../../client/resources.ts';
import type { ResourceClaim, ResourceClaimConsumerReference } from '../../generated/types/resource-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { isPodDone } from './pod-claims.ts';
import type { ClaimInformers } from './pod-sync.ts';

/**
 * Removes terminated pods from a claim's consumers. When the last one is gone the devices are freed, and a claim
 * generated for a pod is deleted.
 */
export async function syncClaim(
  key: string,
  { client }: ControllerContext,
  informers: ClaimInformers,
  signal: AbortSignal,
): Promise<void> {
  let claim = informers.claims.get(key);
  if (claim === undefined) return;
  const { namespace = '' } = claim.metadata;
  const users = claim.status?.reservedFor ?? [];
  const uses = async ({ name, uid }: ResourceClaimConsumerReference): Promise<boolean> => {
    // The cache may still have an earlier pod of this name, so confirm with the API server that the pod does not exist.
    const known = informers.pods.get(`${namespace}/${name}`);
    const pod =
      known?.metadata.uid === uid ? known : await readOrUndefined(client.get(pods, { namespace, name }, { signal }));
    return pod !== undefined && pod.metadata.uid === uid && !isPodDone(pod);
  };
  const left: ResourceClaimConsumerReference[] = [];
  for (const user of users) if (user.resource !== 'pods' || (await uses(user))) left.push(user);
  const isDeleted = claim.metadata.deletionTimestamp !== undefined;
  const isFree = left.length === 0 && (users.length > 0 || isDeleted);
  if (left.length < users.length || (isFree && claim.status?.allocation !== undefined)) {
    const { allocation, reservedFor: _, ...status } = claim.status;
    const next = {
      ...status,
      ...(isFree || allocation === undefined ? {} : { allocation }),
      ...(left.length === 0 ? {} : { reservedFor: left }),
    };
    claim = await client.update(resourceClaims, { ...claim, status: next }, { signal, subresource: 'status' });
  }
  if (isFree && claim.metadata.finalizers?.includes(claimFinalizer) === true) {
    const finalizers = claim.metadata.finalizers.filter((name) => name !== claimFinalizer);
    claim = await client.update(resourceClaims, { ...claim, metadata: { ...claim.metadata, finalizers } }, { signal });
  }
  if (left.length === 0 && !isDeleted && isOfEndedPod(claim, informers)) {
    const { name = '', uid } = claim.metadata;
    await readOrUndefined(
      client.delete(resourceClaims, { namespace, name }, { preconditions: { uid } }, { signal }).then(() => undefined),
    );
  }
}

/**
 * Reports whether the pod that owns the claim has terminated. Claims of deleted pods are left to the garbage collector.
 */
function isOfEndedPod(claim: ResourceClaim, informers: ClaimInformers): boolean {
  const owner = owningPod(claim);
  const pod = owner && informers.pods.get(`${claim.metadata.namespace ?? ''}/${owner.name}`);
  return pod !== undefined && (pod.metadata.uid !== owner?.uid || isPodDone(pod));
}
