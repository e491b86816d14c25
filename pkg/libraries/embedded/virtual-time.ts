import { parseTime } from '../../api/meta/time.ts';
import type { VirtualClock } from '../../base/clock.ts';
import { ScheduleError } from '../../api/cron.ts';
import { nextTime, parseSchedule } from '../../controller/cronjob/schedule.ts';
import { isJobFinished } from '../../controller/job/plan.ts';
import { jobExpiryMs } from '../../controller/job/ttl-after-finished-controller.ts';
import type { CronJob, Job } from '../../generated/types/batch-v1.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';

/** These resources have deadlines that no timer tracks. */
const timedResources = ['cronjobs.batch', 'jobs.batch'];
const secondMs = 1_000;
/** A step ends this long after a deadline, because controllers act slightly after it. */
const afterDueMs = secondMs;
const minuteMs = 60_000;
/** Timers of simulated containers are exact for this long, at a resolution of `simulatedStepMs`. */
const exactMs = 10 * minuteMs;
const simulatedStepMs = 100;
const idleStepMaxMs = 24 * 60 * minuteMs;
/** A follow-up request starts within this many event loop turns. */
const quietTurns = 25;

/** The view of a control plane's activity that `advanceTime` needs. */
export interface Activity {
  /** Returns the number of requests in flight. */
  inFlight(): number;
  /** Returns the number of writes since startup, excluding Leases. */
  writes(): number;
  /** Returns the objects of these resources. */
  snapshot(resources: readonly string[]): MemorySnapshot;
  /** Returns true if the advance should stop early. */
  isCancelled(): boolean;
  /** Returns the time of the next timer of a simulated container. */
  nextDueMs?(): number;
}

/**
 * Advances the clock in one-minute steps while objects change, since CronJobs are due on the minute, and waits for
 * requests in flight after each step. Idle time is skipped up to the next CronJob or Job deadline, at most a day at a
 * time; a timer inside a skipped period fires once, at its end. Timers of simulated containers are exact for the first
 * ten minutes, and afterwards while objects change.
 */
export async function advanceTime(clock: VirtualClock, ms: number, activity: Activity): Promise<void> {
  const settled = async (): Promise<void> => {
    for (let turns = 0; turns < quietTurns; turns++) {
      await new Promise(setImmediate);
      if (activity.inFlight() > 0) turns = 0;
    }
  };
  const startMs = clock.nowMs();
  const endMs = startMs + ms;
  let writes = -1;
  await settled();
  while (clock.nowMs() < endMs && !activity.isCancelled()) {
    const isIdle = writes === activity.writes();
    writes = activity.writes();
    const minute = nextMinute(clock.nowMs());
    const usual = isIdle ? Math.max(minute, nextDue(clock.nowMs(), activity.snapshot(timedResources))) : minute;
    const isLong = isIdle && clock.nowMs() - startMs >= exactMs;
    const containerDueMs = activity.nextDueMs?.() ?? Infinity;
    const next = Math.min(usual, Math.max(containerDueMs, isLong ? minute : clock.nowMs() + simulatedStepMs));
    const stepMs = Math.min(next, endMs) - clock.nowMs();
    // Stop a second early, so that watches that timed out reconnect before anything is due.
    if (stepMs > minuteMs) {
      clock.jump(stepMs - secondMs);
      await settled();
      clock.jump(secondMs);
    } else clock.jump(stepMs);
    await settled();
  }
}

/** Returns the next full minute, plus `afterDueMs`. */
const nextMinute = (nowMs: number): number => nowMs - ((nowMs - afterDueMs) % minuteMs) + minuteMs;

/** Returns the time just after the next CronJob or Job deadline, capped at the longest idle step. */
function nextDue(nowMs: number, snapshot: MemorySnapshot): number {
  const found = [...snapshot.values()].find(({ resource }) => resource.name === 'cronjobs.batch');
  const times = [...(found?.items.values() ?? [])].map(({ object }) => dueAt(object as CronJob, nowMs));
  const jobs = [...snapshot.values()].find(({ resource }) => resource.name === 'jobs.batch');
  const ends = [...(jobs?.items.values() ?? [])].map(({ object }) => jobDueAt(object as Job));
  return Math.min(nowMs + idleStepMaxMs, Math.min(...times, ...ends) + afterDueMs);
}

/** Returns when a Job reaches its active deadline, or when its TTL expires. */
function jobDueAt(job: Job): number {
  const startMs = parseTime(job.status?.startTime);
  const seconds = job.spec.activeDeadlineSeconds;
  if (isJobFinished(job) || startMs === undefined || seconds === undefined) return jobExpiryMs(job) ?? Infinity;
  return startMs + Number(seconds) * 1000;
}

function dueAt({ spec }: CronJob, nowMs: number): number {
  try {
    const schedule = parseSchedule(spec.schedule, spec.timeZone);
    // An @every schedule depends on the last run, so do not skip any time.
    return schedule.kind === 'every' ? nowMs : (nextTime(schedule, nowMs - afterDueMs) ?? Infinity);
  } catch (err) {
    // The CronJob controller reports invalid schedules.
    if (err instanceof ScheduleError) return Infinity;
    throw err;
  }
}
