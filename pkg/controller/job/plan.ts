import type { Features } from '../../api/features/features.ts';
import { isPodActive, isPodReady, isPodTerminal, isPodTerminating } from '../../api/pod.ts';
import { isConditionTrue } from '../../api/meta/conditions.ts';
import { formatTime, parseTime } from '../../api/meta/time.ts';
import type { Job, JobCondition, JobStatus } from '../../generated/types/batch-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { leastWorkFirst } from '../pod-ranking.ts';
import { backoffLeftMs, continueStreak, finishedMs, noFailures, type FailureStreak } from './backoff.ts';
import {
  awaitingReplacement,
  failedIndexes,
  failureAnnotations,
  failuresBefore,
  indexOf,
  isFailed,
  replacesFailedOnly,
} from './index-failures.ts';
import { formatIndexes, parseIndexes } from './indexes.ts';
import { failureEffect, successRule } from './policies.ts';

export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';

export interface JobPlan {
  readonly status: JobStatus;
  /** Counted in `status`: their finalizer is removed after the status was written. */
  readonly release: readonly Pod[];
  /** No longer needed and therefore not counted: their finalizer is removed before they are deleted. */
  readonly remove: readonly Pod[];
  /**
   * Pods that still run when the Job finishes. They are deleted now, and their finalizers are removed with the others.
   */
  readonly end: readonly Pod[];
  /** One entry for each pod to create: its index for an Indexed job, otherwise undefined. */
  readonly create: readonly (number | undefined)[];
  /** Annotations of the pods to create, by index. */
  readonly annotations: ReadonlyMap<number, Readonly<Record<string, string>>>;
  readonly requeueAfterMs: number | undefined;
  /** To be passed to the next plan once `status` is written. */
  readonly streak: FailureStreak;
  readonly events: readonly {
    readonly type: 'Normal' | 'Warning';
    readonly reason: string;
    readonly message: string;
  }[];
}

type Outcome = { readonly type: 'Complete' | 'Failed'; readonly reason: string; readonly message: string };

export function isTracked(pod: Pod): boolean {
  return pod.metadata.finalizers?.includes(trackingFinalizer) ?? false;
}

export function isJobFinished(job: Job): boolean {
  return (
    job.status?.conditions?.some(
      ({ type, status }) => (type === 'Complete' || type === 'Failed') && status === 'True',
    ) ?? false
  );
}

/** A Job that is being deleted still counts its pods and can finish, but it neither adds pods nor scales down. */
function isManaged(job: Job): boolean {
  return job.metadata.deletionTimestamp === undefined;
}

/** Keeps the list of UIDs in the status under 20 KB. */
const uncountedMax = 500;

interface Tally {
  readonly succeeded: number;
  readonly failed: number;
  readonly completed: ReadonlySet<number>;
  /** Failed indexes, which are not retried. */
  readonly lost: ReadonlySet<number>;
  /** Pods that have finished since the last status update. */
  readonly fresh: { readonly succeeded: readonly Pod[]; readonly failed: readonly Pod[] };
  /** Failed pods that are kept until their index has a replacement. */
  readonly awaiting: ReadonlyMap<number, Pod>;
  readonly uncounted: { readonly succeeded: readonly string[]; readonly failed: readonly string[] };
  readonly release: readonly Pod[];
}

/**
 * Counts finished pods. Each is counted exactly once, although it may be deleted at any time: its finalizer keeps it
 * until its uid is in the status (`uncountedTerminatedPods`), and the uid is converted to a number only after the
 * finalizer was removed. Indexes are kept as a set, so they need no uids.
 */
