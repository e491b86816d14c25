import { parseTime } from '../../api/meta/time.ts';
import { jobs } from '../../client/resources.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { expiryLoop } from '../expiry-loop.ts';

/**
 * Returns when the ttlSecondsAfterFinished of a finished job expires; undefined when it has none or is still running.
 */
export function jobExpiryMs(job: Job): number | undefined {
  const end = job.status?.conditions?.find(
    ({ type, status }) => (type === 'Complete' || type === 'Failed') && status === 'True',
  );
  const ended = end === undefined ? undefined : parseTime(end.lastTransitionTime);
  return ended === undefined || job.spec.ttlSecondsAfterFinished === undefined
    ? undefined
    : ended + job.spec.ttlSecondsAfterFinished * 1000;
}

/** Deletes finished jobs and their pods when their TTL has expired. */
export const ttlAfterFinishedController: ControllerFactory = (context) =>
  expiryLoop(context, context.informers.informer(jobs), {
    name: 'ttl-after-finished-controller',
    expiresAtMs: (job) => (job.metadata.deletionTimestamp === undefined ? jobExpiryMs(job) : undefined),
    deleteOptions: ({ metadata: { uid, resourceVersion } }) => ({
      preconditions: { uid, resourceVersion },
      propagationPolicy: 'Foreground',
    }),
  });
