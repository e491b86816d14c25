import { Features } from '../../api/features/features.ts';
import { downgradeCheckPath } from '../../api/downgrade-error.ts';
import { findKubernetesVersion, isAtLeast, kubernetesVersions } from '../../base/kubernetes-version.ts';
import { badRequest, methodNotAllowed } from '../contracts/api-error.ts';
import type { RouteHandler } from '../routes/routes.ts';
import type { Storage } from '../storage/storage.ts';
import { planStoredDowngrade, type ServerVersion } from './stored-version.ts';

/** Serves the objects that a downgrade would lose. It is read-only, and authorized by RBAC as a non-resource URL. */
export function downgradeEndpoints(storage: Storage, server: ServerVersion): readonly RouteHandler[] {
  const { features } = server;
  const earlier = kubernetesVersions.filter((version) => !isAtLeast(version, features.version));
  const handle: RouteHandler['handle'] = async ({ info }) => {
    if (info.method !== 'GET') throw methodNotAllowed();
    const to = findKubernetesVersion(info.query.get('to') ?? '');
    if (to === undefined || !earlier.includes(to)) throw badRequest(`the to parameter must be ${earlier.join(' or ')}`);
    const target = { ...server, features: new Features(to, features.overrides) };
    const { loss } = await planStoredDowngrade(storage, features, target);
    return { kind: 'bytes', status: 200, contentType: 'application/json', body: JSON.stringify(loss) };
  };
  return earlier.length === 0 ? [] : [{ path: downgradeCheckPath, listed: false, handle }];
}
