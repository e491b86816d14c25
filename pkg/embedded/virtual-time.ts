import { parseTime } from '../api/meta/time.ts';
import type { VirtualClock } from '../base/clock.ts';
import { ScheduleError } from '../api/cron.ts';
import { nextTime, parseSchedule } from '../controller/cronjob/schedule.ts';
import { isJobFinished } from '../controller/job/plan.ts';
import { jobExpiryMs } from '../controller/job/ttl-after-finished-controller.ts';
import type { CronJob, Job } from '../generated/types/batch-v1.ts';
import type { MemorySnapshot } from '../apiserver/storage/memory-storage.ts';

/** Something is due by these at a time that nobody waits for with a timer. */
const timedResources = ['cronjobs.batch', 'jobs.batch'];
const secondMs = 1_000;
/** Time stops this long after something is due: the controllers look a moment later. */
const afterDueMs = secondMs;
const minuteMs = 60_000;
/** Played containers are moved on exactly for so long, in steps of at least so much. */
const exactMs = 10 * minuteMs;
const playedStepMs = 100;
const idleStepMaxMs = 24 * 60 * minuteMs;
/** A request that follows from the last one is under way after fewer turns of the event loop. */
const quietTurns = 25;

/** What the control plane does, as far as time must wait for it. */
export interface Activity {
  /** Requests that are being worked on. */
  inFlight(): number;
  /** How many objects were written since the start, without heartbeats. */
  writes(): number;
  /** The objects of these resources. */
  snapshot(resources: readonly string[]): MemorySnapshot;
  /** Whether to return before the time has passed. */
  isCancelled(): boolean;
  /** When a played container does something next. */
  nextDueMs?(): number;
}

/**
 * Moves the clock a minute at a time while objects change, since that is when CronJobs are due, and waits after each step
 * until nothing is under way. Idle time is passed over, up to the next CronJob or Job that is due and at most a day at once:
 * a timer that is due within it fires late, and once. Timers of played containers are exact in the first ten
 * minutes, and later while objects change.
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
    const played = activity.nextDueMs?.() ?? Infinity;
    const next = Math.min(usual, Math.max(played, isLong ? minute : clock.nowMs() + playedStepMs));
    const stepMs = Math.min(next, endMs) - clock.nowMs();
    // Watches that ended on the way begin again within a second, before anything is due.
    if (stepMs > minuteMs) {
      clock.jump(stepMs - secondMs);
      await settled();
      clock.jump(secondMs);
    } else clock.jump(stepMs);
    await settled();
  }
}

/** The first moment after now at which what was due at a full minute has begun. */
const nextMinute = (nowMs: number): number => nowMs - ((nowMs - afterDueMs) % minuteMs) + minuteMs;

/** When the first CronJob or Job that is due has begun or ended, or the end of the longest idle step. */
function nextDue(nowMs: number, snapshot: MemorySnapshot): number {
  const found = [...snapshot.values()].find(({ resource }) => resource.name === 'cronjobs.batch');
  const times = [...(found?.items.values() ?? [])].map(({ object }) => dueAt(object as CronJob, nowMs));
  const jobs = [...snapshot.values()].find(({ resource }) => resource.name === 'jobs.batch');
  const ends = [...(jobs?.items.values() ?? [])].map(({ object }) => jobDueAt(object as Job));
  return Math.min(nowMs + idleStepMaxMs, Math.min(...times, ...ends) + afterDueMs);
}

/** When a Job runs out of time, or is deleted because it has ended. */
function jobDueAt(job: Job): number {
  const startMs = parseTime(job.status?.startTime);
  const seconds = job.spec.activeDeadlineSeconds;
  if (isJobFinished(job) || startMs === undefined || seconds === undefined) return jobExpiryMs(job) ?? Infinity;
  return startMs + Number(seconds) * 1000;
}

function dueAt({ spec }: CronJob, nowMs: number): number {
  try {
    const schedule = parseSchedule(spec.schedule, spec.timeZone);
    // Its times depend on its last run.
    return schedule.kind === 'every' ? nowMs : (nextTime(schedule, nowMs - afterDueMs) ?? Infinity);
  } catch (err) {
    // The controller says what is wrong with it.
    if (err instanceof ScheduleError) return Infinity;
    throw err;
  }
}
