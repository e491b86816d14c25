import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { readJson } from '../decode/json-text.ts';
import { CodecError } from './codec-error.ts';
import { readMessage } from './decode.ts';
import { writeMessage } from './encode.ts';
import { findType, typeOfObject } from './find-type.ts';
import { ReverseWriter } from '../../base/reverse-writer.ts';
import type { SharedMessages } from './shared-values.ts';
import { wirePlanOf } from './wire-plan.ts';
import { WireReader } from './wire-reader.ts';
import { spend } from '../../base/work.ts';
import { TooLargeError } from '../decode/errors.ts';

/** The first bytes of an object in an envelope. */
export const magic = Buffer.from('k8s\0', 'latin1');

// Encoding is synchronous and returns a copy, so all calls can share one writer and its buffer.
const writer = new ReverseWriter();

/** The envelope of a message: the fields of upstream's runtime.Unknown. */
export interface Envelope {
  readonly apiVersion: string;
  readonly kind: string;
  /** The message, a view into the envelope's bytes. */
  readonly raw: Buffer;
  readonly contentEncoding: string;
  readonly contentType: string;
}

export function isEnvelope(bytes: Uint8Array): boolean {
  return bytes.length >= 4 && bytes[0] === 0x6b && bytes[1] === 0x38 && bytes[2] === 0x73 && bytes[3] === 0;
}

/** Encodes a message without an envelope. Throws CodecError. */
export function encodeMessage(typeName: string, object: JsonObject): Buffer {
  writer.reset();
  writeMessage(writer, wirePlanOf(typeName), object, 0);
  return writer.finish();
}

/** Decodes a message to canonical JSON without kind and apiVersion. Throws CodecError. */
export function decodeMessage(typeName: string, bytes: Uint8Array): JsonObject {
  return readMessage(new WireReader(bytes), wirePlanOf(typeName), 0);
}

/**
 * Encodes an object as `application/vnd.kubernetes.protobuf`: `k8s\0`, then the envelope with apiVersion, kind and
 * message. Throws CodecError.
 */
export function encodeObject(object: JsonObject): Buffer {
  const { name } = typeOfObject(object);
  writer.reset();
  beginEnvelope();
  writeMessage(writer, wirePlanOf(name), object, 0);
  endEnvelope(0, (object['apiVersion'] ?? '') as string, object['kind'] as string);
  return writer.finish();
}

/** Writes the last fields of the envelope: contentEncoding and contentType, both empty. */
function beginEnvelope(): void {
  writer.raw(emptyContent);
}
const emptyContent = Buffer.from([0x1a, 0, 0x22, 0]);

/** Writes the part of the envelope that precedes the message; `before` is the writer's length before beginEnvelope. */
function endEnvelope(before: number, apiVersion: string, kind: string): void {
  writer.varint(writer.length - before - emptyContent.length);
  writer.varint(0x12);
  endTypeMeta(apiVersion, kind);
}

function endTypeMeta(apiVersion: string, kind: string): void {
  const start = writer.length;
  writer.varint(writer.text(kind));
  writer.varint(0x12);
  writer.varint(writer.text(apiVersion));
  writer.varint(0x0a);
  writer.varint(writer.length - start);
  writer.varint(0x0a);
  writer.raw(magic);
}

/** Puts an encoded message into an envelope. */
export function encodeEnvelope(apiVersion: string, kind: string, message: Uint8Array): Buffer {
  writer.reset();
  beginEnvelope();
  writer.raw(message);
  endEnvelope(0, apiVersion, kind);
  return writer.finish();
}

/** Throws CodecError `malformed`. */
export function decodeEnvelope(bytes: Uint8Array): Envelope {
  if (bytes.length === 0) throw new CodecError('malformed', 'empty data');
  if (!isEnvelope(bytes))
    throw new CodecError(
      'malformed',
      'provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]',
    );
  if (bytes.length === magic.length) throw new CodecError('malformed', 'empty body');
  const envelope = { apiVersion: '', kind: '', raw: Buffer.alloc(0), contentEncoding: '', contentType: '' };
  const reader = new WireReader(bytes, magic.length);
  while (!reader.done) {
    const { number, wireType } = reader.tag();
    spend(4);
    if (wireType !== 2) reader.skip(wireType);
    else if (number === 1) {
      const meta = reader.nested();
      while (!meta.done) {
        spend(2);
        const tag = meta.tag();
        if (tag.wireType === 2 && tag.number === 1) envelope.apiVersion = meta.text();
        else if (tag.wireType === 2 && tag.number === 2) envelope.kind = meta.text();
        else meta.skip(tag.wireType);
      }
    } else if (number === 2) envelope.raw = reader.bytes() as Buffer<ArrayBuffer>;
    else if (number === 3) envelope.contentEncoding = reader.text();
    else if (number === 4) envelope.contentType = reader.text();
    else reader.skip(wireType);
  }
  return envelope;
}

/**
 * Decodes an object in an envelope to canonical JSON, kind and apiVersion first. An envelope without them (clients may
 * leave them out of DeleteOptions) gets those of `fallback`. Throws CodecError `malformed`, or `unknown-type` for a
 * kind that the tables do not have.
 */
export function decodeObject(
  bytes: Uint8Array,
  fallback?: { readonly apiVersion: string; readonly kind: string },
  shared?: SharedMessages,
): JsonObject {
  const envelope = decodeEnvelope(bytes);
  const apiVersion = envelope.apiVersion || (fallback?.apiVersion ?? '');
  const kind = envelope.kind || (fallback?.kind ?? '');
  if (envelope.contentType === 'application/json') return decodeJsonContent(envelope.raw);
  const slash = apiVersion.indexOf('/');
  const found = findType(slash < 0 ? '' : apiVersion.slice(0, slash), apiVersion.slice(slash + 1), kind);
  if (!found) throw new CodecError('unknown-type', `no kind "${kind}" is registered for version "${apiVersion}"`);
  const reader = new WireReader(envelope.raw, 0, envelope.raw.length, shared);
  return readMessage(reader, wirePlanOf(found.name), 0, { kind, apiVersion });
}

function decodeJsonContent(raw: Buffer): JsonObject {
  let value: JsonValue;
  try {
    value = readJson(raw.toString('utf8'));
  } catch (error) {
    if (error instanceof TooLargeError) throw error;
    throw new CodecError('malformed', 'the envelope declares JSON but does not contain valid JSON', { cause: error });
  }
  if (!isJsonObject(value)) throw new CodecError('malformed', 'the envelope contains JSON that is not an object');
  return value;
}
