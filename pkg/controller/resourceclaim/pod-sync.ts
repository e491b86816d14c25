import { readOrUndefined, isNamespaceTerminating } from '../../client/client-error.ts';
import { claimNameOf, consumerOf, consumersMax, isReservedFor, isUsableBy } from '../../api/devices/resource-claims.ts';
import { errorMessage } from '../../base/errors.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { pods, resourceClaims } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import type { Pod, PodResourceClaim } from '../../generated/types/core-v1.ts';
import type { ResourceClaim, ResourceClaimTemplate } from '../../generated/types/resource-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { claimFromTemplate, isMadeFor, isPodDone } from './pod-claims.ts';

/** Indexes claims by the UID of their owning pod. */
export const ownerIndex = 'owning pod';

export interface ClaimInformers {
  readonly pods: Informer<Pod>;
  readonly claims: Informer<ResourceClaim>;
  readonly templates: Informer<ResourceClaimTemplate>;
}

/** Creates the ResourceClaims of pods from their templates. */
export class PodSync {
  readonly #context: ControllerContext;
  readonly #informers: ClaimInformers;
  readonly #events: EventRecorder;
  /** Names of new claims by pod and entry, since the informer may not have them yet. */
  readonly #made = new Map<string, Map<string, string>>();
  constructor(context: ControllerContext, informers: ClaimInformers) {
    this.#context = context;
    this.#informers = informers;
    this.#events = context.recorder('resource_claim');
  }

  forget(pod: Pod): void {
    this.#made.delete(pod.metadata.uid ?? '');
  }

  async sync(key: string, signal: AbortSignal): Promise<void> {
    const pod = this.#informers.pods.get(key);
    if (pod === undefined || pod.metadata.deletionTimestamp !== undefined || isPodDone(pod)) return;
    const made: { readonly name: string; readonly resourceClaimName: string }[] = [];
    for (const entry of pod.spec.resourceClaims ?? []) {
      try {
        const name = await this.#ensure(pod, entry, signal);
        if (name !== undefined) made.push({ name: entry.name, resourceClaimName: name });
      } catch (err) {
        if (isNamespaceTerminating(err)) return;
        const message = `PodResourceClaim ${entry.name}: ${errorMessage(err)}`;
        this.#events.record(pod, { type: 'Warning', reason: 'FailedResourceClaimCreation', message });
        throw err;
      }
    }
    const { namespace, name = '', uid } = pod.metadata;
    if (made.length > 0) {
      const body = { metadata: { uid }, status: { resourceClaimStatuses: made } };
      const patch = { type: 'strategic', body, subresource: 'status' } as const;
      await this.#context.client.patch(pods, { namespace, name }, patch, { signal });
    }
    if ((pod.spec.nodeName ?? '') !== '') await this.#reserve(pod, signal);
  }

  /** Returns the name of the entry's claim if the pod's status does not have it yet. */
  async #ensure(pod: Persisted<Pod>, entry: PodResourceClaim, signal: AbortSignal): Promise<string | undefined> {
    if (entry.resourceClaimTemplateName === undefined) return undefined;
    const { namespace = '', uid = '' } = pod.metadata;
    const name = claimNameOf(pod, entry);
    if (name === null) return undefined;
    const known = name === undefined ? undefined : this.#informers.claims.get(`${namespace}/${name}`);
    if (known !== undefined && isUsableBy(known, pod, entry)) return undefined;
    const made = this.#made.get(uid) ?? new Map<string, string>();
    this.#made.set(uid, made);
    const orphan = this.#informers.claims.byIndex(ownerIndex, uid).find((claim) => isMadeFor(claim, pod, entry));
    const recent = made.get(entry.name) ?? name;
    if (orphan?.metadata.name !== undefined) return orphan.metadata.name;
    // The informer has not seen the claim yet, possibly after a restart, or it was deleted.
    if (recent !== undefined && (await this.#exists(pod, entry, recent, signal)))
      return recent === name ? undefined : recent;
    const template = this.#informers.templates.get(`${namespace}/${entry.resourceClaimTemplateName}`);
    if (template === undefined)
      throw new Error(
        `resource claim template "${entry.resourceClaimTemplateName}": resourceclaimtemplate.resource.k8s.io "${entry.resourceClaimTemplateName}" not found`,
      );
    const claim = await this.#context.client
      .create(resourceClaims, claimFromTemplate(template, pod, entry), { signal })
      .catch((cause: unknown) => {
        if (isNamespaceTerminating(cause)) throw cause;
        // Upstream's message has a place for the claim's name, which is not generated yet.
        throw new Error('create ResourceClaim ', { cause });
      });
    made.set(entry.name, claim.metadata.name);
    return claim.metadata.name;
  }

  async #exists(pod: Persisted<Pod>, entry: PodResourceClaim, name: string, signal: AbortSignal): Promise<boolean> {
    const { namespace } = pod.metadata;
    const found = await readOrUndefined(this.#context.client.get(resourceClaims, { namespace, name }, { signal }));
    return found !== undefined && found.metadata.deletionTimestamp === undefined && isUsableBy(found, pod, entry);
  }

  /** Reserves allocated claims for a pod that was bound without the scheduler. */
  async #reserve(pod: Persisted<Pod>, signal: AbortSignal): Promise<void> {
    for (const entry of pod.spec.resourceClaims ?? []) {
      const claim = this.#informers.claims.get(`${pod.metadata.namespace ?? ''}/${claimNameOf(pod, entry) ?? ''}`);
      const users = claim?.status?.reservedFor ?? [];
      if (claim?.status?.allocation === undefined || isReservedFor(claim, pod) || users.length >= consumersMax)
        continue;
      if (!isUsableBy(claim, pod, entry)) continue;
      const status = { ...claim.status, reservedFor: [...users, consumerOf(pod)] };
      await this.#context.client.update(resourceClaims, { ...claim, status }, { signal, subresource: 'status' });
    }
  }
}
