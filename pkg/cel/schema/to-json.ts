import { CelError } from '../errors.ts';
import { runtimeTypeName } from '../type-names.ts';
import { entriesOf } from '../value/maps.ts';
import { formatDuration, formatTimestamp } from '../value/time.ts';
import { CelDuration, CelList, CelMap, CelOptional, CelTimestamp, CelUint, type CelValue, Failure } from '../values.ts';
import { showValue } from '../value/show.ts';

/** The deepest nesting of a value that can be converted. */
const depthMax = 1000;

/**
 * Converts a CEL value to JSON. Throws CelError `runtime` for values that JSON does not have: keys that are not
 * strings, types, library values.
 */
export function toJson(value: CelValue): unknown {
  return convert(value, 0);
}

/** Returns a number where that is exact, else the bigint, like the JSON reader does. */
function numberOf(value: bigint): number | bigint {
  return value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

function convert(value: CelValue | Failure, depth: number): unknown {
  if (value instanceof Failure) throw new CelError('runtime', value.message);
  if (depth > depthMax) throw new CelError('runtime', `value is nested deeper than ${depthMax} levels`);
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return value;
  if (typeof value === 'bigint') return numberOf(value);
  if (value instanceof CelUint) return numberOf(value.value);
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) throw new CelError('runtime', 'NaN and infinite numbers cannot be JSON');
    return value;
  }
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (value instanceof CelTimestamp) return formatTimestamp(value.nanos);
  if (value instanceof CelDuration) return formatDuration(value.nanos);
  if (value instanceof CelList)
    return Array.from({ length: value.size }, (_, index) => convert(value.at(index), depth + 1));
  if (value instanceof CelOptional) return value.value === undefined ? null : convert(value.value, depth + 1);
  if (!(value instanceof CelMap))
    throw new CelError('runtime', `a value of type ${runtimeTypeName(value)} cannot be JSON`);
  const entries: [string, unknown][] = [];
  for (const [key, entry] of entriesOf(value)) {
    if (typeof key !== 'string')
      throw new CelError('runtime', `map key "${showValue(key)}" is of type ${runtimeTypeName(key)}, not string`);
    entries.push([key, convert(entry, depth + 1)]);
  }
  return Object.fromEntries(entries);
}
