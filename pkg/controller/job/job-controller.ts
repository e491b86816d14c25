import type { ReconcileResult } from '../../base/workqueue.ts';
import { controllerOf, splitKey } from '../../api/meta/accessors.ts';
import { requirementsOfSelector } from '../../api/selectors/label-selector.ts';
import { hasCode, ignoreCodes, readOrUndefined, isNamespaceTerminating } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf, type NewObject, type Persisted } from '../../client/resource.ts';
import { jobs, pods } from '../../client/resources.ts';
import { derivedName } from '../../client/derived-name.ts';
import { tryEach } from '../../client/try-each.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { claimObjects, controllerIndex, controllerIndexValues } from '../claim.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { Expectations } from '../expectations.ts';
import { countJobProgress, countJobSync, type JobSyncAction } from '../instruments.ts';
import { ControllerLoop, enqueueChanges, forgetDeleted } from '../loop.ts';
import { followPods, ownerKey } from '../owned-pods.ts';
import { OwnWrites } from '../own-writes.ts';
import { PodControl, podFromTemplate } from '../pod-control.ts';
import { equalStatus, withoutEmptyFields } from '../equal-status.ts';
import { slowStart } from '../slow-start.ts';
import type { FailureStreak } from './backoff.ts';
import { indexAnnotation } from './index-failures.ts';
import { isJobFinished, isTracked, planJob, trackingFinalizer, type JobPlan } from './plan.ts';

const burstMax = 500;
/** Prefix of queue keys that name a pod, not a job. Names of namespaces cannot contain a space. */
const orphanPrefix = 'orphan ';
const expectationCheckMs = 60_000;
/** The server truncates longer name prefixes, which would cut off the index. */
const generatedPrefixMax = 58;

/** Runs pods to completion and counts each finished pod exactly once. */
class JobController {
  readonly name = 'job-controller';
  readonly #context: ControllerContext;
  readonly #jobs: Informer<Job>;
  readonly #pods: Informer<Pod>;
  readonly #expectations: Expectations;
  /** Tracks writes of counts and finalizers. With stale ones, a job would replace pods that have succeeded. */
  readonly #writes: OwnWrites;
  /** Failure streaks of unfinished jobs. They are lost on restart. */
  readonly #streaks = new Map<string, FailureStreak>();
  readonly #events: EventRecorder;
  readonly #control: PodControl;
  readonly loop: ControllerLoop;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#expectations = new Expectations(context.clock);
    this.#writes = new OwnWrites(context.clock);
    this.#events = context.recorder(this.name);
    this.#control = new PodControl(context.client, this.#events);
    this.#jobs = context.informers.informer(jobs);
    this.#pods = context.informers.informer(pods, { indexes: { [controllerIndex]: controllerIndexValues } });
    this.loop = new ControllerLoop(context, {
      name: this.name,
      retryMaxMs: 60_000,
      waitFor: [this.#jobs, this.#pods],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    forgetDeleted(this.#jobs, (key) => this.#forget(key));
    enqueueChanges(this.#jobs, this.loop.queue, keyOf);
    followPods({
      pods: this.#pods,
      owners: this.#jobs,
      queue: this.loop.queue,
      expectations: this.#expectations,
      selectorOf: ({ spec }) => requirementsOfSelector(spec.selector) ?? [],
    });
    this.#pods.onChange(({ kind, object }) => {
      if (kind !== 'deleted') this.#enqueueOrphan(object);
    });
    this.#jobs.onChange(({ kind, object }) => {
      if (kind === 'deleted')
        for (const pod of this.#pods.byIndex(controllerIndex, object.metadata.uid)) this.#enqueueOrphan(pod);
    });
  }