function tally(job: Job, pods: readonly Pod[], active: readonly Pod[], outcome?: Outcome): Tally {
  const indexed = job.spec.completionMode === 'Indexed';
  const counted = indexed ? parseIndexes(job.status?.completedIndexes, job.spec.completions ?? 0) : new Set<number>();
  const completed = new Set(counted);
  const tracked = new Set(pods.filter(isTracked).map((pod) => pod.metadata.uid ?? ''));
  const { succeeded: before = [], failed: beforeFailed = [] } = job.status?.uncountedTerminatedPods ?? {};
  const settled = (uids: readonly string[]): number => uids.filter((uid) => !tracked.has(uid)).length;
  const uncounted = {
    succeeded: before.filter((uid) => tracked.has(uid)),
    failed: beforeFailed.filter((uid) => tracked.has(uid)),
  };
  const inRange = (pod: Pod): boolean => !indexed || (indexOf(pod) ?? Infinity) < (job.spec.completions ?? 0);
  const ended = pods.filter((pod) => isTracked(pod) && pod.status?.phase === 'Succeeded');
  for (const pod of ended) {
    const uid = pod.metadata.uid ?? '';
    if (indexed && inRange(pod)) completed.add(indexOf(pod) ?? 0);
    else if (!indexed && !uncounted.succeeded.includes(uid)) uncounted.succeeded.push(uid);
  }
  const failed = pods.filter(
    (pod) => isTracked(pod) && !ended.includes(pod) && (isFailed(job, pod) || outcome?.type === 'Failed'),
  );
  const isFresh = (uids: readonly string[]) => (pod: Pod) => inRange(pod) && !uids.includes(pod.metadata.uid ?? '');
  const lost = failedIndexes(
    job,
    failed.filter((pod) => isFailed(job, pod)),
  );
  const running = new Set(active.map(indexOf));
  const continues = outcome === undefined && isManaged(job);
  const awaiting = continues
    ? awaitingReplacement(job, failed, (index) => completed.has(index) || lost.has(index) || running.has(index))
    : new Map<number, Pod>();
  const counting = failed.filter((pod) => awaiting.get(indexOf(pod) ?? -1) !== pod);
  for (const pod of counting) {
    const uid = pod.metadata.uid ?? '';
    if (inRange(pod) && !uncounted.failed.includes(uid) && failureEffect(job.spec.podFailurePolicy, pod).counted)
      uncounted.failed.push(uid);
  }
  return {
    succeeded: indexed ? completed.size : (job.status?.succeeded ?? 0) + settled(before),
    failed: (job.status?.failed ?? 0) + settled(beforeFailed),
    completed,
    lost,
    fresh: {
      // The cache may still show a pod with its finalizer after its index was written.
      succeeded: ended.filter(isFresh(before)).filter((pod) => !counted.has(indexOf(pod) ?? -1)),
      failed: failed.filter((pod) => isFailed(job, pod)).filter(isFresh(beforeFailed)),
    },
    awaiting,
    uncounted,
    release: [
      ...ended,
      ...counting,
      ...(continues ? [] : pods.filter((pod) => isTracked(pod) && !ended.includes(pod) && !counting.includes(pod))),
    ],
  };
}

/**
 * Plans the next step of a job. `before` is its failure streak from the last plan, which is empty after a controller
 * restart.
 */
