import { ClientError, hasCode } from '../../client/client-error.ts';
import { apiVersionOf, collectionPath, type ApiObject, type Resource } from '../../client/resource.ts';
import type { WatchEvent } from '../../client/watch-stream.ts';
import { idOf, resourceName, type ObjectId } from '../../recording/history/change.ts';
import type { History } from '../../recording/history/history.ts';
import { getJson } from '../../recording/get-json.ts';
import type { BrowserTransport } from './browser-transport.ts';
import { oldestRevision } from '../../recording/oldest-revision.ts';
import { watchBySocket } from './watch-socket.ts';
import { watchedResources } from '../../recording/watched-resources.ts';

/** Watches of a machine that was cut off say nothing, as those of a quiet cluster do: so the server is asked now and then. */
const signOfLifeMs = 5000;

/** When nothing of the past has come for so long, it is complete. */
const pastQuietMs = 200;

/** Between two attempts to reach a server that does not answer. */
const retryMs = 4000;

export interface Connection {
  /** Resources that this user may not list. */
  readonly forbidden: ReadonlySet<string>;
  /** Resources whose objects are there. */
  readonly loaded: ReadonlySet<string>;
  /** Since when nothing was heard, by the server's clock. */
  readonly lostSince: number | undefined;
  /** Times in which changes may have been missed. */
  readonly gaps: readonly (readonly [number, number])[];
  /** Whether there were changes before the first that the server still knows. */
  readonly isCompacted: boolean;
  /** What the server said when it refused everything. */
  readonly authError: string | undefined;
}

export const notConnected: Connection = {
  forbidden: new Set(),
  loaded: new Set(),
  lostSince: undefined,
  gaps: [],
  isCompacted: false,
  authError: undefined,
};

interface List {
  readonly metadata: { readonly resourceVersion: string };
  readonly items?: readonly ApiObject[];
  readonly message?: string;
}

/**
 * Fills a history from an API server, from the oldest revision that it still knows, and goes on with what happens: any
 * Kubernetes can. `changed` is called after each news, perhaps thousands of times in a second.
 */
export class LiveCluster {
  readonly #transport: BrowserTransport;
  readonly #history: History;
  readonly #changed: () => void;
  /** What to add to this computer's clock for the server's. */
  #offsetMs = 0;
  #settling: ReturnType<typeof setTimeout> | undefined;
  /** Ends the watches of a connection that is lost. */
  #line = new AbortController();
  connection: Connection = notConnected;

  constructor(transport: BrowserTransport, history: History, changed: () => void) {
    this.#transport = transport;
    this.#history = history;
    this.#changed = changed;
  }

