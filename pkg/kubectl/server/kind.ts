import type { APIGroupDiscoveryList } from '../../generated/types/apidiscovery-v2.ts';

/** A resource type from discovery, with all its names. */
export interface Kind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
}

export function kindsOf(list: APIGroupDiscoveryList): readonly Kind[] {
  return list.items.flatMap(({ metadata, versions = [] }) =>
    versions.flatMap(({ version, resources = [] }) =>
      resources.map((row) => ({
        group: metadata.name ?? '',
        version,
        kind: row.responseKind?.kind ?? '',
        plural: row.resource,
        singular: row.singularResource,
        shortNames: row.shortNames ?? [],
        categories: row.categories ?? [],
        namespaced: row.scope === 'Namespaced',
        verbs: row.verbs,
        subresources: (row.subresources ?? []).map(({ subresource }) => subresource),
      })),
    ),
  );
}

/** Returns the API version, such as apps/v1, or v1 for the core group. */
export function versionOf({ group, version }: Pick<Kind, 'group' | 'version'>): string {
  return group === '' ? version : `${group}/${version}`;
}

/** Returns the qualified plural name, such as deployments.apps. */
export function pluralOf({ group, plural }: Kind): string {
  return group === '' ? plural : `${plural}.${group}`;
}

/** Returns the name used in results, such as deployment.apps. It derives from the kind, not the singular name. */
export function labelOf({ group, kind }: Pick<Kind, 'group' | 'kind'>): string {
  return group === '' ? kind.toLowerCase() : `${kind.toLowerCase()}.${group}`;
}

/**
 * Returns the first type that matches a name such as `deploy`, `deployments.apps`, `deployments.v1.apps` or
 * `Deployment`.
 */
export function findKind(kinds: readonly Kind[], wanted: string): Kind | undefined {
  const [word = '', ...rest] = wanted.toLowerCase().split('.');
  const named = kinds.filter((kind) => kind.plural === word || kind.singular === word);
  const shortened = kinds.filter(({ shortNames }) => shortNames.includes(word));
  const ofKind = kinds.filter(({ kind }) => kind.toLowerCase() === word);
  for (const candidates of [named, shortened, ofKind]) {
    const [version = '', ...behindVersion] = rest;
    const exact = candidates.find((kind) => kind.version === version && kind.group === behindVersion.join('.'));
    const group = rest.join('.');
    const found =
      exact ??
      candidates.find((kind) => group === '' || kind.group === group) ??
      candidates.find((kind) => kind.group.startsWith(group));
    if (found !== undefined) return found;
  }
  return undefined;
}
