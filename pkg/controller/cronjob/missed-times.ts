import { ScheduleError } from '../../api/cron.ts';
import { nextTime, type Schedule } from './schedule.ts';

export interface MissedTimes {
  /** The latest scheduled time up to now; undefined when there is none, or none was found. */
  readonly latestMs: number | undefined;
  readonly missed: 'none' | 'few' | 'many';
}

/** More missed runs than this trigger a warning. */
const fewMax = 100;

/**
 * Finds the latest scheduled time in (earliestMs, nowMs]. There may be millions, so it estimates the last ones from the
 * gap between the first two. With uneven gaps, such as working hours, the estimate may miss, and none is found: as
 * upstream, a CronJob skips such a run rather than start it at an odd time. Throws ScheduleError for a schedule that
 * never runs.
 */
export function missedTimes(schedule: Schedule, earliestMs: number, nowMs: number): MissedTimes {
  const first = nextTime(schedule, earliestMs);
  const second = first === undefined ? undefined : nextTime(schedule, first);
  if (first !== undefined && nowMs < first) return { latestMs: undefined, missed: 'none' };
  if (first !== undefined && second !== undefined && nowMs < second) return { latestMs: first, missed: 'none' };
  if (first === undefined || second === undefined)
    throw new ScheduleError('time difference between two schedules is less than 1 second');
  const gapMs = second - first;
  const count = Math.floor((nowMs - first) / gapMs) + 1;
  let latestMs: number | undefined;
  // Start one interval early, because intervals can vary slightly.
  for (
    let at = nextTime(schedule, first + (count - 2) * gapMs);
    at !== undefined && at <= nowMs;
    at = nextTime(schedule, at)
  )
    latestMs = at;
  return { latestMs, missed: count > fewMax ? 'many' : 'few' };
}

/** Added to the delay, so that the next sync is after the scheduled minute and never before it. */
const lateMs = 100;

/** Returns the requeue delay based on the last scheduled time, or undefined if there is no future run. */
export function nextSyncMs(schedule: Schedule, earliestMs: number, nowMs: number): number | undefined {
  const { latestMs, missed } = missedTimes(schedule, earliestMs, nowMs);
  const next = nextTime(schedule, latestMs ?? (missed === 'none' ? earliestMs : nowMs));
  return next === undefined ? undefined : next - nowMs + lateMs;
}
