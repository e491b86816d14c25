import { readSchemaDuration } from '../../base/duration.ts';
import { isJsonObject } from '../../base/json.ts';
import { CelError } from '../errors.ts';
import { type CelType, type ObjectField, type ObjectType, dynType } from '../types.ts';
import { sameJson } from '../../base/same-json.ts';
import { offsetMinutesOf, parseDate, parseTimestamp } from '../value/time.ts';
import {
  CelDuration,
  CelList,
  CelMap,
  CelTimestamp,
  CelUint,
  type CelValue,
  type Convert,
  Failure,
  type MapSource,
  type Outcome,
} from '../values.ts';
import { escapeFieldName } from './field-names.ts';

/**
 * Converts a JSON value to a CEL value of a type. Nothing is copied: lists, maps and objects convert their contents on
 * access, so the JSON must not change while the value is in use. Contents that do not match their type are an error
 * when an expression reads them; a value that does not match as a whole throws CelError `runtime`.
 */
export function toCel(value: unknown, type: CelType = dynType): CelValue {
  const converted = toOutcome(value, type);
  if (converted instanceof Failure) throw new CelError('runtime', converted.message);
  return converted;
}

/** Like `toCel`, but a value that does not match is an error only when an expression reads it. */
export function toOutcome(value: unknown, type: CelType): Outcome {
  return converterOf(type)(value);
}

function wrong(expected: string, value: unknown): Failure {
  return new Failure(
    `invalid data, expected ${expected}, got ${value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value}`,
  );
}

const listConverters = new WeakMap<CelType, Convert>();

const scalarConverters: Readonly<Partial<Record<CelType['kind'], Convert>>> = {
  int: (value) =>
    typeof value === 'number' && Number.isSafeInteger(value)
      ? BigInt(value)
      : typeof value === 'bigint'
        ? value
        : orNull(value, 'int'),
  uint: (value) =>
    typeof value === 'number' && Number.isInteger(value) && value >= 0
      ? new CelUint(BigInt(value))
      : orNull(value, 'uint'),
  double: (value) =>
    typeof value === 'number' ? value : typeof value === 'bigint' ? Number(value) : orNull(value, 'float'),
  bool: (value) => (typeof value === 'boolean' ? value : orNull(value, 'bool')),
  string: (value) => (typeof value === 'string' ? value : orNull(value, 'string')),
  bytes: (value) =>
    typeof value === 'string' ? new Uint8Array(Buffer.from(value, 'base64')) : orNull(value, 'base64'),
  timestamp: (value) =>
    scalar(
      value,
      (text) => parseTimestamp(text) ?? parseDate(text),
      (nanos, text) => new CelTimestamp(nanos, offsetMinutesOf(text)),
      'date-time',
    ),
  duration: (value) => scalar(value, readSchemaDuration, (nanos) => new CelDuration(nanos), 'duration'),
};

function converterOf(type: CelType): Convert {
  if (type.kind === 'list' || type.kind === 'map' || type.kind === 'object') return cachedConverter(type);
  return type.kind === 'nullable' ? converterOf(type.of) : (scalarConverters[type.kind] ?? dynToCel);
}

function orNull(value: unknown, expected: string): Outcome {
  return value === null ? null : wrong(expected, value);
}

function scalar(
  value: unknown,
  parse: (text: string) => bigint | undefined,
  wrap: (nanos: bigint, text: string) => CelValue,
  format: string,
): Outcome {
  if (typeof value !== 'string') return orNull(value, format);
  const nanos = parse(value);
  return nanos === undefined ? new Failure(`Invalid ${format} formatted string ${value}`) : wrap(nanos, value);
}

function cachedConverter(type: CelType): Convert {
  const known = listConverters.get(type);
  if (known !== undefined) return known;
  const made = containerConverter(type);
  listConverters.set(type, made);
  return made;
}

