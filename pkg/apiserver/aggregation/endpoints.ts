import { withoutTrailingSlashes } from '../../api/text.ts';
import { sha512Hex } from '../../base/digest.ts';
import type { Clock } from '../../base/clock.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { ApiError } from '../contracts/api-error.ts';
import { documentBytes, encodeJson } from '../responses/document-bytes.ts';
import { heavyLoad } from '../responses/slices.ts';
import { negotiate } from '../responses/negotiate.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import type { Logger } from '../../base/log.ts';
import type { RouteHandler } from '../routes/routes.ts';
import type { Aggregator } from './aggregator.ts';
import type { Registration } from './api-service.ts';
import { mergeDiscoveryList, mergedGroup, mergeGroupList, mergeOpenApiIndex, mergeSwagger } from './merge.ts';
import { DocumentCache } from './document-cache.ts';

/** Replaces the body of a response, and sets a matching ETag. */
function withTag(
  exchange: Exchange,
  response: Extract<ApiResponse, { readonly kind: 'bytes' }>,
  body: Buffer | string,
): ApiResponse {
  const etag = `"${sha512Hex(body.toString('latin1' as never))}"`;
  const known = exchange.headers['if-none-match'] === etag;
  return { ...response, status: known ? 304 : 200, body: known ? '' : body, headers: { ...response.headers, etag } };
}

/** Returns the exchange with a request for the complete document as JSON. */
function asJson(exchange: Exchange): Exchange {
  const { 'if-none-match': _, ...headers } = exchange.headers;
  return { ...exchange, headers: { ...headers, accept: 'application/json' } };
}

function parsed(response: ApiResponse | undefined): JsonObject | undefined {
  if (response?.kind === 'object') return response.object;
  if (response?.kind !== 'bytes' || response.body.length === 0) return undefined;
  const value: unknown = JSON.parse(response.body.toString());
  return isJsonObject(value) ? value : undefined;
}

/**
 * Wraps the discovery and OpenAPI endpoints to include aggregated servers. Without any, the responses are unchanged.
 */
export function aggregatedEndpoints(
  pages: readonly RouteHandler[],
  aggregator: Aggregator,
  deps: { readonly logger: Logger; readonly clock: Clock },
): readonly RouteHandler[] {
  const documents = new RemoteDocuments(aggregator, deps);
  const wrap: Readonly<Record<string, (page: RouteHandler, exchange: Exchange) => Promise<ApiResponse | undefined>>> = {
    '/apis': groupsEndpoint(aggregator),
    '/openapi/v2': (page, exchange) => documents.swagger(page, exchange),
    '/openapi/v3': (page, exchange) => documents.index(page, exchange),
  };
  return pages.map((page) => {
    const merged = wrap[page.path];
    if (merged === undefined) return page;
    return {
      ...page,
      path: page.path,
      handle: (exchange) => (!aggregator.hasRemote ? page.handle(exchange) : merged(page, exchange)),
    };
  });
}

function groupsEndpoint(
  aggregator: Aggregator,
): (page: RouteHandler, exchange: Exchange) => Promise<ApiResponse | undefined> {
  return async (page, exchange) => {
    const { 'if-none-match': _, ...headers } = exchange.headers;
    const response = await page.handle({ ...exchange, headers });
    const own = parsed(response);
    if (response === undefined || own === undefined) return response;
    const priorityOf = (group: string): number => aggregator.priorityOf(group);
    if (response.kind === 'object')
      return { ...response, object: mergeGroupList(own, aggregator.remoteVersions, priorityOf) };
    return response.kind === 'bytes'
      ? withTag(
          exchange,
          response,
          `${JSON.stringify(mergeDiscoveryList(own, aggregator.remoteVersions, priorityOf))}\n`,
        )
      : response;
  };
}

/** Handles /apis/GROUP for a group with remote versions. Returns undefined for any other path. */
export async function remoteGroup(
  exchange: Exchange,
  aggregator: Aggregator,
  own: () => Promise<ApiResponse>,
): Promise<ApiResponse | undefined> {
  const [, prefix, group, ...more] = withoutTrailingSlashes(exchange.info.path).split('/');
  if (prefix !== 'apis' || group === undefined || more.length > 0) return undefined;
  const remote = aggregator.remoteVersions.filter((one) => one.group === group);
  if (remote.length === 0) return undefined;
  const object = mergedGroup(await localGroup(own), group, remote);
  return {
    kind: 'object',
    status: 200,
    object: { kind: 'APIGroup', apiVersion: 'v1', ...object },
    representation: negotiate(exchange.headers.accept, exchange.headers['user-agent'] ?? '', exchange.info.query),
  };
}

/** Returns this server's own APIGroup, if it has one. From 1.38 on, a missing path is an error. */
async function localGroup(own: () => Promise<ApiResponse>): Promise<JsonObject | undefined> {
  try {
    const response = await own();
    return response.kind === 'object' ? response.object : undefined;
  } catch (err) {
    if (err instanceof ApiError && err.status === 404) return undefined;
    throw err;
  }
}

const protobufType = 'application/com.github.proto-openapi.spec.v2.v1.0+protobuf';

/** Adds the OpenAPI documents of other servers to those of this one. */
class RemoteDocuments {
  readonly #aggregator: Aggregator;
  readonly #cache: DocumentCache;
  constructor(aggregator: Aggregator, deps: { readonly logger: Logger; readonly clock: Clock }) {
    this.#aggregator = aggregator;
    this.#cache = new DocumentCache(aggregator, deps);
  }

  get #remote(): readonly Registration[] {
    return this.#aggregator.remoteVersions
      .flatMap(({ group, version }) => this.#aggregator.remote(group, version) ?? [])
      .filter(({ available, onDemand }) => available && !onDemand);
  }

  async swagger(page: RouteHandler, exchange: Exchange): Promise<ApiResponse | undefined> {
    const others = await Promise.all(
      this.#remote.map(async (registration) => ({
        registration,
        document: await this.#cache.get(registration, '/openapi/v2'),
      })),
    );
    const present = others.flatMap(({ registration: { group, version }, document }) =>
      document === undefined ? [] : [{ document, group, version }],
    );
    if (present.length === 0) return page.handle(exchange);
    const response = await page.handle(asJson(exchange));
    const own = parsed(response);
    if (response?.kind !== 'bytes' || own === undefined) return response;
    const merged = mergeSwagger(own, present);
    if (!(exchange.headers.accept ?? '').includes('proto-openapi'))
      return withTag(exchange, response, await documentBytes(heavyLoad(), encodeJson, merged));
    const { encodeOpenApiV2 } = await import('../../api/openapi/swagger-protobuf.ts');
    const body = await documentBytes(heavyLoad(), encodeOpenApiV2, merged);
    return withTag(exchange, { ...response, contentType: protobufType }, body);
  }

  async index(page: RouteHandler, exchange: Exchange): Promise<ApiResponse | undefined> {
    const response = await page.handle(exchange);
    const own = parsed(response);
    if (response?.kind !== 'bytes' || own === undefined) return response;
    const added: Record<string, JsonValue> = {};
    const remote = this.#remote;
    const indexes = await Promise.all(remote.map((registration) => this.#cache.get(registration, '/openapi/v3')));
    for (const [i, registration] of remote.entries()) {
      const index = indexes[i];
      const path = `apis/${registration.group}/${registration.version}`;
      const row = isJsonObject(index?.['paths']) ? index['paths'][path] : undefined;
      if (row !== undefined) added[path] = row;
    }
    return Object.keys(added).length === 0
      ? response
      : { ...response, body: JSON.stringify(mergeOpenApiIndex(own, added)) };
  }
}
