import type { JsonObject } from '../../../base/json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../../client/client-error.ts';
import type { Resource } from '../../../client/resource.ts';
import { servedVersions } from './crds/definitions.ts';
import { backendTlsPolicies, grpcRoutes, referenceGrants, tcpRoutes, tlsRoutes } from './types.ts';

/** The kinds that some releases of the Gateway API lack, with the alpha versions that have the same fields. */
export const optionalKinds: readonly (readonly [kind: Resource, ...alphaVersions: readonly string[]])[] = [
  [grpcRoutes, 'v1alpha2'],
  [tlsRoutes, 'v1alpha3', 'v1alpha2'],
  [tcpRoutes, 'v1alpha2'],
  [backendTlsPolicies, 'v1alpha3'],
  [referenceGrants],
];

/**
 * Returns the optional kinds in the versions that the cluster serves, because the user's own CRDs may be from an older
 * Gateway API release. A kind is left out if the controller's role does not cover it.
 */
export async function findOptionalKinds(client: ApiClient, signal: AbortSignal): Promise<readonly Resource[]> {
  const found: Resource[] = [];
  for (const [kind, ...alphaVersions] of optionalKinds) {
    const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${kind.plural}.${kind.group}`;
    const definition = await readOrUndefined(client.raw<JsonObject>('GET', path, undefined, { signal }));
    const served = definition === undefined ? [] : servedVersions(definition);
    const version = [kind.version, ...alphaVersions].find((name) => served.includes(name));
    if (version === undefined) continue;
    const isForbidden = await client.list({ ...kind, version }, { limit: 1 }, { signal }).then(
      () => false,
      (err: unknown) => hasCode(err, 'forbidden'),
    );
    if (!isForbidden) found.push({ ...kind, version });
  }
  return found;
}
