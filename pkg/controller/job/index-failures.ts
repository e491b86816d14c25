import { isPodTerminating } from '../../api/pod.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { smallNumber } from '../integers.ts';
import { parseIndexes } from './indexes.ts';
import { failureEffect } from './policies.ts';

export const indexAnnotation = 'batch.kubernetes.io/job-completion-index';
const failuresAnnotation = 'batch.kubernetes.io/job-index-failure-count';
const ignoredAnnotation = 'batch.kubernetes.io/job-index-ignored-failure-count';

export function indexOf(pod: Pod): number | undefined {
  const index = smallNumber(pod.metadata.annotations?.[indexAnnotation]);
  return index === undefined || index < 0 ? undefined : index;
}

/** Returns whether a terminating pod is replaced only after it has failed, not as soon as its deletion begins. */
export function replacesFailedOnly(job: Job): boolean {
  return job.spec.podReplacementPolicy === 'Failed' || job.spec.podFailurePolicy !== undefined;
}

export function isFailed(job: Job, pod: Pod): boolean {
  return (
    pod.status?.phase === 'Failed' ||
    (!replacesFailedOnly(job) && isPodTerminating(pod) && pod.status?.phase !== 'Succeeded')
  );
}

function countOf(pod: Pod, annotation: string): number {
  return Math.max(0, smallNumber(pod.metadata.annotations?.[annotation]) ?? 0);
}

/** Returns how often the index failed before this pod, including failures that the policy ignores. */
export function failuresBefore(pod: Pod): number {
  return countOf(pod, failuresAnnotation) + countOf(pod, ignoredAnnotation);
}

/** Returns the failed indexes: those in the status, and those whose newest pod reached the limit. */
export function failedIndexes(job: Job, failed: readonly Pod[]): ReadonlySet<number> {
  const limit = job.spec.backoffLimitPerIndex;
  if (limit === undefined) return new Set();
  const completions = job.spec.completions ?? 0;
  const result = new Set(parseIndexes(job.status?.failedIndexes, completions));
  for (const pod of failed) {
    const index = indexOf(pod);
    const effect = failureEffect(job.spec.podFailurePolicy, pod);
    if (
      index !== undefined &&
      index < completions &&
      (effect.failsIndex || (effect.counted && countOf(pod, failuresAnnotation) >= limit))
    )
      result.add(index);
  }
  return result;
}

/**
 * Returns the last failed pod of every index that is waiting for a replacement. It is kept until the replacement
 * exists, because only its annotations record how often the index has failed.
 */
export function awaitingReplacement(
  job: Job,
  failed: readonly Pod[],
  settled: (index: number) => boolean,
): ReadonlyMap<number, Pod> {
  const result = new Map<number, Pod>();
  if (job.spec.backoffLimitPerIndex === undefined) return result;
  for (const pod of failed) {
    const index = indexOf(pod);
    if (index === undefined || index >= (job.spec.completions ?? 0) || settled(index)) continue;
    const known = result.get(index);
    if (known === undefined || failuresBefore(known) <= failuresBefore(pod)) result.set(index, pod);
  }
  return result;
}

/** Returns the annotations with the failure counts for the next pod of an index. */
export function failureAnnotations(job: Job, replaced: Pod | undefined): Readonly<Record<string, string>> {
  if (job.spec.backoffLimitPerIndex === undefined) return {};
  if (replaced === undefined) return { [failuresAnnotation]: '0' };
  const { counted } = failureEffect(job.spec.podFailurePolicy, replaced);
  const ignored = countOf(replaced, ignoredAnnotation) + (counted ? 0 : 1);
  return {
    [failuresAnnotation]: String(countOf(replaced, failuresAnnotation) + (counted ? 1 : 0)),
    ...(ignored === 0 ? {} : { [ignoredAnnotation]: String(ignored) }),
  };
}
