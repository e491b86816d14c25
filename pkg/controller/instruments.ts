import { Counter, exponentialBounds, Histogram, published } from '../base/metrics/instruments.ts';
import type { Job, JobStatus } from '../generated/types/batch-v1.ts';

/** The stable controller metrics, with upstream's names. */
export const creationSkew = published(
  new Histogram(
    'cronjob_controller_job_creation_skew_duration_seconds',
    'Time from when a CronJob is due until its Job is created, in seconds.',
    [],
    exponentialBounds(1, 2, 10),
  ),
);
export const nodeEvictions = published(
  new Counter('node_collector_evictions_total', 'Number of nodes whose pods were evicted, by zone.', ['zone']),
);

const about = ['completion_mode', 'result'];
const jobSyncs = published(new Counter('job_controller_job_syncs_total', 'Syncs of Jobs.', [...about, 'action']));
const jobSyncTimes = published(
  new Histogram(
    'job_controller_job_sync_duration_seconds',
    'Duration of a Job sync, in seconds.',
    [...about, 'action'],
    exponentialBounds(0.004, 2, 15),
  ),
);
const jobsFinished = published(
  new Counter('job_controller_jobs_finished_total', 'Number of finished Jobs.', [...about, 'reason']),
);
const jobPodsFinished = published(
  new Counter('job_controller_job_pods_finished_total', 'Number of finished pods that Jobs have counted.', about),
);

/**
 * The action of a sync on the pods. `reconciling` means none: the sync is waiting for earlier changes, or the Job is
 * finishing.
 */
export type JobSyncAction = 'reconciling' | 'tracking' | 'pods_created' | 'pods_deleted';

const modeOf = ({ spec }: Job): string => spec.completionMode ?? 'NonIndexed';

export function countJobSync(job: Job, action: JobSyncAction, succeeded: boolean, ms: number): void {
  const labels = [modeOf(job), succeeded ? 'success' : 'error', action];
  jobSyncs.add(labels);
  jobSyncTimes.observeMs(ms, labels);
}

/** Counts the difference between the old status of `job` and its new status. */
export function countJobProgress(job: Job, status: JobStatus): void {
  for (const result of ['succeeded', 'failed'] as const) {
    const more = (status[result] ?? 0) - (job.status?.[result] ?? 0);
    if (more > 0) jobPodsFinished.add([modeOf(job), result], more);
  }
  const end = status.conditions?.find((one) => ['Complete', 'Failed'].includes(one.type) && one.status === 'True');
  if (end !== undefined)
    jobsFinished.add([modeOf(job), end.type === 'Complete' ? 'succeeded' : 'failed', end.reason ?? '']);
}