  /**
   * Enqueues a pod that has the tracking finalizer but no existing job as controller, because the job was deleted or
   * the pod was orphaned. The finalizer would prevent its deletion. It is added again when a job adopts the pod.
   */
  #enqueueOrphan(pod: Pod): void {
    const owner = controllerOf(pod);
    if (isTracked(pod) && (owner === undefined || owner.kind === 'Job') && ownerKey(this.#jobs, pod) === undefined)
      this.loop.queue.add(`${orphanPrefix}${keyOf(pod)}`);
  }

  #forget(key: string): void {
    this.#expectations.forget(key);
    this.#writes.forget(key);
    this.#streaks.delete(key);
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    if (key.startsWith(orphanPrefix)) return this.#releaseOrphan(key.slice(orphanPrefix.length), signal);
    const job = this.#jobs.get(key);
    if (job === undefined) return this.#forget(key);
    if (!this.#writes.areSeen(key)) return { requeueAfterMs: expectationCheckMs };
    if ((job.spec.managedBy ?? 'kubernetes.io/job-controller') !== 'kubernetes.io/job-controller') return undefined;
    const startMs = this.#context.clock.monotonicMs();
    const expectationsMet = this.#expectations.satisfied(key);
    const owned = await claimObjects(
      {
        client: this.#context.client,
        resource: pods,
        informer: this.#pods,
        owner: job,
        selector: requirementsOfSelector(job.spec.selector) ?? [],
        readOwner: (inner) => this.#context.client.get(jobs, splitKey(key), { signal: inner }),
        finalizer: trackingFinalizer,
      },
      signal,
    );
    if (isJobFinished(job)) {
      this.#streaks.delete(key);
      await tryEach(owned, (pod) => this.#release(pod, signal));
      return undefined;
    }
    const { clock, features, tuning } = this.#context;
    const plan = planJob(job, owned, clock.nowMs(), features, this.#streaks.get(key), tuning.fastTimers);
    let succeeded = false;
    try {
      const result = await this.#carryOut(key, job, plan, expectationsMet, signal);
      succeeded = true;
      return result;
    } finally {
      countJobSync(job, expectationsMet ? actionOf(plan) : 'reconciling', succeeded, clock.monotonicMs() - startMs);
    }
  }

  async #carryOut(
    key: string,
    job: Persisted<Job>,
    plan: JobPlan,
    expectationsMet: boolean,
    signal: AbortSignal,
  ): Promise<ReconcileResult | void> {
    const acting = expectationsMet ? plan : { ...plan, create: [], remove: [], end: [] };
    const create = acting.create.slice(0, burstMax);
    const leaving = [...acting.remove, ...acting.end].map(({ metadata }) => metadata.uid ?? '');
    if (create.length + leaving.length > 0) this.#expectations.expect(key, create.length, leaving);
    const kept = await this.#remove(key, job, acting.remove, true, signal);
    // The plan counts these pods as finished, which is true only once they are deleted.
    const running = await this.#remove(key, job, acting.end, false, signal);
    if (running.length > 0) throw running[0];
    const { made, failure } = await this.#create(key, job, { ...acting, create }, signal);
    const active = (plan.status.active ?? 0) + made + kept.length;
    const terminating = (plan.status.terminating ?? 0) - kept.length;
    await this.#writeStatus(job, { ...plan, status: { ...plan.status, active, terminating } }, signal);
    this.#streaks.set(key, plan.streak);
    await tryEach(plan.release, (pod) => this.#release(pod, signal));
    if (kept.length > 0) throw kept[0];
    if (failure !== undefined) throw failure as Error;
    return expectationsMet
      ? plan.requeueAfterMs === undefined
        ? undefined
        : { requeueAfterMs: plan.requeueAfterMs + 10 }
      : { requeueAfterMs: expectationCheckMs };
  }

  async #create(
    key: string,
    job: Persisted<Job>,
    { create, annotations }: JobPlan,
    signal: AbortSignal,
  ): Promise<{ readonly made: number; readonly failure: unknown }> {
    const { succeeded: made, failure } = await slowStart(create.length, async (i) => {
      await this.#control.create(job, jobPod(job, create[i], annotations), signal);
    });
    this.#expectations.creationObserved(key, create.length - made);
    return { made, failure: isNamespaceTerminating(failure) ? undefined : failure };
  }

  /**
   * Deletes pods. With `uncounted` the finalizer is removed first, so that pods which a running job no longer needs do
   * not count as failures. Returns the error of each pod that is still there.
   */
  async #remove(
    key: string,
    job: Persisted<Job>,
    toDelete: readonly Pod[],
    uncounted: boolean,
    signal: AbortSignal,
  ): Promise<readonly unknown[]> {
    const failures: unknown[] = [];
    await Promise.all(
      toDelete.map(async (pod) => {
        try {
          if (uncounted) await this.#release(pod, signal);
          await this.#control.delete(job, pod, signal);
        } catch (err) {
          this.#expectations.deletionObserved(key, pod.metadata.uid ?? '');
          if (!hasCode(err, 'notFound')) failures.push(err);
        }
      }),
    );
    return failures;
  }

  async #release(
    pod: Pod,
    signal: AbortSignal,
    precondition: { readonly resourceVersion?: string | undefined } = {},
  ): Promise<void> {
    if (!isTracked(pod)) return;
    const body = {
      metadata: { uid: pod.metadata.uid, ...precondition, '$deleteFromPrimitiveList/finalizers': [trackingFinalizer] },
    };
    const written = await readOrUndefined(
      this.#context.client.patch(pods, splitKey(keyOf(pod)), { type: 'strategic', body }, { signal }),
    );
    const key = ownerKey(this.#jobs, pod);
    if (written !== undefined && key !== undefined) this.#writes.note(key, this.#pods, written);
  }

  async #releaseOrphan(key: string, signal: AbortSignal): Promise<void> {
    const pod = this.#pods.get(key);
    const owner = pod === undefined ? undefined : controllerOf(pod);
    if (
      pod === undefined ||
      !isTracked(pod) ||
      (owner !== undefined && owner.kind !== 'Job') ||
      ownerKey(this.#jobs, pod) !== undefined
    )
      return;
    const job =
      owner === undefined
        ? undefined
        : await this.#context.client
            .get(jobs, { namespace: pod.metadata.namespace, name: owner.name }, { signal })
            .catch(ignoreCodes('notFound'));
    // Guarded by the resourceVersion: a job may be adopting the pod right now, and would never count it without the
    // finalizer.
    if (job === undefined || job.metadata.uid !== owner?.uid)
      await this.#release(pod, signal, { resourceVersion: pod.metadata.resourceVersion });
  }

  async #writeStatus(job: Persisted<Job>, plan: JobPlan, signal: AbortSignal): Promise<void> {
    const status = withoutEmptyFields(plan.status, [
      'ready',
      'terminating',
      'uncountedTerminatedPods',
      'failedIndexes',
    ]);
    if (equalStatus(status, job.status)) return;
    const written = await this.#context.client.update(jobs, { ...job, status }, { subresource: 'status', signal });
    this.#writes.note(keyOf(job), this.#jobs, written);
    countJobProgress(job, plan.status);
    for (const event of plan.events) this.#events.record(job, event);
  }
}

