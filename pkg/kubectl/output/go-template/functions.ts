import { fromBase64 } from '../../base64.ts';
import { byteLength } from '../../../api/text.ts';
import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { GoInt } from './go-int.ts';
import { FunctionError, printedValue, goType, sprint, sprintf, type Value } from './go-text.ts';

export interface TemplateFunction {
  /** The minimum number of arguments, and whether the function accepts more. */
  readonly minArgs: number;
  readonly takesMore?: boolean;
  /** Whether the first argument must be a string. */
  readonly takesText?: boolean;
  /** Throws FunctionError. */
  readonly call: (args: readonly Value[]) => Value;
}

/** Whether a value is truthy. Nil, zero and empty values are not. */
export function isTrue(value: Value): boolean {
  if (value === undefined || value === null) return false;
  if (value instanceof GoInt) return value.value !== 0;
  if (Array.isArray(value)) return value.length > 0;
  return typeof value === 'object' ? Object.keys(value).length > 0 : Boolean(value);
}

const basicKinds = ['bool', 'int', 'float64', 'string'];

function equal(left: Value, right: Value): boolean {
  const [a, b] = [goType(left), goType(right)];
  if (left === null || left === undefined || right === null || right === undefined) return a === b;
  if (basicKinds.includes(a) || basicKinds.includes(b)) {
    if (a !== b) throw new FunctionError(`incompatible types for comparison: ${a} and ${b}`);
    return left instanceof GoInt && right instanceof GoInt ? left.value === right.value : left === right;
  }
  if (a !== b)
    throw new FunctionError(`non-comparable types ${printedValue(left)}: ${a}, ${b}: ${printedValue(right)}`);
  throw new FunctionError(`non-comparable type ${printedValue(right)}: ${b}`);
}

function less(left: Value, right: Value): boolean {
  const [a, b] = [goType(left), goType(right)];
  if (!basicKinds.includes(a) || !basicKinds.includes(b)) throw new FunctionError('invalid type for comparison');
  if (a !== b) throw new FunctionError(`incompatible types for comparison: ${a} and ${b}`);
  if (a === 'bool') throw new FunctionError('invalid type for comparison');
  if (left instanceof GoInt && right instanceof GoInt) return left.value < right.value;
  return (left as number | string) < (right as number | string);
}

/** Validates an index into a list or string of this length. */
function checkedIndex(index: Value, length: number): number {
  if (index === undefined || index === null) throw new FunctionError('cannot index slice/array with nil');
  if (!(index instanceof GoInt)) throw new FunctionError(`cannot index slice/array with type ${goType(index)}`);
  if (index.value < 0 || index.value > length) throw new FunctionError(`index out of range: ${index.value}`);
  return index.value;
}

function memberOf(item: Value, index: Value): Value {
  if (item === null || item === undefined) throw new FunctionError('index of nil pointer');
  if (typeof item === 'string' || Array.isArray(item)) {
    const list = typeof item === 'string' ? new TextEncoder().encode(item) : (item as readonly JsonValue[]);
    const place = checkedIndex(index, list.length);
    const found = list[place];
    if (found === undefined)
      throw new FunctionError(`reflect: ${typeof item === 'string' ? 'string' : 'slice'} index out of range`);
    return typeof item === 'string' ? new GoInt(found as number) : found;
  }
  if (!isJsonObject(item)) throw new FunctionError(`can't index item of type ${goType(item)}`);
  if (index === undefined || index === null) throw new FunctionError('value is nil; should be of type string');
  if (typeof index !== 'string') throw new FunctionError(`value has type ${goType(index)}; should be string`);
  return Object.hasOwn(item, index) ? item[index] : null;
}

function lengthOf(value: Value): GoInt {
  if (value === undefined) throw new FunctionError('reflect: call of reflect.Value.Type on zero Value');
  if (value === null) throw new FunctionError('len of nil pointer');
  if (typeof value === 'string') return new GoInt(byteLength(value));
  if (Array.isArray(value)) return new GoInt(value.length);
  if (isJsonObject(value)) return new GoInt(Object.keys(value).length);
  throw new FunctionError(`len of type ${goType(value)}`);
}

function slice([item, ...indexes]: readonly Value[]): Value {
  if (item === undefined || item === null) throw new FunctionError('slice of untyped nil');
  if (indexes.length > 3) throw new FunctionError(`too many slice indexes: ${indexes.length}`);
  const isText = typeof item === 'string';
  if (isText && indexes.length === 3) throw new FunctionError('cannot 3-index slice a string');
  if (!isText && !Array.isArray(item)) throw new FunctionError(`can't slice item of type ${goType(item)}`);
  const list = isText ? new TextEncoder().encode(item) : (item as readonly JsonValue[]);
  const places = indexes.map((index) => checkedIndex(index, list.length));
  const [from = 0, to = list.length, end = to] = places;
  if (from > to) throw new FunctionError(`invalid slice index: ${from} > ${to}`);
  if (to > end) throw new FunctionError(`invalid slice index: ${to} > ${end}`);
  return isText
    ? new TextDecoder().decode((list as Uint8Array).slice(from, to))
    : (list as readonly JsonValue[]).slice(from, to);
}

