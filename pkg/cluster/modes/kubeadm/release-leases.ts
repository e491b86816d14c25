import type { ApiClient } from '../../../client/api-client.ts';
import type { LeaseList } from '../../../generated/types/coordination-v1.ts';

/** Kubelets renew these Leases themselves, and no leader election waits for them. */
const nodeLeases = 'kube-node-lease';

/**
 * Releases the leader election Leases of processes that were stopped with their nodes. Otherwise their successors would
 * wait 15 seconds, during which no controller runs. Call this only if every node was down at `offMs`. Leases that were
 * renewed since then are kept.
 */
export async function releaseLeases(client: Pick<ApiClient, 'raw'>, offMs: number): Promise<void> {
  const { items } = await client.raw<LeaseList>('GET', '/apis/coordination.k8s.io/v1/leases');
  const left = items.filter(
    ({ metadata, spec }) =>
      metadata.namespace !== nodeLeases &&
      (spec?.holderIdentity ?? '') !== '' &&
      Date.parse(spec?.renewTime ?? '') < offMs,
  );
  await Promise.all(
    left.map(({ metadata: { namespace, name, resourceVersion } }) =>
      client
        .raw(
          'PATCH',
          `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`,
          { metadata: { resourceVersion }, spec: { holderIdentity: '' } },
          { contentType: 'application/merge-patch+json' },
        )
        // Another process has acquired or deleted the Lease in the meantime.
        .catch(() => undefined),
    ),
  );
}
