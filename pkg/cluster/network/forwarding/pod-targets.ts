import { isIPv6 } from 'node:net';
import { trafficEndpoints } from '../../../api/service-backends.ts';
import { addressOfNode, ipv6AddressOf, networkOf, nodeOfKindHostname } from '../../model/contracts/topology.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { PlannedPort, Target } from './forward-plan.ts';

/** An endpoint without a node, or on the node network, needs no route. */
function endpointTarget({ addresses: [host = ''], nodeName }: Endpoint, port: number, anyNode: string): Target {
  if (nodeName === undefined || networkOf(host) === networkOf(anyNode)) return { host, port };
  const nodeAddress = addressOfNode(nodeOfKindHostname(nodeName), anyNode);
  const via = isIPv6(host) ? ipv6AddressOf(nodeAddress) : nodeAddress;
  return via === host ? { host, port } : { host, port, via };
}

/**
 * Returns the endpoints of a Service's port, starting at a random one unless the Service has session affinity. Unlike
 * the cluster IP, they also exist for a headless Service, and each is reached through a node that it needs anyway.
 */
export function podTargets(
  { spec }: Service,
  { servicePort, protocol }: Pick<PlannedPort, 'servicePort' | 'protocol'>,
  slices: readonly EndpointSlice[],
  { anyNode, randomFraction }: { readonly anyNode: string; readonly randomFraction: number },
): readonly Target[] {
  const selected = spec.ports?.find((port) => port.port === servicePort && (port.protocol ?? 'TCP') === protocol);
  if (selected === undefined) return [];
  const family = spec.ipFamilies?.[0] ?? 'IPv4';
  const endpoints = slices.flatMap(({ addressType, ports, endpoints: sliceEndpoints }) => {
    const port = ports?.find(({ name = '' }) => name === (selected.name ?? ''))?.port;
    if (addressType !== family || port === undefined) return [];
    return (sliceEndpoints ?? []).map((endpoint) => ({ ...endpoint, port }));
  });
  const targets = trafficEndpoints(endpoints)
    .map((endpoint) => endpointTarget(endpoint, endpoint.port, anyNode))
    .sort((a, b) => (a.host < b.host ? -1 : 1));
  const first = spec.sessionAffinity === 'ClientIP' ? 0 : Math.floor(randomFraction * targets.length);
  return [...targets.slice(first), ...targets.slice(0, first)];
}
