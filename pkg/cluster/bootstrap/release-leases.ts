import type { ApiClient } from '../../client/api-client.ts';

interface LeaseRow {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly resourceVersion: string };
  readonly spec?: { readonly holderIdentity?: string; readonly renewTime?: string };
}

/** Nodes renew theirs by themselves, and nobody waits for one. */
const nodeLeases = 'kube-node-lease';

/**
 * Ends the leadership of processes that were switched off with their machines: others would wait for 15 seconds before
 * they took over, and until then no Deployment of a cluster that comes back gets a pod. Only for a cluster of which every
 * machine was off at `offMs`. Who has renewed a Lease since then keeps it.
 */
export async function releaseLeases(client: Pick<ApiClient, 'raw'>, offMs: number): Promise<void> {
  const { items } = await client.raw<{ readonly items: readonly LeaseRow[] }>(
    'GET',
    '/apis/coordination.k8s.io/v1/leases',
  );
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
        // Somebody has taken or removed it meanwhile.
        .catch(() => undefined),
    ),
  );
}
