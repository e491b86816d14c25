import type { JsonValue } from '../../base/json.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { controllerOf, splitKey } from '../../api/meta/accessors.ts';
import { isPodAvailable, isPodReady } from '../../api/pod.ts';
import { requirementsOfSelector } from '../../api/selectors/label-selector.ts';
import { hasCode, isNamespaceTerminating } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { controllerRevisions, daemonSets, nodes, pods } from '../../client/resources.ts';
import type { ControllerRevision, DaemonSet } from '../../generated/types/apps-v1.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import { claimObjects, controllerIndex, controllerIndexValues } from '../claim.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { Expectations } from '../expectations.ts';
import { sameRevision } from '../history/revision-data.ts';
import {
  ensureRevision,
  expiredRevisions,
  hashLabelOf,
  removeRevisions,
  revisionHashLabel,
} from '../history/revisions.ts';
import { ControllerLoop, enqueueChanges, forgetDeleted } from '../loop.ts';
import { followPods } from '../owned-pods.ts';
import { PodControl } from '../pod-control.ts';
import { StatusWriter } from '../status-writer.ts';
import { slowStart } from '../slow-start.ts';
import { daemonPod, nodeOfDaemonPod } from './daemon-pods.ts';
import { FailedPods } from './failed-pods.ts';
import { daemonStatus, finishedEvent, placementPlan, rollingPlan, type DaemonPlan, type DaemonView } from './plan.ts';
import { sameTyped } from '../../base/same-json.ts';

const burstMax = 250;
const expectationCheckMs = 60_000;
const defaultHistoryLimit = 10;
const requiredStatusFields = [
  'currentNumberScheduled',
  'numberMisscheduled',
  'desiredNumberScheduled',
  'numberReady',
  'collisionCount',
];

