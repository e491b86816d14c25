import { poolName } from '../../addons/cloud/local/local-provider.ts';
import type { Logger } from '../../base/log.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ignoreCodes } from '../../client/client-error.ts';

const configMapsPath = '/api/v1/namespaces/kube-system/configmaps';

export async function createBalancerPool(client: Pick<ApiClient, 'raw'>, addresses: string): Promise<void> {
  const pool = { metadata: { name: poolName, namespace: 'kube-system' }, data: { addresses } };
  await client.raw('POST', configMapsPath, pool);
}

/** Adds the pool to a restored cluster that has none. Call this when the cluster's webhooks respond. */
export async function addMissingBalancerPool(
  client: Pick<ApiClient, 'raw'>,
  addresses: string,
  logger: Logger,
): Promise<void> {
  const pool = await client.raw('GET', `${configMapsPath}/${poolName}`).catch(ignoreCodes('notFound'));
  if (pool !== undefined) return;
  // The cluster must start even if its admission policies reject the pool.
  await createBalancerPool(client, addresses).catch((err: unknown) => {
    logger.warn({ err }, 'cannot create the address pool of load balancers');
  });
}
