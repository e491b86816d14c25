import type { ReconcileResult } from '../../base/workqueue.ts';
import { controllerOf, splitKey } from '../../api/meta/accessors.ts';
import { findCondition } from '../../api/meta/conditions.ts';
import { isEmptySelector, matchesLabels, requirementsOfSelector } from '../../api/selectors/label-selector.ts';
import { isNamespaceTerminating } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { deployments, pods, replicaSets } from '../../client/resources.ts';
import { tryEach } from '../../client/try-each.ts';
import type { Deployment, DeploymentStatus, ReplicaSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import { claimObjects, controllerIndex, controllerIndexValues } from '../claim.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { withoutEmptyFields } from '../equal-status.ts';
import { StatusWriter } from '../status-writer.ts';
import {
  countStatus,
  deadlineMs,
  hasProgressDeadline,
  isComplete,
  newCondition,
  pauseConditions,
  reasons,
  rolloutStatus,
  withDeploymentCondition,
} from './deployment-status.ts';
import { ReplicaSetWriter } from './replica-set-writer.ts';
import { annotationsForNew, findNewReplicaSet, nextRevision, revisionAnnotation, revisionOf } from './revisions.ts';
import { expiredHistory, isScalingEvent, rollingStep, scaleProportionally, sizeOfNew } from './rollout.ts';
import { active, desiredReplicas, isRolling } from './sizes.ts';

interface Sets {
  readonly newSet: ReplicaSet | undefined;
  readonly old: readonly ReplicaSet[];
}

/** Replaces a Deployment's pods with those of a new template by resizing its ReplicaSets. */
class DeploymentController {
  readonly name = 'deployment-controller';
  readonly #context: ControllerContext;
  readonly #deployments: Informer<Deployment>;
  readonly #sets: Informer<ReplicaSet>;
  readonly #pods: Informer<Pod>;
  readonly #writer: ReplicaSetWriter;
  readonly #status: StatusWriter<Deployment>;
  readonly loop: ControllerLoop;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#deployments = context.informers.informer(deployments);
    this.#sets = context.informers.informer(replicaSets, { indexes: { [controllerIndex]: controllerIndexValues } });
    this.#pods = context.informers.informer(pods, { indexes: { [controllerIndex]: controllerIndexValues } });
    this.#writer = new ReplicaSetWriter(context.client, context.recorder(this.name));
    this.#status = new StatusWriter(context, deployments, ['terminatingReplicas']);
    this.loop = new ControllerLoop(context, {
      name: this.name,
      waitFor: [this.#deployments, this.#sets, this.#pods],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    enqueueChanges(this.#deployments, this.loop.queue, keyOf);
    enqueueChanges(this.#sets, this.loop.queue, (set) => this.#onSet(set));
    this.#pods.onChange(({ kind, object }) => {
      if (kind === 'deleted') this.#onPodDeleted(object);
    });
  }

  #onSet(set: ReplicaSet): string | undefined {
    const owner = controllerOf(set);
    if (owner?.kind === 'Deployment') return `${set.metadata.namespace ?? ''}/${owner.name}`;
    if (owner !== undefined) return undefined;
    for (const deployment of this.#deployments.list(set.metadata.namespace)) {
      const selector = requirementsOfSelector(deployment.spec.selector) ?? [];
      if (selector.length > 0 && matchesLabels(selector, set.metadata.labels)) this.loop.queue.add(keyOf(deployment));
    }
    return undefined;
  }

  /** The Recreate strategy continues when the last old pod is gone. */
  #onPodDeleted(pod: Pod): void {
    const set = this.#sets.get(`${pod.metadata.namespace ?? ''}/${controllerOf(pod)?.name ?? ''}`);
    const owner = set === undefined ? undefined : controllerOf(set);
    const key = `${pod.metadata.namespace ?? ''}/${owner?.name ?? ''}`;
    const deployment = this.#deployments.get(key);
    if (deployment !== undefined && !isRolling(deployment)) this.loop.queue.add(key);
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const deployment = this.#deployments.get(key);
    if (deployment === undefined) return undefined;
    if (isEmptySelector(deployment.spec.selector)) return this.#rejectEmptySelector(deployment, signal);
    const owned = await claimObjects(
      {
        client: this.#context.client,
        resource: replicaSets,
        informer: this.#sets,
        owner: deployment,
        selector: requirementsOfSelector(deployment.spec.selector) ?? [],
        readOwner: (inner) => this.#context.client.get(deployments, splitKey(key), { signal: inner }),
      },
      signal,
    );
    const newSet = findNewReplicaSet(deployment, owned);
    const sets = { newSet, old: owned.filter((set) => set !== newSet) };
    const nowMs = this.#context.clock.nowMs();
    if (deployment.metadata.deletionTimestamp !== undefined)
      return this.#status.write(
        deployment,
        countStatus(deployment, newSet, sets.old, deployment.status?.conditions ?? [], nowMs),
        signal,
      );
    const conditions = pauseConditions(deployment, nowMs);
    const current =
      conditions === (deployment.status?.conditions ?? [])
        ? deployment
        : { ...deployment, status: { ...deployment.status, conditions } };
    if (current.spec.paused === true || isScalingEvent(current, owned))
      return this.#sync(deployment, current, sets, signal);
    const next = isRolling(current)
      ? await this.#roll(current, sets, signal)
      : await this.#recreate(current, sets, signal);
    if (next.collided !== undefined) return this.#status.write(deployment, next.collided, signal);
    return this.#finish(deployment, next, signal);
  }

  /** Handles a Deployment that was scaled or is paused: sizes are adjusted, but the rollout does not advance. */
  async #sync(
    stored: Deployment,
    deployment: Deployment,
    sets: Sets,
    signal: AbortSignal,
  ): Promise<ReconcileResult | void> {
    const adopted =
      sets.newSet === undefined ? undefined : await this.#adoptRevision(deployment, sets.newSet, sets.old, signal);
    const newSet = adopted?.set;
    const sized = await this.#writer.resizeAll(deployment, scaleProportionally(deployment, newSet, sets.old), signal);
    const old = sets.old.map((set) => sized.get(set) ?? set);
    if (deployment.spec.paused === true) await this.#cleanUp(deployment, old, signal);
    const current = newSet === undefined ? undefined : (sized.get(newSet) ?? newSet);
    const status = countStatus(
      deployment,
      current,
      old,
      deployment.status?.conditions ?? [],
      this.#context.clock.nowMs(),
    );
    return this.#status.write({ ...stored, metadata: adopted?.metadata ?? stored.metadata }, status, signal);
  }

  async #roll(deployment: Deployment, sets: Sets, signal: AbortSignal): Promise<Rolled> {
    const ensured = await this.#ensureNew(deployment, sets, signal);
    if (ensured.newSet === undefined) return ensured;
    const steps = rollingStep(ensured.deployment, ensured.newSet, sets.old);
    const sized = await this.#writer.resizeAll(deployment, steps, signal);
    const result = {
      deployment: ensured.deployment,
      newSet: sized.get(ensured.newSet) ?? ensured.newSet,
      old: sets.old.map((set) => sized.get(set) ?? set),
    };
    if (steps.length === 0) await this.#cleanUpWhenComplete(result, signal);
    return result;
  }

  async #recreate(deployment: Deployment, sets: Sets, signal: AbortSignal): Promise<Rolled> {
    const activeOld = active(sets.old);
    if (activeOld.length > 0 || this.#oldPodsRun(sets)) {
      // After a rollback, the existing ReplicaSet gets its new revision at once. A new one is not created yet.
      const waiting =
        sets.newSet === undefined ? { deployment, ...sets } : await this.#ensureNew(deployment, sets, signal);
      const steps = activeOld.map((set) => ({ set, to: 0 }));
      const sized = await this.#writer.resizeAll(deployment, steps, signal);
      return { ...waiting, old: sets.old.map((set) => sized.get(set) ?? set) };
    }
    const ensured = await this.#ensureNew(deployment, sets, signal);
    if (ensured.newSet === undefined) return ensured;
    const newSet = await this.#writer.resize(deployment, ensured.newSet, desiredReplicas(deployment), signal);
    const result = { deployment: ensured.deployment, newSet, old: sets.old };
    await this.#cleanUpWhenComplete(result, signal);
    return result;
  }

  #oldPodsRun({ old }: Sets): boolean {
    return old.some(
      (set) =>
        (set.status?.replicas ?? 0) > 0 ||
        this.#pods
          .byIndex(controllerIndex, set.metadata.uid ?? '')
          .some((pod) => pod.status?.phase !== 'Succeeded' && pod.status?.phase !== 'Failed'),
    );
  }

  /**
   * Returns the ReplicaSet of the current template, creating or updating it as needed. A name collision is returned in
   * `collided`.
   */
  async #ensureNew(deployment: Deployment, { newSet, old }: Sets, signal: AbortSignal): Promise<Rolled> {
    const conditions = deployment.status?.conditions ?? [];
    const nowMs = this.#context.clock.nowMs();
    const tracked = hasProgressDeadline(deployment);
    if (newSet !== undefined) {
      const { set, metadata } = await this.#adoptRevision(deployment, newSet, old, signal);
      const described = { ...deployment, metadata };
      if (!tracked || findCondition(conditions, 'Progressing') !== undefined)
        return { deployment: described, newSet: set, old };
      return {
        deployment: withProgress(
          described,
          newCondition(
            'Progressing',
            'True',
            reasons.found,
            `Found new replica set "${set.metadata.name ?? ''}"`,
            nowMs,
          ),
        ),
        newSet: set,
        old,
      };
    }
    const size = sizeOfNew(deployment, old, 0);
    const revision = nextRevision(old);
    const made = await this.#writer
      .create(deployment, size, annotationsForNew(deployment, {}, revision, false), signal)
      .catch(async (err: unknown) => {
        if (isNamespaceTerminating(err)) throw err;
        const message = this.#writer.explainFailure(deployment, err);
        if (!tracked) throw err;
        const condition = newCondition('Progressing', 'False', reasons.createError, message, nowMs);
        await this.#status.write(
          deployment,
          { ...deployment.status, conditions: withDeploymentCondition(conditions, condition) },
          signal,
        );
        throw err;
      });
    if (made === 'collision') {
      return {
        deployment,
        newSet: undefined,
        old,
        collided: { ...deployment.status, collisionCount: (deployment.status?.collisionCount ?? 0) + 1 },
      };
    }
    const described = { ...deployment, metadata: await this.#writeRevision(deployment, revision, signal) };
    const condition = newCondition(
      'Progressing',
      'True',
      reasons.created,
      `Created new replica set "${made.metadata.name ?? ''}"`,
      nowMs,
    );
    return { deployment: tracked ? withProgress(described, condition) : described, newSet: made, old };
  }

  async #adoptRevision(
    deployment: Deployment,
    newSet: ReplicaSet,
    old: readonly ReplicaSet[],
    signal: AbortSignal,
  ): Promise<{ readonly set: ReplicaSet; readonly metadata: ObjectMeta }> {
    const next = nextRevision(old);
    const revision = next > revisionOf(newSet) ? next : revisionOf(newSet);
    const set = await this.#writer.describe(
      newSet,
      annotationsForNew(deployment, newSet.metadata.annotations ?? {}, revision, true),
      deployment.spec.minReadySeconds ?? 0,
      signal,
    );
    return { set, metadata: await this.#writeRevision(deployment, revisionOf(set), signal) };
  }

  /**
   * Writes the revision annotation and returns the resulting metadata, so that the following status update has the
   * current resourceVersion.
   */
  async #writeRevision(deployment: Deployment, revision: bigint, signal: AbortSignal): Promise<ObjectMeta> {
    if (deployment.metadata.annotations?.[revisionAnnotation] === String(revision)) return deployment.metadata;
    const annotations = { ...deployment.metadata.annotations, [revisionAnnotation]: String(revision) };
    // Written through the status subresource, like every other write of this controller to a Deployment, so that
    // managedFields has a single entry for it.
    const { status = {} } = deployment;
    return (
      await this.#context.client.update(
        deployments,
        {
          ...deployment,
          status: withoutEmptyFields(status, ['terminatingReplicas']),
          metadata: { ...deployment.metadata, annotations },
        },
        { subresource: 'status', signal },
      )
    ).metadata;
  }

  async #cleanUpWhenComplete({ deployment, old }: Rolled, signal: AbortSignal): Promise<void> {
    if (isComplete(deployment, deployment.status ?? {})) await this.#cleanUp(deployment, old, signal);
  }

  async #cleanUp(deployment: Deployment, old: readonly ReplicaSet[], signal: AbortSignal): Promise<void> {
    await tryEach(expiredHistory(deployment, old, revisionOf), (set) => this.#writer.remove(set, signal));
  }

  async #finish(
    stored: Deployment,
    { deployment, newSet, old }: Rolled,
    signal: AbortSignal,
  ): Promise<ReconcileResult | void> {
    const nowMs = this.#context.clock.nowMs();
    const status = rolloutStatus(deployment, newSet, old, nowMs);
    await this.#status.write({ ...stored, metadata: deployment.metadata }, status, signal);
    const due = isComplete(deployment, status) ? undefined : deadlineMs(deployment, status.conditions ?? []);
    return due === undefined ? undefined : { requeueAfterMs: Math.max(0, due - nowMs) + 1000 };
  }

  async #rejectEmptySelector(deployment: Deployment, signal: AbortSignal): Promise<void> {
    this.#context.recorder(this.name).record(deployment, {
      type: 'Warning',
      reason: 'SelectingAll',
      message: 'This deployment is selecting all pods. A non-empty selector is required.',
    });
    if ((deployment.status?.observedGeneration ?? 0) < (deployment.metadata.generation ?? 0)) {
      await this.#status.write(
        deployment,
        { ...deployment.status, observedGeneration: deployment.metadata.generation },
        signal,
      );
    }
  }
}

interface Rolled extends Sets {
  /** Includes the conditions that this sync added. */
  readonly deployment: Deployment;
  /**
   * Set when the name of the new ReplicaSet is taken by another template: the status to write, with the collision count
   * incremented.
   */
  readonly collided?: DeploymentStatus;
}

function withProgress(deployment: Deployment, condition: ReturnType<typeof newCondition>): Deployment {
  return {
    ...deployment,
    status: {
      ...deployment.status,
      conditions: withDeploymentCondition(deployment.status?.conditions ?? [], condition),
    },
  };
}

export const deploymentController: ControllerFactory = (context) => new DeploymentController(context).loop;