export function planJob(
  job: Job,
  pods: readonly Pod[],
  nowMs: number,
  features: Features,
  before: FailureStreak = noFailures,
  fastTimers = false,
): JobPlan {
  const active = pods.filter(isPodActive);
  const terminating = pods.filter((pod) => isPodTerminating(pod) && !isPodTerminal(pod));
  const first = tally(job, pods, active);
  const streak = continueStreak(before, first.fresh.succeeded, first.fresh.failed);
  const started = startOf(job, nowMs);
  const ending = evaluateOutcome(job, first, pods, parseTime(started), nowMs);
  const surplus = ending === undefined ? surplusOf(job, first, active) : active;
  const staying = surplus.length === active.length ? [] : active.filter((pod) => !surplus.includes(pod));
  const outcome = ending ?? completion(job, first, staying);
  const counted = outcome === undefined ? first : tally(job, pods, active, outcome);
  const awaited = replacesFailedOnly(job) ? terminating : [];
  const mayCreate = outcome === undefined && isManaged(job) && job.spec.suspend !== true && surplus.length === 0;
  const wanted = mayCreate ? missing(job, counted, staying, awaited) : [];
  const waits = wanted.map((index) => {
    const failures =
      job.spec.backoffLimitPerIndex === undefined ? streak : indexStreak(counted.awaiting.get(index ?? -1));
    return backoffLeftMs(failures, nowMs, fastTimers);
  });
  const create = wanted.filter((_, at) => waits[at] === 0);
  const leaving = terminating.length + surplus.length;
  const allCounted =
    counted.uncounted.succeeded.length + counted.uncounted.failed.length === 0 &&
    counted.release.length === 0 &&
    staying.length + leaving === 0;
  const { conditions, events } = conditionsOf(job, outcome, allCounted, nowMs);
  const ended =
    outcome?.type === 'Complete' && allCounted
      ? { completionTime: job.status?.completionTime ?? formatTime(nowMs) }
      : {};
  const startTime = outcome === undefined && isManaged(job) ? startAfterSuspension(job, nowMs, features) : started;
  const postponed = beyondUncountedLimit(job, counted);
  const deadlines = [
    ...(outcome === undefined ? [deadlineLeftMs(job, parseTime(started), nowMs) ?? 0] : []),
    ...(create.length === 0 ? waits : []),
  ].filter((ms) => ms > 0);
  return {
    status: {
      ...(conditions.length === 0 ? {} : { conditions }),
      ...(startTime === undefined ? {} : { startTime }),
      ...ended,
      active: staying.length,
      ready: staying.filter(isPodReady).length,
      terminating: leaving,
      succeeded: counted.succeeded,
      failed: counted.failed,
      ...(job.spec.completionMode === 'Indexed' && counted.completed.size > 0
        ? { completedIndexes: formatIndexes(counted.completed) }
        : {}),
      ...(job.spec.backoffLimitPerIndex === undefined ? {} : { failedIndexes: formatIndexes(counted.lost) }),
      uncountedTerminatedPods: Object.fromEntries(
        Object.entries(counted.uncounted)
          .map(([outcomeName, uids]) => [outcomeName, uids.filter((uid) => !postponed.has(uid))] as const)
          .filter(([, uids]) => uids.length > 0),
      ),
    },
    release: counted.release.filter(({ metadata }) => !postponed.has(metadata.uid ?? '')),
    remove: outcome === undefined ? surplus : [],
    end: outcome === undefined ? [] : surplus,
    create,
    events,
    streak,
    annotations: new Map(
      create.flatMap((index) =>
        index === undefined ? [] : [[index, failureAnnotations(job, counted.awaiting.get(index))] as const],
      ),
    ),
    requeueAfterMs: deadlines.length === 0 ? undefined : Math.min(...deadlines),
  };
}

/** Returns the UIDs that do not fit in the status yet. Their pods keep the finalizer until a later sync. */
function beyondUncountedLimit({ status }: Job, { uncounted }: Tally): ReadonlySet<string> {
  const { succeeded = [], failed = [] } = status?.uncountedTerminatedPods ?? {};
  const listed = new Set([...succeeded, ...failed]);
  const all = [...uncounted.succeeded, ...uncounted.failed];
  const fresh = all.filter((uid) => !listed.has(uid));
  return new Set(fresh.slice(Math.max(0, uncountedMax - (all.length - fresh.length))));
}

function startOf(job: Job, nowMs: number): string | undefined {
  return job.status?.startTime ?? (job.spec.suspend === true ? undefined : formatTime(nowMs));
}

/** Resuming a Job resets its start time, so that its deadline counts from then. */
function startAfterSuspension(job: Job, nowMs: number, features: Features): string | undefined {
  const isSuspended = job.spec.suspend === true;
  const wasSuspended = isConditionTrue(job.status?.conditions ?? [], 'Suspended');
  if (wasSuspended && !isSuspended) return formatTime(nowMs);
  if (isSuspended && !wasSuspended && features.enabled('MutableSchedulingDirectivesForSuspendedJobs')) return undefined;
  return startOf(job, nowMs);
}

