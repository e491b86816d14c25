import type { ApiClient } from '../client/api-client.ts';
import { ignoreCodes } from '../client/client-error.ts';
import type { APIResourceList } from '../generated/types/meta-v1.ts';

export interface ServedKind {
  /** /api/v1, or /apis/GROUP/VERSION */
  readonly root: string;
  /** As in "deployments.apps"; the core group has no name. */
  readonly resource: string;
  readonly plural: string;
  /** Whether it has a scale subresource. */
  readonly scales: boolean;
}

/**
 * Looks up a kind in discovery, since object references do not name the resource. Returns undefined if it is not
 * served.
 */
export async function servedKind(
  client: ApiClient,
  { apiVersion = 'v1', kind }: { readonly apiVersion?: string | undefined; readonly kind: string },
  signal: AbortSignal,
): Promise<ServedKind | undefined> {
  const [group] = apiVersion.includes('/') ? apiVersion.split('/') : [''];
  const root = group === '' ? `/api/${apiVersion}` : `/apis/${apiVersion}`;
  const list = await client.raw<APIResourceList>('GET', root, undefined, { signal }).catch(ignoreCodes('notFound'));
  const plural = list?.resources.find((resource) => resource.kind === kind && !resource.name.includes('/'))?.name;
  if (plural === undefined) return undefined;
  const scales = list?.resources.some((resource) => resource.name === `${plural}/scale`) ?? false;
  return { root, resource: group === '' ? plural : `${plural}.${group}`, plural, scales };
}

/** Returns the path of an object's scale subresource. */
export function scalePath({ root, plural }: ServedKind, namespace: string, name: string): string {
  return `${root}/namespaces/${encodeURIComponent(namespace)}/${plural}/${encodeURIComponent(name)}/scale`;
}
