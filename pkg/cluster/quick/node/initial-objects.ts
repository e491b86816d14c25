import type { JsonObject } from '../../../base/json.ts';
import { poolName } from '../../../addons/cloud/local/local-provider.ts';
import { standardClass } from '../../../kubeadm/cluster/local-storage.ts';
import { dnsObjects } from './dns.ts';

/**
 * Returns the objects to create in a new cluster, each with the path of its collection. `address` is the node's, and
 * `balancerAddresses` is the address pool for Services of type LoadBalancer.
 */
export function initialObjects(
  address: string,
  serviceCidr: string,
  balancerAddresses: string | undefined,
): readonly (readonly [path: string, object: JsonObject])[] {
  const pool = { metadata: { name: poolName, namespace: 'kube-system' }, data: { addresses: balancerAddresses ?? '' } };
  return [
    ...dnsObjects(address, serviceCidr),
    ['/apis/storage.k8s.io/v1/storageclasses', standardClass],
    ...(balancerAddresses === undefined ? [] : [['/api/v1/namespaces/kube-system/configmaps', pool] as const]),
  ];
}
