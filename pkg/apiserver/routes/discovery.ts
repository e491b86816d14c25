import { parseAccept } from '../../base/http/accept-header.ts';
import { sha512Hex } from '../../base/digest.ts';
import { withoutTrailingSlashes } from '../../api/text.ts';
import type { GroupRow, SubresourceRow } from '../../generated/schema-types.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { mediaTypes, negotiate, type Representation } from '../responses/negotiate.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import { methodNotAllowed, unknownResource } from '../contracts/api-error.ts';
import type { ResourceTable, ServedResource } from '../resources/served-resource.ts';
import { groupVersion } from '../contracts/stored-resources.ts';
import type { RouteHandler } from './routes.ts';

/** The address ADDRESS:PORT that discovery gives to clients. */
export type ServerAddress = string;

function objectResponse(exchange: Exchange, object: JsonObject): ApiResponse {
  const representation: Representation = negotiate(
    exchange.headers.accept,
    exchange.headers['user-agent'] ?? '',
    exchange.info.query,
  );
  return { kind: 'object', status: 200, object, representation };
}

/** Group lists are served for every method, as by upstream's aggregator. The other endpoints support only GET. */
function onlyGet({ info }: Exchange): void {
  if (info.method !== 'GET') throw methodNotAllowed();
}

/** Returns the groups with served versions, preferred version first. */
function servedGroups(table: ResourceTable): readonly GroupRow[] {
  return [...table.builtInGroups, ...table.customGroups];
}

function apiGroup({ group, versions }: GroupRow): JsonObject {
  const rows = versions.map((version) => ({ groupVersion: groupVersion(group, version), version }));
  return { name: group, versions: rows, preferredVersion: rows[0] };
}

function subresourceRow(served: ServedResource, row: SubresourceRow): JsonObject {
  return {
    name: `${served.resource}/${row.name}`,
    singularName: '',
    namespaced: served.namespaced,
    ...(row.group === '' && row.version === '' ? {} : { group: row.group, version: row.version }),
    kind: row.kind,
    verbs: row.verbs,
  };
}

function resourceRows(served: ServedResource): readonly JsonObject[] {
  const { row } = served;
  const own: JsonObject = {
    name: row.plural,
    singularName: row.singular,
    namespaced: served.namespaced,
    kind: row.kind,
    verbs: row.verbs,
    ...(row.shortNames === undefined ? {} : { shortNames: row.shortNames }),
    ...(row.categories === undefined ? {} : { categories: row.categories }),
    ...(row.storageVersionHash === undefined ? {} : { storageVersionHash: row.storageVersionHash }),
  };
  return [own, ...(row.subresources?.map((subresource) => subresourceRow(served, subresource)) ?? [])];
}

/** Returns the APIResourceList of one version; that of the core group has no apiVersion. */
export function resourceList(table: ResourceTable, group: string, version: string): JsonObject {
  const apiVersion = groupVersion(group, version);
  const resources = (table.ofVersion(apiVersion) ?? []).flatMap(resourceRows);
  return {
    kind: 'APIResourceList',
    ...(group === '' ? {} : { apiVersion: 'v1' }),
    groupVersion: apiVersion,
    resources,
  };
}

function aggregatedResource(served: ServedResource): JsonObject {
  const { row } = served;
  // Upstream omits group and version for its own kinds, but not for custom ones.
  const place = (group: string, version: string): JsonObject =>
    served.custom !== undefined && version === ''
      ? { group: served.group, version: served.version }
      : { group, version };
  const subresources = row.subresources?.map(
    (subresource): JsonObject => ({
      subresource: subresource.name,
      responseKind: { ...place(subresource.group, subresource.version), kind: subresource.kind },
      verbs: subresource.verbs,
    }),
  );
  return {
    resource: row.plural,
    responseKind: { ...place('', ''), kind: row.kind },
    scope: served.namespaced ? 'Namespaced' : 'Cluster',
    singularResource: row.singular,
    verbs: row.verbs,
    ...(row.shortNames === undefined ? {} : { shortNames: row.shortNames }),
    ...(row.categories === undefined ? {} : { categories: row.categories }),
    ...(subresources === undefined ? {} : { subresources }),
  };
}

