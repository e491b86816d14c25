/** Shapes of custom kinds for server-side apply: see ../apply/schema.ts. */
import type { JsonValue } from '../../base/json.ts';
import { anyShape, shapeOfType, type ListShape, type MapShape, type ScalarShape, type Shape } from '../apply/schema.ts';
import { elementSchema, type StructuralSchema } from './schema.ts';

const stringShape: Shape = { scalar: 'string' };
const metaShape = (): Shape => shapeOfType('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta');
const scalars: Readonly<Record<string, ScalarShape>> = {
  string: 'string',
  integer: 'number',
  number: 'number',
  boolean: 'boolean',
};

const shapes = new WeakMap<StructuralSchema, Shape>();

/** Returns the shape of a whole resource, which has apiVersion, kind and metadata whatever its schema says. */
export function resourceShape(schema: StructuralSchema): Shape {
  return shapeOf({ ...schema, embeddedResource: true });
}

export function shapeOf(schema: StructuralSchema): Shape {
  const known = shapes.get(schema);
  if (known !== undefined) return known;
  const shape = makeShape(schema);
  shapes.set(schema, shape);
  return shape;
}

function makeShape(schema: StructuralSchema): Shape {
  if (schema.intOrString) return { scalar: 'any' };
  switch (schema.type) {
    case 'object':
      return { map: mapShape(schema) };
    case 'array':
      return { list: listShape(schema) };
    case '':
      return anyShape;
    default:
      return { scalar: scalars[schema.type] ?? 'any' };
  }
}

function mapShape(schema: StructuralSchema): MapShape {
  const element = elementSchema(schema);
  // Fields without a schema are kept when one of these keywords is set.
  const open = element === undefined && (schema.preserveUnknownFields || schema.additionalProperties === true);
  return {
    atomic: schema.mapType === 'atomic',
    field: (name) => {
      if (schema.embeddedResource && (name === 'apiVersion' || name === 'kind')) return stringShape;
      if (schema.embeddedResource && name === 'metadata') return metaShape();
      const own = schema.properties.get(name);
      return own === undefined ? undefined : shapeOf(own);
    },
    get element() {
      return element === undefined ? (open ? dynamicShape : undefined) : shapeOf(element);
    },
  };
}

/** The shape of fields without a schema: each field of a map is owned separately, a list as a whole. */
const dynamicShape: Shape = {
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

function listShape(schema: StructuralSchema): ListShape {
  const { items, listType, mapKeys } = schema;
  const keys = listType === 'map' ? mapKeys : [];
  return {
    atomic: listType !== 'set' && listType !== 'map',
    keys: [...keys]
      .sort()
      .map((name) => ({ name, default: items?.properties.get(name)?.default as JsonValue | undefined })),
    item: () => (items === undefined ? anyShape : shapeOf(items)),
  };
}
