import { varintBytes, writeVarint } from '../../base/varints.ts';
import type { ResponseHeader, WatchResponse } from '../../generated/grpc/etcd.ts';
import type { WritableMessage } from '../../transport/grpc/message-reader.ts';
import { encodeRecord } from '../mvcc/record.ts';
import type { Version } from '../mvcc/types.ts';
import type { WatchEvent } from '../mvcc/watch-hub.ts';
import { codec } from '../wire/codec.ts';
import { encodeWatchEvents } from '../wire/hot-codecs.ts';

const responseCodec = codec<WatchResponse>('etcdserverpb.WatchResponse');

/** Field tags of WatchResponse.events and of mvccpb.Event. */
const eventsTag = 0x5a;
const tags = { type: 0x08, kv: 0x12, previous: 0x1a } as const;
const deletion = 1;

/** A change is encoded once for all of its watchers; this is the size of the cache. */
const cacheBytesMax = 1024 * 1024;

function lengthPrefixed(tag: number, body: Buffer): Buffer {
  const out = Buffer.allocUnsafe(1 + varintBytes(body.length) + body.length);
  out[0] = tag;
  body.copy(out, writeVarint(out, 1, body.length));
  return out;
}

/** Encodes the KeyValue of an event. That of a deletion contains only the key and the revision. */
function encodeKeyValue(version: Version): Buffer {
  if (version.version !== 0) return encodeRecord(version);
  return Buffer.concat([encodeRecord(version), encodeModRevision(version.modRevision)]);
}

function encodeModRevision(revision: number): Buffer {
  const out = Buffer.allocUnsafe(1 + varintBytes(revision));
  out[0] = 0x18;
  writeVarint(out, 1, revision);
  return out;
}

/** Encodes events as they are contained in a WatchResponse, with tag and length. */
export class EventEncoder {
  readonly #plain = new Map<Version, Buffer>();
  readonly #withPrevious = new Map<Version, Buffer>();
  #bytes = 0;
  #last: { readonly of: WatchEvent; readonly revision: number; readonly response: SharedResponse } | undefined;

  /** Encodes an event for all of its watchers. The hub gives all of them the same object. */
  share(event: WatchEvent, revision: number, header: () => ResponseHeader): SharedResponse {
    if (this.#last?.of === event && this.#last.revision === revision) return this.#last.response;
    const response = new SharedResponse(encodeWatchResponse({ header: header() }, []), this.encode(event));
    this.#last = { of: event, revision, response };
    return response;
  }

  encode({ version, previous }: WatchEvent): Buffer {
    const remembered = previous === undefined ? this.#plain : this.#withPrevious;
    const known = remembered.get(version);
    if (known !== undefined) return known;
    const parts: Buffer[] = version.version === 0 ? [Buffer.from([tags.type, deletion])] : [];
    parts.push(lengthPrefixed(tags.kv, encodeKeyValue(version)));
    if (previous !== undefined) parts.push(lengthPrefixed(tags.previous, encodeRecord(previous)));
    const bytes = lengthPrefixed(eventsTag, Buffer.concat(parts));
    this.#bytes += bytes.length;
    if (this.#bytes > cacheBytesMax) {
      this.#plain.clear();
      this.#withPrevious.clear();
      this.#bytes = bytes.length;
    }
    remembered.set(version, bytes);
    return bytes;
  }
}

const watchIdTag = 0x10;

/** A response shared by many watchers. Only the watcher ID differs, which goes between the two parts. */
export class SharedResponse {
  readonly #header: Buffer;
  readonly #event: Buffer;
  /** The response with space for an ID, indexed by the length of its varint. */
  readonly #templates: Buffer[] = [];
  constructor(header: Buffer, event: Buffer) {
    this.#header = header;
    this.#event = event;
  }
  /** Returns the response for one watcher. `id` is a non-negative integer. */
  to(id: number): WritableMessage {
    const idBytes = id === 0 ? 0 : varintBytes(id);
    return new WatcherResponse((this.#templates[idBytes] ??= this.#reserveSpace(idBytes)), this.#header.length, id);
  }
  #reserveSpace(idBytes: number): Buffer {
    const id = idBytes === 0 ? Buffer.alloc(0) : Buffer.alloc(1 + idBytes, watchIdTag);
    return Buffer.concat([this.#header, id, this.#event]);
  }
}

class WatcherResponse implements WritableMessage {
  readonly #templates: Buffer;
  readonly #idAt: number;
  readonly #id: number;
  constructor(template: Buffer, idAt: number, id: number) {
    this.#templates = template;
    this.#idAt = idAt;
    this.#id = id;
  }
  get length(): number {
    return this.#templates.length;
  }
  copy(target: Buffer, at: number): number {
    const bytes = this.#templates.copy(target, at);
    if (this.#id !== 0) writeVarint(target, at + this.#idAt + 1, this.#id);
    return bytes;
  }
}

/** Encodes a response with events from `EventEncoder.encode`. */
export function encodeWatchResponse(response: WatchResponse, events: readonly Buffer[]): Buffer {
  const { header, watch_id: id, created, fragment, ...others } = response;
  const hot =
    header === undefined || Object.keys(others).length > 0
      ? undefined
      : encodeWatchEvents(header, Number(id ?? 0), { created: created === true, fragment: fragment === true }, events);
  return hot ?? Buffer.concat([responseCodec.encode(response), ...events]);
}

export function decodeWatchResponse(response: WritableMessage): WatchResponse {
  const bytes = Buffer.allocUnsafe(response.length);
  response.copy(bytes, 0);
  return responseCodec.decode(bytes);
}
