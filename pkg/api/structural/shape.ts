/** Shapes of custom kinds for server-side apply: see ../apply/schema.ts. */
import type { JsonValue } from '../../base/json.ts';
import { oldestKubernetesVersion } from '../../base/kubernetes-version.ts';
import { anyShape, dynamicShape, shapeOfType } from '../apply/schema.ts';
import type { ListShape, MapShape, ScalarShape, Shape } from '../apply/schema.ts';
import { elementSchema, type StructuralSchema } from './schema.ts';

const stringShape: Shape = { scalar: 'string' };
/** ObjectMeta is the same in all supported versions. */
const metaShape = (): Shape => shapeOfType('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta', oldestKubernetesVersion);
const scalars: Readonly<Record<string, ScalarShape>> = {
  integer: 'number',
  number: 'number',
  boolean: 'boolean',
};

const shapes = new WeakMap<StructuralSchema, Shape>();

/** Returns the shape of a whole resource, which has apiVersion, kind and metadata whatever its schema says. */
export function resourceShape(schema: StructuralSchema): Shape {
  return shapeOf({ ...schema, embeddedResource: true }, false);
}

/** `isPreserved` says that an enclosing schema preserves unknown fields, which upstream's shapes inherit. */
function shapeOf(schema: StructuralSchema, isPreserved: boolean): Shape {
  const known = shapes.get(schema);
  if (known !== undefined) return known;
  const shape = makeShape(schema, isPreserved || schema.preserveUnknownFields);
  shapes.set(schema, shape);
  return shape;
}

function makeShape(schema: StructuralSchema, isPreserved: boolean): Shape {
  switch (schema.type) {
    case 'object':
      return { map: mapShape(schema, isPreserved) };
    case 'array':
      return { list: listShape(schema, isPreserved) };
    case '':
      return { scalar: 'any', list: listShape(schema, isPreserved), map: mapShape(schema, isPreserved) };
    case 'string':
      // Only validation checks the type of a string that has a format.
      return { scalar: (schema.source['format'] ?? 'byte') === 'byte' ? 'string' : 'any' };
    default:
      return { scalar: scalars[schema.type] ?? 'any' };
  }
}

function mapShape(schema: StructuralSchema, isPreserved: boolean): MapShape {
  const element = elementSchema(schema);
  const isFreeForm = schema.properties.size === 0 && !schema.embeddedResource;
  // An apply may then have fields without a schema, even if they are pruned afterwards.
  const open = schema.additionalProperties === true || isPreserved || isFreeForm;
  return {
    atomic: schema.mapType === 'atomic',
    isFreeForm,
    field: (name) => {
      if (schema.embeddedResource && (name === 'apiVersion' || name === 'kind')) return stringShape;
      if (schema.embeddedResource && name === 'metadata') return metaShape();
      const own = schema.properties.get(name);
      return own === undefined ? undefined : shapeOf(own, isPreserved);
    },
    get element() {
      return element === undefined ? (open ? dynamicShape : undefined) : shapeOf(element, isPreserved);
    },
  };
}

function listShape(schema: StructuralSchema, isPreserved: boolean): ListShape {
  const { items, listType, mapKeys } = schema;
  const keys = listType === 'map' ? mapKeys : [];
  return {
    atomic: listType !== 'set' && listType !== 'map',
    keys: [...keys]
      .sort()
      .map((name) => ({ name, default: items?.properties.get(name)?.default as JsonValue | undefined })),
    item: () => (items === undefined ? anyShape : shapeOf(items, isPreserved)),
  };
}
