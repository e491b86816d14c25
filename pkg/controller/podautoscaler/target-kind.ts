import type { ApiClient } from '../../client/api-client.ts';
import { servedKind, type ServedKind } from '../served-kind.ts';

/** Looks up the kind of the scale target. Throws if the API server does not serve it. */
export async function targetKind(
  client: ApiClient,
  reference: { readonly apiVersion?: string | undefined; readonly kind: string },
  signal: AbortSignal,
): Promise<ServedKind> {
  const found = await servedKind(client, reference, signal);
  const { apiVersion = '', kind } = reference;
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  if (found === undefined) throw new Error(`no matches for kind "${kind}" in group "${group}"`);
  return found;
}
