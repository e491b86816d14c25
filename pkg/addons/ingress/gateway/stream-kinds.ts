import type { JsonObject } from '../../../base/json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../../client/client-error.ts';
import type { Resource } from '../../../client/resource.ts';
import { servedVersions } from './crds/definitions.ts';
import { tcpRoutes, tlsRoutes, type StreamRoute } from './types.ts';

/**
 * Returns TLSRoute and TCPRoute in the versions that the cluster serves: the user's own CRDs may be from a release in
 * which they were alpha. A kind is left out if the role of a cluster from an earlier release does not cover it.
 */
export async function findStreamKinds(
  client: ApiClient,
  signal: AbortSignal,
): Promise<readonly Resource<StreamRoute>[]> {
  const found: Resource<StreamRoute>[] = [];
  for (const kind of [tlsRoutes, tcpRoutes]) {
    const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${kind.plural}.${kind.group}`;
    const definition = await readOrUndefined(client.raw<JsonObject>('GET', path, undefined, { signal }));
    const served = definition === undefined ? [] : servedVersions(definition);
    const version = ['v1', 'v1alpha3', 'v1alpha2'].find((name) => served.includes(name));
    if (version === undefined) continue;
    const isForbidden = await client.list({ ...kind, version }, { limit: 1 }, { signal }).then(
      () => false,
      (err: unknown) => hasCode(err, 'forbidden'),
    );
    if (!isForbidden) found.push({ ...kind, version });
  }
  return found;
}