function exists([item, ...indexes]: readonly Value[]): boolean {
  let found: Value = item;
  for (const index of indexes) {
    if (typeof found === 'string' || Array.isArray(found)) {
      if (!(index instanceof GoInt) || index.value < 0 || index.value >= found.length) return false;
      found = memberOf(found, index);
    } else if (isJsonObject(found) && !(found instanceof GoInt)) {
      if (typeof index !== 'string' || !Object.hasOwn(found, index)) return false;
      found = (found as Readonly<Record<string, JsonValue>>)[index];
    } else return false;
  }
  return true;
}

const htmlSigns: Readonly<Record<string, string>> = {
  '\0': '\uFFFD',
  '"': '&#34;',
  "'": '&#39;',
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
};

const asText = (args: readonly Value[]): string =>
  args.length === 1 && typeof args[0] === 'string'
    ? args[0]
    : sprint(args.map((value) => (value === undefined ? '<no value>' : value)));

function scriptText(text: string): string {
  return text.replace(/[\\'"]|[<>&=\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (sign) =>
    /[\\'"]/.test(sign) ? `\\${sign}` : `\\u${(sign.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`,
  );
}

function base64decode([text]: readonly Value[]): string {
  const encoded = (text as string).replace(/[\r\n]/g, '');
  const problem =
    /[^A-Za-z0-9+/=]|=(?!=?$)/.exec(encoded)?.index ??
    (encoded.length % 4 === 0 ? undefined : encoded.length - (encoded.length % 4));
  if (problem !== undefined)
    throw new FunctionError(`base64 decode failed: illegal base64 data at input byte ${problem}`);
  return new TextDecoder().decode(fromBase64(encoded));
}

/** The functions of Go's text/template, and the two that kubectl adds. `and` and `or` short-circuit. */
export const functions: Readonly<Record<string, TemplateFunction>> = {
  and: { minArgs: 1, takesMore: true, call: (args) => args.find((value) => !isTrue(value)) ?? args.at(-1) },
  or: { minArgs: 1, takesMore: true, call: (args) => args.find(isTrue) ?? args.at(-1) },
  not: { minArgs: 1, call: ([value]) => !isTrue(value) },
  eq: {
    minArgs: 1,
    takesMore: true,
    call: ([left, ...others]) => {
      if (others.length === 0) throw new FunctionError('missing argument for comparison');
      return others.some((right) => equal(left, right));
    },
  },
  ne: { minArgs: 2, call: ([left, right]) => !equal(left, right) },
  lt: { minArgs: 2, call: ([left, right]) => less(left, right) },
  le: { minArgs: 2, call: ([left, right]) => less(left, right) || equal(left, right) },
  gt: { minArgs: 2, call: ([left, right]) => !less(left, right) && !equal(left, right) },
  ge: { minArgs: 2, call: ([left, right]) => !less(left, right) },
  index: {
    minArgs: 1,
    takesMore: true,
    call: ([item, ...indexes]) => {
      if (item === undefined || item === null) throw new FunctionError('index of untyped nil');
      return indexes.reduce(memberOf, item);
    },
  },
  slice: { minArgs: 1, takesMore: true, call: slice },
  len: { minArgs: 1, call: ([value]) => lengthOf(value) },
  call: {
    minArgs: 1,
    takesMore: true,
    call: ([value]) => {
      if (value === undefined || value === null) throw new FunctionError('call of nil');
      throw new FunctionError(`non-function of type ${goType(value)}`);
    },
  },
  print: { minArgs: 0, takesMore: true, call: sprint },
  printf: {
    minArgs: 1,
    takesMore: true,
    takesText: true,
    call: ([format, ...args]) => sprintf(format as string, args),
  },
  println: { minArgs: 0, takesMore: true, call: (args) => `${args.map(printedValue).join(' ')}\n` },
  html: {
    minArgs: 0,
    takesMore: true,
    call: (args) => asText(args).replace(/[\0"'&<>]/g, (sign) => htmlSigns[sign] ?? sign),
  },
  js: { minArgs: 0, takesMore: true, call: (args) => scriptText(asText(args)) },
  urlquery: {
    minArgs: 0,
    takesMore: true,
    call: (args) =>
      encodeURIComponent(asText(args))
        .replaceAll('%20', '+')
        .replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`),
  },
  exists: { minArgs: 1, takesMore: true, call: exists },
  base64decode: { minArgs: 1, takesText: true, call: base64decode },
};
