/**
 * OpenAPI documents of custom kinds: their operations, which follow the rules of every kind, and their schemas, which
 * are those of their definitions with apiVersion, kind and metadata. OpenAPI v2 has no null, alternatives or defaults,
 * so those keywords are left out there.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import type { Dialect } from './definitions.ts';
import { operationsOfKind, requiredTypeName, type Operation } from './operations.ts';

export type CustomDefinition = (dialect: Dialect, onReference: (type: string) => void) => JsonObject;
export type CustomDefinitions = ReadonlyMap<string, CustomDefinition>;

export interface CustomKindRow {
  readonly row: KindRow;
  readonly listKind: string;
  /** The schema of the definition, as JSONSchemaProps. */
  readonly schema: JsonObject;
}

const metaPrefix = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const produced = ['application/json', 'application/yaml'];
const patches = ['application/json-patch+json', 'application/merge-patch+json', 'application/apply-patch+yaml'];

/** Returns the name of a custom type, such as com.example.v1.Thing. */
export function customTypeName(group: string, version: string, kind: string): string {
  return [...group.split('.').reverse(), version, kind].join('.');
}

export function customOperations({ row, listKind }: CustomKindRow): readonly Operation[] {
  const name = (group: string, version: string, kind: string): string => {
    if (group !== row.group) return requiredTypeName(group, version, kind);
    return customTypeName(group, version, kind === `${row.kind}List` ? listKind : kind);
  };
  return operationsOfKind(row, name)
    .filter(({ action }) => action !== 'watch' && action !== 'watchlist')
    .map((operation) => ({
      ...operation,
      produces: operation.produces.length === 0 ? [] : produced,
      consumes: operation.method === 'patch' ? patches : operation.method === 'get' ? operation.consumes : produced,
    }));
}

export function customDefinitions({ row, listKind, schema }: CustomKindRow): CustomDefinitions {
  const { group, version, kind } = row;
  return new Map<string, CustomDefinition>([
    [customTypeName(group, version, kind), (dialect, onReference) => objectSchema(row, schema, dialect, onReference)],
    [
      customTypeName(group, version, listKind),
      (dialect, onReference) => listSchema(row, listKind, dialect, onReference),
    ],
  ]);
}

const texts = {
  apiVersion: 'APIVersion defines the schema that this object follows.',
  kind: 'The kind of this object.',
  metadata: "Standard object's metadata: its name, labels, owners.",
  listMetadata: 'Standard list metadata: the continue token and the resourceVersion of the list.',
  items: 'The objects of the list.',
};

function reference(type: string, dialect: Dialect, onReference: (type: string) => void): JsonObject {
  onReference(type);
  return { $ref: dialect === 'v2' ? `#/definitions/${type}` : `#/components/schemas/${type}` };
}

function described(schema: JsonObject, description: string, dialect: Dialect): JsonObject {
  return dialect === 'v2' ? { description, ...schema } : { description, allOf: [schema] };
}

/**
 * Returns the schema of a custom object. A kind without a schema, and in v2 one that keeps unknown fields, lists no
 * fields: clients of v2 reject fields that are not listed.
 */
function objectSchema(
  row: KindRow,
  schema: JsonObject,
  dialect: Dialect,
  onReference: (type: string) => void,
): JsonObject {
  const identity = { 'x-kubernetes-group-version-kind': [{ group: row.group, kind: row.kind, version: row.version }] };
  const isOpen =
    Object.keys(schema).length === 0 || (dialect === 'v2' && schema['x-kubernetes-preserve-unknown-fields'] === true);
  if (isOpen) return { type: 'object', ...identity };
  const own = dialect === 'v2' ? toV2Schema(schema) : schema;
  const head: JsonObject = {
    apiVersion: { description: texts.apiVersion, type: 'string' },
    kind: { description: texts.kind, type: 'string' },
    metadata: described(reference(`${metaPrefix}.ObjectMeta`, dialect, onReference), texts.metadata, dialect),
  };
  const properties = isJsonObject(own['properties']) ? own['properties'] : {};
  return { ...own, type: 'object', properties: { ...properties, ...head }, ...identity };
}

function listSchema(row: KindRow, listKind: string, dialect: Dialect, onReference: (type: string) => void): JsonObject {
  return {
    description: `A list of ${row.kind} objects.`,
    type: 'object',
    required: ['items'],
    properties: {
      apiVersion: { description: texts.apiVersion, type: 'string' },
      items: {
        description: texts.items,
        type: 'array',
        items: reference(customTypeName(row.group, row.version, row.kind), dialect, onReference),
      },
      kind: { description: texts.kind, type: 'string' },
      metadata: described(reference(`${metaPrefix}.ListMeta`, dialect, onReference), texts.listMetadata, dialect),
    },
    'x-kubernetes-group-version-kind': [{ group: row.group, kind: listKind, version: row.version }],
  };
}

const notInV2: ReadonlySet<string> = new Set([
  'allOf',
  'anyOf',
  'oneOf',
  'not',
  'nullable',
  'default',
  'example',
  'externalDocs',
  '$schema',
]);

/** Converts a schema to OpenAPI v2. A value that may be null, or that may have one of two types, has no type there. */
function toV2Schema(schema: JsonObject): JsonObject {
  if (schema['nullable'] === true)
    return pickKeys(schema, (key) => key === 'description' || key.startsWith('x-kubernetes-'));
  if (schema['x-kubernetes-int-or-string'] === true)
    return pickKeys(schema, (key) => key === 'description' || key === 'x-kubernetes-int-or-string');
  if (schema['x-kubernetes-preserve-unknown-fields'] === true && schema['type'] === undefined)
    return pickKeys(schema, (key) => key === 'description' || key.startsWith('x-kubernetes-'));
  const entries = Object.entries(schema)
    .filter(([key, value]) => !notInV2.has(key) && !(key === 'additionalProperties' && typeof value === 'boolean'))
    .map(([key, value]): readonly [string, JsonValue | undefined] => {
      if (key === 'properties' && isJsonObject(value))
        return [
          key,
          Object.fromEntries(
            Object.entries(value).map(([name, one]) => [name, isJsonObject(one) ? toV2Schema(one) : one]),
          ),
        ];
      if ((key === 'items' || key === 'additionalProperties') && isJsonObject(value)) return [key, toV2Schema(value)];
      if (key === 'required' && Array.isArray(value))
        return [key, (value as readonly JsonValue[]).filter((name) => !mayBeNull(schema, String(name as string)))];
      return [key, value];
    });
  return Object.fromEntries(entries);
}

function mayBeNull(schema: JsonObject, name: string): boolean {
  const properties = schema['properties'];
  const property = isJsonObject(properties) && Object.hasOwn(properties, name) ? properties[name] : undefined;
  return isJsonObject(property) && property['nullable'] === true;
}

function pickKeys(schema: JsonObject, wanted: (key: string) => boolean): JsonObject {
  return Object.fromEntries(Object.entries(schema).filter(([key]) => wanted(key)));
}