function total({ succeeded, uncounted }: Tally): number {
  return succeeded + uncounted.succeeded.length;
}

/** Returns the reason for the Job to finish, regardless of pods that are still running. */
function evaluateOutcome(
  job: Job,
  counted: Tally,
  pods: readonly Pod[],
  startMs: number | undefined,
  nowMs: number,
): Outcome | undefined {
  const target = job.status?.conditions?.find(({ type }) => type === 'FailureTarget' || type === 'SuccessCriteriaMet');
  if (target !== undefined)
    return {
      type: target.type === 'FailureTarget' ? 'Failed' : 'Complete',
      reason: target.reason ?? '',
      message: target.message ?? '',
    };
  const fatal =
    job.spec.podFailurePolicy === undefined
      ? undefined
      : pods
          .filter((pod) => isFailed(job, pod))
          .map((pod) => failureEffect(job.spec.podFailurePolicy, pod).failsJob)
          .find((message) => message !== undefined);
  if (fatal !== undefined) return { type: 'Failed', reason: 'PodFailurePolicy', message: fatal };
  const { backoffLimit = 6, podFailurePolicy, template } = job.spec;
  const kept = [...counted.awaiting.values()].filter((pod) => failureEffect(podFailurePolicy, pod).counted);
  const failed = counted.failed + counted.uncounted.failed.length + kept.length;
  const restarts = template.spec?.restartPolicy === 'OnFailure' ? restartsOf(pods) : 0;
  if (failed > backoffLimit || (restarts > 0 && restarts >= backoffLimit)) {
    return { type: 'Failed', reason: 'BackoffLimitExceeded', message: 'Job has reached the specified backoff limit' };
  }
  if (startMs !== undefined && (deadlineLeftMs(job, startMs, nowMs) ?? 1) <= 0)
    return { type: 'Failed', reason: 'DeadlineExceeded', message: 'Job was active longer than specified deadline' };
  return evaluateIndexes(job, counted);
}

function restartsOf(pods: readonly Pod[]): number {
  return pods
    .filter(({ status }) => status?.phase === 'Running' || status?.phase === 'Pending')
    .flatMap(({ status }) => [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])])
    .reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** A Job without `completions` is complete once one pod has succeeded and all others have terminated. */
function completion(job: Job, counted: Tally, staying: readonly Pod[]): Outcome | undefined {
  return staying.length === 0 && total(counted) >= (job.spec.completions ?? 1)
    ? { type: 'Complete', reason: 'CompletionsReached', message: 'Reached expected number of succeeded pods' }
    : undefined;
}

function evaluateIndexes(job: Job, { completed, lost }: Tally): Outcome | undefined {
  const { completions = 0, maxFailedIndexes } = job.spec;
  if (maxFailedIndexes !== undefined && lost.size > maxFailedIndexes)
    return {
      type: 'Failed',
      reason: 'MaxFailedIndexesExceeded',
      message: 'Job has exceeded the specified maximal number of failed indexes',
    };
  if (lost.size > 0 && lost.size + completed.size >= completions)
    return { type: 'Failed', reason: 'FailedIndexes', message: 'Job has failed indexes' };
  const rule = successRule(job, completed);
  return rule === undefined ? undefined : { type: 'Complete', reason: 'SuccessPolicy', message: rule };
}

function deadlineLeftMs(job: Job, startMs: number | undefined, nowMs: number): number | undefined {
  const seconds = job.spec.activeDeadlineSeconds;
  return seconds === undefined || startMs === undefined || job.spec.suspend === true
    ? undefined
    : startMs + Number(seconds) * 1000 - nowMs;
}

