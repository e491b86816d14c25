import type { ServedApis } from '../../api/openapi/documents.ts';
import { sha512Hex } from '../../base/digest.ts';
import { must } from '../../base/assert.ts';
import { httpDateAfter } from '../../base/http/http-date.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseAccept } from '../../base/http/accept-header.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import { customDocument, customHashes, resourcesAt } from '../custom/open-api.ts';
import { versionedResourceName } from '../resources/api-selection.ts';
import type { ResourceTable } from '../resources/served-resource.ts';
import { customBytesMax, dropOldest } from './document-limit.ts';
import type { RouteHandler } from './routes.ts';
import { documentBytes, encodeJson, type DocumentEncoder } from '../responses/document-bytes.ts';
import { heavyLoad, pause } from '../responses/slices.ts';

const protobufTypes: ReadonlySet<string> = new Set([
  'application/com.github.proto-openapi.spec.v2@v1.0+protobuf',
  'application/com.github.proto-openapi.spec.v2.v1.0+protobuf',
]);
const protobufV3Types: ReadonlySet<string> = new Set([
  'application/com.github.proto-openapi.spec.v3@v1.0+protobuf',
  'application/com.github.proto-openapi.spec.v3.v1.0+protobuf',
]);
const jsonTypes: ReadonlySet<string> = new Set(['application/json', 'application/*', '*/*', '*']);

const yearMs = 365 * 24 * 60 * 60 * 1000;

interface Document {
  readonly body: Buffer;
  readonly etag: string;
}

type Rest = () => Promise<void> | undefined;

function documentOf(body: Buffer): Document {
  return { body, etag: `"${sha512Hex(body)}"` };
}

function serveDocument(exchange: Exchange, { body, etag }: Document, contentType: string): ApiResponse {
  const forEver = { 'cache-control': 'public, immutable', expires: httpDateAfter(yearMs) };
  const headers = { etag, vary: 'Accept', ...(exchange.info.query.has('hash') ? forEver : {}) };
  const known = exchange.headers['if-none-match'] === etag;
  return { kind: 'bytes', status: known ? 304 : 200, contentType, body: known ? '' : body, headers };
}

/** Returns the first accepted type that is offered; undefined: none. */
function wantedType(exchange: Exchange, offered: ReadonlySet<string>): string | undefined {
  const accept = exchange.headers.accept ?? '';
  return accept === ''
    ? 'application/json'
    : parseAccept(accept).find(({ type }) => jsonTypes.has(type) || offered.has(type))?.type;
}

/** These endpoints respond to errors with an empty body. */
function emptyBody(status: number, headers: Readonly<Record<string, string>> = {}): ApiResponse {
  return { kind: 'bytes', status, contentType: '', body: '', headers };
}

function servedApis({ features, builtInGroups, disabledResources }: ResourceTable): ServedApis {
  const served = { version: features.version, groups: builtInGroups };
  if (disabledResources.size === 0) return served;
  return {
    ...served,
    disabled: {
      has: (row) => disabledResources.has(versionedResourceName(row)),
      hash: sha512Hex([...disabledResources].join()).slice(0, 8),
    },
  };
}

function documentCache(table: ResourceTable) {
  const made = new Map<string, Document>();
  let revision = table.revision;
  const refresh = (): void => {
    if (revision === table.revision) return;
    revision = table.revision;
    for (const key of [...made.keys()]) if (key.startsWith('v2') || key.startsWith('custom ')) made.delete(key);
  };
  /** Builds a document in slices, unless it is cached. */
  const keep = async (
    key: string,
    build: (rest: Rest) => JsonObject | Promise<JsonObject>,
    encode: DocumentEncoder,
  ): Promise<Document> => {
    const load = heavyLoad();
    const rest: Rest = () => pause(load);
    // An earlier request may be building it, and goes first.
    if (!made.has(key)) await rest();
    refresh();
    const known = made.get(key);
    if (known !== undefined) return known;
    const builtAt = revision;
    const object = await build(rest);
    const body = await documentBytes(load, encode, object);
    await rest();
    const document = documentOf(body);
    if (builtAt === table.revision) made.set(key, document);
    dropOldest(made, 'custom ', customBytesMax);
    return document;
  };
  return { refresh, keep };
}

/**
 * Serves /openapi/v2 and /openapi/v3. The documents are large, so each is built on the first request and its bytes are
 * cached; the builder is loaded on demand.
 */
export function openApiEndpoints(table: ResourceTable): readonly RouteHandler[] {
  const { refresh, keep } = documentCache(table);
  const served = servedApis(table);
  return [
    {
      path: '/openapi/v2',
      handle: async (exchange) => {
        const wanted = wantedType(exchange, protobufTypes);
        if (wanted === undefined) return emptyBody(406);
        const { buildOpenApiV2 } = await import('../../api/openapi/documents.ts');
        refresh();
        const build = async (rest: Rest): Promise<JsonObject> => {
          const custom = await customDocument(table.customResources, rest);
          await rest();
          return buildOpenApiV2(custom, served);
        };
        if (!protobufTypes.has(wanted))
          return serveDocument(exchange, await keep('v2', build, encodeJson), 'application/json');
        const { encodeOpenApiV2 } = await import('../../api/openapi/swagger-protobuf.ts');
        return serveDocument(
          exchange,
          await keep('v2 protobuf', build, encodeOpenApiV2),
          'application/com.github.proto-openapi.spec.v2.v1.0+protobuf',
        );
      },
    },
    {
      path: '/openapi/v3',
      handle: async () => {
        const { openApiV3Paths } = await import('../../api/openapi/documents.ts');
        refresh();
        return {
          kind: 'bytes',
          status: 200,
          contentType: 'text/plain; charset=utf-8',
          body: JSON.stringify(openApiV3Paths(customHashes(table.customResources), served)),
        };
      },
    },
    {
      path: '/openapi/v3/*',
      listed: false,
      also: () => ['/openapi/v3/'],
      handle: async (exchange) => {
        const { buildCustomOpenApiV3, buildOpenApiV3Document, openApiV3Url } = await import(
          '../../api/openapi/documents.ts'
        );
        const path = exchange.info.path.slice('/openapi/v3/'.length);
        const custom = (): ReturnType<typeof resourcesAt> => resourcesAt(table.customResources, path);
        const current = openApiV3Url(path, customHashes(custom()).get(path), served);
        if (current === undefined) return emptyBody(404);
        const wanted = wantedType(exchange, protobufV3Types);
        if (wanted === undefined) return emptyBody(406);
        const hash = exchange.info.query.get('hash') ?? '';
        if (hash !== '' && !current.endsWith(`?hash=${hash}`))
          return emptyBody(301, { 'content-type': 'application/json', location: current });
        refresh();
        const isBinary = protobufV3Types.has(wanted);
        const encode = isBinary
          ? (await import('../../api/openapi/openapi-v3-protobuf.ts')).encodeOpenApiV3
          : encodeJson;
        const response = async (key: string, build: Parameters<typeof keep>[1]): Promise<ApiResponse> =>
          serveDocument(
            exchange,
            await keep(isBinary ? `${key} protobuf` : key, build, encode),
            isBinary ? 'application/com.github.proto-openapi.spec.v3.v1.0+protobuf' : 'application/json',
          );
        if (custom().length > 0)
          return response(`custom ${path}`, async (rest) =>
            buildCustomOpenApiV3(await customDocument(custom(), rest), served.version),
          );
        return response(path, () => must(buildOpenApiV3Document(path, served), 'a path of the index has a document'));
      },
    },
  ];
}
