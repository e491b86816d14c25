import { type CronFields, type CronInterval, parseCron, ScheduleError, unknownZoneError } from '../../api/cron.ts';
import { ZoneClock, type LocalTime } from './zone-clock.ts';

const minuteMs = 60_000;
const hourMs = 3_600_000;
/** A schedule that has no run within this many years never runs. */
const searchYears = 5;

export type Schedule = CronInterval | (CronFields & { readonly clock: ZoneClock });

/**
 * Parses a schedule in a time zone. `zone` is an IANA name, or undefined for the local time zone. A zone in the text,
 * as in `TZ=Europe/Berlin 0 9 * * *`, takes precedence. Throws ScheduleError if the text is invalid.
 */
export function parseSchedule(text: string, zone: string | undefined): Schedule {
  if (text === '' && zone === undefined) throw new ScheduleError('empty spec string');
  const expression = parseCron(text);
  const clock = clockOf(expression.zone ?? zone);
  return expression.kind === 'every' ? expression : { ...expression, clock };
}

function clockOf(zone: string | undefined): ZoneClock {
  try {
    return ZoneClock.of(zone === 'Local' ? undefined : zone);
  } catch {
    throw unknownZoneError(zone ?? '');
  }
}

/**
 * Returns the first time after `afterMs`, or undefined if there is none within five years. Matches fields from month to
 * minute and restarts when one wraps around, so that times skipped or repeated by daylight saving are chosen as
 * upstream chooses them.
 */
export function nextTime(schedule: Schedule, afterMs: number): number | undefined {
  const secondMs = Math.floor(afterMs / 1000) * 1000;
  if (schedule.kind === 'every') return secondMs + schedule.periodMs;
  const { clock, minute, hour, month } = schedule;
  let at = secondMs + 1000;
  let now = clock.read(at);
  const lastYear = now.year + searchYears;
  /** After the first increment, lower fields are reset to their minimum. */
  let stepped = false;
  const move = (to: number): LocalTime => {
    stepped = true;
    at = to;
    now = clock.read(at);
    return now;
  };
  const start = (first: () => number): void => {
    if (!stepped) move(first());
  };
  search: while (now.year <= lastYear) {
    while (!month.values.has(now.month)) {
      start(() => clock.write({ ...now, day: 1, hour: 0, minute: 0, second: 0 }));
      if (move(clock.write({ ...now, month: now.month + 1 })).month === 1) continue search;
    }
    while (!dayMatches(schedule, now)) {
      start(() => clock.write({ ...now, hour: 0, minute: 0, second: 0 }));
      move(clock.write({ ...now, day: now.day + 1 }));
      // If daylight saving time changes at midnight, the day starts at 23:00 or 01:00.
      if (now.hour !== 0) move(at + (now.hour > 12 ? 24 - now.hour : -now.hour) * hourMs);
      if (now.day === 1) continue search;
    }
    while (!hour.values.has(now.hour)) {
      start(() => clock.write({ ...now, minute: 0, second: 0 }));
      if (move(at + hourMs).hour === 0) continue search;
    }
    while (!minute.values.has(now.minute)) {
      start(() => Math.floor(at / minuteMs) * minuteMs);
      if (move(at + minuteMs).minute === 0) continue search;
    }
    if (now.second === 0) return at;
    move((Math.floor(at / minuteMs) + 1) * minuteMs);
  }
  return undefined;
}

/** When both the day of the month and the day of the week are restricted, a day that matches one of them is enough. */
function dayMatches({ monthDay, weekDay }: Extract<Schedule, { kind: 'cron' }>, now: LocalTime): boolean {
  const [inMonth, inWeek] = [monthDay.values.has(now.day), weekDay.values.has(now.weekDay)];
  return monthDay.star || weekDay.star ? inMonth && inWeek : inMonth || inWeek;
}
