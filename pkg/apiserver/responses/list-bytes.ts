import { decodeEnvelope, encodeObject } from '../../api/codec/codec.ts';
import { listSlices } from '../../api/codec/frames.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import type { ListResponse } from './exchange.ts';
import { isServedAsStored, toResponse, isReshaped } from '../resources/conversion.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import { holdFirstEncoding } from '../storage/first-encodings.ts';
import type { Stored } from '../storage/storage.ts';

/**
 * Returns the ListMeta. Lists of custom kinds have an empty `continue` on their last page, as upstream; objects that
 * are not stored have no version.
 */
export function listMetadata(list: ListResponse, served?: ServedResource): JsonObject {
  return {
    ...(served?.custom !== undefined && list.continueToken === undefined ? { continue: '' } : {}),
    ...(list.revision === '' ? {} : { resourceVersion: list.revision }),
    ...(list.continueToken === undefined ? {} : { continue: list.continueToken }),
    ...(list.remaining === undefined ? {} : { remainingItemCount: list.remaining }),
    ...(list.shard === undefined ? {} : { shardInfo: { selector: list.shard } }),
  };
}

/**
 * Returns one item of a list, from the byte after its opening brace. Items have no kind and apiVersion; every stored
 * text begins with them, so they are cut off without parsing.
 */
function itemBytes(served: ServedResource, stored: Stored, prefix: Buffer): Buffer {
  const { json } = stored;
  if (!isReshaped(served, stored) && json.subarray(0, prefix.length).equals(prefix))
    return json.subarray(prefix.length);
  const { kind: _, apiVersion: __, ...rest } = toResponse(served, stored.object);
  return Buffer.from(jsonText(rest)).subarray(1);
}

/** Returns the part to cut off: {"kind":"Pod","apiVersion":"v1", */
function storedPrefix(served: ServedResource): Buffer {
  // Items of custom kinds keep their kind and apiVersion.
  if (served.custom !== undefined) return Buffer.from('{');
  return Buffer.from(
    `{"kind":${JSON.stringify(served.kind)},"apiVersion":${JSON.stringify(served.storage?.storageVersion)},`,
  );
}

export function listKindOf(served: ServedResource): string {
  return served.custom?.listKind ?? `${served.kind}List`;
}

/**
 * Bytes of a list that are joined at once; the event loop runs between slices. For larger buffers the allocator would
 * map new memory for each slice.
 */
export const sliceBytesMax = 64 * 1024;

/**
 * Encodes a list as JSON, in slices. The stored texts of the objects are copied; nothing is parsed or encoded again.
 */
export function* jsonListSlices(served: ServedResource, list: ListResponse): Generator<Buffer> {
  const prefix = storedPrefix(served);
  const open = Buffer.from('{');
  const between = Buffer.from(',{');
  let pieces: Buffer[] = [
    Buffer.from(
      `{"kind":"${listKindOf(served)}","apiVersion":"${served.apiVersion}","metadata":${JSON.stringify(listMetadata(list, served))},"items":[`,
    ),
  ];
  let length = (pieces[0] as Buffer).length;
  let first = true;
  for (const stored of list.items) {
    const bytes = itemBytes(served, stored, prefix);
    pieces.push(first ? open : between, bytes);
    first = false;
    length += bytes.length + 2;
    if (length >= sliceBytesMax) {
      yield Buffer.concat(pieces);
      pieces = [];
      length = 0;
    }
  }
  pieces.push(Buffer.from(']}\n'));
  yield Buffer.concat(pieces);
}

/** An object in protobuf: with its envelope, and the message alone, which is a view of the same bytes. */
interface Encoded {
  readonly envelope: Buffer;
  readonly message: Uint8Array;
}

/**
 * Encoded objects, shared by lists and watches, and kept while the object is the newest state (`Stored.life`). One
 * version per object is kept: clients rarely ask for several. Null after a first encoding has been released.
 */
const encoded = new WeakMap<object, (Encoded & { readonly apiVersion: string }) | null>();

function encodedOf(served: ServedResource, stored: Stored): Encoded {
  const { life } = stored;
  const known = life === undefined ? undefined : encoded.get(life);
  if (known?.apiVersion === served.apiVersion) return known;
  const envelope = encodeObject(toResponse(served, stored.object));
  const made = { apiVersion: served.apiVersion, envelope, message: decodeEnvelope(envelope).raw };
  if (life !== undefined) encoded.set(life, made);
  return made;
}

/** Why an object is encoded. The encoding for a write, or for a watch event, is kept only briefly. */
export type Occasion = 'read' | 'write';

export function envelopeOf(served: ServedResource, stored: Stored, occasion: Occasion): Buffer {
  const { life } = stored;
  const known = life === undefined ? undefined : encoded.get(life);
  const { envelope } = encodedOf(served, stored);
  if (life !== undefined && (known === undefined || (known === null && occasion === 'write')))
    holdFirstEncoding(envelope.length, () => void encoded.set(life, null));
  return envelope;
}

/** Resolves in the next turn of the event loop. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

/** Objects that are encoded per turn of the event loop. */
const encodeBatch = 100;

/** Encodes all items that have not been encoded yet, in batches. */
export async function encodeEnvelopes(served: ServedResource, list: ListResponse): Promise<void> {
  for (const [index, stored] of list.items.entries()) {
    encodedOf(served, stored);
    if (index % encodeBatch === encodeBatch - 1) await yieldToEventLoop();
  }
}

export function protobufListSlices(served: ServedResource, list: ListResponse): Generator<Buffer> {
  return listSlices(
    served.apiVersion,
    `${served.kind}List`,
    listMetadata(list),
    list.items.map((stored) => encodedOf(served, stored).message),
    sliceBytesMax,
  );
}

/** Returns the JSON text of an object in the served version. */
export function objectJson(served: ServedResource, stored: Stored, occasion: Occasion): Buffer {
  if (!isServedAsStored(served, stored)) return Buffer.from(jsonText(toResponse(served, stored.object)));
  return (occasion === 'write' ? stored.briefJson : undefined) ?? stored.json;
}