/** Returns the plan's action on the pods. Finishing a Job includes deleting its pods. */
function actionOf({ status, remove, end, create }: JobPlan): JobSyncAction {
  if (status.conditions?.some(({ type }) => type === 'FailureTarget' || type === 'SuccessCriteriaMet') === true)
    return 'reconciling';
  if (remove.length + end.length > 0) return 'pods_deleted';
  return create.length > 0 ? 'pods_created' : 'tracking';
}

function jobPod(job: Persisted<Job>, index: number | undefined, annotations: JobPlan['annotations']): NewObject<Pod> {
  const pod = podFromTemplate(job.spec.template, job);
  const finalizers = [...new Set([...(pod.metadata.finalizers ?? []), trackingFinalizer])];
  if (index === undefined) return { ...pod, metadata: { ...pod.metadata, finalizers } };
  const name = `${job.metadata.name}-${index}`;
  const suffix = `-${index}-`;
  const variable = {
    name: 'JOB_COMPLETION_INDEX',
    valueFrom: { fieldRef: { fieldPath: `metadata.labels['${indexAnnotation}']` } },
  };
  const withIndex = (containers: Pod['spec']['containers']): Pod['spec']['containers'] =>
    containers.map((container) =>
      container.env?.some((entry) => entry.name === variable.name) === true
        ? container
        : { ...container, env: [...(container.env ?? []), variable] },
    );
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      generateName: derivedName(job.metadata.name, suffix, generatedPrefixMax),
      finalizers,
      labels: { ...pod.metadata.labels, [indexAnnotation]: String(index) },
      annotations: { ...pod.metadata.annotations, [indexAnnotation]: String(index), ...annotations.get(index) },
    },
    spec: {
      ...pod.spec,
      hostname: name,
      containers: withIndex(pod.spec.containers),
      ...(pod.spec.initContainers === undefined ? {} : { initContainers: withIndex(pod.spec.initContainers) }),
    },
  };
}

export const jobController: ControllerFactory = (context) => new JobController(context).loop;
