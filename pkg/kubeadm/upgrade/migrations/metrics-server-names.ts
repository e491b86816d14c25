import { metricsApiName } from '../../../client/metrics-api-service.ts';
import {
  apiServices,
  clusterRoleBindings,
  clusterRoles,
  deployments,
  roleBindings,
  serviceAccounts,
  services,
} from '../../../client/resources.ts';
import { metricsServerObjects } from '../../cluster/metrics-addon.ts';
import { keepChanges } from '../../cluster/preserve-changes.ts';
import type { ClusterSession } from '../../cluster/session.ts';
import type { ControlPlaneNode } from '../../plan/control-plane-node.ts';
import type { Migration } from './migration.ts';

const namespace = 'kube-system';
const legacyKey = { namespace, name: 'metrics-server' };

/** Release 1.36.0 used upstream's names. A Deployment that runs upstream's image is the user's. */
async function hasLegacyMetricsServer(session: Pick<ClusterSession, 'find'>): Promise<boolean> {
  const [found] = (await session.find(deployments, legacyKey))?.spec?.template?.spec?.containers ?? [];
  return found?.command?.[0] === 'coxswain' && found.image?.includes('metrics-server') !== true;
}

/**
 * Replaces the objects of 1.36.0, if there are any. The old Deployment goes last, so that an interrupted
 * run is repeated.
 */
export async function migrateMetricsServer(session: ClusterSession, node: ControlPlaneNode): Promise<void> {
  if (!(await hasLegacyMetricsServer(session))) return;
  const registered = await session.find(apiServices, { name: metricsApiName });
  const { name: service, namespace: serviceNamespace } = registered?.spec?.service ?? {};
  if (service === legacyKey.name && serviceNamespace === namespace)
    await session.remove(apiServices, { name: metricsApiName });
  await session.apply(await keepChanges(session, metricsServerObjects(node)));
  await Promise.all([
    session.remove(serviceAccounts, legacyKey),
    session.remove(services, legacyKey),
    session.remove(clusterRoles, { name: 'system:aggregated-metrics-reader' }),
    session.remove(clusterRoles, { name: 'system:metrics-server' }),
    session.remove(clusterRoleBindings, { name: 'system:metrics-server' }),
    session.remove(clusterRoleBindings, { name: 'metrics-server:system:auth-delegator' }),
    session.remove(roleBindings, { namespace, name: 'metrics-server-auth-reader' }),
  ]);
  await session.remove(deployments, legacyKey);
}

export const metricsServerNames: Migration = {
  async run({ session, node, isControlPlane }) {
    if (isControlPlane) await migrateMetricsServer(session, node);
  },
};