/** Runs one pod on every eligible node and updates them node by node. */
class DaemonSetController {
  readonly name = 'daemonset-controller';
  readonly #context: ControllerContext;
  readonly #sets: Informer<DaemonSet>;
  readonly #pods: Informer<Pod>;
  readonly #nodes: Informer<Node>;
  readonly #revisions: Informer<ControllerRevision>;
  readonly #expectations: Expectations;
  readonly #events: EventRecorder;
  readonly #control: PodControl;
  readonly #status: StatusWriter<DaemonSet>;
  readonly loop: ControllerLoop;
  readonly #failures = new FailedPods();
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#expectations = new Expectations(context.clock);
    this.#events = context.recorder(this.name);
    this.#control = new PodControl(context.client, this.#events);
    const indexes = { [controllerIndex]: controllerIndexValues };
    this.#sets = context.informers.informer(daemonSets);
    this.#pods = context.informers.informer(pods, { indexes });
    this.#nodes = context.informers.informer(nodes);
    this.#revisions = context.informers.informer(controllerRevisions, { indexes });
    this.#status = new StatusWriter(context, daemonSets, requiredStatusFields);
    this.loop = new ControllerLoop(context, {
      name: this.name,
      workers: 2,
      waitFor: [this.#sets, this.#pods, this.#nodes, this.#revisions],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    forgetDeleted(this.#sets, (key) => this.#forget(key));
    enqueueChanges(this.#sets, this.loop.queue, keyOf);
    // Look up by name, because a recreated set may use its predecessor's revision until that is deleted.
    enqueueChanges(this.#revisions, this.loop.queue, (revision) => {
      const owner = controllerOf(revision);
      return owner?.kind === 'DaemonSet' ? `${revision.metadata.namespace ?? ''}/${owner.name}` : undefined;
    });
    followPods({
      pods: this.#pods,
      owners: this.#sets,
      queue: this.loop.queue,
      expectations: this.#expectations,
      selectorOf: ({ spec }) => requirementsOfSelector(spec.selector) ?? [],
    });
    this.#nodes.onChange(({ object, previous }) => {
      const visible = (node: Node): unknown => [
        node.metadata.labels,
        node.spec?.taints,
        node.metadata.deletionTimestamp,
      ];
      if (previous !== undefined && sameTyped(visible(object), visible(previous))) return;
      for (const set of this.#sets.list()) this.loop.queue.add(keyOf(set));
    });
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const set = this.#sets.get(key);
    if (set === undefined) return this.#forget(key);
    const selector = requirementsOfSelector(set.spec.selector) ?? [];
    if (selector.length === 0) {
      this.#events.record(set, {
        type: 'Warning',
        reason: 'SelectingAll',
        message: 'This daemon set is selecting all pods. A non-empty selector is required.',
      });
      return undefined;
    }
    if (set.metadata.deletionTimestamp !== undefined) return undefined;
    const expectationsMet = this.#expectations.satisfied(key);
    const claimer = {
      client: this.#context.client,
      owner: set,
      selector,
      readOwner: (inner: AbortSignal) => this.#context.client.get(daemonSets, splitKey(key), { signal: inner }),
    };
    const revisions = await claimObjects(
      { ...claimer, resource: controllerRevisions, informer: this.#revisions },
      signal,
    );
    const current = await ensureRevision(
      this.#context.client,
      {
        owner: set,
        template: set.spec.template,
        labels: set.spec.template.metadata?.labels ?? {},
        hashLabel: revisionHashLabel,
        collisionCount: set.status?.collisionCount,
        revisions,
      },
      signal,
    );
    if (current === 'collision')
      return this.#status.write(set, { ...set.status, collisionCount: (set.status?.collisionCount ?? 0) + 1 }, signal);
    const claimed = await claimObjects({ ...claimer, resource: pods, informer: this.#pods }, signal);
    const owned = await this.#mergeEqual(revisions, current, claimed, signal);
    const view: DaemonView = {
      set,
      nodes: this.#nodes.list(),
      pods: owned,
      hash: hashLabelOf(current),
      nowMs: this.#context.clock.nowMs(),
    };
    let waitMs: number | undefined;
    let failure: unknown;
    if (expectationsMet) {
      try {
        waitMs = await this.#act(key, view, signal);
      } catch (err) {
        failure = err;
      }
      await this.#cleanHistory(set, revisions, current, owned, signal).catch((err: unknown) => {
        failure ??= err;
      });
    }
    await this.#status.write(set, daemonStatus(view), signal);
    if (failure !== undefined) throw failure as Error;
    const next = [expectationsMet ? undefined : expectationCheckMs, waitMs, nextAvailabilityMs(view)].filter(
      (ms) => ms !== undefined,
    );
    return next.length === 0 ? undefined : { requeueAfterMs: Math.min(...next) };
  }

