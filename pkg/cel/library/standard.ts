import {
  type FunctionDeclaration,
  type Implementation,
  type Library,
  declare,
  memberOverload,
  overload,
} from '../functions.ts';
import {
  type CelType,
  boolType,
  bytesType,
  durationType,
  intType,
  listOf,
  mapOf,
  parameterType,
  stringType,
  timestampType,
} from '../types.ts';
import { codePointCount } from '../value/text.ts';
import { type CivilTime, civilTime } from '../value/time.ts';
import {
  type CelDuration,
  CelList,
  CelMap,
  type CelTimestamp,
  type CelValue,
  Failure,
  type Outcome,
} from '../values.ts';
import { matchesPattern } from './patterns.ts';

/** Returns the result of size(): code points, bytes, elements or entries; undefined for a value without a size. */
export function sizeOf(value: CelValue): number | undefined {
  if (typeof value === 'string') return codePointCount(value);
  if (value instanceof CelList || value instanceof CelMap) return value.size;
  return value instanceof Uint8Array ? value.length : undefined;
}

function size(value: CelValue): Outcome {
  const count = sizeOf(value);
  return count === undefined ? new Failure('no such overload: size') : BigInt(count);
}

function sizeFunction(): FunctionDeclaration {
  const types: readonly (readonly [string, CelType])[] = [
    ['bytes', bytesType],
    ['list', listOf(parameterType('A'))],
    ['map', mapOf(parameterType('A'), parameterType('B'))],
    ['string', stringType],
  ];
  const dispatch: Implementation = (value) => size(value as CelValue);
  const overloads = [
    ...types.map(([name, type]) => overload(`size_${name}`, [type], intType, dispatch)),
    ...types.map(([name, type]) => memberOverload(`${name}_size`, [type], intType, dispatch)),
  ];
  return { name: 'size', overloads, dispatch };
}

function textTest(name: string, id: string, test: (text: string, part: string) => boolean): FunctionDeclaration {
  return declare(
    name,
    memberOverload(id, [stringType, stringType], boolType, (text, part) => test(text as string, part as string)),
  );
}

function timeField(
  name: string,
  id: string,
  read: (time: CivilTime) => number,
  durationDivisor?: bigint,
): FunctionDeclaration {
  const inZone = (time: CelValue, zone: string): Outcome => {
    const civil = civilTime((time as CelTimestamp).nanos, zone);
    return civil === undefined ? new Failure(`unknown time zone ${zone}`) : BigInt(read(civil));
  };
  const overloads = [
    memberOverload(`timestamp_to_${id}`, [timestampType], intType, (time) => inZone(time as CelValue, 'UTC')),
    memberOverload(`timestamp_to_${id}_with_tz`, [timestampType, stringType], intType, (time, zone) =>
      inZone(time as CelValue, zone as string),
    ),
  ];
  if (durationDivisor !== undefined) {
    overloads.push(
      memberOverload(
        `duration_to_${id}`,
        [durationType],
        intType,
        (span) => (span as CelDuration).nanos / durationDivisor,
      ),
    );
  }
  return declare(name, ...overloads);
}

/** size(), string tests and the fields of timestamps and durations. */
export const standardLibrary: Library = [
  sizeFunction(),
  textTest('contains', 'contains_string', (text, part) => text.includes(part)),
  textTest('startsWith', 'starts_with_string', (text, part) => text.startsWith(part)),
  textTest('endsWith', 'ends_with_string', (text, part) => text.endsWith(part)),
  declare(
    'matches',
    overload('matches', [stringType, stringType], boolType, (text, pattern) =>
      matchesPattern(text as string, pattern as string),
    ),
    memberOverload('matches_string', [stringType, stringType], boolType, (text, pattern) =>
      matchesPattern(text as string, pattern as string),
    ),
  ),
  timeField('getFullYear', 'year', (time) => time.year),
  timeField('getMonth', 'month', (time) => time.month),
  timeField('getDayOfYear', 'day_of_year', (time) => time.dayOfYear),
  timeField('getDayOfMonth', 'day_of_month', (time) => time.day - 1),
  timeField('getDate', 'day_of_month_1_based', (time) => time.day),
  timeField('getDayOfWeek', 'day_of_week', (time) => time.weekday),
  timeField('getHours', 'hours', (time) => time.hour, 3_600_000_000_000n),
  timeField('getMinutes', 'minutes', (time) => time.minute, 60_000_000_000n),
  timeField('getSeconds', 'seconds', (time) => time.second, 1_000_000_000n),
  timeField('getMilliseconds', 'milliseconds', (time) => time.millisecond, 1_000_000n),
];
