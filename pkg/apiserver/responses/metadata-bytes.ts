import type { JsonObject } from '../../base/json.ts';
import type { Stored } from '../storage/storage.ts';

/**
 * Returns the metadata of a built-in object as a slice of its JSON text; undefined while that text has not been made.
 *
 *   {"kind":"Pod","apiVersion":"v1","metadata":{"name":"a"},"spec":{...   ends before the first },"spec":
 *
 * The match is safe: inside a string the quotes are escaped, and no field of metadata that follows an object has the
 * name of a top-level field.
 */
export function metadataBytes(stored: Stored): Buffer | undefined {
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
