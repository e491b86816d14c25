import type { JsonObject } from '../../../base/json.ts';
import { poolName } from '../../../addons/cloud/local/local-provider.ts';
import { standardClass } from '../../../kubeadm/cluster/local-storage.ts';
import { dnsObjects } from './dns.ts';

export interface InitialObjectsOptions {
  /** The node's IP address. */
  readonly address: string;
  readonly serviceCidr: string;
  /** The address pool for Services of type LoadBalancer. */
  readonly balancerAddresses: string | undefined;
}

/** Returns the objects to create in a new cluster, each with the path of its collection. */
export function initialObjects({
  address,
  serviceCidr,
  balancerAddresses,
}: InitialObjectsOptions): readonly (readonly [path: string, object: JsonObject])[] {
  const pool = { metadata: { name: poolName, namespace: 'kube-system' }, data: { addresses: balancerAddresses ?? '' } };
  return [
    ...dnsObjects(address, serviceCidr),
    ['/apis/storage.k8s.io/v1/storageclasses', standardClass],
    ...(balancerAddresses === undefined ? [] : [['/api/v1/namespaces/kube-system/configmaps', pool] as const]),
  ];
}
