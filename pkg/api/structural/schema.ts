/**
 * A structural schema: the fields and types of a CRD's openAPIV3Schema, in the form that this package shares. Keywords
 * that are not set are undefined, false or '', never null.
 *
 *   structuralOf({type: 'object', properties: {spec: {type: 'object'}}})
 *     -> {type: 'object', properties: Map {spec -> ...}, ...}
 */
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty, textsOf } from '../../base/json.ts';

export interface StructuralSchema {
  /** '' when the schema has no type. */
  readonly type: string;
  readonly nullable: boolean;
  /** Undefined when there is no default. */
  readonly default: JsonValue | undefined;
  readonly properties: ReadonlyMap<string, StructuralSchema>;
  readonly items: StructuralSchema | undefined;
  /** Undefined when the keyword is not set. */
  readonly additionalProperties: StructuralSchema | boolean | undefined;
  readonly preserveUnknownFields: boolean;
  readonly embeddedResource: boolean;
  /** atomic, set or map; '' when not set. */
  readonly listType: string;
  readonly mapKeys: readonly string[];
  /** atomic or granular; '' when not set. */
  readonly mapType: string;
  /** The JSONSchemaProps that this was read from, which has the keywords of value validation. */
  readonly source: JsonObject;
}

export function structuralOf(source: JsonObject): StructuralSchema {
  return {
    type: textOrEmpty(source['type']),
    nullable: source['nullable'] === true,
    default: source['default'] ?? undefined,
    properties: new Map(membersOf(source['properties']).map(([name, schema]) => [name, structuralOf(schema)])),
    items: isJsonObject(source['items']) ? structuralOf(source['items']) : undefined,
    additionalProperties: additionalOf(source['additionalProperties']),
    preserveUnknownFields: source['x-kubernetes-preserve-unknown-fields'] === true,
    embeddedResource: source['x-kubernetes-embedded-resource'] === true,
    listType: textOrEmpty(source['x-kubernetes-list-type']),
    mapKeys: textsOf(source['x-kubernetes-list-map-keys']),
    mapType: textOrEmpty(source['x-kubernetes-map-type']),
    source,
  };
}

function additionalOf(value: JsonValue | undefined): StructuralSchema | boolean | undefined {
  if (typeof value === 'boolean') return value;
  return isJsonObject(value) ? structuralOf(value) : undefined;
}

/** Returns the schema of fields that are not declared in `properties`. */
export function elementSchema(schema: StructuralSchema): StructuralSchema | undefined {
  return typeof schema.additionalProperties === 'object' ? schema.additionalProperties : undefined;
}

/** Returns the named schemas of a JSONSchemaProps map, sorted by name. A name may be __proto__. */
export function membersOf(value: JsonValue | undefined): readonly (readonly [string, JsonObject])[] {
  if (!isJsonObject(value)) return [];
  return Object.entries(value)
    .filter((entry): entry is [string, JsonObject] => isJsonObject(entry[1]))
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

/** Reports whether `found` is true for the schema or one below it. */
export function anySchema(schema: StructuralSchema, found: (schema: StructuralSchema) => boolean): boolean {
  if (found(schema)) return true;
  const element = elementSchema(schema);
  if (schema.items !== undefined && anySchema(schema.items, found)) return true;
  if (element !== undefined && anySchema(element, found)) return true;
  for (const property of schema.properties.values()) if (anySchema(property, found)) return true;
  return false;
}
