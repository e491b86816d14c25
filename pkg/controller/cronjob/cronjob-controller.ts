import { controllerOf, isControlledBy, splitKey } from '../../api/meta/accessors.ts';
import { isConditionTrue } from '../../api/meta/conditions.ts';
import { formatTime, parseTime } from '../../api/meta/time.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { hasCode, ignoreCodes, isNamespaceTerminating } from '../../client/client-error.ts';
import { type EventRecorder, referenceTo } from '../../client/event-recorder.ts';
import { keyOf, type NewObject, type Persisted } from '../../client/resource.ts';
import { cronJobs, jobs } from '../../client/resources.ts';
import type { CronJob, CronJobStatus, Job } from '../../generated/types/batch-v1.ts';
import type { ObjectReference } from '../../generated/types/core-v1.ts';
import { controllerIndex, controllerIndexValues } from '../claim.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { creationSkew } from '../instruments.ts';
import { equalStatus, withoutEmptyFields } from '../equal-status.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { OwnWrites } from '../own-writes.ts';
import { controllerReferenceTo } from '../pod-control.ts';
import { type MissedTimes, missedTimes, nextSyncMs } from './missed-times.ts';
import { parseSchedule, type Schedule } from './schedule.ts';
import { ZoneClock } from './zone-clock.ts';

const cleanupRetryMs = 300_000;
const staleCacheRetryMs = 1000;

/** Creates a Job at each time of a schedule and removes finished Jobs beyond the history limits. */
export const cronJobController: ControllerFactory = (context) => {
  const cronInformer = context.informers.informer(cronJobs);
  const jobInformer = context.informers.informer(jobs, { indexes: { [controllerIndex]: controllerIndexValues } });
  const events = context.recorder('cronjob-controller');
  const writes = new OwnWrites(context.clock);
  const loop = new ControllerLoop(context, {
    name: 'cronjob-controller',
    waitFor: [cronInformer, jobInformer],
    reconcile: async (key, signal) => {
      const cron = cronInformer.get(key);
      if (cron === undefined) return writes.forget(key);
      // An outdated status would list the jobs that the last sync has deleted.
      if (!writes.areSeen(key)) return { requeueAfterMs: staleCacheRetryMs };
      const owned = jobInformer.byIndex(controllerIndex, cron.metadata.uid);
      const sync = new CronJobSync(context, events, cron, owned);
      return sync.run(signal).finally(() => writes.note(key, cronInformer, sync.cronJob));
    },
  });
  cronInformer.onChange(({ object, previous }) => {
    const { schedule, timeZone } = object.spec;
    const isMoved =
      previous !== undefined && (schedule !== previous.spec.schedule || timeZone !== previous.spec.timeZone);
    // A changed schedule starts at its next time. Earlier times are not run.
    const waitMs = isMoved ? waitOf(object, context.clock.nowMs()) : 0;
    if (waitMs !== undefined) loop.queue.addAfter(keyOf(object), waitMs);
  });
  enqueueChanges(jobInformer, loop.queue, (job) => {
    const owner = controllerOf(job);
    return owner?.kind === 'CronJob' ? `${job.metadata.namespace ?? ''}/${owner.name}` : undefined;
  });
  return loop;
};

/**
 * Returns the delay until the next run, or undefined if there is none. An invalid schedule is due immediately, so that
 * the sync records an event.
 */
function waitOf({ metadata, spec, status }: Persisted<CronJob>, nowMs: number): number | undefined {
  const lastMs = parseTime(status?.lastScheduleTime ?? metadata.creationTimestamp) ?? 0;
  return attempt(() => nextSyncMs(parseSchedule(spec.schedule, spec.timeZone), lastMs, nowMs)) ?? 0;
}

function finishedCondition({ status }: Persisted<Job>): 'Complete' | 'Failed' | undefined {
  return (['Complete', 'Failed'] as const).find((type) => isConditionTrue(status?.conditions, type));
}

