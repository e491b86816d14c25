/**
 * Decodes bodies of custom kinds, and formats objects for storage. The metadata have the type of every kind; the rest
 * is pruned by the schema.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { canonicalObject, decodeTyped, type Decoded, type DecodeOptions } from '../decode/decode.ts';
import { DecodeError, type DecodeErrorCode } from '../decode/errors.ts';
import { parsedValue, plainValue, repeatedFields, type ParsedJson } from '../decode/json-text.ts';
import { jsonKind } from '../decode/scalars.ts';
import type { FieldError } from '../behavior.ts';
import { formatFieldError, invalid } from '../field-errors.ts';
import { metadataOf } from '../meta/accessors.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import { dropForbiddenNulls } from './defaulting.ts';
import { pruneObject } from './prune.ts';
import { anySchema, elementSchema, type StructuralSchema } from './schema.ts';
import { mapOfKeys } from '../map-of.ts';
import { sortedKeys } from '../text.ts';
import { spend } from '../../base/work.ts';
import { mapMember } from '../strategy.ts';

const unknownFieldsMax = 1000;
const metaType = 'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta';

/** Invalid metadata, apiVersion or kind of an embedded resource, with the path. */
class EmbeddedProblem extends DecodeError {
  readonly fault: FieldError;
  constructor(code: DecodeErrorCode, problem: FieldError) {
    super(code, formatFieldError(problem));
    this.fault = problem;
  }
}

/** Returns the first error in the metadata, apiVersion or kind of an embedded resource. */
export function unreadableMetadata(value: JsonValue, schema: StructuralSchema, path: string): FieldError | undefined {
  try {
    withMetadata(value, schema, path, []);
    return undefined;
  } catch (err) {
    if (err instanceof EmbeddedProblem) return err.fault;
    if (err instanceof DecodeError)
      return invalid('metadata', isJsonObject(value) ? value['metadata'] : value, err.message);
    throw err;
  }
}

/** Decodes a body. Throws DecodeError when the metadata are invalid. */
export function decodeCustom(schema: StructuralSchema, parsed: ParsedJson, options?: DecodeOptions): Decoded {
  const strict = repeatedFields(parsed);
  const value = plainValue(parsed.value);
  const { object, unknown } = coerced(schema, isJsonObject(value) ? value : {}, options);
  return {
    object,
    strict: [...strict, ...unknown.slice(0, unknownFieldsMax).map((path) => `unknown field "${path}"`)],
  };
}

/**
 * Returns the object as the schema of its version has it: unknown fields and forbidden nulls are dropped. `unknown`
 * lists first the unknown fields of the object's metadata, then those of the object, then those of embedded metadata.
 */
export function coerced(
  schema: StructuralSchema,
  object: JsonObject,
  { isUnpruned = false }: DecodeOptions = {},
): { readonly object: JsonObject; readonly unknown: readonly string[] } {
  const pruned = pruneObject(object, schema);
  const inMetadata: string[] = [];
  const root = { ...schema, embeddedResource: true };
  const kept = isUnpruned ? object : dropForbiddenNulls(pruned.value, schema);
  const value = withMetadata(kept, root, '', inMetadata) as JsonObject;
  const own = (path: string): boolean => path.startsWith('metadata.');
  return {
    object: value,
    unknown: [...inMetadata.filter(own), ...pruned.unknown, ...inMetadata.filter((path) => !own(path))],
  };
}

/** Returns a schema with the metadata of embedded resources in its defaults decoded, as upstream stores it. */
export function withDecodedDefaults(source: JsonObject, schema: StructuralSchema | undefined): JsonObject {
  if (schema === undefined || !hasResources(schema)) return source;
  const own =
    schema.default === undefined ? source : { ...source, default: withMetadata(schema.default, schema, '', []) };
  return mapMember(
    mapMember(own, 'items', (items) => withDecodedDefaults(items, schema.items)),
    'properties',
    (all) =>
      mapOfKeys(Object.keys(all), (name) => withDecodedDefaults(all[name] as JsonObject, schema.properties.get(name))),
  );
}

const withResources = new WeakMap<StructuralSchema, boolean>();

function hasResources(schema: StructuralSchema): boolean {
  if (schema.embeddedResource) return true;
  let found = withResources.get(schema);
  if (found === undefined) withResources.set(schema, (found = anySchema(schema, (one) => one.embeddedResource)));
  return found;
}

/** Decodes the metadata of the object and of the resources embedded in it. */
function withMetadata(
  value: JsonValue,
  schema: StructuralSchema | undefined,
  path: string,
  unknown: string[],
): JsonValue {
  if (schema === undefined || !hasResources(schema)) return value;
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).map((item, index) =>
      withMetadata(item, schema.items, `${path}[${String(index)}]`, unknown),
    );
  if (!isJsonObject(value)) return value;
  return mapOfKeys(Object.keys(value), (key) => {
    const member = value[key];
    if (member === undefined) return member;
    const below = path === '' ? key : `${path}.${key}`;
    if (schema.embeddedResource && key === 'metadata') return readMetadata(member, below, unknown);
    if (schema.embeddedResource && (key === 'apiVersion' || key === 'kind') && typeof member !== 'string')
      throw new EmbeddedProblem('type', invalid(below, member, 'must be a string'));
    return withMetadata(member, schema.properties.get(key) ?? elementSchema(schema), below, unknown);
  });
}

function readMetadata(value: JsonValue, path: string, unknown: string[]): JsonObject {
  if (value === null) return {};
  const { object, strict } = typedMetadata(value, path);
  unknown.push(
    ...strict
      .map((text) => /^unknown field "(.*)"$/s.exec(text)?.[1])
      .filter((name): name is string => name !== undefined)
      .map((name) => `${path}.${name}`),
  );
  return object;
}

/** Decodes metadata. Errors in an embedded resource include its path and the value. */
function typedMetadata(value: JsonValue, path: string): Decoded {
  try {
    if (isJsonObject(value)) return decodeTyped(metaType, parsedValue(value));
    throw new DecodeError('type', `json: cannot unmarshal ${jsonKind(value)} into Go value of type v1.ObjectMeta`);
  } catch (err) {
    if (path === 'metadata' || !(err instanceof DecodeError)) throw err;
    throw new EmbeddedProblem(err.code, invalid(path, sortKeysDeep(value), err.message));
  }
}

/** Returns the object with sorted fields, as upstream writes values without a type. */
export function canonicalCustom(object: JsonObject): JsonObject {
  const { metadata: _, ...rest } = object;
  const metadata = canonicalObject(metaType, metadataOf(object));
  return sortRoot({ ...rest, metadata: sortKeys(metadata) });
}

function sortKeys(map: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.keys(map)
      .sort(compareUtf8)
      .map((key) => [key, map[key]]),
  );
}

function sortRoot(map: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.keys(map)
      .filter((key) => map[key] !== undefined)
      .sort(compareUtf8)
      .map((key) => [key, key === 'metadata' ? map[key] : sortKeysDeep(map[key] as JsonValue)]),
  );
}

/** Sorts the keys of every map. */
export function sortKeysDeep(value: JsonValue): JsonValue {
  if (Array.isArray(value)) {
    spend(value.length);
    return (value as readonly JsonValue[]).map(sortKeysDeep);
  }
  if (!isJsonObject(value)) return value;
  return mapOfKeys(
    sortedKeys(value).filter((key) => value[key] !== undefined),
    (key) => sortKeysDeep(value[key] as JsonValue),
  );
}
