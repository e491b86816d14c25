import type { Features } from '../../api/features/features.ts';
import { errorMessage } from '../../base/errors.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode, isNamespaceTerminating } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { persistentVolumeClaims, pods } from '../../client/resources.ts';
import { tryEach } from '../../client/try-each.ts';
import type { StatefulSet } from '../../generated/types/apps-v1.ts';
import type { PersistentVolumeClaim, Pod, PodTemplateSpec } from '../../generated/types/core-v1.ts';
import { withRetentionOwner } from './claim-retention.ts';
import { ordinalOf, podIndexLabel, statefulPodNameLabel } from './plan.ts';
import { statefulPod, volumeClaimsOf } from './stateful-pod.ts';
import { splitKey } from '../../api/meta/accessors.ts';

const titles = { create: 'Create', delete: 'Delete', update: 'Update' } as const;
type Verb = keyof typeof titles;

/** Thrown when a claim of the pod to create is being deleted: the pod must wait for a new claim. */
export class ClaimBeingDeleted extends Error {
  override readonly name = 'ClaimBeingDeleted';
  readonly code = 'CLAIM_BEING_DELETED';
}

/** Creates, labels and deletes pods and their claims, and records events on the StatefulSet in upstream's wording. */
export class StatefulPodControl {
  readonly #client: ApiClient;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #events: EventRecorder;
  readonly #features: Features;
  constructor(client: ApiClient, claims: Informer<PersistentVolumeClaim>, events: EventRecorder, features: Features) {
    this.#features = features;
    this.#client = client;
    this.#claims = claims;
    this.#events = events;
  }

  /**
   * Creates the claims, then the pod. Returns false when a claim is still owned by the previous pod and will be deleted
   * with it: the pod can be created only after that.
   */
  async create(
    set: StatefulSet,
    template: PodTemplateSpec,
    ordinal: number,
    revision: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const pod = statefulPod(set, template, ordinal, revision);
    const podName = pod.metadata.name ?? '';
    if (this.#hasStaleClaim(set, ordinal, podName)) return false;
    try {
      await this.#createClaims(set, ordinal, podName, signal);
      await this.#client.create(pods, pod, { signal });
      this.#recordEvent(set, 'create', `Pod ${podName}`);
      return true;
    } catch (err) {
      // The name is taken by a pod that does not belong to the set. No event: the pod is visible to the user.
      if (!isNamespaceTerminating(err) && !hasCode(err, 'alreadyExists') && !signal.aborted)
        this.#recordEvent(set, 'create', `Pod ${podName}`, err);
      throw err;
    }
  }

  async delete(set: StatefulSet, pod: Pod, signal: AbortSignal): Promise<void> {
    const { name = '', uid } = pod.metadata;
    try {
      await this.#client.delete(pods, splitKey(keyOf(pod)), { preconditions: { uid } }, { signal });
      this.#recordEvent(set, 'delete', `Pod ${name}`);
    } catch (err) {
      if (!hasCode(err, 'notFound') && !signal.aborted) this.#recordEvent(set, 'delete', `Pod ${name}`, err);
      throw err;
    }
  }

  /** Sets the labels with the pod's name and ordinal, which an adopted pod may not have. */
  async name(set: StatefulSet, pod: Pod, signal: AbortSignal): Promise<void> {
    const { name = '', uid } = pod.metadata;
    const labels = { [statefulPodNameLabel]: name, [podIndexLabel]: String(ordinalOf(set, pod) ?? 0) };
    await this.#client.patch(
      pods,
      splitKey(keyOf(pod)),
      { type: 'merge', body: { metadata: { uid, labels } } },
      { signal },
    );
    this.#recordEvent(set, 'update', `Pod ${name}`);
  }

  /**
   * Updates the owners of the claims before pods are deleted, because a claim that should be deleted with its pod must
   * be owned by it by then.
   */
  async updateClaims(set: StatefulSet, owned: readonly Pod[], signal: AbortSignal): Promise<void> {
    await tryEach(owned, async (pod) => {
      const ordinal = ordinalOf(set, pod) ?? 0;
      for (const { metadata } of volumeClaimsOf(set, ordinal)) {
        const claim = this.#claims.get(keyOf({ metadata }));
        const next = claim === undefined ? undefined : withRetentionOwner(claim, set, pod, ordinal);
        if (next !== undefined) await this.#client.update(persistentVolumeClaims, next, { signal });
      }
    });
  }

  /** Recreates the deleted claims that these pods need. */
  async recreateClaims(set: StatefulSet, pending: readonly Pod[], signal: AbortSignal): Promise<void> {
    await tryEach(pending, (pod) => this.#createClaims(set, ordinalOf(set, pod) ?? 0, pod.metadata.name ?? '', signal));
  }

  #hasStaleClaim(set: StatefulSet, ordinal: number, podName: string): boolean {
    if (set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled !== 'Delete') return false;
    return volumeClaimsOf(set, ordinal).some(
      ({ metadata }) =>
        this.#claims
          .get(keyOf({ metadata }))
          ?.metadata.ownerReferences?.some(({ kind, name }) => kind === 'Pod' && name === podName) === true,
    );
  }

  async #createClaims(set: StatefulSet, ordinal: number, podName: string, signal: AbortSignal): Promise<void> {
    await tryEach(volumeClaimsOf(set, ordinal), async (claim) => {
      const { name = '' } = claim.metadata;
      const known = this.#claims.get(keyOf(claim));
      if (known?.metadata.deletionTimestamp !== undefined) throw new ClaimBeingDeleted(`pvc ${name} is being deleted`);
      if (known !== undefined) return;
      try {
        await this.#client.create(persistentVolumeClaims, claim, { signal });
        this.#events.record(set, {
          type: 'Normal',
          reason: 'SuccessfulCreate',
          message: `${this.#wordFor('create')} Claim ${name} Pod ${podName} in StatefulSet ${set.metadata.name ?? ''} success`,
        });
      } catch (err) {
        if (hasCode(err, 'alreadyExists')) return;
        if (!isNamespaceTerminating(err) && !signal.aborted)
          this.#recordEvent(set, 'create', `Claim ${name} for Pod ${podName}`, err);
        throw err;
      }
    });
  }

  /** Messages start with a capital letter since 1.35. */
  #wordFor(verb: Verb): string {
    return this.#features.atLeast('1.35') ? titles[verb] : verb;
  }

  #recordEvent(set: StatefulSet, verb: Verb, what: string, err?: unknown): void {
    const title = titles[verb];
    const message = `${this.#wordFor(verb)} ${what} in StatefulSet ${set.metadata.name ?? ''}`;
    if (err === undefined)
      this.#events.record(set, { type: 'Normal', reason: `Successful${title}`, message: `${message} successful` });
    else
      this.#events.record(set, {
        type: 'Warning',
        reason: `Failed${title}`,
        message: `${message} failed error: ${errorMessage(err)}`,
      });
  }
}
