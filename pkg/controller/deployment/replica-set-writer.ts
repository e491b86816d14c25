import { templateHash } from '../../api/hash.ts';
import { errorMessage } from '../../base/errors.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { NewObject } from '../../client/resource.ts';
import { replicaSets } from '../../client/resources.ts';
import { derivedName } from '../../client/derived-name.ts';
import type { Deployment, ReplicaSet } from '../../generated/types/apps-v1.ts';
import { controllerReferenceTo } from '../pod-control.ts';
import { hashLabel, replicaAnnotations, sameTemplate, type Annotations } from './revisions.ts';
import type { Resize } from './rollout.ts';
import { reasons } from './deployment-status.ts';
import { replicasOf } from './sizes.ts';
import { sameTyped } from '../../base/same-json.ts';

/**
 * Makes all writes of a Deployment to its ReplicaSets and records their events. Updates carry the resourceVersion that
 * was read, so a write based on stale data fails with a conflict.
 */
export class ReplicaSetWriter {
  readonly #client: ApiClient;
  readonly #events: EventRecorder;
  constructor(client: ApiClient, events: EventRecorder) {
    this.#client = client;
    this.#events = events;
  }

  nameFor(deployment: Deployment): string {
    return derivedName(deployment.metadata.name ?? '', `-${hashOf(deployment)}`);
  }

  /**
   * Creates the ReplicaSet of the current template. Returns 'collision' when the name is taken by a ReplicaSet with
   * another template.
   */
  async create(
    deployment: Deployment,
    replicas: number,
    annotations: Annotations,
    signal: AbortSignal,
  ): Promise<ReplicaSet | 'collision'> {
    const hash = hashOf(deployment);
    const { template, minReadySeconds = 0, selector } = deployment.spec;
    const labels = { ...template.metadata?.labels, [hashLabel]: hash };
    const set: NewObject<ReplicaSet> = {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: {
        name: this.nameFor(deployment),
        namespace: deployment.metadata.namespace,
        labels,
        annotations,
        ownerReferences: [controllerReferenceTo(deployment)],
      },
      spec: {
        replicas,
        ...(minReadySeconds === 0 ? {} : { minReadySeconds }),
        selector: { ...selector, matchLabels: { ...selector.matchLabels, [hashLabel]: hash } },
        template: { ...template, metadata: { ...template.metadata, labels } },
      },
    };
    try {
      const created = await this.#client.create(replicaSets, set, { signal });
      if (replicas > 0) this.#announce(deployment, created, 0, replicas);
      return created;
    } catch (err) {
      if (!hasCode(err, 'alreadyExists')) throw err;
      const existing = await this.#client.get(
        replicaSets,
        { namespace: deployment.metadata.namespace, name: this.nameFor(deployment) },
        { signal },
      );
      const ours =
        existing.metadata.ownerReferences?.some(
          (owner) => owner.controller === true && owner.uid === deployment.metadata.uid,
        ) ?? false;
      return ours && sameTemplate(existing.spec.template, template) ? existing : 'collision';
    }
  }

  /** Records why the ReplicaSet of the current template could not be created, and returns the text. */
  explainFailure(deployment: Deployment, err: unknown): string {
    const message = `Failed to create new replica set "${this.nameFor(deployment)}": ${errorMessage(err)}`;
    this.#events.record(deployment, { type: 'Warning', reason: reasons.createError, message });
    return message;
  }

  /** Sets the replica count and its annotations. Does nothing if both are up to date. */
  async resize(deployment: Deployment, set: ReplicaSet, to: number, signal: AbortSignal): Promise<ReplicaSet> {
    const annotations = { ...set.metadata.annotations, ...replicaAnnotations(deployment) };
    const from = replicasOf(set);
    if (from === to && sameTyped(annotations, set.metadata.annotations)) return set;
    const updated = await this.#client.update(
      replicaSets,
      { ...set, metadata: { ...set.metadata, annotations }, spec: { ...set.spec, replicas: to } },
      { signal },
    );
    if (from !== to) this.#announce(deployment, set, from, to);
    return updated;
  }

  /** Returns a map from each given ReplicaSet to its updated version. */
  async resizeAll(
    deployment: Deployment,
    steps: readonly Resize[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<ReplicaSet, ReplicaSet>> {
    const sized = new Map<ReplicaSet, ReplicaSet>();
    for (const { set, to } of steps) sized.set(set, await this.resize(deployment, sized.get(set) ?? set, to, signal));
    return sized;
  }

  /** Sets annotations and minReadySeconds; writes nothing when both are up to date. */
  async describe(
    set: ReplicaSet,
    annotations: Annotations,
    minReadySeconds: number,
    signal: AbortSignal,
  ): Promise<ReplicaSet> {
    if (sameTyped(annotations, set.metadata.annotations ?? {}) && (set.spec.minReadySeconds ?? 0) === minReadySeconds)
      return set;
    return this.#client.update(
      replicaSets,
      { ...set, metadata: { ...set.metadata, annotations }, spec: { ...set.spec, minReadySeconds } },
      { signal },
    );
  }

  /**
   * The name is derived from the template, so a rollback may create another ReplicaSet with this name, which must be
   * kept.
   */
  async remove(set: ReplicaSet, signal: AbortSignal): Promise<void> {
    const { namespace, name = '', uid } = set.metadata;
    await readOrUndefined(
      this.#client.delete(replicaSets, { namespace, name }, { preconditions: { uid } }, { signal }),
    );
  }

  #announce(deployment: Deployment, set: ReplicaSet, from: number, to: number): void {
    const direction = to > from ? 'up' : 'down';
    this.#events.record(deployment, {
      type: 'Normal',
      reason: 'ScalingReplicaSet',
      message: `Scaled ${direction} replica set ${set.metadata.name ?? ''} from ${from} to ${to}`,
    });
  }
}

function hashOf(deployment: Deployment): string {
  return templateHash(deployment.spec.template, deployment.status?.collisionCount);
}
