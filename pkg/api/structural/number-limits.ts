/**
 * Validates numbers like upstream's validator: limits are doubles, and whole numbers are compared as 64-bit integers.
 */
import { isJsonNumber, type JsonObject, type JsonValue } from '../../base/json.ts';
import { formatDouble } from '../../cel/value/text.ts';

export interface NumberProblems {
  /**
   * Errors for numbers that the type and format cannot represent: the value, or a limit of the schema. They have no
   * field.
   */
  readonly capacity: readonly string[];
  readonly limits: readonly LimitProblem[];
}

interface LimitProblem {
  readonly text: string;
  /** The offending value: the number or its limit. */
  readonly value: number | bigint;
}

const int64Limit = 2 ** 63;

/** The relative difference below which upstream treats a double as a whole number. */
const wholeEpsilon = 1e-9;

export function numberProblems(
  schema: JsonObject,
  format: string,
  value: number | bigint,
  name: string,
): NumberProblems {
  const type = typeof schema['type'] === 'string' ? schema['type'] : '';
  const capacity: string[] = [];
  const limits: LimitProblem[] = [];
  const fits = (number: number | bigint, what: string): boolean => {
    if (fitsType(number, type, format)) return true;
    capacity.push(
      `${what} value must be of type ${type}${format === '' ? ' (default format)' : ` with format ${format}`} in ${name}`,
    );
    return false;
  };
  fits(value, 'Checked');
  const whole = typeof value === 'bigint' || Number.isSafeInteger(value);
  const [multiple, min, max] = [limitOf(schema['multipleOf']), limitOf(schema['minimum']), limitOf(schema['maximum'])];
  if (multiple !== undefined) {
    const asInteger = fits(multiple, 'MultipleOf') && whole;
    const factor = asInteger ? Math.trunc(multiple) : multiple;
    if (factor <= 0)
      limits.push({
        text: `factor MultipleOf declared for ${name} must be positive: ${shownLimit(factor, asInteger)}`,
        value: factor,
      });
    else if (
      asInteger
        ? BigInt(value) % BigInt(factor) !== 0n
        : !isWhole(factor < 1 ? (1 / factor) * Number(value) : Number(value) / factor)
    )
      limits.push({ text: `${name} in body should be a multiple of ${shownLimit(multiple, asInteger)}`, value });
  }
  const compare = (
    limit: number,
    what: string,
    open: boolean,
    beyond: (value: number | bigint, limit: number | bigint) => boolean,
    words: string,
  ): void => {
    const asInteger = fits(limit, what) && whole;
    const bound = asInteger ? Math.trunc(limit) : limit;
    if (beyond(value, bound) || (open && !beyond(bound, value)))
      limits.push({
        text: `${name} in body should be ${words} than ${open ? '' : 'or equal to '}${shownLimit(bound, asInteger)}`,
        value,
      });
  };
  if (min !== undefined)
    compare(min, 'Minimum boundary', schema['exclusiveMinimum'] === true, (a, b) => a < b, 'greater');
  if (max !== undefined) compare(max, 'Maximum boundary', schema['exclusiveMaximum'] === true, (a, b) => a > b, 'less');
  return { capacity, limits };
}

/** Returns a limit as a double, whatever its notation in the schema. */
function limitOf(value: JsonValue | undefined): number | undefined {
  return isJsonNumber(value) ? Number(value) : undefined;
}

function shownLimit(limit: number, asInteger: boolean): string {
  return asInteger ? String(BigInt(limit)) : formatDouble(limit);
}

function fitsType(value: number | bigint, type: string, format: string): boolean {
  if (type === 'integer') {
    if (typeof value === 'bigint') return format !== 'int32';
    return (
      Number.isInteger(value) &&
      (format === 'int32' ? value >= -(2 ** 31) && value < 2 ** 31 : Math.abs(value) < int64Limit)
    );
  }
  return type !== 'number' || format !== 'float' || Math.abs(Number(value)) <= 3.4028234663852886e38;
}

/** Reports whether a quotient is whole, allowing for rounding errors: 0.07 is a multiple of 0.01. */
function isWhole(value: number): boolean {
  if (!(Math.abs(value) <= Number.MAX_SAFE_INTEGER)) return false;
  const whole = Math.trunc(value);
  return (
    value === whole ||
    (value !== 0 && whole !== 0 && Math.abs(value - whole) / (Math.abs(value) + Math.abs(whole)) < wholeEpsilon)
  );
}
