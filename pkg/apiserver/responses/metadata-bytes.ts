import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { Stored } from '../storage/storage.ts';
import { partialMetadata } from './table.ts';

/** Kept while the object is the newest state (`Stored.life`). */
const encoded = new WeakMap<object, Buffer>();

/** Returns the JSON of the object's metadata as PartialObjectMetadata has it. */
export function metadataBytes(served: ServedResource, stored: Stored): Buffer {
  const { life, object } = stored;
  const known = life === undefined ? undefined : encoded.get(life);
  if (known !== undefined) return known;
  const { metadata = {} } = partialMetadata(object, 'v1');
  const slice = served.custom === undefined && metadata === object['metadata'] ? metadataSlice(stored) : undefined;
  const bytes = slice ?? Buffer.from(jsonText(metadata));
  if (life !== undefined) encoded.set(life, bytes);
  return bytes;
}

/**
 * Returns the metadata of a built-in object as a slice of its JSON text; undefined while that text has not been made.
 *
 *   {"kind":"Pod","apiVersion":"v1","metadata":{"name":"a"},"spec":{...   ends before the first },"spec":
 *
 * The match is safe: inside a string the quotes are escaped, and no field of metadata that follows an object has the
 * name of a top-level field.
 */
function metadataSlice(stored: Stored): Buffer | undefined {
  if ((stored.jsonBytes ?? 0) === 0) return undefined;
  const { object, json } = stored;
  const from = `{"kind":"${String(object['kind'])}","apiVersion":"${String(object['apiVersion'])}","metadata":`.length;
  const next = memberAfterMetadata(object);
  return json.subarray(from, next === undefined ? json.length - 1 : json.indexOf(endBefore(next), from) + 1);
}

const ends = new Map<string, Buffer>();

function endBefore(next: string): Buffer {
  let end = ends.get(next);
  if (end === undefined) ends.set(next, (end = Buffer.from(`},"${next}":`)));
  return end;
}

function memberAfterMetadata(object: JsonObject): string | undefined {
  let passed = false;
  for (const name in object) {
    if (passed && object[name] !== undefined) return name;
    if (name === 'metadata') passed = true;
  }
  return undefined;
}