function containerConverter(type: CelType): Convert {
  if (type.kind === 'list') {
    const element = lazily(type.element);
    return (value) => (Array.isArray(value) ? new CelList(value, element(), type.identity) : orNull(value, 'an array'));
  }
  if (type.kind === 'map') {
    const entry = lazily(type.value);
    return (value) => (isJsonObject(value) ? new CelMap(new JsonMap(value, entry())) : orNull(value, 'a map'));
  }
  if (type.kind !== 'object' || type.fields === undefined) return dynToCel;
  return (value) => (isJsonObject(value) ? new CelMap(new JsonObject(value, type)) : orNull(value, 'a map'));
}

function lazily(type: CelType): () => Convert {
  let made: Convert | undefined;
  return () => (made ??= converterOf(type));
}

/**
 * Converts JSON without a schema: whole numbers to int, others to double. Whole numbers beyond 2^53 are bigints in
 * JSON.
 */
export function dynToCel(value: unknown): Outcome {
  switch (typeof value) {
    case 'string':
    case 'boolean':
    case 'bigint':
      return value;
    case 'number':
      return Number.isSafeInteger(value) ? BigInt(value) : value;
    default:
      if (value === null || value === undefined) return null;
      if (Array.isArray(value)) return new CelList(value, dynToCel);
      return isJsonObject(value) ? new CelMap(new JsonMap(value, dynToCel)) : wrong('JSON', value);
  }
}

/** A JSON object whose keys are data, without a schema. */
class JsonMap implements MapSource {
  readonly #raw: Readonly<Record<string, unknown>>;
  readonly #convert: Convert;

  constructor(raw: Readonly<Record<string, unknown>>, convert: Convert) {
    this.#raw = raw;
    this.#convert = convert;
  }

  get size(): number {
    return Object.keys(this.#raw).length;
  }

  get(key: CelValue): Outcome | undefined {
    return typeof key === 'string' ? this.field(key) : undefined;
  }

  field(name: string): Outcome | undefined {
    return Object.hasOwn(this.#raw, name) ? this.#convert(this.#raw[name]) : undefined;
  }

  keys(): readonly CelValue[] {
    return Object.keys(this.#raw);
  }
}

/** A JSON object with a schema. A null property counts as absent; one without a type is not accessible. */
class JsonObject implements MapSource {
  readonly #raw: Readonly<Record<string, unknown>>;
  readonly #fields: ReadonlyMap<string, ObjectField>;
  readonly #untyped: ObjectType['untyped'];

  constructor(raw: Readonly<Record<string, unknown>>, type: ObjectType) {
    this.#raw = raw;
    this.#fields = type.fields ?? new Map();
    this.#untyped = type.untyped;
  }

  get size(): number {
    return Object.keys(this.#raw).length;
  }

  get(key: CelValue): Outcome | undefined {
    return typeof key === 'string' ? this.field(key) : undefined;
  }

  field(name: string): Outcome | undefined {
    const field = this.#fields.get(name) ?? this.#fields.get(escapeFieldName(name) ?? name);
    if (field === undefined) return undefined;
    const property = field.property ?? name;
    const value = Object.hasOwn(this.#raw, property) ? this.#raw[property] : undefined;
    return value === undefined || value === null ? undefined : converterOf(field.type)(value);
  }

  keys(): readonly CelValue[] {
    return [...this.#fields]
      .filter(([name, field]) => Object.hasOwn(this.#raw, field.property ?? name))
      .map(([name]) => name);
  }

  equalUndeclared(other: MapSource): boolean {
    if (!(other instanceof JsonObject)) return true;
    const known = new Set([...this.#fields].map(([name, field]) => field.property ?? name));
    return Object.entries(this.#raw).every(([property, value]) =>
      Object.hasOwn(other.#raw, property)
        ? known.has(property) || sameJson(value, other.#raw[property])
        : this.#untyped?.has(property) !== true,
    );
  }
}
