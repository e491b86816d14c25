import { ApiError, badRequest } from '../contracts/api-error.ts';
import { encodeObject } from '../../api/codec/codec.ts';
import { watchFrame } from '../../api/codec/frames.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { linkSignal, onAbort } from '../../base/signals.ts';
import {
  columnDefinitions,
  partialMetadata,
  readIncludeObject,
  table,
  tableRows,
  type IncludeObject,
} from '../responses/table.ts';
import { envelopeOf, objectJson } from '../responses/list-bytes.ts';
import { SharedFrames } from '../responses/shared-frames.ts';
import { apiErrorOf, statusOf } from '../contracts/status.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import { storageOf, type Target } from '../objects/target.ts';
import { toResponse } from '../resources/conversion.ts';
import { parseWatchVersion, readListQuery, type ListQuery } from '../objects/list-options.ts';
import { metaText, setMeta } from '../contracts/object-meta.ts';
import { readSelection, type Selection } from '../objects/selection.ts';
import { StorageError, type StorageEvent, type Stored, type WatchOptions } from '../storage/storage.ts';
import { openSink, type WatchSink } from './watch-sink.ts';

type ObjectEvent = Exclude<StorageEvent, { readonly type: 'BOOKMARK' }>;
type EventType = ObjectEvent['type'];

const shared = new SharedFrames(32 * 1024, 4 * 1024 * 1024);
/** A watch gets a bookmark this long before its timeout, so that the client resumes from a recent revision. */
const lastBookmarkLeadMs = 2000;

/**
 * Handles GET of a collection with `watch`: streams events until the timeout, until the client disconnects, or until an
 * ERROR event.
 */
export async function watch(target: Target): Promise<ApiResponse> {
  const { served, server, exchange } = target;
  const query = readListQuery(exchange.info.query, true);
  const selection = onlyNamed(
    readSelection(served, exchange.info.query, target.server.table.features),
    exchange.info.parts[1],
    exchange.info.query,
  );
  const isWatchList = query.initialEvents === true && query.bookmarks;
  const writer = new EventWriter(target, selection, query.bookmarks, isWatchList);
  const options = await watchOptions(target, query);
  const mayCompress = isWatchList && server.table.features.enabled('WatchListCompression');
  const link = linkSignal(exchange.cancellation.signal);
  // A client that has the headers expects an event for each later change. So the response starts only when the storage
  // has registered the watch, or has failed to.
  let opening: Promise<WatchSink> | undefined;
  const startResponse = (): Promise<WatchSink> => (opening ??= openSink(target, mayCompress));
  let sink: WatchSink | undefined;
  let sendBookmark: (() => void) | undefined;
  const limitMs = timeoutMs(target, query);
  const leadMs = query.bookmarks && limitMs > lastBookmarkLeadMs ? lastBookmarkLeadMs : 0;
  const expire = (): void => link.abort(new Error('the watch has reached its timeout'));
  let timer = server.clock.after(limitMs - leadMs, () => {
    if (leadMs === 0) expire();
    else {
      sendBookmark?.();
      timer = server.clock.after(leadMs, expire);
    }
  });
  // A variable of the loop would keep the last frame in memory until the next event.
  const send = (receiver: WatchSink, event: StorageEvent): Promise<void> | undefined => {
    const frame = writer.frame(event);
    return frame === undefined ? undefined : receiver.write(frame);
  };
  const onOpen = (bookmark: () => void): void => {
    sendBookmark = bookmark;
    // The error is thrown below, when the watch has ended.
    startResponse().catch(() => link.abort(new Error('the response could not start')));
  };
  const endWatch = (): void => link.abort(new Error('the served version of the resource has changed'));
  const unlinkRetired = served.custom === undefined ? undefined : onAbort(served.custom.retired, endWatch);
  try {
    for await (const event of server.storage.watch(storageOf(target), {
      ...options,
      field: selection.field,
      onOpen,
      signal: link.signal,
    })) {
      sink ??= await startResponse();
      const drained = send(sink, event);
      if (drained !== undefined) await drained;
      if (link.signal.aborted) break;
    }
  } catch (err) {
    sink ??= await startResponse();
    if (!link.signal.aborted) await sink.write(writer.failure(err));
  } finally {
    timer.cancel();
    unlinkRetired?.();
    link.unlink();
    link.abort();
  }
  sink ??= await startResponse();
  await sink.end();
  return { kind: 'done' };
}

