import type { ReconcileResult } from '../../base/workqueue.ts';
import { requirementsOfSelector } from '../../api/selectors/label-selector.ts';
import { isPodAvailable, isPodReady } from '../../api/pod.ts';
import { hasCode, isNamespaceTerminating } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { controllerRevisions, persistentVolumeClaims, pods, statefulSets } from '../../client/resources.ts';
import type { ControllerRevision, StatefulSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { claimObjects, controllerIndex, controllerIndexValues } from '../claim.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { Expectations } from '../expectations.ts';
import { ensureRevision, expiredRevisions, removeRevisions, revisionHashLabel } from '../history/revisions.ts';
import { ControllerLoop, enqueueChanges, forgetDeleted } from '../loop.ts';
import { followPods, ownerKey } from '../owned-pods.ts';
import { StatusWriter } from '../status-writer.ts';
import { slowStart } from '../slow-start.ts';
import { forgetAvailability, recordAvailability } from './availability-metrics.ts';
import {
  ordinalOf,
  pendingReplicas,
  podsWithManagedClaims,
  repairSteps,
  rollsByStatus,
  statefulStatus,
  statefulSteps,
  type StatefulStep,
  type StatefulView,
} from './plan.ts';
import { StatefulPodControl } from './stateful-pod-control.ts';
import { isClaimOf, templateOf } from './stateful-pod.ts';
import { controllerOf, splitKey } from '../../api/meta/accessors.ts';

const hashLabel = 'controller.kubernetes.io/hash';
const defaultHistoryLimit = 10;
const expectationCheckMs = 60_000;

/** Runs pods with stable names and volumes, which are created, updated and deleted in order. */
class StatefulSetController {
  readonly name = 'statefulset-controller';
  readonly #context: ControllerContext;
  readonly #sets: Informer<StatefulSet>;
  readonly #pods: Informer<Pod>;
  readonly #revisions: Informer<ControllerRevision>;
  readonly #expectations: Expectations;
  readonly #control: StatefulPodControl;
  readonly #status: StatusWriter<StatefulSet>;
  readonly loop: ControllerLoop;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#expectations = new Expectations(context.clock);
    const indexes = { [controllerIndex]: controllerIndexValues };
    this.#sets = context.informers.informer(statefulSets);
    this.#pods = context.informers.informer(pods, { indexes });
    this.#revisions = context.informers.informer(controllerRevisions, { indexes });
    const claims = context.informers.informer(persistentVolumeClaims);
    this.#control = new StatefulPodControl(context.client, claims, context.recorder(this.name), context.features);
    this.#status = new StatusWriter(context, statefulSets, ['replicas', 'availableReplicas', 'collisionCount']);
    this.loop = new ControllerLoop(context, {
      name: this.name,
      waitFor: [this.#sets, this.#pods, this.#revisions, claims],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    forgetDeleted(this.#sets, (key) => this.#expectations.forget(key));
    enqueueChanges(this.#sets, this.loop.queue, keyOf);
    followPods({
      pods: this.#pods,
      owners: this.#sets,
      queue: this.loop.queue,
      expectations: this.#expectations,
      selectorOf: ({ spec }) => requirementsOfSelector(spec.selector) ?? [],
    });
    // A recreated set needs the names that its predecessor's pods and revisions had.
    this.#pods.onChange(({ kind, object }) => {
      if (kind !== 'deleted' || ownerKey(this.#sets, object) !== undefined) return;
      for (const set of this.#sets.list(object.metadata.namespace))
        if (ordinalOf(set, object) !== undefined) this.loop.queue.add(keyOf(set));
    });
    this.#revisions.onChange(({ kind, object }) => {
      const owner = controllerOf(object);
      if (kind === 'deleted' && owner?.kind === 'StatefulSet')
        this.loop.queue.add(`${object.metadata.namespace ?? ''}/${owner.name}`);
    });
    // A pod may be waiting for a claim, or for the deletion of one.
    claims.onChange(({ kind, object }) => {
      if (kind !== 'deleted') return;
      for (const set of this.#sets.list(object.metadata.namespace))
        if (isClaimOf(set, object)) this.loop.queue.add(keyOf(set));
    });
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const set = this.#sets.get(key);
    if (set === undefined) {
      forgetAvailability(key);
      return this.#expectations.forget(key);
    }
    const selector = requirementsOfSelector(set.spec.selector) ?? [];
    if (selector.length === 0) return undefined;
    // An outdated status would recreate the pod that is being updated from the old revision.
    if (rollsByStatus(set) && this.#status.isStale(set)) return { requeueAfterMs: expectationCheckMs };
    const expectationsMet = this.#expectations.satisfied(key);
    const claimer = {
      client: this.#context.client,
      owner: set,
      selector,
      readOwner: (inner: AbortSignal) => this.#context.client.get(statefulSets, splitKey(key), { signal: inner }),
    };
    const isMember = (pod: Pod): boolean => ordinalOf(set, pod) !== undefined;
    if (set.metadata.deletionTimestamp !== undefined)
      return this.#writeDeletingStatus(
        set,
        this.#pods.byIndex(controllerIndex, set.metadata.uid).filter(isMember),
        signal,
      );
    const revisions = await claimObjects(
      { ...claimer, resource: controllerRevisions, informer: this.#revisions },
      signal,
    );
    const update = await ensureRevision(
      this.#context.client,
      {
        owner: set,
        template: set.spec.template,
        labels: set.spec.template.metadata?.labels ?? {},
        hashLabel,
        collisionCount: set.status?.collisionCount,
        revisions,
      },
      signal,
    );
    if (update === 'collision')
      return this.#status.write(set, { ...set.status, collisionCount: (set.status?.collisionCount ?? 0) + 1 }, signal);
    const current = revisions.find((revision) => revision.metadata.name === set.status?.currentRevision) ?? update;
    const owned = await claimObjects({ ...claimer, resource: pods, informer: this.#pods, accepts: isMember }, signal);
    const view: StatefulView = {
      set,
      pods: owned,
      currentRevision: current.metadata.name ?? '',
      updateRevision: update.metadata.name ?? '',
      nowMs: this.#context.clock.nowMs(),
      features: this.#context.features,
    };
    if (this.#context.features.enabled('MaxUnavailableStatefulSet')) recordAvailability(view);
    let failure: unknown;
    const steps = expectationsMet ? statefulSteps(view) : [];
    if (expectationsMet) {
      const made = new Map([current, update].map((revision) => [revision.metadata.name ?? '', revision]));
      const claimFailure = await this.#control.recreateClaims(set, pendingReplicas(view), signal).then(
        () => undefined,
        (err: unknown) => err,
      );
      // A replica that waits for its claim holds back a scale-down and an update, but not the other replicas.
      const allowedSteps = claimFailure === undefined ? steps : repairSteps(view);
      failure = await this.#control.updateClaims(set, podsWithManagedClaims(view), signal).then(
        () => this.#execute(key, view, allowedSteps, made, signal),
        (err: unknown) => err,
      );
      failure ??= claimFailure;
      const live = new Set([
        view.currentRevision,
        view.updateRevision,
        ...owned.map((pod) => pod.metadata.labels?.[revisionHashLabel] ?? ''),
      ]);
      await removeRevisions(
        this.#context.client,
        expiredRevisions(revisions, live, set.spec.revisionHistoryLimit ?? defaultHistoryLimit),
        signal,
      ).catch((err: unknown) => {
        failure ??= err;
      });
    }
    await this.#status.write(set, statefulStatus(view, failure === undefined ? steps : []), signal);
    if (failure !== undefined) throw failure as Error;
    if (!expectationsMet) return { requeueAfterMs: expectationCheckMs };
    const seconds = set.spec.minReadySeconds ?? 0;
    return owned.some((pod) => isPodReady(pod) && !isPodAvailable(pod, seconds, view.nowMs))
      ? { requeueAfterMs: seconds * 1000 }
      : undefined;
  }

  /** Writes the status of a StatefulSet that is being deleted; no other work is done for it. */
  #writeDeletingStatus(set: StatefulSet, owned: readonly Pod[], signal: AbortSignal): Promise<void> {
    const { currentRevision: recorded = '', updateRevision = '' } = set.status ?? {};
    // The garbage collector may have deleted the current revision.
    const isKept = this.#revisions.get(`${set.metadata.namespace}/${recorded}`) !== undefined;
    const currentRevision = isKept ? recorded : updateRevision;
    const { clock, features } = this.#context;
    const view = { set, pods: owned, currentRevision, updateRevision, nowMs: clock.nowMs(), features };
    return this.#status.write(set, statefulStatus(view, []), signal);
  }

  /**
   * Executes the steps and returns the first failure. Steps that were not executed are removed from the expectations.
   */
  async #execute(
    key: string,
    view: StatefulView,
    steps: readonly StatefulStep[],
    revisions: ReadonlyMap<string, ControllerRevision>,
    signal: AbortSignal,
  ): Promise<unknown> {
    if (steps.length === 0) return undefined;
    const deletedUids = steps.flatMap((step) => (step.kind === 'delete' ? [step.pod.metadata.uid ?? ''] : []));
    this.#expectations.expect(key, steps.filter(({ kind }) => kind === 'create').length, deletedUids);
    const unfinished = new Set(steps);
    const { failure } = await slowStart(steps.length, async (index) => {
      const step = steps[index] as StatefulStep;
      try {
        if (await this.#executeStep(view.set, step, revisions, signal)) unfinished.delete(step);
      } catch (err) {
        if (!isNamespaceTerminating(err) && !hasCode(err, 'notFound')) throw err;
      }
    });
    for (const step of unfinished) {
      if (step.kind === 'create') this.#expectations.creationObserved(key);
      else if (step.kind === 'delete') this.#expectations.deletionObserved(key, step.pod.metadata.uid ?? '');
    }
    return failure;
  }

  async #executeStep(
    set: StatefulSet,
    step: StatefulStep,
    revisions: ReadonlyMap<string, ControllerRevision>,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (step.kind === 'create') {
      const revision = revisions.get(step.revision);
      return this.#control.create(
        set,
        revision === undefined ? set.spec.template : templateOf(revision),
        step.ordinal,
        step.revision,
        signal,
      );
    }
    if (step.kind === 'delete') await this.#control.delete(set, step.pod, signal);
    else await this.#control.name(set, step.pod, signal);
    return true;
  }
}

export const statefulSetController: ControllerFactory = (context) => new StatefulSetController(context).loop;
