import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { spend } from '../../base/work.ts';
import { type CelType, type ObjectField, boolType, doubleType, intType, objectType } from '../types.ts';
import { escapeFieldName } from './field-names.ts';
import type { CelSchema } from './cel-schema.ts';

/** The largest request that size estimates assume, in bytes. */
export const requestSizeMax = 3 * 1024 * 1024;

/** The CEL type of a schema, and the smallest size of a value in JSON, in bytes. */
export interface SchemaType {
  readonly type: CelType;
  readonly minSerializedSize: number;
}

const durationSizeMax = 32;
const dateTimeSizeMax = 32;
const dateSize = 12;
const nameLengthMax = 253;

/**
 * Returns the type that a validation rule sees; undefined when rules cannot access the value: it has no type, or is an
 * array or map of such values. Fields that the schema does not declare, preserved or not, are not accessible.
 * `typeName` names the outermost object type in messages.
 */
export function schemaTypeOf(
  schema: CelSchema,
  isResourceRoot: boolean,
  typeName: string,
  version: KubernetesVersion,
): SchemaType | undefined {
  if (schema['x-kubernetes-int-or-string'] === true) {
    const maxSize = schema.maxLength === undefined ? requestSizeMax - 2 : atLeastZero(schema.maxLength) * 4;
    return { type: { kind: 'dyn', maxSize }, minSerializedSize: 1 };
  }
  const known = isResourceRoot ? withMeta(schema, version) : schema;
  switch (known.type) {
    case 'array':
      return arrayType(known, typeName, version);
    case 'object':
      return objectSchemaType(known, typeName, version);
    case 'string':
      return stringSchemaType(known);
    case 'boolean':
      return { type: boolType, minSerializedSize: 4 };
    case 'number':
      return { type: doubleType, minSerializedSize: 1 };
    case 'integer':
      return { type: intType, minSerializedSize: 1 };
    default:
      return undefined;
  }
}

/** Returns only the type of schemaTypeOf. */
export function celTypeOfSchema(
  schema: CelSchema,
  version: KubernetesVersion,
  isResourceRoot = false,
  typeName = 'object',
): CelType | undefined {
  return schemaTypeOf(schema, isResourceRoot, typeName, version)?.type;
}

/**
 * Returns how many values of at least this size fit into a request, which limits how often a rule below an unbounded
 * list or map runs.
 */
export function cardinalityMax(minSerializedSize: number): number {
  return Math.floor(requestSizeMax / (minSerializedSize + 1));
}

function atLeastZero(value: number | bigint): number {
  return Math.max(0, Number(value));
}

const stringSchema: CelSchema = { type: 'string' };

/** Adds kind, apiVersion, metadata.name and metadata.generateName, which every resource has, to a schema without them. */
function withMeta(schema: CelSchema, version: KubernetesVersion): CelSchema {
  const { kind, apiVersion, metadata: own } = schema.properties ?? {};
  const names = [kind, apiVersion, own?.properties?.['name'], own?.properties?.['generateName']];
  if (own?.type === 'object' && names.every((one) => one?.type === 'string')) return schema;
  const limited = (field: string, max: number): CelSchema =>
    isAtLeast(version, '1.37')
      ? { type: 'string', maxLength: Math.min(Number(own?.properties?.[field]?.maxLength ?? max), max) }
      : stringSchema;
  // A generated name is at least one character longer than its prefix.
  const properties = { name: limited('name', nameLengthMax), generateName: limited('generateName', nameLengthMax - 1) };
  const metadata: CelSchema = { type: 'object', properties };
  return {
    ...schema,
    type: 'object',
    properties: { ...schema.properties, kind: stringSchema, apiVersion: stringSchema, metadata },
  };
}

function isEmbedded(schema: CelSchema): boolean {
  return schema['x-kubernetes-embedded-resource'] === true;
}