/** Handles /watch/.../NAME: one object. A field selector may only repeat the name. */
function onlyNamed(selection: Selection, name: string | undefined, query: URLSearchParams): Selection {
  if (name === undefined) return selection;
  if ((query.get('fieldSelector') ?? '') !== '' && selection.name !== name)
    throw badRequest("fieldSelector metadata.name doesn't match requested name");
  return {
    ...selection,
    name,
    matches: (object) => metaText(object, 'name') === name && (selection.matches?.(object) ?? true),
  };
}

/** Without timeoutSeconds watches end after a random time, so that their clients do not all reconnect at once. */
function timeoutMs({ server }: Target, { timeoutSeconds }: ListQuery): number {
  if (timeoutSeconds !== undefined && timeoutSeconds !== 0) return Math.max(0, timeoutSeconds * 1000);
  return server.minRequestTimeoutMs * (1 + server.random.next());
}

/** With sendInitialEvents=false, a watch without a version, or with 0, starts at the current revision. */
async function watchOptions(target: Target, query: ListQuery): Promise<Omit<WatchOptions, 'signal'>> {
  const version = parseWatchVersion(query.resourceVersion);
  const initialEvents = query.initialEvents === true;
  const everything = version === undefined || version === 0;
  const fromRevision = !everything
    ? version
    : query.initialEvents === false
      ? await target.server.storage.currentRevision()
      : undefined;
  return {
    ...(target.namespace === '' ? {} : { namespace: target.namespace }),
    ...(fromRevision === undefined ? {} : { fromRevision }),
    ...(initialEvents ? { initialEvents } : {}),
    ...(query.bookmarks ? { bookmarks: true } : {}),
  };
}

/** Encodes storage events for one watcher, in its format, and skips those that its selectors exclude. */
class EventWriter {
  readonly #target: Target;
  readonly #selection: Selection;
  readonly #bookmarks: boolean;
  readonly #includeObject: IncludeObject;
  /** Watchers with the same form get the same bytes for an event. */
  readonly #form: string;
  #columnsSent = false;
  /** True until the end of the initial events, which no other watcher gets. */
  #isListing: boolean;
  /** Throws 400 for invalid Table options. */
  constructor(target: Target, selection: Selection, bookmarks: boolean, isListing: boolean) {
    const { representation, served, exchange } = target;
    const { format, transform } = representation;
    this.#target = target;
    this.#selection = selection;
    this.#bookmarks = bookmarks;
    this.#isListing = isListing;
    this.#includeObject = transform?.kind === 'Table' ? readIncludeObject(exchange.info.query) : 'Metadata';
    this.#form = [format, transform?.kind, transform?.version, served.apiVersion].join('|');
  }

