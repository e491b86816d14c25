import { featuresOfVersion } from '../../../../pkg/api/features/features-of-version.ts';
import { formatTime } from '../../../../pkg/api/meta/time.ts';
import { backoffLeftMs, continueStreak, finishedMs, noFailures } from '../../../../pkg/controller/job/backoff.ts';
import { indexAnnotation } from '../../../../pkg/controller/job/index-failures.ts';
import { formatIndexes, parseIndexes } from '../../../../pkg/controller/job/indexes.ts';
import { isJobFinished, isTracked, planJob, type JobPlan } from '../../../../pkg/controller/job/plan.ts';
import { failureEffect, successRule } from '../../../../pkg/controller/job/policies.ts';
import type { Job, JobStatus, PodFailurePolicy, SuccessPolicy } from '../../../../pkg/generated/types/batch-v1.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench, type Parts } from '../comparison.ts';
import { withoutZeros } from '../loosened.ts';

interface BackoffStep {
  readonly now: string;
  readonly succeeded: readonly Pod[] | null;
  readonly failed: readonly Pod[] | null;
}

interface IndexesQuestion {
  readonly text: string;
  readonly completions: number;
  readonly add: readonly number[] | null;
  readonly successPolicy: SuccessPolicy | null;
}

interface LifeStep {
  readonly job: Job;
  readonly pods: readonly Pod[] | null;
  readonly now: string;
}

interface LifeAnswer {
  /** Annotations of the new pods. */
  readonly create: readonly (Readonly<Record<string, string>> | null)[];
  readonly delete: readonly string[];
  readonly removeFinalizer: readonly string[];
  readonly events: readonly object[];
  readonly requeueAfterMs: number | null;
  /** The last status written, if any. */
  readonly status: JobStatus | null;
}

const nameOf = ({ metadata }: Pod): string => metadata.name ?? '';
const unique = (names: readonly string[]): readonly string[] => sorted([...new Set(names)]);

/** Returns the existing pods after the plan is applied. */
function podsAfter(pods: readonly Pod[], plan: JobPlan, nowMs: number): readonly Pod[] {
  const released = [...plan.remove, ...plan.release];
  const deleted = [...plan.remove, ...plan.end];
  return pods.map((pod) => ({
    ...pod,
    metadata: {
      ...pod.metadata,
      ...(released.includes(pod) ? { finalizers: [] } : {}),
      ...(deleted.includes(pod) ? { deletionTimestamp: formatTime(nowMs + 30_000) } : {}),
    },
  }));
}

function compareLife({ steps }: { readonly steps: readonly LifeStep[] }, out: readonly LifeAnswer[]): Parts {
  const parts: Record<string, [unknown[], unknown[]]> = {};
  const compare = (part: string, ours: unknown, upstream: unknown): void => {
    const [left, right] = (parts[part] ??= [[], []]);
    left.push(ours);
    right.push(upstream);
  };
  let streak = noFailures;
  for (const [at, { job, pods, now }] of steps.entries()) {
    const answer = out[at];
    // The controller does nothing more for a finished Job.
    if (answer === undefined || isJobFinished(job)) break;
    // Any pod of equal rank may be deleted, so upstream's picks are sorted first.
    const deleted = (pod: Pod): number => Number(answer.delete?.includes(nameOf(pod)) ?? false);
    const all = [...(pods ?? [])].sort((a, b) => deleted(b) - deleted(a));
    const nowMs = Date.parse(now);
    const plan = planJob(job, all, nowMs, featuresOfVersion('1.36'), streak);
    streak = plan.streak;
    // Upstream recounts the pods within one sync. Here the changed pods trigger the next sync.
    const next = planJob(
      { ...job, status: plan.status },
      podsAfter(all, plan, nowMs),
      nowMs,
      featuresOfVersion('1.36'),
      streak,
    );
    const annotations = plan.create.map((index) =>
      index === undefined ? {} : { [indexAnnotation]: String(index), ...plan.annotations.get(index) },
    );
    compare('create', sorted(annotations), sorted((answer.create ?? []).map((one) => one ?? {})));
    compare('delete', unique([...plan.remove, ...plan.end].map(nameOf)), unique(answer.delete ?? []));
    compare(
      'finalizers',
      unique([...plan.remove, ...plan.release].filter(isTracked).map(nameOf)),
      unique(answer.removeFinalizer ?? []),
    );
    compare('events', [...plan.events, ...next.events], answer.events ?? []);
    // Upstream also requeues a Job at its deadline when it is already finishing.
    const ends = next.status.conditions?.some(({ type }) => type === 'SuccessCriteriaMet' || type === 'FailureTarget');
    if (ends !== true) compare('next look', plan.requeueAfterMs, answer.requeueAfterMs);
    const { active = 0, ...status } = next.status;
    const { active: upstreamActive = 0, ...upstream } = answer.status ?? job.status;
    compare('active', active + plan.create.length, upstreamActive);
    compare('status', withoutZeros(status), withoutZeros(upstream));
  }
  return parts;
}

export const comparisons: Bench['comparisons'] = {
  'job.life': comparison(compareLife),
  'job.finishedTime': comparison(({ pod }: { readonly pod: Pod }, out: string) => ({
    time: [finishedMs(pod), Date.parse(out)],
  })),
  'job.backoff': comparison(
    (
      { steps }: { readonly steps: readonly BackoffStep[] },
      out: readonly { readonly failuresSinceSuccess: number; readonly waitMs: number }[],
    ) => {
      let streak = noFailures;
      const ours = steps.map(({ now, succeeded, failed }) => {
        streak = continueStreak(streak, succeeded ?? [], failed ?? []);
        return { failuresSinceSuccess: streak.count, waitMs: backoffLeftMs(streak, Date.parse(now)) };
      });
      return { waits: [ours, out] };
    },
  ),
  'job.failurePolicy': comparison(
    (
      { policy, pod }: { readonly policy: PodFailurePolicy; readonly pod: Pod },
      out: { readonly action: string | null; readonly counted: boolean; readonly failsJob: string | null },
    ) => {
      const { counted, failsIndex, failsJob } = failureEffect(policy, pod);
      return {
        counted: [counted, out.counted],
        failsIndex: [failsIndex, out.action === 'FailIndex'],
        failsJob: [failsJob, out.failsJob],
      };
    },
  ),
  'job.indexes': comparison(
    (
      { text, completions, add, successPolicy }: IndexesQuestion,
      out: { readonly text: string; readonly total: number; readonly met: boolean; readonly message: string },
    ) => {
      const indexes = new Set([...parseIndexes(text, completions), ...(add ?? [])]);
      const rule = successRule({ spec: { completions, successPolicy: successPolicy ?? undefined } } as Job, indexes);
      return {
        indexes: [
          [formatIndexes(indexes), indexes.size],
          [out.text, out.total],
        ],
        success: [
          [rule !== undefined, rule ?? ''],
          [out.met, out.message],
        ],
      };
    },
  ),
};
