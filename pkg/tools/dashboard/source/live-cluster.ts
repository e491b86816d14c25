import { ClientError, hasCode } from '../../../client/client-error.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import type { WatchEvent } from '../../../client/watch-stream.ts';
import { getJson } from '../../recording/get-json.ts';
import { idOf, resourceName } from '../../history/change.ts';
import type { History } from '../../history/history.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { backfill } from './backfill.ts';
import type { BrowserTransport } from './browser-transport.ts';
import { listCollection, pathOf, type Collection, type Listing, type ListResult } from './collection.ts';
import { connecting, type Connection } from './connection.ts';
import { watchBySocket } from './watch-socket.ts';

/** A dead connection looks like a quiet cluster, so the server is probed after this long without a watch event. */
const probeIntervalMs = 5000;

/** The delay between retries, and the first timeout of a probe. */
const retryMs = 4000;

/** The probe timeout doubles after each failure up to this limit, so that a slow server is not reported as lost. */
const probeTimeoutMaxMs = 32_000;

/** A watch that ends this quickly without an event was rejected. */
const rejectedWatchMs = 1000;

const gapsMax = 100;

export interface LiveClusterOptions {
  /** The collections to follow. Defaults to the watched resources in all namespaces. */
  readonly collections?: readonly Collection[];
  /** The namespace to list in if the user cannot list pods across namespaces. */
  readonly fallbackNamespace?: Promise<string>;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Fills a history from any Kubernetes API server. It lists the current state first, then watches it, and loads earlier
 * changes in the background. `onChange` may be called thousands of times per second.
 */
export class LiveCluster {
  readonly #transport: BrowserTransport;
  readonly #history: History;
  readonly #onChange: () => void;
  readonly #options: LiveClusterOptions;
  /** The server's clock minus the browser's. */
  #offsetMs = 0;
  #lastEventAt = 0;
  #lastProbeAt = 0;
  #probeTimeoutMs = retryMs;
  /** Aborts the watches when the connection is lost. */
  #watches = new AbortController();
  connection: Connection = connecting;

  constructor(transport: BrowserTransport, history: History, onChange: () => void, options: LiveClusterOptions = {}) {
    this.#transport = transport;
    this.#history = history;
    this.#onChange = onChange;
    this.#options = options;
  }

  /** Returns the current time on the server's clock. */
  now(): number {
    return Date.now() + (this.#transport.aheadMs ?? this.#offsetMs);
  }

  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#watches.abort(), { once: true });
    const collections = this.#options.collections ?? watchedResources.map((resource) => ({ resource }));
    // Events can outnumber all other objects, and the first view does not need them.
    const isEvents = ({ resource }: Collection): boolean => resource.plural === 'events' && collections.length > 1;
    const others = collections.filter((collection) => !isEvents(collection));
    const first = this.#publish(others, await this.#listAll(others, signal), signal, { isReady: true });
    const loadRest = async (): Promise<void> => {
      // Let the browser paint the current state first.
      await sleep(100);
      const { namespace = '' } = this.connection;
      const events = collections.filter(isEvents).map((collection) => ({ ...collection, namespace }));
      const second = this.#publish(events, await this.#listAll(events, signal), signal, { hasEvents: true });
      await Promise.all([
        ...second.map((listing) => this.#watch(listing, signal)),
        this.#loadHistory([...first, ...second], signal),
      ]);
    };
    await Promise.all([
      this.#probeWhileIdle(signal),
      ...first.map((listing) => this.#watch(listing, signal)),
      loadRest(),
    ]);
  }

  /**
   * Adds lists to the history all at once, so that pods never appear without their owners or the other way around.
   * Returns the lists that can be watched.
   */
  #publish(
    collections: readonly Collection[],
    results: readonly ListResult[],
    signal: AbortSignal,
    progress: Partial<Connection>,
  ): readonly Listing[] {
    signal.throwIfAborted();
    const listings = results.filter((result) => typeof result === 'object');
    this.#history.addInitial(listings.flatMap(({ objects }) => objects));
    const forbidden = collections.filter((_, index) => results[index] === 'forbidden');
    this.#update({
      ...progress,
      revision: Math.max(this.connection.revision, ...listings.map(({ revision }) => revision)),
      forbidden: new Set([...this.connection.forbidden, ...forbidden.map(({ resource }) => resourceName(resource))]),
    });
    // Some aggregated APIs, such as metrics, have no resourceVersion and cannot be watched.
    return listings.filter(({ revision }) => revision > 0);
  }