  frame(event: StorageEvent): Buffer | undefined {
    if (event.type === 'BOOKMARK') return this.#bookmark(event);
    const type = this.#typeFor(event);
    if (type === undefined) return undefined;
    if (this.#target.representation.transform?.kind !== 'Table')
      return this.#isListing
        ? this.#make(type, event)
        : shared.frame(event, `${type}|${this.#form}`, () => this.#make(type, event));
    const { object, revision } = shownState(type, event);
    const convert = (one: JsonObject): JsonObject => toResponse(this.#target.served, one);
    return this.#encode(type, this.#table(object, revision, this.#includeObject, convert));
  }

  /** An object that starts to match the selectors is reported as ADDED, one that stops matching as DELETED. */
  #typeFor(event: ObjectEvent): EventType | undefined {
    const { matches } = this.#selection;
    if (matches === undefined) return event.type;
    const now = event.type !== 'DELETED' && matches(event.stored.object);
    const before = event.type !== 'ADDED' && matches((event.previous ?? event.stored).object);
    if (now) return before ? 'MODIFIED' : 'ADDED';
    return before ? 'DELETED' : undefined;
  }

  #make(type: EventType, event: ObjectEvent): Buffer {
    const { representation, served } = this.#target;
    const { transform } = representation;
    const stored = shownState(type, event);
    if (transform !== undefined) return this.#encode(type, partialMetadata(stored.object, transform.version));
    if (representation.format === 'protobuf')
      return Buffer.concat(
        watchFrame(
          type,
          stored === event.stored
            ? envelopeOf(served, stored, 'write')
            : encodeObject(toResponse(served, stored.object)),
        ),
      );
    return Buffer.concat([
      frameStarts[type],
      stored === event.stored
        ? objectJson(served, stored, 'write')
        : Buffer.from(jsonText(toResponse(served, stored.object))),
      frameEnd,
    ]);
  }

  /** Only the first event contains the column definitions. */
  #table(
    object: JsonObject,
    revision: number,
    includeObject: IncludeObject,
    convert: (object: JsonObject) => JsonObject,
  ): JsonObject {
    const { served, server, representation } = this.#target;
    const version = representation.transform?.version ?? 'v1';
    const rows = tableRows(served, [object], { version, includeObject, nowMs: server.clock.nowMs() }, convert);
    const columns = this.#columnsSent ? null : columnDefinitions(served);
    this.#columnsSent = true;
    return table(version, { resourceVersion: String(revision) }, columns, rows);
  }

  #bookmark(event: Extract<StorageEvent, { readonly type: 'BOOKMARK' }>): Buffer | undefined {
    if (event.initialEventsEnd) this.#isListing = false;
    if (!this.#bookmarks) return undefined;
    const metadata: JsonObject = {
      resourceVersion: String(event.revision),
      ...(event.initialEventsEnd ? { annotations: { 'k8s.io/initial-events-end': 'true' } } : {}),
    };
    const { transform } = this.#target.representation;
    if (transform?.kind === 'Table') {
      // Only the row's object can carry the annotation.
      const included = event.initialEventsEnd && this.#includeObject === 'None' ? 'Metadata' : this.#includeObject;
      const empty = { ...emptyObject(this.#target), metadata };
      return this.#encode(
        'BOOKMARK',
        this.#table(empty, event.revision, included, (one) => one),
      );
    }
    const object =
      transform === undefined
        ? { ...emptyObject(this.#target), metadata }
        : partialMetadata({ metadata }, transform.version);
    return this.#encode('BOOKMARK', object);
  }

  failure(thrown: unknown): Buffer {
    const err =
      thrown instanceof StorageError && thrown.code === 'compacted'
        ? new ApiError(410, 'Expired', thrown.message)
        : apiErrorOf(thrown);
    return this.#encode('ERROR', statusOf(err));
  }

  #encode(type: EventType | 'BOOKMARK' | 'ERROR', object: JsonObject): Buffer {
    if (this.#target.representation.format === 'protobuf') return Buffer.concat(watchFrame(type, encodeObject(object)));
    return Buffer.from(`${jsonText({ type, object })}\n`);
  }
}

const frameStart = (type: EventType): Buffer => Buffer.from(`{"type":"${type}","object":`);
const frameStarts = { ADDED: frameStart('ADDED'), MODIFIED: frameStart('MODIFIED'), DELETED: frameStart('DELETED') };
const frameEnd = Buffer.from('}\n');

/** Returns an object of the watched kind with nothing but required fields, for a bookmark. */
function emptyObject({ served }: Target): JsonObject {
  return served.schema.canonical({ kind: served.kind, apiVersion: served.apiVersion });
}

/** An object that stops matching is sent in its last matching state, with the revision of the change. */
function shownState(type: EventType, event: ObjectEvent): Stored {
  if (type !== 'DELETED' || event.previous === undefined) return event.stored;
  if (event.type === 'DELETED') return event.stored;
  return {
    key: event.previous.key,
    revision: event.stored.revision,
    json: event.previous.json,
    object: setMeta(event.previous.object, { resourceVersion: String(event.stored.revision) }),
  };
}
