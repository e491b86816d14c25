export type Value = null | boolean | number | string | readonly Value[] | ValueObject;
export interface ValueObject {
  readonly [key: string]: Value;
}
export type Path = readonly Value[];

/** A runtime error of a filter. `try` and `?` catch it. */
export class FilterError extends Error {
  readonly value: Value;
  constructor(value: Value) {
    super(typeof value === 'string' ? value : JSON.stringify(value));
    this.value = value;
  }
}

export const isArray = (value: Value): value is readonly Value[] => Array.isArray(value);
export const isObject = (value: Value): value is ValueObject =>
  typeof value === 'object' && value !== null && !isArray(value);
export const isTruthy = (value: Value): boolean => value !== null && value !== false;
export const typeOf = (value: Value): string => (value === null ? 'null' : isArray(value) ? 'array' : typeof value);
export const toText = (value: Value): string => (typeof value === 'string' ? value : JSON.stringify(value));

const describe = (value: Value): string => `${typeOf(value)} (${JSON.stringify(value).slice(0, 20)})`;
export const typeError = (value: Value, problem: string): FilterError =>
  new FilterError(`${describe(value)} ${problem}`);

export function asString(value: Value): string {
  if (typeof value !== 'string') throw typeError(value, 'is not a string');
  return value;
}

export function asNumber(value: Value): number {
  if (typeof value !== 'number') throw typeError(value, 'is not a number');
  return value;
}

export function asArray(value: Value): readonly Value[] {
  if (!isArray(value)) throw typeError(value, 'is not an array');
  return value;
}

export function entriesOf(value: Value): readonly (readonly [string | number, Value])[] {
  if (isArray(value)) return [...value.entries()];
  if (isObject(value)) return Object.entries(value);
  throw new FilterError(`Cannot iterate over ${describe(value)}`);
}

const typeOrder = ['null', 'boolean', 'number', 'string', 'array', 'object'];

/** jq's total order of values. */
export function compare(a: Value, b: Value): number {
  if (typeOf(a) !== typeOf(b)) return typeOrder.indexOf(typeOf(a)) - typeOrder.indexOf(typeOf(b));
  if (isArray(a) && isArray(b)) {
    const different = a.findIndex((item, at) => at < b.length && compare(item, b[at] ?? null) !== 0);
    return different < 0 ? a.length - b.length : compare(a[different] ?? null, b[different] ?? null);
  }
  if (isObject(a) && isObject(b)) {
    const keys = Object.keys(a).sort();
    const valuesOf = (object: ValueObject): Value => keys.map((key) => object[key] ?? null);
    return compare(keys, Object.keys(b).sort()) || compare(valuesOf(a), valuesOf(b));
  }
  return a === b || a === null || b === null ? 0 : a < b ? -1 : 1;
}

/** Evaluates `value[key]`. A slice's key is `{start, end}`. */
export function index(value: Value, key: Value): Value {
  if (value === null) return null;
  if (isObject(value) && typeof key === 'string') return Object.hasOwn(value, key) ? (value[key] ?? null) : null;
  if (isArray(value) && typeof key === 'number') return value.at(key) ?? null;
  if ((isArray(value) || typeof value === 'string') && isObject(key))
    return value.slice(asNumber(key['start'] ?? 0), asNumber(key['end'] ?? value.length));
  throw new FilterError(`Cannot index ${typeOf(value)} with ${typeof key === 'string' ? `"${key}"` : typeOf(key)}`);
}

/** Returns a copy of `root` with the value at `path` replaced, or deleted if `value` is undefined. */
export function setPath(root: Value, [key, ...rest]: Path, value: Value | undefined): Value {
  if (key === undefined) return value ?? null;
  const current = index(root, key);
  if (value === undefined && (root === null || (rest.length > 0 && current === null))) return root;
  const child = rest.length === 0 ? value : setPath(current, rest, value);
  if (typeof key === 'string') {
    const { [key]: _, ...others } = isObject(root) ? root : {};
    return child === undefined ? others : { ...(isObject(root) && root), [key]: child };
  }
  const items = asArray(root ?? []);
  const position = asNumber(key) < 0 ? items.length + asNumber(key) : asNumber(key);
  if (child === undefined) return items.filter((_, at) => at !== position);
  if (position < 0 || position > items.length + 1000) throw new FilterError('Array index out of bounds');
  const length = Math.max(items.length, position + 1);
  return Array.from({ length }, (_, at) => (at === position ? child : (items[at] ?? null)));
}

function mergeDeeply(a: Value, b: Value): Value {
  if (!isObject(a) || !isObject(b)) return b;
  const merged = Object.entries(b).map(([key, value]) => [key, mergeDeeply(index(a, key), value)] as const);
  return { ...a, ...Object.fromEntries(merged) };
}

function add(a: Value, b: Value): Value {
  if (a === null || b === null) return a ?? b;
  if (typeof a === 'string' && typeof b === 'string') return a + b;
  if (isArray(a) && isArray(b)) return [...a, ...b];
  if (isObject(a) && isObject(b)) return { ...a, ...b };
  if (typeof a === 'number' && typeof b === 'number') return a + b;
  throw typeError(a, `and ${describe(b)} cannot be added`);
}

function divisor(value: Value): number {
  if (value === 0) throw new FilterError('cannot divide by zero');
  return asNumber(value);
}

export const operators: Readonly<Record<string, (a: Value, b: Value) => Value>> = {
  '+': add,
  '-': (a, b) =>
    isArray(a) ? a.filter((item) => asArray(b).every((one) => compare(item, one) !== 0)) : asNumber(a) - asNumber(b),
  '*': (a, b) => (isObject(a) && isObject(b) ? mergeDeeply(a, b) : asNumber(a) * asNumber(b)),
  '/': (a, b) => (typeof a === 'string' ? a.split(asString(b)) : asNumber(a) / divisor(b)),
  '%': (a, b) => Math.trunc(asNumber(a)) % Math.trunc(divisor(b)),
  '//': (a, b) => (isTruthy(a) ? a : b),
  '==': (a, b) => compare(a, b) === 0,
  '!=': (a, b) => compare(a, b) !== 0,
  '<': (a, b) => compare(a, b) < 0,
  '<=': (a, b) => compare(a, b) <= 0,
  '>': (a, b) => compare(a, b) > 0,
  '>=': (a, b) => compare(a, b) >= 0,
};