/** Returns the APIGroupDiscoveryList of the core group (`legacy`), or of all others. */
export function aggregated(table: ResourceTable, legacy: boolean): JsonObject {
  const items = servedGroups(table)
    .filter(({ group }) => (group === '') === legacy)
    .map(
      ({ group, versions }): JsonObject => ({
        metadata: group === '' ? {} : { name: group },
        versions: versions.map((version) => ({
          version,
          resources: (table.ofVersion(groupVersion(group, version)) ?? []).map(aggregatedResource),
          freshness: 'Current',
        })),
      }),
    );
  return { kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2', metadata: {}, items };
}

const plainTypes: ReadonlySet<string> = new Set(['*/*', ...Object.values(mediaTypes)]);

/**
 * Reports whether the client prefers the aggregated form. Its beta version is no longer supported: the next clause of
 * `Accept` is used instead.
 */
function wantsAggregated(accept: string): boolean {
  for (const { type, parameters } of parseAccept(accept)) {
    const as = parameters.get('as') ?? '';
    if (as === '' && plainTypes.has(type)) return false;
    if (
      (type === mediaTypes.json || type === '*/*') &&
      as === 'APIGroupDiscoveryList' &&
      parameters.get('g') === 'apidiscovery.k8s.io' &&
      parameters.get('v') === 'v2'
    )
      return true;
  }
  return false;
}

/**
 * Serves /api and /apis in the requested form. The aggregated form is encoded once per revision of the table and has an
 * ETag.
 */
class DiscoveryRoot implements RouteHandler {
  readonly path: string;
  readonly #plain: () => JsonObject;
  readonly #make: () => JsonObject;
  readonly #table: ResourceTable;
  #made: { readonly revision: number; readonly body: string; readonly etag: string } | undefined;
  constructor(path: string, table: ResourceTable, plain: () => JsonObject, make: () => JsonObject) {
    this.path = path;
    this.#table = table;
    this.#plain = plain;
    this.#make = make;
  }

  handle(exchange: Exchange): Promise<ApiResponse> {
    if (this.path === '/api') onlyGet(exchange);
    if (!wantsAggregated(exchange.headers.accept ?? ''))
      return Promise.resolve(objectResponse(exchange, this.#plain()));
    const { revision } = this.#table;
    let made = this.#made;
    if (made === undefined || made.revision !== revision) {
      const body = `${jsonText(this.#make())}\n`;
      this.#made = made = {
        revision,
        body,
        etag: `"${sha512Hex(body)}"`,
      };
    }
    const contentType = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
    const headers = { etag: made.etag, vary: 'Accept', 'cache-control': 'public' };
    const known = exchange.headers['if-none-match'] === made.etag;
    return Promise.resolve({
      kind: 'bytes',
      status: known ? 304 : 200,
      contentType,
      body: known ? '' : made.body,
      headers,
    });
  }
}

export function discoveryEndpoints(table: ResourceTable, address: ServerAddress): readonly RouteHandler[] {
  const versions: JsonObject = {
    kind: 'APIVersions',
    versions: ['v1'],
    serverAddressByClientCIDRs: [{ clientCIDR: '0.0.0.0/0', serverAddress: address }],
  };
  const named = (): readonly GroupRow[] => servedGroups(table).filter(({ group }) => group !== '');
  const own = named().filter(({ group }) => table.hasGroup(group));
  const page = (path: string, object: () => JsonObject): RouteHandler => ({
    path,
    handle: (exchange) => {
      onlyGet(exchange);
      return Promise.resolve(objectResponse(exchange, object()));
    },
  });
  return [
    new DiscoveryRoot(
      '/api',
      table,
      () => versions,
      () => aggregated(table, true),
    ),
    unknownBelow('/api'),
    page('/api/v1', () => resourceList(table, '', 'v1')),
    new DiscoveryRoot(
      '/apis',
      table,
      () => ({ kind: 'APIGroupList', apiVersion: 'v1', groups: named().map(apiGroup) }),
      () => aggregated(table, false),
    ),
    ...own.flatMap((group) => [
      {
        path: `/apis/${group.group}`,
        handle: (exchange: Exchange) =>
          Promise.resolve(objectResponse(exchange, { kind: 'APIGroup', apiVersion: 'v1', ...apiGroup(group) })),
      },
      ...group.versions.map((version) =>
        page(`/apis/${group.group}/${version}`, () => resourceList(table, group.group, version)),
      ),
      unknownBelow(`/apis/${group.group}`),
    ]),
    new CustomGroupEndpoints(table),
  ];
}

/** Serves /apis/GROUP and /apis/GROUP/VERSION of groups that only have custom resources. */
class CustomGroupEndpoints implements RouteHandler {
  readonly path = '/apis/*';
  readonly listed = false;
  readonly #table: ResourceTable;
  constructor(table: ResourceTable) {
    this.#table = table;
  }
  also(): readonly string[] {
    return this.#table.customGroups.flatMap(({ group, versions }) => [
      `/apis/${group}`,
      ...versions.map((version) => `/apis/${group}/${version}`),
    ]);
  }
  handle(exchange: Exchange): Promise<ApiResponse | undefined> {
    const [, , name, version, ...more] = withoutTrailingSlashes(exchange.info.path).split('/');
    const group = this.#table.customGroups.find((candidate) => candidate.group === name);
    if (group === undefined || more.length > 0 || (version !== undefined && !group.versions.includes(version)))
      return Promise.resolve(undefined);
    return Promise.resolve(
      objectResponse(
        exchange,
        version === undefined
          ? { kind: 'APIGroup', apiVersion: 'v1', ...apiGroup(group) }
          : resourceList(this.#table, group.group, version),
      ),
    );
  }
}

/** Returns a handler that responds with a 404 Status for unserved versions of a served group. */
function unknownBelow(path: string): RouteHandler {
  return { path: `${path}/*`, listed: false, handle: () => Promise.reject(unknownResource()) };
}
