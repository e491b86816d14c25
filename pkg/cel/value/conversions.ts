import { attempt } from '../../base/errors.ts';
import { fitsInt64, fitsUint64 } from '../numbers.ts';
import { runtimeTypeName } from '../type-names.ts';
import { CelDuration, CelTimestamp, CelTypeValue, CelUint, type CelValue, Failure, type Outcome } from '../values.ts';
import { formatDouble } from './text.ts';
import {
  floorMod,
  formatDuration,
  formatTimestamp,
  isTimestamp,
  offsetMinutesOf,
  parseDuration,
  parseTimestamp,
} from './time.ts';

function impossible(value: CelValue, target: string): Failure {
  return new Failure(`type conversion error from '${runtimeTypeName(value)}' to '${target}'`);
}

/** Parses the digits that Go's ParseInt accepts in base 10. */
function parseWhole(text: string, pattern: RegExp): bigint | undefined {
  return text.length <= 32 && pattern.test(text) ? BigInt(text.replace(/^\+/, '')) : undefined;
}

export function toInt(value: CelValue): Outcome {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number') {
    return Number.isFinite(value) && value > -(2 ** 63) && value < 2 ** 63
      ? BigInt(Math.trunc(value))
      : new Failure('integer overflow');
  }
  if (value instanceof CelUint) return fitsInt64(value.value) ? value.value : new Failure('integer overflow');
  if (value instanceof CelTimestamp) return (value.nanos - floorMod(value.nanos, 1_000_000_000n)) / 1_000_000_000n;
  if (value instanceof CelDuration) return value.nanos;
  if (typeof value !== 'string') return impossible(value, 'int');
  const parsed = parseWhole(value, /^[+-]?\d+$/);
  return parsed !== undefined && fitsInt64(parsed) ? parsed : impossible(value, 'int');
}

export function toUint(value: CelValue): Outcome {
  if (value instanceof CelUint) return value;
  if (typeof value === 'bigint')
    return fitsUint64(value) ? new CelUint(value) : new Failure('unsigned integer overflow');
  if (typeof value === 'number') {
    return Number.isFinite(value) && value >= 0 && value < 2 ** 64
      ? new CelUint(BigInt(Math.trunc(value)))
      : new Failure('unsigned integer overflow');
  }
  if (typeof value !== 'string') return impossible(value, 'uint');
  const parsed = parseWhole(value, /^\d+$/);
  return parsed !== undefined && fitsUint64(parsed) ? new CelUint(parsed) : impossible(value, 'uint');
}

const specialDoubles = new Map([
  ['nan', Number.NaN],
  ['inf', Infinity],
  ['+inf', Infinity],
  ['-inf', -Infinity],
  ['infinity', Infinity],
  ['+infinity', Infinity],
  ['-infinity', -Infinity],
]);

export function toDouble(value: CelValue): Outcome {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof CelUint) return Number(value.value);
  if (typeof value !== 'string') return impossible(value, 'double');
  const special = specialDoubles.get(value.toLowerCase());
  if (special !== undefined) return special;
  if (value.length > 1100 || !/^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/.test(value))
    return impossible(value, 'double');
  const parsed = Number(value);
  return Number.isFinite(parsed) ? parsed : impossible(value, 'double');
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function toText(value: CelValue): Outcome {
  switch (typeof value) {
    case 'string':
      return value;
    case 'boolean':
    case 'bigint':
      return String(value);
    case 'number':
      return formatDouble(value);
    default:
      return objectToText(value);
  }
}

function objectToText(value: CelValue): Outcome {
  if (value instanceof CelUint) return String(value.value);
  if (value instanceof CelTimestamp) return formatTimestamp(value.nanos, value.offsetMinutes);
  if (value instanceof CelDuration) return formatDuration(value.nanos);
  if (value instanceof CelTypeValue) return value.name;
  if (!(value instanceof Uint8Array)) return impossible(value, 'string');
  return attempt(() => utf8.decode(value)) ?? new Failure('invalid UTF-8 in bytes, cannot convert to string');
}

export function toBytes(value: CelValue): Outcome {
  if (value instanceof Uint8Array) return value;
  return typeof value === 'string' ? new TextEncoder().encode(value) : impossible(value, 'bytes');
}

const trueTexts = new Set(['1', 't', 'T', 'TRUE', 'true', 'True']);
const falseTexts = new Set(['0', 'f', 'F', 'FALSE', 'false', 'False']);

export function toBool(value: CelValue): Outcome {
  if (typeof value === 'boolean') return value;
  if (typeof value === 'string' && trueTexts.has(value)) return true;
  return typeof value === 'string' && falseTexts.has(value) ? false : impossible(value, 'bool');
}

export function toTimestamp(value: CelValue): Outcome {
  if (value instanceof CelTimestamp) return value;
  if (typeof value === 'bigint') {
    const nanos = value * 1_000_000_000n;
    return isTimestamp(nanos) ? new CelTimestamp(nanos) : new Failure('timestamp overflow');
  }
  const nanos = typeof value === 'string' ? parseTimestamp(value) : undefined;
  return nanos === undefined
    ? impossible(value, 'google.protobuf.Timestamp')
    : new CelTimestamp(nanos, offsetMinutesOf(value as string));
}

export function toDuration(value: CelValue): Outcome {
  if (value instanceof CelDuration) return value;
  const nanos = typeof value === 'string' ? parseDuration(value) : undefined;
  return nanos === undefined ? impossible(value, 'google.protobuf.Duration') : new CelDuration(nanos);
}
