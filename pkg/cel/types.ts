/**
 * The types of the checker. A type is an immutable plain value; `sameType` compares two of them.
 * `maxSize` is the largest number of code points, bytes or elements of a value. It is used only by the static cost
 * estimate and never affects type equality.
 */
export type CelType =
  | PrimitiveType
  | SizedType
  | ListType
  | MapType
  | ObjectType
  | OptionalType
  | OpaqueType
  | TypeOfType
  | ParameterType
  | NullableType;

export interface PrimitiveType {
  readonly kind: 'dyn' | 'int' | 'uint' | 'double' | 'bool' | 'null' | 'error';
  /** Set for an int-or-string, which is dyn. */
  readonly maxSize?: number;
  /** Set for a dyn that was declared as any. Only messages distinguish the two. */
  readonly isAny?: boolean;
}

/** `timestamp` and `duration` have a size because they are strings in JSON. */
export interface SizedType {
  readonly kind: 'string' | 'bytes' | 'timestamp' | 'duration';
  readonly maxSize?: number;
}

export interface ListType {
  readonly kind: 'list';
  readonly element: CelType;
  readonly maxSize?: number;
  /**
   * For values from JSON: a set, or a list whose items are identified by these properties. Does not affect type
   * equality.
   */
  readonly identity?: ({ readonly kind: 'set' } | { readonly kind: 'map'; readonly keys: readonly string[] }) & {
    /** The rules of 1.37: a list with duplicates is never equal, and set operations need scalar items. */
    readonly isStrict?: boolean;
  };
}

export interface MapType {
  readonly kind: 'map';
  readonly key: CelType;
  readonly value: CelType;
  readonly maxSize?: number;
}

/** A message type with named fields. Two object types are equal when their names are. */
export interface ObjectType {
  readonly kind: 'object';
  readonly name: string;
  /** Keyed by the name in expressions (already escaped). With `undefined`, every field is accepted as dyn. */
  readonly fields: ReadonlyMap<string, ObjectField> | undefined;
  /** The properties that a schema declares without a type. Only equality sees them. */
  readonly untyped?: ReadonlySet<string>;
}

export interface ObjectField {
  readonly type: CelType;
  /** The name of the JSON property when it differs from the escaped name. */
  readonly property?: string;
}

export interface OptionalType {
  readonly kind: 'optional';
  readonly value: CelType;
}

/** A library type whose values expressions cannot inspect, such as kubernetes.Quantity. */
export interface OpaqueType {
  readonly kind: 'opaque';
  readonly name: string;
}

export interface TypeOfType {
  readonly kind: 'type';
  readonly of: CelType;
}

/** A type variable: `A` in the declaration of an overload, or a new one made during checking. */
export interface ParameterType {
  readonly kind: 'parameter';
  readonly name: string;
}

/** A primitive that may also be null. */
export interface NullableType {
  readonly kind: 'nullable';
  readonly of: CelType;
}

export const dynType: PrimitiveType = { kind: 'dyn' };
export const anyType: PrimitiveType = { kind: 'dyn', isAny: true };
export const intType: PrimitiveType = { kind: 'int' };
export const uintType: PrimitiveType = { kind: 'uint' };
export const doubleType: PrimitiveType = { kind: 'double' };
export const boolType: PrimitiveType = { kind: 'bool' };
export const nullType: PrimitiveType = { kind: 'null' };
export const errorType: PrimitiveType = { kind: 'error' };
export const stringType: SizedType = { kind: 'string' };
export const bytesType: SizedType = { kind: 'bytes' };
export const timestampType: SizedType = { kind: 'timestamp' };
export const durationType: SizedType = { kind: 'duration' };

export function stringOf(maxSize: number): SizedType {
  return { kind: 'string', maxSize };
}

export function listOf(element: CelType, maxSize?: number): ListType {
  return maxSize === undefined ? { kind: 'list', element } : { kind: 'list', element, maxSize };
}

export function mapOf(key: CelType, value: CelType, maxSize?: number): MapType {
  return maxSize === undefined ? { kind: 'map', key, value } : { kind: 'map', key, value, maxSize };
}

export function optionalOf(value: CelType): OptionalType {
  return { kind: 'optional', value };
}

export function opaqueType(name: string): OpaqueType {
  return { kind: 'opaque', name };
}

export function typeOf(of: CelType): TypeOfType {
  return { kind: 'type', of };
}

export function parameterType(name: string): ParameterType {
  return { kind: 'parameter', name };
}

export function objectType(
  name: string,
  fields: Readonly<Record<string, CelType>> | ReadonlyMap<string, ObjectField>,
): ObjectType {
  if (fields instanceof Map) return { kind: 'object', name, fields };
  return {
    kind: 'object',
    name,
    fields: new Map(
      Object.entries(fields as Readonly<Record<string, CelType>>).map(([field, type]) => [field, { type }]),
    ),
  };
}

/** Returns the name of a type in messages of the checker: `list(int)`, `map(string, dyn)`, `kubernetes.Quantity`. */
export function formatType(type: CelType): string {
  switch (type.kind) {
    case 'dyn':
      return type.isAny === true ? 'any' : 'dyn';
    case 'list':
      return `list(${formatType(type.element)})`;
    case 'map':
      return `map(${formatType(type.key)}, ${formatType(type.value)})`;
    case 'optional':
      return `optional_type(${formatType(type.value)})`;
    case 'object':
    case 'opaque':
    case 'parameter':
      return type.name;
    case 'type':
      return `type(${formatType(type.of)})`;
    case 'nullable':
      return `wrapper(${formatType(type.of)})`;
    case 'error':
      return '!error!';
    default:
      return type.kind;
  }
}

/** Returns the name of a type as `type()` and messages of the API show it: `null_type`, `google.protobuf.Timestamp`. */
export function typeName(type: CelType): string {
  switch (type.kind) {
    case 'null':
      return 'null_type';
    case 'timestamp':
      return 'google.protobuf.Timestamp';
    case 'duration':
      return 'google.protobuf.Duration';
    case 'optional':
      return `optional_type(${typeName(type.value)})`;
    case 'list':
      return `list(${typeName(type.element)})`;
    case 'map':
      return `map(${typeName(type.key)}, ${typeName(type.value)})`;
    case 'type':
      return `type(${typeName(type.of)})`;
    default:
      return formatType(type);
  }
}

/** Compares two types without their sizes. */
export function sameType(left: CelType, right: CelType): boolean {
  if (left === right) return true;
  switch (left.kind) {
    case 'list':
      return right.kind === 'list' && sameType(left.element, right.element);
    case 'map':
      return right.kind === 'map' && sameType(left.key, right.key) && sameType(left.value, right.value);
    case 'optional':
      return right.kind === 'optional' && sameType(left.value, right.value);
    case 'object':
    case 'opaque':
    case 'parameter':
      return right.kind === left.kind && right.name === left.name;
    case 'type':
    case 'nullable':
      return right.kind === left.kind && sameType(left.of, right.of);
    default:
      return left.kind === right.kind;
  }
}
