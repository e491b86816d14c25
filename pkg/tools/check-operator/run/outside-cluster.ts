import type { ApiRequest } from '../../../libraries/embedded/faults/fault-types.ts';

/** Explains a request that the operator may send only because it does not run in a pod. Empty for other requests. */
export function outsideClusterHint({ resource, subresource, namespace }: ApiRequest): readonly string[] {
  if (/^(?:pods|services)\/(?:portforward|proxy)$/.test(`${resource}/${subresource}`))
    return [
      'outside the cluster, Service names and pod IPs are unreachable; if this request is a fallback for that case, the operator does not need the rule in a pod',
    ];
  if (resource === 'leases' && namespace === 'default')
    return [
      'outside the cluster, the operator\'s own namespace defaults to "default"; if its Lease belongs elsewhere, pass it the namespace',
    ];
  return [];
}
