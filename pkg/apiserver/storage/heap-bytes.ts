import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';

/** Sizes in 64-bit V8: a header, and a pointer per element or property. Property names are shared between objects. */
const headerBytes = 24;
const pointerBytes = 8;
const numberBytes = 12;

/** Estimates the memory of a parsed JSON value. */
export function heapBytes(value: JsonValue | undefined): number {
  if (typeof value === 'string') return headerBytes + value.length;
  if (typeof value === 'number') return numberBytes;
  if (typeof value !== 'object' || value === null) return 0;
  let bytes = headerBytes;
  if (Array.isArray(value))
    for (const element of value as readonly JsonValue[]) bytes += pointerBytes + heapBytes(element);
  else for (const name in value) bytes += pointerBytes + heapBytes((value as JsonObject)[name]);
  return bytes;
}

/**
 * Estimates the memory that an object holds in addition to its next state. It skips the fields, and the fields of the
 * metadata, that are the same instance in both.
 */
export function unsharedHeapBytes(previous: JsonObject, next: JsonObject): number {
  let bytes = headerBytes;
  for (const name in previous) {
    const [member, later] = [previous[name], next[name]];
    bytes += pointerBytes;
    if (typeof member === 'object' && member === later) continue;
    const isMetadata = name === 'metadata' && isJsonObject(member) && isJsonObject(later);
    bytes += isMetadata ? unsharedHeapBytes(member, later) : heapBytes(member);
  }
  return bytes;
}