function arrayType(schema: CelSchema, typeName: string, version: KubernetesVersion): SchemaType | undefined {
  const { items } = schema;
  if (items === undefined || Array.isArray(items)) return undefined;
  const element = schemaTypeOf(items as CelSchema, isEmbedded(items as CelSchema), `${typeName}.@idx`, version);
  if (element === undefined) return undefined;
  const maxSize =
    schema.maxItems === undefined
      ? Math.floor((requestSizeMax - 2) / (element.minSerializedSize + 1))
      : atLeastZero(schema.maxItems);
  const listType = schema['x-kubernetes-list-type'];
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  const base = { kind: 'list', element: element.type, maxSize } as const;
  const rules = isAtLeast(version, '1.37') ? { isStrict: true } : {};
  if (listType === 'set') return { type: { ...base, identity: { kind: 'set', ...rules } }, minSerializedSize: 2 };
  if (listType !== 'map') return { type: base, minSerializedSize: 2 };
  return {
    type: { ...base, identity: { kind: 'map', keys: keys.map((key) => escapeFieldName(key) ?? key), ...rules } },
    minSerializedSize: 2,
  };
}

function objectSchemaType(schema: CelSchema, typeName: string, version: KubernetesVersion): SchemaType | undefined {
  const additional = schema.additionalProperties;
  if (typeof additional === 'object') {
    const value = schemaTypeOf(additional, isEmbedded(additional), `${typeName}.@elem`, version);
    if (value === undefined) return undefined;
    const maxSize =
      schema.maxProperties === undefined
        ? Math.floor((requestSizeMax - 2) / (value.minSerializedSize + 6))
        : atLeastZero(schema.maxProperties);
    return { type: { kind: 'map', key: { kind: 'string' }, value: value.type, maxSize }, minSerializedSize: 2 };
  }
  const fields = new Map<string, ObjectField>();
  const untyped = new Set<string>();
  const required = new Set(schema.required);
  let minSerializedSize = 2;
  for (const [property, propertySchema] of Object.entries(schema.properties ?? {})) {
    // Each level that has rules builds the types of all levels below it again.
    spend(4);
    const name = escapeFieldName(property);
    const field = schemaTypeOf(propertySchema, isEmbedded(propertySchema), `${typeName}.${name ?? property}`, version);
    if (field === undefined) {
      untyped.add(property);
      continue;
    }
    if (name !== undefined) fields.set(name, name === property ? { type: field.type } : { type: field.type, property });
    if (required.has(property) && propertySchema.default === undefined) {
      minSerializedSize += property.length + field.minSerializedSize + 4;
    }
  }
  return { type: { ...objectType(typeName, fields), ...(untyped.size > 0 && { untyped }) }, minSerializedSize };
}

function stringSchemaType(schema: CelSchema): SchemaType {
  switch (schema.format) {
    case 'byte':
      return {
        type: {
          kind: 'bytes',
          maxSize: schema.maxLength === undefined ? requestSizeMax - 2 : atLeastZero(schema.maxLength),
        },
        minSerializedSize: 2,
      };
    case 'duration':
      return { type: { kind: 'duration', maxSize: durationSizeMax }, minSerializedSize: 3 };
    case 'date':
      return { type: { kind: 'timestamp', maxSize: dateSize }, minSerializedSize: dateSize };
    case 'date-time':
      return { type: { kind: 'timestamp', maxSize: dateTimeSizeMax }, minSerializedSize: 21 };
    default:
      return { type: { kind: 'string', maxSize: stringSizeMax(schema) }, minSerializedSize: 2 };
  }
}

/** Returns the largest size in bytes. maxLength counts code points, which take up to four bytes each. */
function stringSizeMax(schema: CelSchema): number {
  if (schema.maxLength !== undefined) return atLeastZero(schema.maxLength) * 4;
  const values = schema.enum ?? [];
  if (values.length === 0) return requestSizeMax - 2;
  return Math.max(0, ...values.map((value) => (typeof value === 'string' ? Buffer.byteLength(value) : 0)));
}
