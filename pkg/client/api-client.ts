import { readJson } from '../api/decode/json-text.ts';
import { afterIoTimeout, type Clock, sleep } from '../base/clock.ts';
import type { ServiceDependencies } from '../base/lifecycle.ts';
import { clientRequests } from '../base/metrics/client-metrics.ts';
import { Histogram, published } from '../base/metrics/instruments.ts';
import type { Logger } from '../base/log.ts';
import type { JsonObject, JsonValue } from '../base/json.ts';
import { jsonText } from '../base/json-text.ts';
import type { Random } from '../base/random.ts';
import { Cancellation, linkSignal } from '../base/signals.ts';
import type { StepRecorder } from '../base/tracing/step.ts';
import { workListener } from '../base/tracing/work-listener.ts';
import type { DeleteOptions, ListMeta } from '../generated/types/meta-v1.ts';
import { ClientError, connectionError, errorFromResponse } from './client-error.ts';
import { reportInvalidWrite } from './invalid-writes.ts';
import type { ClientConfig } from './kubeconfig.ts';
import {
  apiVersionOf,
  collectionPath,
  objectPath,
  type ApiObject,
  type NewObject,
  type Persisted,
  type ObjectKey,
  type Resource,
} from './resource.ts';
import { readText, type Transport, type TransportResponse } from './transport.ts';
import { decodeWatch, type WatchEvent } from './watch-stream.ts';

const requestTimes = published(
  new Histogram(
    'rest_client_request_duration_seconds',
    'Time in seconds until the API server starts to respond.',
    ['verb', 'host'],
    [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60],
  ),
);

export interface ClientDependencies extends ServiceDependencies {
  readonly random: Random;
  /** If unset, the dashboard does not show the steps of this component. */
  readonly steps?: StepRecorder;
}

export interface RequestOptions {
  readonly signal?: AbortSignal | undefined;
  /** Overrides the client's deadline for the whole request, including reading the response. */
  readonly deadlineMs?: number | undefined;
  readonly fieldManager?: string | undefined;
  readonly dryRun?: boolean | undefined;
}

export interface ListQuery {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly resourceVersionMatch?: 'Exact' | 'NotOlderThan' | undefined;
}

export interface ListResponse<T extends ApiObject> {
  readonly items: readonly Persisted<T>[];
  readonly resourceVersion: string;
  readonly continue?: string;
}

export interface WatchQuery extends Omit<ListQuery, 'limit' | 'continue'> {
  readonly sendInitialEvents?: boolean | undefined;
  readonly allowWatchBookmarks?: boolean | undefined;
  readonly timeoutSeconds?: number | undefined;
}

export interface PatchRequest {
  readonly type: 'json' | 'merge' | 'strategic' | 'apply';
  readonly body: JsonValue | object;
  readonly subresource?: string | undefined;
  readonly fieldManager?: string | undefined;
  readonly force?: boolean | undefined;
}

/** A source of bearer tokens. */
export interface TokenSource {
  /** Returns the current token, or undefined if there is none. */
  token(): string | undefined | Promise<string | undefined>;
  /** Called when the server rejected the token: the next call to `token` must return another one. */
  refused?(): void;
}

const patchContentType = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

const defaultDeadlineMs = 30_000;
/** How often a request is retried after a 429 or 503 with Retry-After before the error is returned to the caller. */
const postponementsMax = 5;
const postponeMaxMs = 10_000;

/** By transport, which the clients from `named` and `withToken` share. */
const closings = new WeakMap<Transport, Cancellation>();

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

interface Call {
  readonly method: string;
  readonly path: string;
  readonly query?: Query;
  readonly body?: string;
  readonly contentType?: string;
  readonly accept?: string;
  readonly options?: RequestOptions | undefined;
}

/**
 * Typed requests to one API server. Methods reject with ClientError, or with the signal's reason. A request that failed
 * half way is never retried here: only the caller knows whether that is safe. There is no client-side rate limit: the
 * server's priority and fairness is enough.
 */