function wantedOf(job: Job, counted: Tally, active: readonly Pod[]): number {
  const { completions, parallelism = 1 } = job.spec;
  if (completions !== undefined) return Math.max(0, Math.min(parallelism, completions - total(counted)));
  return total(counted) > 0 ? active.length : parallelism;
}

/** Returns the pods to remove: those with an invalid or duplicate index, and those in excess of the parallelism. */
function surplusOf(job: Job, counted: Tally, active: readonly Pod[]): readonly Pod[] {
  if (!isManaged(job)) return [];
  if (job.spec.suspend === true) return active;
  const ordered = [...active].sort(leastWorkFirst);
  const invalid = new Set<Pod>();
  if (job.spec.completionMode === 'Indexed') {
    const taken = new Set<number>();
    for (const pod of ordered.toReversed()) {
      const index = indexOf(pod) ?? Infinity;
      if (index >= (job.spec.completions ?? 0) || taken.has(index)) invalid.add(pod);
      taken.add(index);
    }
  }
  const count = Math.max(0, active.length - wantedOf(job, counted, active) - invalid.size);
  return [...invalid, ...ordered.filter((pod) => !invalid.has(pod)).slice(0, count)];
}

function missing(
  job: Job,
  counted: Tally,
  active: readonly Pod[],
  awaited: readonly Pod[],
): readonly (number | undefined)[] {
  const count = Math.max(0, wantedOf(job, counted, active) - active.length - awaited.length);
  if (job.spec.completionMode !== 'Indexed') return Array.from({ length: count }, () => undefined);
  const taken = new Set([...active, ...awaited].map(indexOf));
  const free = Array.from({ length: job.spec.completions ?? 0 }, (_, index) => index).filter(
    (index) => !counted.completed.has(index) && !counted.lost.has(index) && !taken.has(index),
  );
  return free.slice(0, count);
}

/** Returns the failures of an index when backoffLimitPerIndex is set. */
function indexStreak(replaced: Pod | undefined): FailureStreak {
  return replaced === undefined ? noFailures : { count: failuresBefore(replaced) + 1, lastMs: finishedMs(replaced) };
}

function conditionsOf(
  job: Job,
  outcome: Outcome | undefined,
  allCounted: boolean,
  nowMs: number,
): { readonly conditions: readonly JobCondition[]; readonly events: JobPlan['events'] } {
  const now = formatTime(nowMs);
  const events: JobPlan['events'][number][] = [];
  let conditions: readonly JobCondition[] = job.status?.conditions ?? [];
  const add = (type: string, status: 'True' | 'False', reason: string, message: string): void => {
    conditions = [
      ...conditions.filter((condition) => condition.type !== type),
      { type, status, lastProbeTime: now, lastTransitionTime: now, reason, message },
    ];
  };
  const current = conditions.find(({ type }) => type === 'Suspended')?.status;
  if (outcome === undefined) {
    if (!isManaged(job)) return { conditions, events };
    if (job.spec.suspend === true && current !== 'True') {
      add('Suspended', 'True', 'JobSuspended', 'Job suspended');
      events.push({ type: 'Normal', reason: 'Suspended', message: 'Job suspended' });
    } else if (job.spec.suspend !== true && current === 'True') {
      add('Suspended', 'False', 'JobResumed', 'Job resumed');
      events.push({ type: 'Normal', reason: 'Resumed', message: 'Job resumed' });
    }
    return { conditions, events };
  }
  const target = outcome.type === 'Failed' ? 'FailureTarget' : 'SuccessCriteriaMet';
  if (!conditions.some(({ type }) => type === target)) add(target, 'True', outcome.reason, outcome.message);
  if (allCounted && !conditions.some(({ type }) => type === outcome.type)) {
    add(outcome.type, 'True', outcome.reason, outcome.message);
    events.push(
      outcome.type === 'Failed'
        ? { type: 'Warning', reason: outcome.reason, message: outcome.message }
        : { type: 'Normal', reason: 'Completed', message: 'Job completed' },
    );
  }
  return { conditions, events };
}