  /** The server's time. */
  now(): number {
    return Date.now() + (this.#transport.aheadMs ?? this.#offsetMs);
  }

  async run(signal: AbortSignal): Promise<void> {
    const latest = await this.#persistently(signal, async () => {
      const { status, body, date } = await getJson<List>(this.#transport, '/api/v1/namespaces?limit=1', signal);
      if (status === 401) throw new ClientError('unauthorized', body.message ?? '', { status, reason: 'Unauthorized' });
      // Whole seconds: a smaller difference may be rounding.
      if (date !== undefined && Math.abs(date - Date.now()) > 2000) this.#offsetMs = date - Date.now();
      return Number(body.metadata?.resourceVersion ?? 0);
    });
    const oldest = latest === 0 ? 0 : await oldestRevision(this.#transport, latest, signal);
    // Revision 1 is the empty store's.
    this.#note({ isCompacted: oldest > 1 });
    signal.addEventListener('abort', () => this.#line.abort(), { once: true });
    await Promise.all([
      this.#listen(signal),
      ...watchedResources.map((resource) => this.#follow(resource, oldest, latest, signal)),
    ]);
  }

  async #listen(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await new Promise((resolve) => setTimeout(resolve, signOfLifeMs));
      if (this.connection.lostSince !== undefined || signal.aborted) continue;
      await this.#reach().catch(() => {
        this.#note({ lostSince: this.now() });
        this.#line.abort();
        this.#line = new AbortController();
      });
    }
  }

  async #follow(resource: Resource, oldest: number, latest: number, signal: AbortSignal): Promise<void> {
    const name = resourceName(resource);
    const exact = oldest > 0 ? `?resourceVersion=${oldest}&resourceVersionMatch=Exact` : '';
    const first = await this.#persistently(signal, () =>
      this.#list(resource, exact).catch((err: unknown) => {
        if (!hasCode(err, 'gone')) throw err;
        // The store was compacted after the search for its oldest revision.
        this.#note({ isCompacted: true });
        return this.#list(resource, '');
      }),
    );
    if (first === undefined) {
      this.#note({ forbidden: new Set([...this.connection.forbidden, name]) });
      return;
    }
    const entries = (first.items ?? []).map(
      (item) => [idOf(resource.plural, resource.group, item), complete(resource, item)] as const,
    );
    this.#history.addInitial(entries);
    this.#note({ loaded: new Set([...this.connection.loaded, name]) });
    let revision = Number(first.metadata.resourceVersion);
    while (!signal.aborted) {
      const heard = ({ type, object }: WatchEvent<ApiObject>): void => {
        revision = Math.max(revision, Number(object.metadata.resourceVersion));
        if (type !== 'BOOKMARK') this.#add(resource, type === 'DELETED' ? undefined : object, object, latest);
      };
      const path = `${collectionPath(resource)}?watch=1&allowWatchBookmarks=true&resourceVersion=${revision}`;
      const ended = await watchBySocket(this.#transport, path, heard, this.#line.signal).then(
        () => undefined,
        (cause: unknown) => cause,
      );
      if (signal.aborted) return;
      const gone = ended instanceof ClientError && ended.code === 'gone';
      await this.#persistently(signal, () => this.#reach());
      if (gone) revision = await this.#persistently(signal, () => this.#relist(resource));
    }
  }

  /** After a watch whose place in time is forgotten: what changed meanwhile is known, but not when. */
  async #relist(resource: Resource): Promise<number> {
    const list = await this.#list(resource, '');
    if (list === undefined) return 0;
    const revision = Number(list.metadata.resourceVersion);
    const since = this.connection.lostSince ?? this.now();
    const there = new Set<ObjectId>();
    for (const item of list.items ?? []) {
      there.add(idOf(resource.plural, resource.group, item));
      this.#add(resource, complete(resource, item), item, 0);
    }
    const known = this.#history.stateAfter(this.#history.changes.length).of(resourceName(resource));
    for (const id of known.keys()) if (!there.has(id)) this.#history.add({ revision, at: this.now(), id });
    this.#note({ gaps: [...this.connection.gaps, [since, this.now()]] });
    return revision;
  }

  async #reach(): Promise<void> {
    await getJson(this.#transport, '/version', AbortSignal.timeout(retryMs));
  }

  #add(resource: Resource, after: ApiObject | undefined, object: ApiObject, latest: number): void {
    const revision = Number(object.metadata.resourceVersion);
    const at = revision > latest ? this.now() : undefined;
    this.#history.add({
      revision,
      at,
      id: idOf(resource.plural, resource.group, object),
      ...(after !== undefined && { after }),
    });
    if (at === undefined) this.#settleSoon();
    this.#changed();
  }

  #settleSoon(): void {
    clearTimeout(this.#settling);
    this.#settling = setTimeout(() => {
      this.#history.estimateTimes();
      this.#changed();
    }, pastQuietMs);
  }

  /** Undefined if this user may not see them, or if the server has no such resource. */
  async #list(resource: Resource, query: string): Promise<List | undefined> {
    const { status, body } = await getJson<List>(
      this.#transport,
      collectionPath(resource) + query,
      AbortSignal.timeout(60_000),
    );
    if (status === 200) return body;
    if (status === 403 || status === 404) return undefined;
    const code = status === 410 ? 'gone' : 'unavailable';
    throw new ClientError(code, body.message ?? `the server answered ${status}`, { status, reason: '' });
  }

  /** Repeats what fails until it works, and tells meanwhile that there is no connection. */
  async #persistently<T>(signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await attempt();
        if (this.connection.lostSince !== undefined || this.connection.authError !== undefined)
          this.#note({ lostSince: undefined, authError: undefined });
        return result;
      } catch (cause) {
        signal.throwIfAborted();
        const authError = cause instanceof ClientError && cause.code === 'unauthorized' ? cause.message : undefined;
        this.#note({ lostSince: this.connection.lostSince ?? this.now(), authError });
        await new Promise((resolve) => setTimeout(resolve, retryMs));
      }
    }
  }

  #note(part: Partial<Connection>): void {
    this.connection = { ...this.connection, ...part };
    this.#changed();
  }
}

/** Items of a list have neither apiVersion nor kind. */
function complete(resource: Resource, item: ApiObject): ApiObject {
  return { ...item, apiVersion: apiVersionOf(resource), kind: resource.kind };
}
