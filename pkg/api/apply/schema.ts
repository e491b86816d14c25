/**
 * Types as merging and field tracking see them: a scalar, a list or a map, and whether a list or map is owned as a
 * whole.
 * Built lazily from the schema tables, one shape per type. A type without a schema (raw JSON) may be any of the three,
 * each owned as a whole.
 */
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { rowIn } from '../../generated/versioned-schema.ts';
import { type JsonValue, isJsonObject } from '../../base/json.ts';
import { types } from '../../generated/schema.ts';
import type { FieldRow, JsonForm } from '../../generated/schema-types.ts';
import { isAtomicListType, type JsonFieldPlan, type Scalar, jsonPlanOf } from '../decode/json-plan.ts';

export type ScalarShape = 'string' | 'number' | 'boolean' | 'any';

export interface ListShape {
  /** The list is owned as a whole. */
  readonly atomic: boolean;
  /** Sorted by name. A list that is not atomic and has no keys is a set. */
  readonly keys: readonly { readonly name: string; readonly default: JsonValue | undefined }[];
  readonly item: () => Shape;
}

export interface MapShape {
  readonly atomic: boolean;
  /** Set for the maps of custom kinds that declare no field. */
  readonly isFreeForm?: boolean;
  /** Returns the shape of a declared field; undefined for any other name. */
  readonly field: (name: string) => Shape | undefined;
  /** The shape of all other fields; undefined when no others are allowed. */
  readonly element: Shape | undefined;
}

export interface Shape {
  readonly scalar?: ScalarShape;
  readonly list?: ListShape;
  readonly map?: MapShape;
}

export const anyShape: Shape = {
  scalar: 'any',
  list: { atomic: true, keys: [], item: () => anyShape },
  map: {
    atomic: true,
    field: () => undefined,
    get element(): Shape {
      return anyShape;
    },
  },
};

/** The shape of fields without a schema: each field of a map is owned separately, a list as a whole. */
export const dynamicShape: Shape = {
  scalar: 'any',
  list: { atomic: true, keys: [], item: () => dynamicShape },
  map: {
    atomic: false,
    field: () => undefined,
    get element(): Shape {
      return dynamicShape;
    },
  },
};

const scalarShapes: Readonly<Record<Scalar, Shape>> = {
  string: { scalar: 'string' },
  bytes: { scalar: 'string' },
  bool: { scalar: 'boolean' },
  int32: { scalar: 'number' },
  int64: { scalar: 'number' },
  double: { scalar: 'number' },
};

/** By Kubernetes version and type name. */
const shapes = new Map<string, Shape>();

/** Returns the shape of a built-in type. Throws on a type that the tables do not have, which is a bug of the caller. */
export function shapeOfType(typeName: string, version: KubernetesVersion): Shape {
  const key = `${version} ${typeName}`;
  const known = shapes.get(key);
  if (known !== undefined) return known;
  const plan = jsonPlanOf(typeName);
  const atomic = types[typeName]?.mapType === 'atomic';
  const members = new Map<string, Shape>();
  const field = (name: string): Shape | undefined => {
    const made = members.get(name);
    if (made !== undefined) return made;
    const declared = plan.byName.get(name);
    const row = rowIn(declared?.row, version);
    const shape =
      declared === undefined || row === undefined
        ? plan.typeMeta && (name === 'kind' || name === 'apiVersion')
          ? scalarShapes.string
          : undefined
        : shapeOfField({ ...declared, row }, version);
    if (shape !== undefined) members.set(name, shape);
    return shape;
  };
  // In OpenAPI, an object without properties allows any.
  const element = plan.byName.size === 0 ? dynamicShape : undefined;
  const shape: Shape = plan.form === undefined ? { map: { atomic, field, element } } : shapeOfForm(plan.form);
  shapes.set(key, shape);
  return shape;
}

function shapeOfForm(form: JsonForm): Shape {
  switch (form) {
    case 'date-time':
    case 'date-time-micro':
      // Only decoding checks the type of a string that has a format.
      return { scalar: 'any' };
    case 'duration':
      return scalarShapes.string;
    case 'array':
      return { list: { atomic: true, keys: [], item: () => scalarShapes.string } };
    case 'object':
      return { map: anyShape.map as MapShape };
    case 'quantity':
    case 'int-or-string':
    case 'any':
    case 'schema-or-array':
    case 'schema-or-bool':
    case 'schema-or-string-array':
      return anyShape;
  }
}

function shapeOfItem(field: JsonFieldPlan, version: KubernetesVersion): Shape {
  return field.scalar === undefined ? shapeOfType(field.row.type, version) : scalarShapes[field.scalar];
}

function shapeOfField(field: JsonFieldPlan, version: KubernetesVersion): Shape {
  const { row } = field;
  switch (field.shape) {
    case 'list':
      return { list: listShape(row, () => shapeOfItem(field, version)) };
    case 'map':
      return {
        map: { atomic: row.mapType === 'atomic', field: () => undefined, element: shapeOfItem(field, version) },
      };
    case 'single': {
      const shape = shapeOfItem(field, version);
      // A field's marker overrides that of its type, in both directions.
      if (row.mapType === undefined || shape.map === undefined) return shape;
      return { map: { ...shape.map, atomic: row.mapType === 'atomic' } };
    }
  }
}

/** In upstream's OpenAPI document, a field that JSON never omits has its zero value as its default. */
function keyDefault(field: JsonFieldPlan | undefined): JsonValue | undefined {
  if (field === undefined) return undefined;
  const { row, scalar } = field;
  if (row.default !== undefined || row.omit !== 'never' || row.pointer === true) return row.default;
  return scalar === 'string' ? '' : 0;
}

function listShape(row: FieldRow, item: () => Shape): ListShape {
  const keys = row.listType === 'map' ? (row.mapKeys ?? []) : [];
  const itemFields = keys.length === 0 ? undefined : jsonPlanOf(row.type).byName;
  return {
    atomic: isAtomicListType(row),
    keys: [...keys].sort().map((name) => ({ name, default: keyDefault(itemFields?.get(name)) })),
    item,
  };
}

/** Narrows the shape of a type that allows several forms to the form of the value. */
export function shapeFor(shape: Shape, value: JsonValue | undefined): Shape {
  if (value === undefined || value === null) return shape;
  if (Array.isArray(value)) return shape.list === undefined ? shape : { list: shape.list };
  if (isJsonObject(value)) return shape.map === undefined ? shape : { map: shape.map };
  return shape.scalar === undefined ? shape : { scalar: shape.scalar };
}

export function sameShape(a: Shape, b: Shape): boolean {
  return a.scalar === b.scalar && a.list === b.list && a.map === b.map;
}

/** Returns the shape of a declared field, else that of the map's elements. */
export function memberShape(map: MapShape, name: string): Shape {
  return map.field(name) ?? map.element ?? anyShape;
}
