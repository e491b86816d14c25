import { isIPv6 } from 'node:net';
import { trafficEndpoints } from '../../../api/service-backends.ts';
import { addressOfNode, ipv6AddressOf, networkOf, nodeOfKindHostname } from '../../model/contracts/topology.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { PlannedPort, Target } from './forward-plan.ts';

type ServiceEndpoint = Endpoint & { readonly port: number };

/** Returns the endpoints that get the traffic of a Service's port, each with its target port. */
export function portEndpoints(
  { spec }: Service,
  { servicePort, protocol }: Pick<PlannedPort, 'servicePort' | 'protocol'>,
  slices: readonly EndpointSlice[],
): readonly ServiceEndpoint[] {
  const selected = spec.ports?.find((port) => port.port === servicePort && (port.protocol ?? 'TCP') === protocol);
  if (selected === undefined) return [];
  const family = spec.ipFamilies?.[0] ?? 'IPv4';
  const endpoints = slices.flatMap(({ addressType, ports, endpoints: sliceEndpoints }) => {
    const port = ports?.find(({ name = '' }) => name === (selected.name ?? ''))?.port;
    if (addressType !== family || port === undefined) return [];
    return (sliceEndpoints ?? []).map((endpoint) => ({ ...endpoint, port }));
  });
  return trafficEndpoints(endpoints);
}

/** Starts the targets at a random one, unless the Service has session affinity. */
export function inBalancedOrder(
  { spec }: Service,
  targets: readonly Target[],
  randomFraction: number,
): readonly Target[] {
  const sorted = targets.toSorted((a, b) => (a.host < b.host ? -1 : 1));
  const first = spec.sessionAffinity === 'ClientIP' ? 0 : Math.floor(randomFraction * sorted.length);
  return [...sorted.slice(first), ...sorted.slice(0, first)];
}

function nodeAddress(nodeName: string, anyNode: string): string {
  return addressOfNode(nodeOfKindHostname(nodeName), anyNode);
}

function throughNode(host: string, port: number, node: string): Target {
  const via = isIPv6(host) ? ipv6AddressOf(node) : node;
  return via === host ? { host, port } : { host, port, via };
}

/** An endpoint without a node, or on the node network, gets no route. */
function endpointTarget({ addresses: [host = ''], nodeName, port }: ServiceEndpoint, anyNode: string): Target {
  if (nodeName === undefined || networkOf(host) === networkOf(anyNode)) return { host, port };
  return throughNode(host, port, nodeAddress(nodeName, anyNode));
}

/**
 * Returns the endpoints of a Service's port. Unlike the cluster IP, they also exist for a headless Service, and each is
 * reached through a node that it needs anyway.
 */
export function podTargets(
  service: Service,
  plan: Pick<PlannedPort, 'servicePort' | 'protocol'>,
  slices: readonly EndpointSlice[],
  { anyNode, randomFraction }: { readonly anyNode: string; readonly randomFraction: number },
): readonly Target[] {
  const endpoints = portEndpoints(service, plan, slices);
  const { clusterIP = 'None' } = service.spec;
  // An endpoint of a Service without a selector may be a pod on any node, and only the nodes have a route to that.
  const isUnplaced = ({ addresses: [host = ''], nodeName }: Endpoint): boolean =>
    nodeName === undefined && networkOf(host) !== networkOf(anyNode);
  if (clusterIP !== 'None' && endpoints.some(isUnplaced)) return [throughNode(clusterIP, plan.servicePort, anyNode)];
  const targets = endpoints.map((endpoint) => endpointTarget(endpoint, anyNode));
  return inBalancedOrder(service, targets, randomFraction);
}

/** With the external traffic policy Local, a node without a pod drops the traffic, so each attempt takes a timeout. */
export function nodesWithPodsFirst(
  service: Service,
  plan: PlannedPort,
  slices: readonly EndpointSlice[],
  anyNode: string,
): readonly Target[] {
  if (service.spec.externalTrafficPolicy !== 'Local') return plan.targets;
  const nodes = portEndpoints(service, plan, slices).flatMap(({ nodeName }) =>
    nodeName === undefined ? [] : nodeAddress(nodeName, anyNode),
  );
  const hasPod = ({ host }: Target): boolean => nodes.some((node) => node === host || ipv6AddressOf(node) === host);
  return plan.targets.toSorted((a, b) => Number(hasPod(b)) - Number(hasPod(a)));
}
