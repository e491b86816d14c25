/** Parses the schedules of CronJobs. The error messages are those of upstream's parser, robfig/cron. */
import { zoneOffsets } from '../base/time-zones/zone-offsets.ts';
import { durationProblem, parseGoDuration } from './codec/time.ts';

const descriptors: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};
const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const days = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

export interface CronField {
  readonly values: ReadonlySet<number>;
  /** The field contains `*` or `?`, so it matches every value. */
  readonly star: boolean;
}

export interface CronFields {
  readonly kind: 'cron';
  readonly minute: CronField;
  readonly hour: CronField;
  readonly monthDay: CronField;
  readonly month: CronField;
  readonly weekDay: CronField;
}

export interface CronInterval {
  readonly kind: 'every';
  readonly periodMs: number;
}

/** `zone` is set if the text has a prefix such as `TZ=Europe/Berlin`. */
export type CronExpression = (CronFields | CronInterval) & { readonly zone: string | undefined };

export class ScheduleError extends Error {
  override readonly name = 'ScheduleError';
  readonly code = 'BAD_SCHEDULE';
}

export function unknownZoneError(zone: string): ScheduleError {
  return new ScheduleError(`provided bad location ${zone}: unknown time zone ${zone}`);
}

/** Parses five fields or a descriptor such as `@daily`. Throws ScheduleError if the string is invalid. */
export function parseCron(text: string): CronExpression {
  const prefix = /^(?:CRON_)?TZ=([^ ]*)( ?)/.exec(text);
  // Upstream's parser panics on a zone without a schedule, and the recovered panic is the message.
  if (prefix?.[2] === '')
    throw new ScheduleError('invalid schedule format: runtime error: slice bounds out of range [:-1]');
  const zone = prefix?.[1] === '' ? 'UTC' : prefix?.[1];
  if (zone !== undefined && !isTimeZone(zone)) throw unknownZoneError(zone);
  const spec = prefix === null ? text : text.slice(prefix[0].length).trim();
  if (spec.startsWith('@every ')) return { kind: 'every', zone, periodMs: periodOf(spec) };
  if (spec.startsWith('@') && !Object.hasOwn(descriptors, spec))
    throw new ScheduleError(`unrecognized descriptor: ${spec}`);
  const parts = (spec.startsWith('@') ? (descriptors[spec] ?? '') : spec).split(/\s+/).filter((part) => part !== '');
  if (parts.length !== 5)
    throw new ScheduleError(`expected exactly 5 fields, found ${parts.length}: [${parts.join(' ')}]`);
  const [minute = '', hour = '', monthDay = '', month = '', weekDay = ''] = parts;
  return {
    kind: 'cron',
    zone,
    minute: parseField(minute, { min: 0, max: 59 }),
    hour: parseField(hour, { min: 0, max: 23 }),
    monthDay: parseField(monthDay, { min: 1, max: 31 }),
    month: parseField(month, { min: 1, max: 12, names: months }),
    weekDay: parseField(weekDay, { min: 0, max: 6, names: days }),
  };
}

/** Returns the message that validation reports, or undefined if the schedule is valid. */
export function scheduleError(text: string): string | undefined {
  try {
    parseCron(text);
    return undefined;
  } catch (err) {
    if (err instanceof ScheduleError) return err.message;
    throw err;
  }
}

/** Zones that Go accepts and Intl does not. */
const otherZones = new Set(['Local', 'Factory']);

export function isTimeZone(name: string): boolean {
  return otherZones.has(name) || zoneOffsets(name) !== undefined;
}

/** Rounds down to whole seconds, and to at least one. */
function periodOf(spec: string): number {
  const text = spec.slice('@every '.length);
  const problem = durationProblem(text);
  if (problem !== undefined) throw new ScheduleError(`failed to parse duration ${spec}: ${problem}`);
  return Math.max(1, Math.floor(parseGoDuration(text) / 1e9)) * 1000;
}

interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

function parseField(field: string, bounds: Bounds): CronField {
  const values = new Set<number>();
  let star = false;
  for (const expression of field.split(',').filter((part) => part !== '')) {
    const range = parseRange(expression, bounds);
    for (let value = range.from; value <= range.to; value += range.step) values.add(value);
    star ||= range.star;
  }
  return { values, star };
}

/** Parses a number, a star or a range, each with an optional step. */
function parseRange(
  expression: string,
  { min, max, names = [] }: Bounds,
): { readonly from: number; readonly to: number; readonly step: number; readonly star: boolean } {
  const fail = (why: string): never => {
    throw new ScheduleError(`${why}: ${expression}`);
  };
  const value = (text: string): number => {
    const named = names.indexOf(text.toLowerCase());
    return named >= 0 ? named + min : wholeNumber(text);
  };
  const [range = '', stepText, ...moreSteps] = expression.split('/');
  const [low = '', high, ...moreHyphens] = range.split('-');
  const isStar = low === '*' || low === '?';
  const from = isStar ? min : value(low);
  if (!isStar && moreHyphens.length > 0) fail('too many hyphens');
  const end = isStar ? max : high === undefined ? from : value(high);
  if (moreSteps.length > 0) fail('too many slashes');
  const step = stepText === undefined ? 1 : wholeNumber(stepText);
  // "5/10" means "5-max/10".
  const to = stepText !== undefined && high === undefined ? max : end;
  if (from < min) fail(`beginning of range (${from}) below minimum (${min})`);
  if (to > max) fail(`end of range (${to}) above maximum (${max})`);
  if (from > to) fail(`beginning of range (${from}) beyond end of range (${to})`);
  if (step === 0) fail('step of range should be a positive number');
  return { from, to, step, star: isStar && step === 1 };
}

function wholeNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text))
    throw new ScheduleError(
      `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`,
    );
  if (Number(text) < 0) throw new ScheduleError(`negative number (${Number(text)}) not allowed: ${text}`);
  return Number(text);
}
