import { readJson } from '../../api/decode/json-text.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { deepFreeze, isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { withoutRevision } from './keys.ts';

const slicedLength = 256 * 1024;

/**
 * Copies through JSON, so that later changes by the caller do not affect the stored object, and undefined fields
 * disappear as they do in etcd. Fields that the object has taken over from the stored `current` are already frozen, and
 * are shared instead. Yields to the event loop between steps for a large object.
 */
export function frozenCopy(given: JsonObject, current?: JsonObject): JsonObject | Promise<JsonObject> {
  const object = withoutRevision(given);
  const fields = sharedNames(object, current);
  const ofMetadata = sharedNames(object['metadata'], current?.['metadata']);
  /** Returns `target` with the shared fields of `source`, or without a source, with placeholders that keep the order. */
  const withShared = (target: JsonObject, source?: JsonObject): JsonObject => {
    if (ofMetadata.length === 0) return withFields(target, fields, source);
    const metadata = withFields(metadataOf(target), ofMetadata, source && metadataOf(source));
    return { ...withFields(target, fields, source), metadata };
  };
  const text = jsonText(withShared(object));
  const parse = (): JsonObject => withShared(readJson(text) as JsonObject, object);
  return text.length < slicedLength ? deepFreeze(parse()) : parseInSlices(parse);
}

/** Returns the names of the lists and objects that are the same instance in both values. */
function sharedNames(value: JsonValue | undefined, stored: JsonValue | undefined): readonly string[] {
  if (!isJsonObject(stored) || !isJsonObject(value)) return [];
  return Object.keys(value).filter((name) => value[name] === stored[name] && typeof value[name] === 'object');
}

function withFields(target: JsonObject, names: readonly string[], source: JsonObject | undefined): JsonObject {
  if (names.length === 0) return target;
  return { ...target, ...Object.fromEntries(names.map((name) => [name, source?.[name] ?? null])) };
}

async function parseInSlices(parse: () => JsonObject): Promise<JsonObject> {
  await new Promise(setImmediate);
  const copy = parse();
  await new Promise(setImmediate);
  deepFreeze(copy);
  await new Promise(setImmediate);
  return copy;
}