  async #listAll(collections: readonly Collection[], signal: AbortSignal): Promise<readonly ListResult[]> {
    const list = (collection: Collection): Promise<ListResult> =>
      this.#withRetries(signal, async () => {
        const result = await listCollection(this.#transport, collection, signal);
        // Every cluster serves pods, so this server is something else, and not an empty cluster.
        if (result === 'unserved' && resourceName(collection.resource) === 'pods')
          throw new ClientError('unavailable', 'this address serves no cluster', { status: 404, reason: '' });
        return result;
      });
    const results = await Promise.all(collections.map(list));
    const pods = results[collections.findIndex(({ resource }) => resource.plural === 'pods')];
    const namespace = pods === 'forbidden' ? await this.#options.fallbackNamespace : undefined;
    if (namespace === undefined) return results;
    this.#update({ namespace });
    return Promise.all(
      collections.map((collection, index) => {
        const result = results[index] ?? 'forbidden';
        return result === 'forbidden' && collection.resource.namespaced ? list({ ...collection, namespace }) : result;
      }),
    );
  }

  async #loadHistory(listings: readonly Listing[], signal: AbortSignal): Promise<void> {
    const past = await backfill(this.#transport, listings, signal).catch(() => undefined);
    if (signal.aborted) return;
    if (past !== undefined) this.#history.prepend(past.initial, past.changes);
    this.#update({ hasHistory: true, isCompacted: past?.isCompacted ?? true });
  }

  async #probeWhileIdle(signal: AbortSignal): Promise<void> {
    await this.#probe().catch(() => undefined);
    while (!signal.aborted) {
      await sleep(probeIntervalMs);
      const began = Date.now();
      if (this.connection.lostSince !== undefined || signal.aborted) continue;
      if (began - this.#lastEventAt < probeIntervalMs) continue;
      await this.#probe().catch(() => {
        if (this.#lastEventAt >= began) return;
        const silentMs = Date.now() - Math.max(this.#lastEventAt, this.#lastProbeAt || began);
        this.#update({ lostSince: this.connection.lostSince ?? this.now() - silentMs });
        this.#watches.abort();
        this.#watches = new AbortController();
      });
    }
  }

  async #probe(): Promise<void> {
    try {
      const sentAt = Date.now();
      const { date, status } = await getJson(this.#transport, '/version', AbortSignal.timeout(this.#probeTimeoutMs));
      // A proxy answers for a server that is down.
      if (status >= 500) throw new Error(`the server responded with status ${status}`);
      this.#lastProbeAt = Date.now();
      // The Date header has whole seconds, and the response may have been delayed.
      const isSkewed = date !== undefined && (date < sentAt - 2000 || date > Date.now() + 2000);
      if (isSkewed && this.#offsetMs === 0) this.#offsetMs = date - Date.now();
    } catch (err) {
      this.#probeTimeoutMs = Math.min(probeTimeoutMaxMs, this.#probeTimeoutMs * 2);
      throw err;
    }
  }

  async #watch({ collection, revision: listed }: Listing, signal: AbortSignal): Promise<void> {
    let revision = listed;
    // After a restart, only the next watch learns that changes were missed since the end of the previous one.
    let observedUntil = this.now();
    const onEvent = ({ type, object }: WatchEvent<ApiObject>): void => {
      this.#lastEventAt = Date.now();
      revision = Math.max(revision, Number(object.metadata.resourceVersion));
      if (type !== 'BOOKMARK') this.#add(collection.resource, object, type === 'DELETED');
    };
    while (!signal.aborted) {
      const [since, began] = [revision, Date.now()];
      const path = pathOf(collection, { watch: '1', allowWatchBookmarks: 'true', resourceVersion: String(since) });
      let openedAt = Infinity;
      const onOpen = (): void => {
        openedAt = Date.now();
      };
      const watch = watchBySocket(this.#transport, path, onEvent, this.#watches.signal, onOpen);
      const error = await watch.catch((err) => err);
      if (signal.aborted) return;
      const wasEstablished = revision !== since || Date.now() - openedAt >= rejectedWatchMs;
      if (wasEstablished) observedUntil = this.now();
      const isGone = hasCode(error, 'gone');
      // For example, the user may list but not watch. Fall back to polling instead of reconnecting in a tight loop.
      const isRejected = !isGone && revision === since && Date.now() - began < rejectedWatchMs;
      if (isRejected) await sleep(retryMs);
      await this.#withRetries(signal, () => this.#probe());
      if (isGone || isRejected) {
        const relist = (): Promise<number | undefined> => this.#relist(collection, observedUntil, signal);
        revision = (await this.#withRetries(signal, relist)) ?? revision;
        observedUntil = this.now();
      }
    }
  }

  /** Catches up by listing. The times and intermediate states of the changes after `since` are lost. */
  async #relist(collection: Collection, since: number, signal: AbortSignal): Promise<number | undefined> {
    const listing = await listCollection(this.#transport, collection, signal);
    const name = resourceName(collection.resource);
    const forbidden = new Set(this.connection.forbidden);
    if (listing === 'forbidden') forbidden.add(name);
    else forbidden.delete(name);
    if (forbidden.size !== this.connection.forbidden.size) this.#update({ forbidden });
    if (typeof listing !== 'object') return undefined;
    const { version } = this.#history;
    const current = new Map(listing.objects);
    for (const object of current.values()) this.#add(collection.resource, object, false);
    for (const id of this.#history.stateAfter(this.#history.changes.length).of(name).keys())
      if (!current.has(id)) this.#history.add({ revision: listing.revision, at: this.now(), id });
    if (this.#history.version !== version) this.#addGap(since);
    return listing.revision;
  }

  /** Marks the time from `since` until now as not observed. */
  #addGap(since: number): void {
    const { gaps } = this.connection;
    const earlier = gaps.filter(([, to]) => to < since);
    const from = Math.min(since, gaps[earlier.length]?.[0] ?? since);
    this.#update({ gaps: [...earlier.slice(1 - gapsMax), [from, this.now()]] });
  }

  #add({ plural, group }: Resource, object: ApiObject, isDeleted: boolean): void {
    const revision = Number(object.metadata.resourceVersion);
    this.#history.add({
      revision,
      at: this.now(),
      id: idOf(plural, group, object),
      ...(!isDeleted && { after: object }),
    });
    this.#onChange();
  }

  /** Retries until `attempt` succeeds, and reports the connection as lost in the meantime. */
  async #withRetries<T>(signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await attempt();
        const { lostSince, isReady } = this.connection;
        if (lostSince === undefined) return result;
        if (isReady) this.#addGap(lostSince);
        this.#update({ lostSince: undefined, error: undefined });
        return result;
      } catch (err) {
        signal.throwIfAborted();
        const error = err instanceof ClientError && err.status > 0 ? err.message : undefined;
        this.#update({ lostSince: this.connection.lostSince ?? this.now(), error });
        await sleep(retryMs);
      }
    }
  }

  #update(part: Partial<Connection>): void {
    this.connection = { ...this.connection, ...part };
    this.#onChange();
  }
}