export class ApiClient {
  readonly config: ClientConfig;
  readonly #transport: Transport;
  readonly #token: TokenSource;
  readonly #clock: Clock;
  readonly #deps: { readonly clock: Clock; readonly logger?: Logger };
  readonly #host: string;
  readonly #closing: Cancellation;
  constructor(
    config: ClientConfig,
    transport: Transport,
    token: TokenSource,
    deps: { readonly clock: Clock; readonly logger?: Logger },
  ) {
    this.config = config;
    this.#transport = transport;
    this.#token = token;
    this.#clock = deps.clock;
    this.#deps = deps;
    this.#host = new URL(config.server).host;
    this.#closing = closings.get(transport) ?? new Cancellation();
    closings.set(transport, this.#closing);
  }

  /** Aborts when this client, or another with the same connections, is closed. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /**
   * A client for the same server and connections, with another token. Use it only if the connections carry no client
   * certificate: a certificate takes precedence over a token.
   */
  withToken(token: TokenSource): ApiClient {
    return new ApiClient(this.config, this.#transport, token, this.#deps);
  }

  /** Returns a client for the same server and connections with another User-Agent, and so another field manager. */
  named(userAgent: string): ApiClient {
    return new ApiClient({ ...this.config, userAgent }, this.#transport, this.#token, this.#deps);
  }

  close(): void {
    this.#closing.abort(connectionError('the client is closed'));
    this.#transport.close();
  }

  async get<T extends ApiObject>(
    resource: Resource<T>,
    key: ObjectKey,
    options?: RequestOptions,
  ): Promise<Persisted<T>> {
    return (await this.#json({ method: 'GET', path: objectPath(resource, key), options })) as Persisted<T>;
  }

  /** Returns one page, or everything if no limit is given. Items include apiVersion and kind. */
  async list<T extends ApiObject>(
    resource: Resource<T>,
    { namespace, ...query }: ListQuery = {},
    options?: RequestOptions,
  ): Promise<ListResponse<T>> {
    const reply = (await this.#json({
      method: 'GET',
      path: collectionPath(resource, namespace),
      query,
      accept: acceptFor(resource, 'PartialObjectMetadataList'),
      options,
    })) as { readonly metadata?: ListMeta; readonly items?: readonly Persisted<T>[] | null };
    const typeMeta = { apiVersion: apiVersionOf(resource), kind: resource.kind };
    // Items of most lists have no apiVersion and kind, and metadata-only items have a different kind.
    const typed = (item: Persisted<T>): Persisted<T> =>
      Object.hasOwn(item, 'kind') ? { ...item, ...typeMeta } : { ...typeMeta, ...item };
    return {
      items: (reply.items ?? []).map(typed),
      resourceVersion: reply.metadata?.resourceVersion ?? '',
      ...((reply.metadata?.continue ?? '') === '' ? {} : { continue: reply.metadata?.continue as string }),
    };
  }

  /** Yields the pages of a list, each with at most `query.limit` items. */
  async *pages<T extends ApiObject>(
    resource: Resource<T>,
    query: ListQuery,
    options?: RequestOptions,
  ): AsyncGenerator<ListResponse<T>> {
    let token: string | undefined;
    do {
      const page = await this.list(resource, { ...query, continue: token }, options);
      yield page;
      token = page.continue;
    } while (token !== undefined);
  }

  /** Creates the object in the namespace of its metadata. */
  async create<T extends ApiObject>(
    resource: Resource<T>,
    object: NewObject<T>,
    options?: RequestOptions,
  ): Promise<Persisted<T>> {
    const { metadata } = object as ApiObject;
    return (await this.#json({
      method: 'POST',
      path: collectionPath(resource, requireNamespace(resource, metadata.namespace)),
      body: jsonText(object),
      query: writeQuery(options),
      options,
    })) as Persisted<T>;
  }