/** One sync of one CronJob. Status changes are collected and written once, even if a later step fails. */
class CronJobSync {
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #jobs: readonly Persisted<Job>[];
  #cron: Persisted<CronJob>;
  #status: CronJobStatus;
  constructor(
    context: ControllerContext,
    events: EventRecorder,
    cron: Persisted<CronJob>,
    owned: readonly Persisted<Job>[],
  ) {
    this.#context = context;
    this.#events = events;
    this.#jobs = owned;
    this.#cron = cron;
    this.#status = cron.status ?? {};
  }

  /** The latest version that this sync has read or written. */
  get cronJob(): Persisted<CronJob> {
    return this.#cron;
  }

  async run(signal: AbortSignal): Promise<ReconcileResult | void> {
    const { successfulJobsHistoryLimit, failedJobsHistoryLimit } = this.#cron.spec;
    const superfluous = [
      ...this.#beyondHistory('Complete', successfulJobsHistoryLimit),
      ...this.#beyondHistory('Failed', failedJobsHistoryLimit),
    ];
    // Once a job is deleted, only the status records when it succeeded.
    if (superfluous.map((job) => this.#noteSuccess(job)).includes(true)) await this.#writeStatus(signal);
    let isClean = true;
    for (const job of superfluous) if (!(await this.#remove(job, signal))) isClean = false;
    let failure: unknown;
    const requeueAfterMs = await this.#sync(signal).catch((err: unknown) => {
      failure = err;
      return undefined;
    });
    if (!equalStatus(this.#status, this.#cron.status)) await this.#writeStatus(signal);
    if (failure !== undefined) throw failure as Error;
    // Throwing would replace the time of the next run with a back-off.
    if (!isClean) return { requeueAfterMs: Math.min(requeueAfterMs ?? Infinity, cleanupRetryMs) };
    return requeueAfterMs === undefined ? undefined : { requeueAfterMs };
  }

  async #writeStatus(signal: AbortSignal): Promise<void> {
    const changed = { ...this.#cron, status: withoutEmptyFields(this.#status) };
    this.#cron = await this.#context.client.update(cronJobs, changed, { subresource: 'status', signal });
  }

  /** Returns whether this is the most recent successful job. */
  #noteSuccess(job: Persisted<Job>): boolean {
    const { completionTime } = job.status ?? {};
    const isLater = (parseTime(completionTime) ?? 0) > (parseTime(this.#status.lastSuccessfulTime) ?? 0);
    if (finishedCondition(job) !== 'Complete' || !isLater) return false;
    this.#status = { ...this.#status, lastSuccessfulTime: completionTime };
    return true;
  }

  /** Returns the requeue delay. */
  async #sync(signal: AbortSignal): Promise<number | undefined> {
    const nowMs = this.#context.clock.nowMs();
    await this.#watchJobs(signal);
    await this.#dropMissing(signal);
    const { metadata, spec } = this.#cron;
    if (metadata.deletionTimestamp !== undefined || !this.#hasKnownZone() || spec.suspend === true) return undefined;
    const schedule = this.#schedule();
    if (schedule === undefined) return undefined;
    const missed = this.#missedTimes(schedule, nowMs);
    if (missed === undefined) return undefined;
    if (missed.latestMs !== undefined && !(await this.#start(missed.latestMs, signal))) return undefined;
    return nextSyncMs(schedule, this.#lastMs(), nowMs);
  }

  #record(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#events.record(this.#cron, { type, reason, message });
  }

  #isActive({ metadata }: Persisted<Job>): boolean {
    return this.#status.active?.some(({ uid }) => uid === metadata.uid) ?? false;
  }

  #deactivate(gone: string | undefined): void {
    this.#status = { ...this.#status, active: (this.#status.active ?? []).filter(({ uid }) => uid !== gone) };
  }

  /** Records which jobs have finished, and reports running ones that are not in the active list. */
  async #watchJobs(signal: AbortSignal): Promise<void> {
    for (const job of this.#jobs) {
      const end = finishedCondition(job);
      if (end === undefined && !this.#isActive(job)) await this.#reportUnexpected(job, signal);
      if (end !== undefined && this.#isActive(job)) {
        this.#deactivate(job.metadata.uid);
        this.#record('Normal', 'SawCompletedJob', `Saw completed job: ${job.metadata.name}, condition: ${end}`);
      }
      this.#noteSuccess(job);
    }
  }

  /** Such a job is not counted, so it does not block the next start. */
  async #reportUnexpected(job: Persisted<Job>, signal: AbortSignal): Promise<void> {
    // The cached CronJob may be older than the job that was created last.
    const fresh = await this.#context.client.get(cronJobs, splitKey(keyOf(this.#cron)), { signal });
    if (fresh.status?.active?.some(({ uid }) => uid === job.metadata.uid) === true) {
      this.#cron = fresh;
      this.#status = fresh.status;
      return;
    }
    this.#record(
      'Warning',
      'UnexpectedJob',
      `Saw a job that the controller did not create or forgot: ${job.metadata.name}`,
    );
  }

  /** Queries the API server, because a job that is missing from the cache may have just been created. */
  async #dropMissing(signal: AbortSignal): Promise<void> {
    for (const { namespace, name = '', uid } of this.#status.active ?? []) {
      if (this.#jobs.some(({ metadata }) => metadata.uid === uid)) continue;
      const found = await this.#find({ namespace, name }, signal);
      if (found?.metadata.uid === uid) continue;
      this.#record('Normal', 'MissingJob', `Active job went missing: ${name}`);
      this.#deactivate(uid);
    }
  }

  #find(
    key: { readonly namespace?: string | undefined; readonly name: string },
    signal: AbortSignal,
  ): Promise<Persisted<Job> | undefined> {
    return this.#context.client.get(jobs, key, { signal }).catch(ignoreCodes('notFound'));
  }

  /** Returns the oldest jobs with this outcome beyond the history limit. */
  #beyondHistory(end: 'Complete' | 'Failed', limit: number | undefined): readonly Persisted<Job>[] {
    if (limit === undefined) return [];
    const finished = this.#jobs.filter((job) => finishedCondition(job) === end);
    const startMs = (job: Persisted<Job>): number => parseTime(job.status?.startTime) ?? Infinity;
    const byStart = (a: Persisted<Job>, b: Persisted<Job>): number =>
      startMs(a) === startMs(b) ? (a.metadata.name < b.metadata.name ? -1 : 1) : startMs(a) - startMs(b);
    return finished
      .sort(byStart)
      .slice(0, Math.max(0, finished.length - limit))
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  async #remove(job: Persisted<Job>, signal: AbortSignal): Promise<boolean> {
    const { name = '', uid } = job.metadata;
    const options = { preconditions: { uid }, propagationPolicy: 'Background' } as const;
    try {
      await this.#context.client.delete(jobs, splitKey(keyOf(job)), options, { signal });
    } catch (err) {
      if (signal.aborted) throw err;
      // The cache can still have a job that the last sync deleted.
      if (hasCode(err, 'notFound')) {
        this.#deactivate(uid);
        return true;
      }
      this.#record('Warning', 'FailedDelete', `Deleted job: ${errorMessage(err)}`);
      return false;
    }
    this.#deactivate(uid);
    this.#record('Normal', 'SuccessfulDelete', `Deleted job ${name}`);
    return true;
  }

  #hasKnownZone(): boolean {
    const { timeZone } = this.#cron.spec;
    try {
      ZoneClock.of(timeZone);
      return true;
    } catch {
      const name = timeZone ?? '';
      this.#record('Warning', 'UnknownTimeZone', `invalid timeZone: "${name}": unknown time zone ${name}`);
      return false;
    }
  }

