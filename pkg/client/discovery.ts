import { textsOf } from '../base/json.ts';
import type { APIGroupDiscoveryList } from '../generated/types/apidiscovery-v2.ts';
import type { APIResource, APIResourceList, APIGroupList, APIVersions } from '../generated/types/meta-v1.ts';
import type { ApiClient, RequestOptions } from './api-client.ts';
import type { Resource } from './resource.ts';

/** One served collection. */
export interface ListedResource extends Resource {
  readonly verbs: readonly string[];
  /** Whether this is the server's preferred version of the resource. */
  readonly preferred: boolean;
}

export interface Discovered {
  readonly resources: readonly ListedResource[];
  /**
   * Group versions that could not be listed, for example because an aggregated server is down. Their resources are
   * unknown, not absent.
   */
  readonly failed: readonly string[];
}

/** The response at /api or /apis, with or without aggregated discovery. */
type DiscoveryRoot = Partial<
  Pick<APIGroupDiscoveryList, 'items'> & Pick<APIGroupList, 'groups'> & Pick<APIVersions, 'versions'>
>;

interface VersionRow {
  readonly group: string;
  readonly version: string;
  readonly resources: readonly Pick<APIResource, 'name' | 'kind' | 'namespaced' | 'verbs'>[] | undefined;
}

const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';

/**
 * Returns all served resources without subresources. Takes two requests on servers with aggregated discovery, else one
 * for each group version.
 */
export async function discoverResources(
  client: Pick<ApiClient, 'raw'>,
  options: RequestOptions = {},
): Promise<Discovered> {
  const roots = await Promise.all(
    ['/api', '/apis'].map((path) =>
      client.raw<DiscoveryRoot>('GET', path, undefined, { ...options, accept: aggregated }),
    ),
  );
  const rows: VersionRow[] = [];
  for (const root of roots) {
    if (root.items !== undefined) rows.push(...fromAggregated(root));
    else if (root.groups !== undefined)
      rows.push(
        ...(await fetchVersions(
          client,
          root.groups.flatMap(({ name, versions }) => versions.map(({ version }) => [name, version] as const)),
          options,
        )),
      );
    else
      rows.push(
        ...(await fetchVersions(
          client,
          (root.versions ?? []).map((version) => ['', version] as const),
          options,
        )),
      );
  }
  const seen = new Set<string>();
  const resources: ListedResource[] = [];
  for (const { group, version, resources: served = [] } of rows) {
    for (const { name, kind, namespaced, verbs } of served) {
      if (name.includes('/')) continue;
      resources.push({
        group,
        version,
        plural: name,
        kind,
        namespaced,
        verbs: textsOf(verbs),
        preferred: !seen.has(`${group}/${name}`),
      });
      seen.add(`${group}/${name}`);
    }
  }
  return {
    resources,
    failed: rows
      .filter((row) => row.resources === undefined)
      .map(({ group, version }) => (group === '' ? version : `${group}/${version}`)),
  };
}

function fromAggregated(list: DiscoveryRoot): readonly VersionRow[] {
  return (list.items ?? []).flatMap((item) =>
    (item.versions ?? []).map(
      (entry): VersionRow => ({
        group: item.metadata?.name ?? '',
        version: entry.version,
        resources:
          entry.freshness === 'Stale'
            ? undefined
            : (entry.resources ?? []).map(({ resource, responseKind, scope, verbs = [] }) => ({
                name: resource,
                kind: responseKind?.kind ?? '',
                namespaced: scope === 'Namespaced',
                verbs,
              })),
      }),
    ),
  );
}

async function fetchVersions(
  client: Pick<ApiClient, 'raw'>,
  versions: readonly (readonly [group: string, version: string])[],
  options: RequestOptions,
): Promise<readonly VersionRow[]> {
  return Promise.all(
    versions.map(async ([group, version]): Promise<VersionRow> => {
      const path = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
      const list = await client.raw<APIResourceList>('GET', path, undefined, options).catch(() => undefined);
      return { group, version, resources: list?.resources };
    }),
  );
}