  /** Replaces the object. If it has a resourceVersion, the update fails when the stored object has changed. */
  async update<T extends ApiObject>(
    resource: Resource<T>,
    object: T,
    options: RequestOptions & { readonly subresource?: string } = {},
  ): Promise<Persisted<T>> {
    const key = { namespace: object.metadata.namespace, name: object.metadata.name ?? '' };
    return (await this.#json({
      method: 'PUT',
      path: objectPath(resource, key, options.subresource),
      body: jsonText(object),
      query: writeQuery(options),
      options,
    })) as Persisted<T>;
  }

  async patch<T extends ApiObject>(
    resource: Resource<T>,
    key: ObjectKey,
    patch: PatchRequest,
    options?: RequestOptions,
  ): Promise<Persisted<T>> {
    const query = {
      ...writeQuery(options),
      ...(patch.fieldManager === undefined ? {} : { fieldManager: patch.fieldManager }),
      force: patch.force,
    };
    return (await this.#json({
      method: 'PATCH',
      path: objectPath(resource, key, patch.subresource),
      body: jsonText(patch.body),
      contentType: patchContentType[patch.type],
      query,
      options,
    })) as Persisted<T>;
  }

  /** Returns the object if finalizers or a grace period delay its deletion, else a Status. */
  async delete(
    resource: Resource,
    key: ObjectKey,
    deleteOptions?: Partial<DeleteOptions>,
    options?: RequestOptions,
  ): Promise<JsonObject> {
    return (await this.#json({
      method: 'DELETE',
      path: objectPath(resource, key),
      ...deleteBody(deleteOptions),
      options,
    })) as JsonObject;
  }

  async deleteCollection(
    resource: Resource,
    { namespace, ...query }: ListQuery,
    deleteOptions?: Partial<DeleteOptions>,
    options?: RequestOptions,
  ): Promise<JsonObject> {
    return (await this.#json({
      method: 'DELETE',
      path: collectionPath(resource, namespace),
      query,
      ...deleteBody(deleteOptions),
      options,
    })) as JsonObject;
  }

  async createSubresource<R = JsonObject>(
    resource: Resource,
    key: ObjectKey,
    subresource: 'binding' | 'eviction' | 'token',
    body: object,
    options?: RequestOptions,
  ): Promise<R> {
    return (await this.#json({
      method: 'POST',
      path: objectPath(resource, key, subresource),
      body: jsonText(body),
      query: writeQuery(options),
      options,
    })) as R;
  }

  /**
   * Yields events from `resourceVersion` on. Returns when the server ends the watch, throws when the connection is
   * lost.
   */
  async *watch<T extends ApiObject>(
    resource: Resource<T>,
    { namespace, ...query }: WatchQuery,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<WatchEvent<T>> {
    const link = linkSignal(signal);
    // The headers of a watch arrive immediately; only the body is long-lived.
    const timer = this.#clock.after(defaultDeadlineMs, () =>
      link.abort(connectionError('timed out waiting for the watch to start')),
    );
    try {
      const response = await this.#send(
        {
          method: 'GET',
          path: collectionPath(resource, namespace),
          query: { watch: true, ...query },
          accept: acceptFor(resource, 'PartialObjectMetadata'),
        },
        link.signal,
      );
      timer.cancel();
      if (response.status !== 200)
        throw errorFromResponse(response.status, await readText(response), response.header('retry-after'));
      for await (const event of decodeWatch<T>(response.body)) {
        yield resource.metadataOnly === true
          ? { ...event, object: { ...event.object, apiVersion: apiVersionOf(resource), kind: resource.kind } }
          : event;
      }
    } finally {
      timer.cancel();
      link.unlink();
      link.abort();
    }
  }

  /** Streams the lines of a response until the signal aborts or the server ends it. */
  async *lines(path: string, { signal }: { readonly signal: AbortSignal }): AsyncGenerator<string> {
    const response = await this.#send({ method: 'GET', path }, signal);
    if (response.status !== 200) throw errorFromResponse(response.status, await readText(response), undefined);
    let rest = '';
    for await (const chunk of response.body) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      yield* lines;
    }
  }

  /**
   * Requests any path. Returns the parsed body if it is JSON, otherwise its text. Rejects with ClientError for any
   * status other than 2xx.
   */
  async raw<R = unknown>(
    method: string,
    path: string,
    body?: unknown,
    options?: RequestOptions & { readonly accept?: string; readonly contentType?: string },
  ): Promise<R> {
    const text = body === undefined ? {} : { body: typeof body === 'string' ? body : jsonText(body) };
    return (await this.#json({
      method,
      path,
      ...text,
      ...(options?.accept === undefined ? {} : { accept: options.accept }),
      ...(options?.contentType === undefined ? {} : { contentType: options.contentType }),
      options,
    })) as R;
  }

  async #json(call: Call): Promise<unknown> {
    for (let postponements = 0; ; postponements++) {
      try {
        return await this.#once(call);
      } catch (err) {
        if (!(err instanceof ClientError) || err.retryAfterSeconds === undefined || postponements >= postponementsMax)
          throw err;
        if (err.code !== 'tooManyRequests' && err.code !== 'unavailable') throw err;
        const { signal } = call.options ?? {};
        await sleep(
          this.#clock,
          Math.min(postponeMaxMs, err.retryAfterSeconds * 1000),
          signal === undefined ? {} : { signal },
        );
      }
    }
  }

  async #once(call: Call): Promise<unknown> {
    const link = linkSignal(call.options?.signal);
    const deadlineMs = call.options?.deadlineMs ?? defaultDeadlineMs;
    const timer = afterIoTimeout(this.#clock, deadlineMs, () =>
      link.abort(connectionError(`${call.method} ${call.path}: no response within ${deadlineMs} ms`)),
    );
    try {
      const response = await this.#send(call, link.signal);
      const text = await readText(response);
      if (response.status < 200 || response.status > 299) {
        const error = errorFromResponse(response.status, text, response.header('retry-after'));
        reportInvalidWrite({ ...call, userAgent: this.config.userAgent }, error, this.#deps.logger);
        throw error;
      }
      const reply = response.header('content-type')?.includes('json') === true ? (readJson(text) as unknown) : text;
      workListener.onResponse?.(call.method, reply);
      return reply;
    } finally {
      timer.cancel();
      link.unlink();
    }
  }

  async #send(call: Call, signal: AbortSignal): Promise<TransportResponse> {
    const token = await this.#token.token();
    const headers: Record<string, string> = {
      accept: call.accept ?? 'application/json',
      'user-agent': this.config.userAgent ?? 'coxswain',
    };
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`;
    if (call.body !== undefined) {
      headers['content-type'] = call.contentType ?? 'application/json';
      headers['content-length'] = String(Buffer.byteLength(call.body));
    }
    const startMs = this.#clock.monotonicMs();
    let code = '<error>';
    try {
      const response = await this.#transport.send({
        method: call.method,
        path: call.path + queryText(call.query),
        headers,
        body: call.body,
        signal,
      });
      code = String(response.status);
      if (response.status === 401) this.#token.refused?.();
      return response;
    } finally {
      clientRequests.add([code, call.method, this.#host]);
      requestTimes.observeMs(this.#clock.monotonicMs() - startMs, [call.method, this.#host]);
    }
  }
}

function acceptFor(resource: Resource, form: string): string {
  return resource.metadataOnly === true
    ? `application/json;as=${form};g=meta.k8s.io;v=v1,application/json`
    : 'application/json';
}

export function queryText(query: Query = {}): string {
  const pairs = Object.entries(query)
    .filter(([, value]) => value !== undefined && value !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}

function writeQuery(options: RequestOptions | undefined): Query {
  return { fieldManager: options?.fieldManager, dryRun: options?.dryRun === true ? 'All' : undefined };
}

function requireNamespace(resource: Resource, namespace: string | undefined): string | undefined {
  if (resource.namespaced && (namespace ?? '') === '')
    throw new TypeError(`a namespace is required to create ${resource.plural}`);
  return namespace;
}

function deleteBody(options: Partial<DeleteOptions> | undefined): { readonly body?: string } {
  return options === undefined ? {} : { body: jsonText({ apiVersion: 'v1', kind: 'DeleteOptions', ...options }) };
}
