import type { JsonObject } from '../../base/json.ts';
import { varint, varintBytes, writeVarint } from '../../base/varints.ts';
import { CodecError } from './codec-error.ts';
import { decodeObject, encodeMessage, magic } from './codec.ts';
import { WireReader } from './wire-reader.ts';

const listMetaType = 'io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta';

/** Longer watch frames are rejected: etcd accepts no object of this size, so the length must be corrupt. */
export const frameBytesMax = 16 * 1024 * 1024;

export type WatchEventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';

/** Field 2, which has the items of every list. */
const itemTag = 0x12;

/** Returns tag and length of a length-delimited field. */
function header(number: number, length: number): Buffer {
  return Buffer.concat([varint(number * 8 + 2), varint(length)]);
}

/**
 * Returns one frame of `application/vnd.kubernetes.protobuf;stream=watch`: four bytes of length, then a WatchEvent
 * whose object is a whole envelope. `envelope` comes from encodeObject, so an object is encoded once for all its
 * watchers. The first buffer is small; the second is `envelope` itself, not a copy.
 */
export function watchFrame(type: WatchEventType, envelope: Uint8Array): readonly [head: Buffer, envelope: Uint8Array] {
  const name = Buffer.from(type, 'latin1');
  const rawHeader = header(1, envelope.length);
  const objectHeader = header(2, rawHeader.length + envelope.length);
  const body = Buffer.concat([header(1, name.length), name, objectHeader, rawHeader]);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length + envelope.length);
  return [Buffer.concat([length, body]), envelope];
}

/**
 * Splits off the complete frames. `rest` is the beginning of the next frame. Throws CodecError `malformed` for a frame
 * over frameBytesMax.
 */
export function splitFrames(bytes: Buffer): { readonly frames: readonly Buffer[]; readonly rest: Buffer } {
  const frames: Buffer[] = [];
  let position = 0;
  while (bytes.length - position >= 4) {
    const length = bytes.readUInt32BE(position);
    if (length > frameBytesMax)
      throw new CodecError('malformed', `a frame of ${length} bytes exceeds the limit of ${frameBytesMax}`);
    if (bytes.length - position - 4 < length) break;
    frames.push(bytes.subarray(position + 4, position + 4 + length));
    position += 4 + length;
  }
  return { frames, rest: bytes.subarray(position) };
}

/** Decodes the event of one frame, without its length. Throws CodecError. */
export function decodeWatchEvent(frame: Uint8Array): { readonly type: string; readonly object: JsonObject } {
  const reader = new WireReader(frame);
  let type = '';
  let object: JsonObject | undefined;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag.number === 1 && tag.wireType === 2) type = reader.text();
    else if (tag.number === 2 && tag.wireType === 2) {
      const extension = reader.nested();
      while (!extension.done) {
        const inner = extension.tag();
        if (inner.number === 1 && inner.wireType === 2) object = decodeObject(extension.bytes());
        else extension.skip(inner.wireType);
      }
    } else reader.skip(tag.wireType);
  }
  if (object === undefined) throw new CodecError('malformed', 'a watch event without an object');
  return { type, object };
}

/**
 * Yields a list in an envelope, built from encoded items (the `raw` of their envelopes), in slices of about
 * `sliceBytes`. Only one slice is in memory at a time.
 */
export function* listSlices(
  apiVersion: string,
  kind: string,
  metadata: JsonObject,
  items: readonly Uint8Array[],
  sliceBytes: number,
): Generator<Buffer> {
  const meta = encodeMessage(listMetaType, metadata);
  const metaHeader = header(1, meta.length);
  let length = meta.length + metaHeader.length;
  for (const item of items) length += 1 + varintBytes(item.length) + item.length;
  const typeMeta = Buffer.concat([
    header(1, Buffer.byteLength(apiVersion)),
    Buffer.from(apiVersion),
    header(2, Buffer.byteLength(kind)),
    Buffer.from(kind),
  ]);
  let head: Buffer | undefined = Buffer.concat([
    magic,
    header(1, typeMeta.length),
    typeMeta,
    header(2, length),
    metaHeader,
    meta,
  ]);
  for (let start = 0; start < items.length || head !== undefined;) {
    let end = start;
    let size = head?.length ?? 0;
    for (; end < items.length && (end === start || size < sliceBytes); end++)
      size += 1 + varintBytes((items[end] as Uint8Array).length) + (items[end] as Uint8Array).length;
    const slice: Buffer = Buffer.allocUnsafe(end === items.length ? size + emptyContent.length : size);
    let at = head?.copy(slice) ?? 0;
    for (; start < end; start++) {
      const item = items[start] as Uint8Array;
      slice[at++] = itemTag;
      at = writeVarint(slice, at, item.length);
      slice.set(item, at);
      at += item.length;
    }
    if (end === items.length) emptyContent.copy(slice, at);
    head = undefined;
    yield slice;
  }
}

/** The envelope's contentEncoding and contentType, both empty. */
const emptyContent = Buffer.from([0x1a, 0, 0x22, 0]);
