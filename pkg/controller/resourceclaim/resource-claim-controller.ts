import { claimEntries, owningPod } from '../../api/devices/resource-claims.ts';
import { keyOf } from '../../client/resource.ts';
import { pods, resourceClaims, resourceClaimTemplates } from '../../client/resources.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { syncClaim } from './claim-sync.ts';
import { isPodDone, resourceClaimKeys } from './pod-claims.ts';
import { ownerIndex, PodSync } from './pod-sync.ts';

/** Pods by the claims that they use, as NAMESPACE/NAME. */
const userIndex = 'resource claim';
const podPrefix = 'pod:';
const claimPrefix = 'claim:';

/**
 * Creates ResourceClaims for pods from their templates, and deallocates claims that are no longer in use. The queue
 * holds both pod and claim keys.
 */
export const resourceClaimController: ControllerFactory = (context) => {
  const informers = {
    pods: context.informers.informer(pods, { indexes: { [userIndex]: resourceClaimKeys } }),
    claims: context.informers.informer(resourceClaims, {
      indexes: { [ownerIndex]: (claim) => [owningPod(claim)?.uid ?? ''] },
    }),
    templates: context.informers.informer(resourceClaimTemplates),
  };
  const podSync = new PodSync(context, informers);
  const loop = new ControllerLoop(context, {
    name: 'resourceclaim-controller',
    workers: 10,
    waitFor: Object.values(informers),
    reconcile: async (key, signal) => {
      if (key.startsWith(podPrefix)) await podSync.sync(key.slice(podPrefix.length), signal);
      else await syncClaim(key.slice(claimPrefix.length), context, informers, signal);
    },
  });
  informers.pods.onChange(({ kind, object }) => {
    if (claimEntries(object).length === 0) return;
    if (kind === 'deleted') podSync.forget(object);
    else loop.queue.add(`${podPrefix}${keyOf(object)}`);
    if (kind === 'deleted' || isPodDone(object))
      for (const key of resourceClaimKeys(object)) loop.queue.add(`${claimPrefix}${key}`);
  });
  informers.claims.onChange(({ kind, object }) => {
    if (kind !== 'deleted') loop.queue.add(`${claimPrefix}${keyOf(object)}`);
    const owner = owningPod(object);
    if (owner !== undefined) loop.queue.add(`${podPrefix}${object.metadata.namespace ?? ''}/${owner.name}`);
    // The claim may have been allocated for another pod.
    for (const pod of informers.pods.byIndex(userIndex, keyOf(object)))
      if ((pod.spec.nodeName ?? '') !== '') loop.queue.add(`${podPrefix}${keyOf(pod)}`);
  });
  informers.templates.onChange(({ kind, object }) => {
    if (kind !== 'added') return;
    for (const pod of informers.pods.list()) {
      const waits = pod.spec.resourceClaims?.some((entry) => entry.resourceClaimTemplateName === object.metadata.name);
      if (waits === true && pod.metadata.namespace === object.metadata.namespace)
        loop.queue.add(`${podPrefix}${keyOf(pod)}`);
    }
  });
  return loop;
};
