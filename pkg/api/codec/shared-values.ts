/** Caches that give equal parts of different objects one decoded value. That is safe because objects are immutable. */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { isEmpty } from './canonical.ts';
import type { WireFieldPlan } from './wire-plan.ts';

const textBytesMax = 40;
const texts = new Array<string | undefined>(8192).fill(undefined);

/** Decodes UTF-8. Thousands of objects have the same few names, labels and enum values, which then need no new string. */
export function sharedText(bytes: Buffer, start: number, end: number): string {
  if (end - start > textBytesMax) return bytes.toString('utf8', start, end);
  const slot = hashOf(bytes, start, end) & (texts.length - 1);
  const found = texts[slot];
  if (found !== undefined && equalsBytes(found, bytes, start, end)) return found;
  const text = bytes.toString('utf8', start, end);
  // `equalsBytes` needs one character for each byte.
  if (text.length === end - start) texts[slot] = text;
  return text;
}

interface Message {
  readonly field: WireFieldPlan;
  /** The encoded message, with one character for each byte. */
  readonly latin1: string;
  readonly value: JsonObject;
}

const messageBytesMax = 512;
const messagesMax = 4096;

/**
 * Nested messages by a hash of their bytes. The pods of a workload have the same tolerations, owner, resources and much
 * else, so this shrinks the heap that each full garbage collection visits.
 */
export class SharedMessages {
  readonly #messages = new Array<Message | undefined>(messagesMax).fill(undefined);
  /** The last hash that each slot did not have. A message is kept on its second miss, so unique ones displace nothing. */
  readonly #missed = new Int32Array(messagesMax);

  /** Returns the value of a field's message. Calls `decode` unless the field has had the same bytes before. */
  get(field: WireFieldPlan, bytes: Buffer, start: number, end: number, decode: () => JsonObject): JsonObject {
    if (end - start > messageBytesMax) return decode();
    const hash = hashOf(bytes, start, end) ^ field.number;
    const slot = hash & (messagesMax - 1);
    const found = this.#messages[slot];
    if (found?.field === field && equalsBytes(found.latin1, bytes, start, end)) return found.value;
    const value = decode();
    if (this.#missed[slot] !== hash) this.#missed[slot] = hash;
    else this.#messages[slot] = { field, latin1: bytes.toString('latin1', start, end), value };
    return value;
  }
}

const documentBytesMax = 4096;
const documentsMax = 512;
const documents = new Map<string, JsonValue>();
const leaf: JsonObject = Object.freeze({});

/** Returns the value of a JSON text. All pods of one owner have the same managed fields, which are a large part of them. */
export function sharedDocument(bytes: Buffer, parse: (text: string) => JsonValue): JsonValue {
  const text = bytes.toString('utf8');
  if (bytes.length > documentBytesMax) return parse(text);
  const found = documents.get(text);
  if (found !== undefined) return found;
  const value = deepFreeze(parse(text));
  if (documents.size >= documentsMax) documents.clear();
  documents.set(text, value);
  return value;
}

/** Makes a change throw. Most values in managed fields are empty objects, which are replaced by a single one. */
function deepFreeze(value: JsonValue): JsonValue {
  if (typeof value !== 'object' || value === null) return value;
  const members = value as Record<string, JsonValue>;
  for (const key of Object.keys(value)) {
    const member = members[key] as JsonValue;
    if (isJsonObject(member) && isEmpty(member)) members[key] = leaf;
    else deepFreeze(member);
  }
  return Object.freeze(value);
}

function hashOf(bytes: Buffer, start: number, end: number): number {
  let hash = end - start;
  for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + (bytes[at] as number)) | 0;
  return hash ^ (hash >>> 13);
}

function equalsBytes(text: string, bytes: Buffer, start: number, end: number): boolean {
  if (text.length !== end - start) return false;
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) !== bytes[start + at]) return false;
  return true;
}
