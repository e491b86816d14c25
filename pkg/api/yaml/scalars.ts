import type { Scalar } from 'yaml';
import { YamlError } from './errors.ts';

/** A scalar with the type that go-yaml gives it. Every integer is a bigint, so that a number is a float. */
export type YamlScalar = string | boolean | null | bigint | number;

const words = new Map<string, YamlScalar>(
  (
    [
      [true, 'y Y yes Yes YES true True TRUE on On ON'],
      [false, 'n N no No NO false False FALSE off Off OFF'],
      [null, ' ~ null Null NULL'],
      [Number.NaN, '.nan .NaN .NAN'],
      [Number.POSITIVE_INFINITY, '.inf .Inf .INF +.inf +.Inf +.INF'],
      [Number.NEGATIVE_INFINITY, '-.inf -.Inf -.INF'],
    ] as const
  ).flatMap(([value, spellings]) => spellings.split(' ').map((word) => [word, value] as const)),
);

/**
 * The syntax that Go's ParseInt accepts with base 0. The digits are bounded because BigInt takes more than linear time.
 */
const integer = /^([-+]?)(?:0x0*([\da-f]{1,16})|0b0*([01]{1,64})|0o?0*([0-7]{1,22})|(0|[1-9]\d{0,19}))$/i;
const float = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
const timestamp =
  /^\d{4}-\d\d?-\d\d?(?:[Tt]\d\d?:\d\d?:\d\d?(?:\.\d+)?(?:Z|[-+]\d\d:\d\d)| \d\d?:\d\d?:\d\d?(?:\.\d+)?)?$/;

function parseInteger(digits: string): bigint | undefined {
  const [, sign, hex, binary, octal, decimal] = integer.exec(digits) ?? [];
  if (sign === undefined) return undefined;
  const size = BigInt(
    decimal ?? (hex === undefined ? (octal === undefined ? `0b${binary}` : `0o${octal}`) : `0x${hex}`),
  );
  const value = sign === '-' ? -size : size;
  return BigInt.asIntN(64, value) === value || (sign === '' && BigInt.asUintN(64, value) === value) ? value : undefined;
}

/** Resolves a scalar without quotes or tag. Dates and base-60 numbers stay text, as in go-yaml. */
export function plainScalar(text: string, strictBooleans = false): YamlScalar {
  const word = words.get(text);
  if (strictBooleans && typeof word === 'boolean' && text.toLowerCase() !== String(word)) return text;
  if (word !== undefined) return word;
  if (!/^[-+.\d]/.test(text)) return text;
  const digits = text.startsWith('.') ? text.replace(/(?<=\d)_(?=\d)/g, '') : text.replaceAll('_', '');
  return parseInteger(digits) ?? (float.test(digits) && Number.isFinite(Number(digits)) ? Number(digits) : text);
}

function typeOf(value: YamlScalar): string {
  if (value === null) return 'null';
  if (typeof value === 'string') return timestamp.test(value) ? 'timestamp' : 'str';
  return typeof value === 'boolean' ? 'bool' : typeof value === 'bigint' ? 'int' : 'float';
}

/** Resolves a scalar with a tag. Tags that go-yaml does not know leave the text as it is. */
function taggedScalar(tag: string, text: string, strictBooleans: boolean): YamlScalar {
  const type = /^tag:yaml\.org,2002:(binary|bool|float|int|null|timestamp)$/.exec(tag)?.[1];
  if (type === undefined) return text;
  if (type === 'binary') return decodeBinary(text.replace(/[\r\n]/g, ''));
  const value = plainScalar(text, strictBooleans);
  if (typeOf(value) === type) return value;
  // go-yaml converts only signed integers.
  if (type === 'float' && typeof value === 'bigint' && value < 2n ** 63n) return Number(value);
  throw new YamlError('syntax', `yaml: cannot decode !!${typeOf(value)} as a !!${type}`);
}

/** Resolves a scalar node that has this text. */
export function scalarOf({ tag, type }: Scalar, text: string, strictBooleans = false): YamlScalar {
  // Only go-yaml v3, which has strict booleans, ignores the tag "!".
  if (tag !== undefined && !(strictBooleans && tag === '!')) return taggedScalar(tag, text, strictBooleans);
  return type === 'PLAIN' ? plainScalar(text, strictBooleans) : text;
}

function decodeBinary(base64: string): string {
  if (base64.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/.test(base64))
    throw new YamlError('syntax', 'yaml: !!binary value contains invalid base64 data');
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

/** Returns what the scalar is after upstream has written it as JSON and read it again. */
export function jsonScalar(value: YamlScalar): YamlScalar {
  if (typeof value !== 'number' && typeof value !== 'bigint') return value;
  const number = Number(value);
  if (!Number.isFinite(number))
    throw new YamlError(
      'syntax',
      `json: unsupported value: ${Number.isNaN(number) ? 'NaN' : number > 0 ? '+Inf' : '-Inf'}`,
    );
  if (Math.abs(number) <= Number.MAX_SAFE_INTEGER) return number + 0;
  if (Math.abs(number) >= 1e21) return number;
  const whole = BigInt(String(value));
  return BigInt.asIntN(64, whole) === whole ? whole : number;
}

/** Returns the JSON key of a scalar. Upstream writes floats with the precision of 32 bits. */
export function jsonKey(key: Exclude<YamlScalar, null>): string {
  if (typeof key === 'bigint' && key >= 2n ** 63n) throw new YamlError('syntax', 'unsupported map key of type: uint64');
  if (typeof key !== 'number') return String(key);
  const single = Math.fround(key);
  if (!Number.isFinite(single)) return Number.isNaN(single) ? '.nan' : single > 0 ? '.inf' : '-.inf';
  let digits = 1;
  while (Math.fround(Number(single.toPrecision(digits))) !== single) digits++;
  const shortest = Number(single.toPrecision(digits));
  if (shortest === 0 || (Math.abs(shortest) >= 1e-4 && Math.abs(shortest) < 1e6)) return String(shortest);
  return shortest.toExponential().replace(/(e[-+])(\d)$/, '$10$2');
}