  #schedule(): Schedule | undefined {
    const { schedule: text, timeZone } = this.#cron.spec;
    if (text.includes('TZ'))
      this.#record(
        'Warning',
        'UnsupportedSchedule',
        `CRON_TZ or TZ used in schedule ${JSON.stringify(text)} is not officially supported, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details`,
      );
    try {
      return parseSchedule(text, timeZone);
    } catch (err) {
      this.#record(
        'Warning',
        'UnparseableSchedule',
        `unparseable schedule: ${JSON.stringify(text)} : ${errorMessage(err)}`,
      );
      return undefined;
    }
  }

  /** Returns the last schedule time, or else the CronJob's creation time. */
  #lastMs(): number {
    return parseTime(this.#status.lastScheduleTime ?? this.#cron.metadata.creationTimestamp) ?? 0;
  }

  /** Returns the start times that are due. Records an event and returns undefined if the schedule is invalid. */
  #missedTimes(schedule: Schedule, nowMs: number): MissedTimes | undefined {
    const { startingDeadlineSeconds } = this.#cron.spec;
    const deadlineMs = startingDeadlineSeconds === undefined ? Infinity : Number(startingDeadlineSeconds) * 1000;
    try {
      const times = missedTimes(schedule, Math.max(this.#lastMs(), nowMs - deadlineMs), nowMs);
      if (times.latestMs !== undefined && times.missed === 'many')
        this.#record(
          'Warning',
          'TooManyMissedTimes',
          'too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew',
        );
      return times;
    } catch (err) {
      this.#record(
        'Warning',
        'InvalidSchedule',
        `invalid schedule: ${this.#cron.spec.schedule} : ${errorMessage(err)}`,
      );
      return undefined;
    }
  }

  /**
   * Starts the job that is due, unless the policy prevents it. Returns whether to requeue for the next scheduled time.
   */
  async #start(dueMs: number, signal: AbortSignal): Promise<boolean> {
    const { concurrencyPolicy } = this.#cron.spec;
    const name = `${this.#cron.metadata.name}-${Math.floor(dueMs / 60_000)}`;
    const { active = [], lastScheduleTime } = this.#status;
    if (active.some((job) => job.name === name) || parseTime(lastScheduleTime) === dueMs) return true;
    if (concurrencyPolicy === 'Forbid' && active.length > 0) {
      this.#record(
        'Normal',
        'JobAlreadyActive',
        'Not starting job because prior execution is running and concurrency policy is Forbid',
      );
      return true;
    }
    if (concurrencyPolicy === 'Replace') for (const job of active) await this.#replace(job, signal);
    const made = await this.#create(name, dueMs, signal);
    if (made === undefined) return false;
    this.#status = {
      ...this.#status,
      active: [...(this.#status.active ?? []), referenceTo(made)],
      lastScheduleTime: formatTime(dueMs),
    };
    return true;
  }

  async #replace(active: Pick<ObjectReference, 'namespace' | 'name'>, signal: AbortSignal): Promise<void> {
    const key = { namespace: active.namespace, name: active.name ?? '' };
    const job = await this.#context.client.get(jobs, key, { signal }).catch((err: unknown) => {
      this.#record('Warning', 'FailedGet', `Get job: ${errorMessage(err)}`);
      throw err;
    });
    if (!(await this.#remove(job, signal))) throw new Error(`could not replace job ${keyOf(job)}`);
  }

  /** Returns undefined if the name belongs to an unrelated job, or to one that is already tracked. */
  async #create(name: string, dueMs: number, signal: AbortSignal): Promise<Persisted<Job> | undefined> {
    const { jobTemplate, timeZone = 'UTC' } = this.#cron.spec;
    const { labels, annotations } = jobTemplate.metadata ?? {};
    const { namespace } = this.#cron.metadata;
    const job = {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: {
        name,
        namespace,
        ...(labels === undefined ? {} : { labels }),
        annotations: {
          ...annotations,
          'batch.kubernetes.io/cronjob-scheduled-timestamp': ZoneClock.of(timeZone).format(dueMs),
        },
        ownerReferences: [controllerReferenceTo(this.#cron)],
      },
      spec: jobTemplate.spec,
    } as NewObject<Job>;
    try {
      const created = await this.#context.client.create(jobs, job, { signal });
      creationSkew.observeMs((parseTime(created.metadata.creationTimestamp) ?? dueMs) - dueMs);
      this.#record('Normal', 'SuccessfulCreate', `Created job ${name}`);
      return created;
    } catch (err) {
      if (isNamespaceTerminating(err)) throw err;
      if (!hasCode(err, 'alreadyExists')) {
        this.#record('Warning', 'FailedCreate', `Error creating job: ${errorMessage(err)}`);
        throw err;
      }
    }
    // An earlier sync created the job but failed to update the status.
    const existing = await this.#context.client.get(jobs, { namespace, name }, { signal });
    return isControlledBy(existing, this.#cron) && !this.#isActive(existing) ? existing : undefined;
  }
}
