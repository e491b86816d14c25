import type { JsonObject } from '../../../base/json.ts';
import { poolName } from '../../../addons/cloud/local/local-provider.ts';
import { standardClass } from '../../../kubeadm/cluster/local-storage.ts';
import { dnsObjects } from './dns.ts';

export interface InitialObjectsOptions {
  /** The node's own. */
  readonly address: string;
  /** The pool from which Services of type LoadBalancer get theirs. */
  readonly balancerAddresses: string | undefined;
}

/** What a new cluster has beside what every API server writes: collections, and an object for each. */
export function initialObjects({
  address,
  balancerAddresses,
}: InitialObjectsOptions): readonly (readonly [path: string, object: JsonObject])[] {
  const pool = { metadata: { name: poolName, namespace: 'kube-system' }, data: { addresses: balancerAddresses ?? '' } };
  return [
    ...dnsObjects(address),
    ['/apis/storage.k8s.io/v1/storageclasses', standardClass],
    ...(balancerAddresses === undefined ? [] : [['/api/v1/namespaces/kube-system/configmaps', pool] as const]),
  ];
}
