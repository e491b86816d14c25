import { metadataOf, splitApiVersion } from '../../api/meta/accessors.ts';
import { coerced, canonicalCustom } from '../../api/structural/custom-object.ts';
import { setSchemaDefaults } from '../../api/structural/defaulting.ts';
import type { StructuralSchema } from '../../api/structural/schema.ts';
import type { JsonObject } from '../../base/json.ts';
import type { VersionTranslator } from '../storage/storage.ts';
import type { VersionConverter } from '../contracts/version-converter.ts';
import { sameJson } from '../../base/same-json.ts';

export interface TranslatorOptions {
  /** The served version. */
  readonly apiVersion: string;
  /** The version for writing. */
  readonly storedVersion: string;
  /** The schema of each version of the CRD, by name. */
  readonly schemas: ReadonlyMap<string, StructuralSchema>;
  readonly converter: VersionConverter;
}

/**
 * Converts between a stored object, in whatever version it was written, and one served version:
 *
 *   stored -> drop unknown fields -> defaults of the stored version -> convert -> drop unknown fields -> served
 *   served -> convert -> drop unknown fields -> stored
 */
export function createTranslator(options: TranslatorOptions): VersionTranslator {
  const { apiVersion, storedVersion, converter } = options;
  const schemaOf = (object: JsonObject): StructuralSchema | undefined =>
    options.schemas.get(splitApiVersion(String(object['apiVersion'] as string)).version);
  const trimmed = (object: JsonObject): JsonObject => {
    const schema = schemaOf(object);
    return schema === undefined ? object : coerced(schema, object).object;
  };
  const read = (stored: JsonObject): JsonObject =>
    setSchemaDefaults(trimmed(withGeneration(stored)), schemaOf(stored)) as JsonObject;
  const shown = (object: JsonObject): JsonObject =>
    canonicalCustom(object['apiVersion'] === apiVersion ? object : trimmed(object));
  const { immediate } = converter;
  const known = new WeakMap<JsonObject, JsonObject>();
  // Mostly the served object equals the stored one; keep only one copy then.
  const cache = (stored: JsonObject, served: JsonObject): JsonObject => {
    const kept = sameJson(stored, served) ? stored : served;
    known.set(stored, kept);
    return kept;
  };
  const now =
    immediate === undefined
      ? undefined
      : (stored: JsonObject): JsonObject => {
          const converted = immediate(read(stored), apiVersion);
          return (
            known.get(stored) ??
            cache(stored, canonicalCustom(stored['apiVersion'] === apiVersion ? converted : trimmed(converted)))
          );
        };
  return {
    ...(now === undefined ? {} : { immediate: (stored: JsonObject) => known.get(stored) ?? now(stored) }),
    async fromStored(objects) {
      const missing = objects.filter((stored) => !known.has(stored));
      const converted = missing.length === 0 ? [] : await converter.convert(missing.map(read), apiVersion);
      for (const [index, stored] of missing.entries()) {
        const object = converted[index] as JsonObject;
        cache(stored, stored['apiVersion'] === apiVersion ? shown(object) : canonicalCustom(trimmed(object)));
      }
      return objects.map((stored) => known.get(stored) as JsonObject);
    },
    async toStored(object) {
      if (object['apiVersion'] === storedVersion) return object;
      const [converted] = await converter.convert([object], storedVersion);
      return canonicalCustom(trimmed(converted as JsonObject));
    },
  };
}

/** Very old objects have no generation. */
function withGeneration(object: JsonObject): JsonObject {
  const metadata = metadataOf(object);
  return metadata['generation'] === undefined ? { ...object, metadata: { ...metadata, generation: 1 } } : object;
}
