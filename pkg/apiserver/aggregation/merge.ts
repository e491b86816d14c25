import { at } from '../../api/behavior.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import { compareVersions } from '../../api/compare-versions.ts';

/** The state of a version that another server handles. */
export interface RemoteVersion {
  readonly group: string;
  readonly version: string;
  readonly groupPriority: number;
  readonly versionPriority: number;
  /** The APIResourceList of the version; absent until it has been fetched. */
  readonly resources?: JsonObject;
  /** The last attempt to fetch it failed. */
  readonly stale: boolean;
}

function ordered(versions: readonly RemoteVersion[]): readonly RemoteVersion[] {
  return [...versions].sort((a, b) => b.versionPriority - a.versionPriority || compareVersions(a.version, b.version));
}

function byGroup(remote: readonly RemoteVersion[]): readonly (readonly [string, readonly RemoteVersion[]])[] {
  const groups = Map.groupBy(remote, ({ group }) => group);
  return [...groups].map(([group, versions]) => [group, ordered(versions)]);
}

/** Returns the APIGroup of a group with remote versions. `own` is the APIGroup of this server, if it has one. */
export function mergedGroup(own: JsonObject | undefined, group: string, remote: readonly RemoteVersion[]): JsonObject {
  const rows = ordered(remote).map(({ version }) => ({ groupVersion: `${group}/${version}`, version }));
  const known = jsonObjects(own?.['versions']);
  const versions = [...known.filter(({ version }) => !rows.some((row) => row.version === version)), ...rows];
  return { name: group, versions, preferredVersion: own?.['preferredVersion'] ?? (versions[0] as JsonObject) };
}

/** Adds the groups of other servers to an APIGroupList, at the positions that their priorities give them. */
export function mergeGroupList(
  list: JsonObject,
  remote: readonly RemoteVersion[],
  priorityOf: (group: string) => number,
): JsonObject {
  return {
    ...list,
    groups: merged(jsonObjects(list['groups']), remote, ({ name }) => String(name), priorityOf, mergedGroup),
  };
}

/** Adds the groups of other servers to an APIGroupDiscoveryList. */
export function mergeDiscoveryList(
  list: JsonObject,
  remote: readonly RemoteVersion[],
  priorityOf: (group: string) => number,
): JsonObject {
  return {
    ...list,
    items: merged(
      jsonObjects(list['items']),
      remote,
      (item) => String(at(item, 'metadata', 'name') ?? ''),
      priorityOf,
      mergedDiscovery,
    ),
  };
}

function merged(
  own: readonly JsonObject[],
  remote: readonly RemoteVersion[],
  nameOf: (item: JsonObject) => string,
  priorityOf: (group: string) => number,
  merge: (own: JsonObject | undefined, group: string, versions: readonly RemoteVersion[]) => JsonObject,
): readonly JsonObject[] {
  const items = [...own];
  for (const [group, versions] of byGroup(remote)) {
    const here = items.findIndex((item) => nameOf(item) === group);
    if (here >= 0) {
      items[here] = merge(items[here], group, versions);
      continue;
    }
    const priority = Math.max(...versions.map(({ groupPriority }) => groupPriority));
    const before = items.findIndex((item) => {
      const other = priorityOf(nameOf(item));
      return other < priority || (other === priority && nameOf(item) > group);
    });
    items.splice(before < 0 ? items.length : before, 0, merge(undefined, group, versions));
  }
  return items;
}

function mergedDiscovery(own: JsonObject | undefined, group: string, remote: readonly RemoteVersion[]): JsonObject {
  const rows = ordered(remote).map(
    ({ version, resources, stale }): JsonObject => ({
      version,
      ...(resources === undefined ? {} : { resources: discoveryResources(resources, group, version) }),
      freshness: stale ? 'Stale' : 'Current',
    }),
  );
  const known = jsonObjects(own?.['versions']).filter(({ version }) => !rows.some((row) => row['version'] === version));
  return { ...(own ?? { metadata: { name: group } }), versions: [...known, ...rows] };
}

/** Converts an APIResourceList to the form of aggregated discovery, with subresources inside their resource. */
export function discoveryResources(list: JsonObject, group: string, version: string): readonly JsonObject[] {
  const rows = jsonObjects(list['resources']);
  const kindOf = (row: JsonObject): JsonObject => ({
    group: row['group'] ?? group,
    version: row['version'] ?? version,
    kind: row['kind'] ?? '',
  });
  return rows
    .filter(({ name }) => !String(name).includes('/'))
    .map((row) => {
      const subresources = rows
        .filter(({ name }) => String(name).startsWith(`${String(row['name'])}/`))
        .map(
          (sub): JsonObject => ({
            subresource: String(sub['name']).slice(String(row['name']).length + 1),
            responseKind: kindOf(sub),
            verbs: sub['verbs'] ?? [],
          }),
        );
      return {
        resource: row['name'] ?? '',
        responseKind: kindOf(row),
        scope: row['namespaced'] === true ? 'Namespaced' : 'Cluster',
        singularResource: row['singularName'] ?? '',
        verbs: row['verbs'] ?? [],
        ...(row['shortNames'] === undefined ? {} : { shortNames: row['shortNames'] }),
        ...(row['categories'] === undefined ? {} : { categories: row['categories'] }),
        ...(subresources.length === 0 ? {} : { subresources }),
      };
    });
}

/**
 * Adds the paths of other servers and their definitions to an OpenAPI v2 document. Existing definitions are not
 * replaced.
 */
export function mergeSwagger(
  own: JsonObject,
  others: readonly { readonly document: JsonObject; readonly group: string; readonly version: string }[],
): JsonObject {
  const paths = { ...(own['paths'] as Record<string, JsonValue>) };
  const definitions = { ...(own['definitions'] as Record<string, JsonValue>) };
  for (const { document, group, version } of others) {
    const theirs = isJsonObject(document['paths']) ? document['paths'] : {};
    for (const [path, item] of Object.entries(theirs))
      if (path === `/apis/${group}/${version}` || path.startsWith(`/apis/${group}/`)) paths[path] ??= item as JsonValue;
    for (const [name, definition] of Object.entries(
      isJsonObject(document['definitions']) ? document['definitions'] : {},
    ))
      definitions[name] ??= definition as JsonValue;
  }
  return { ...own, paths, definitions };
}

/** Adds the documents of other servers to the index of OpenAPI v3. */
export function mergeOpenApiIndex(own: JsonObject, added: Readonly<Record<string, JsonValue>>): JsonObject {
  return { ...own, paths: { ...(own['paths'] as JsonObject), ...added } };
}