  /** Returns after how many milliseconds the set must be synced again because a replacement is in back-off. */
  async #act(key: string, view: DaemonView, signal: AbortSignal): Promise<number | undefined> {
    const placements = placementPlan(view);
    const { plan, waitMs } = this.#applyBackoff(view, placements);
    if (plan.create.length > 0 || plan.remove.length > 0) await this.#execute(key, view, plan, signal);
    else if ((view.set.spec.updateStrategy?.type ?? 'RollingUpdate') === 'RollingUpdate')
      await this.#execute(key, view, rollingPlan(view), signal);
    return waitMs;
  }

  /**
   * Removes finished pods so that they can be replaced. Failed pods are removed one at a time, with exponential
   * back-off per node.
   */
  #applyBackoff(
    view: DaemonView,
    plan: DaemonPlan,
  ): { readonly plan: DaemonPlan; readonly waitMs: number | undefined } {
    let waitMs: number | undefined;
    const held = plan.finished.filter((pod) => {
      const leftMs =
        pod.status?.phase === 'Failed' ? this.#failures.replace(view.set, nodeOfDaemonPod(pod), view.nowMs) : 0;
      if (leftMs === 0) this.#events.record(view.set, finishedEvent(pod));
      else waitMs = Math.min(waitMs ?? Infinity, leftMs);
      return leftMs > 0;
    });
    return { plan: { ...plan, remove: plan.remove.filter((pod) => !held.includes(pod)) }, waitMs };
  }

  async #execute(key: string, view: DaemonView, plan: DaemonPlan, signal: AbortSignal): Promise<void> {
    const create = plan.create.slice(0, burstMax);
    const remove = plan.remove.slice(0, burstMax);
    if (create.length + remove.length === 0) return;
    this.#expectations.expect(
      key,
      create.length,
      remove.map((pod) => pod.metadata.uid ?? ''),
    );
    const created = await slowStart(create.length, async (index) => {
      await this.#control.create(view.set, daemonPod(view.set, create[index] ?? '', view.hash), signal);
    });
    this.#expectations.creationObserved(key, create.length - created.succeeded);
    let failure = isNamespaceTerminating(created.failure) ? undefined : created.failure;
    await Promise.all(
      remove.map((pod) =>
        this.#control.delete(view.set, pod, signal).catch((err: unknown) => {
          this.#expectations.deletionObserved(key, pod.metadata.uid ?? '');
          if (!hasCode(err, 'notFound')) failure ??= err;
        }),
      ),
    );
    if (failure !== undefined) throw failure as Error;
  }

  /**
   * Adopts revisions that hold the same template in another serialization, as another controller manager may have
   * written them. Their pods are relabelled with the current revision instead of being replaced, and the duplicate
   * revisions are deleted. Returns the pods after relabelling.
   */
  async #mergeEqual(
    revisions: readonly ControllerRevision[],
    current: ControllerRevision,
    owned: readonly Pod[],
    signal: AbortSignal,
  ): Promise<readonly Pod[]> {
    const others = revisions.filter(
      (revision) =>
        revision.metadata.name !== current.metadata.name && sameRevision(revision, current.data as JsonValue),
    );
    if (others.length === 0) return owned;
    const hashes = new Set(others.map(hashLabelOf));
    const merged: Pod[] = [];
    for (const pod of owned) {
      const body = { metadata: { uid: pod.metadata.uid, labels: { [revisionHashLabel]: hashLabelOf(current) } } };
      merged.push(
        hashes.has(pod.metadata.labels?.[revisionHashLabel] ?? '')
          ? await this.#context.client.patch(pods, splitKey(keyOf(pod)), { type: 'merge', body }, { signal })
          : pod,
      );
    }
    await removeRevisions(this.#context.client, others, signal);
    return merged;
  }

  async #cleanHistory(
    set: DaemonSet,
    revisions: readonly ControllerRevision[],
    current: ControllerRevision,
    owned: readonly Pod[],
    signal: AbortSignal,
  ): Promise<void> {
    const live = new Set([hashLabelOf(current), ...owned.map((pod) => pod.metadata.labels?.[revisionHashLabel] ?? '')]);
    // Unlike those of a StatefulSet, old revisions count toward the limit while they still have pods.
    const oldInUse = revisions.filter((revision) => {
      return revision.metadata.name !== current.metadata.name && live.has(hashLabelOf(revision));
    });
    const unusedMax = Math.max(0, (set.spec.revisionHistoryLimit ?? defaultHistoryLimit) - oldInUse.length);
    await removeRevisions(this.#context.client, expiredRevisions(revisions, live, unusedMax), signal);
  }

  #forget(key: string): void {
    this.#expectations.forget(key);
    this.#failures.forget(key);
  }
}

function nextAvailabilityMs({ set, pods: owned, nowMs }: DaemonView): number | undefined {
  const seconds = set.spec.minReadySeconds ?? 0;
  return seconds > 0 && owned.some((pod) => isPodReady(pod) && !isPodAvailable(pod, seconds, nowMs))
    ? seconds * 1000
    : undefined;
}

export const daemonSetController: ControllerFactory = (context) => new DaemonSetController(context).loop;
