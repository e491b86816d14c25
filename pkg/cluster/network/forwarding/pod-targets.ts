import { isIP, isIPv6 } from 'node:net';
import { trafficEndpoints } from '../../../api/service-backends.ts';
import {
  addressOfNode,
  ipv6AddressOf,
  ipv6NetworkOf,
  networkOf,
  nodeOfKindHostname,
} from '../../model/contracts/topology.ts';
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
  const endpointsOfFamily = (family: string): readonly ServiceEndpoint[] =>
    slices.flatMap(({ addressType, ports, endpoints }) => {
      const port = ports?.find(({ name = '' }) => name === (selected.name ?? ''))?.port;
      if (addressType !== family || port === undefined) return [];
      return (endpoints ?? []).map((endpoint) => ({ ...endpoint, port }));
    });
  // A Service without a selector may have endpoints of its second family only.
  const byFamily = (spec.ipFamilies ?? ['IPv4']).map((family) => trafficEndpoints(endpointsOfFamily(family)));
  return byFamily.find((endpoints) => endpoints.length > 0) ?? [];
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

/** Returns undefined if the endpoint names no node, or one that is not a node of this cluster. */
function nodeAddress({ nodeName = '' }: Endpoint, anyNode: string): string | undefined {
  const node = nodeOfKindHostname(nodeName);
  return /^[mw]\d*-k8s$/.test(node) ? addressOfNode(node, anyNode) : undefined;
}

function isOnNodeNetwork({ addresses: [host = ''] }: Endpoint, anyNode: string): boolean {
  return networkOf(host) === networkOf(anyNode) || host.startsWith(ipv6NetworkOf(anyNode).replace('/64', ''));
}

function throughNode(host: string, port: number, node: string): Target {
  return { host, port, via: isIPv6(host) ? ipv6AddressOf(node) : node };
}

/** If the endpoint's node is unknown, another one passes the traffic on. See deploy/node/init-node.sh. */
function endpointTarget(endpoint: ServiceEndpoint, anyNode: string): Target {
  const [host = ''] = endpoint.addresses;
  if (isOnNodeNetwork(endpoint, anyNode)) return { host, port: endpoint.port };
  return throughNode(host, endpoint.port, nodeAddress(endpoint, anyNode) ?? anyNode);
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
  // An endpoint of a Service without a selector may be a pod on any node. kube-proxy reaches it with any CNI plugin.
  const unplaced = endpoints.find((endpoint) => !nodeAddress(endpoint, anyNode) && !isOnNodeNetwork(endpoint, anyNode));
  const isOfFamily = (address: string): boolean => isIP(address) === isIP(unplaced?.addresses[0] ?? '');
  const clusterIp = unplaced && service.spec.clusterIPs?.find(isOfFamily);
  if (clusterIp !== undefined) return [throughNode(clusterIp, plan.servicePort, anyNode)];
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
  const nodes = portEndpoints(service, plan, slices).flatMap((endpoint) => nodeAddress(endpoint, anyNode) ?? []);
  const hasPod = ({ host }: Target): boolean => nodes.some((node) => node === host || ipv6AddressOf(node) === host);
  return plan.targets.toSorted((a, b) => Number(hasPod(b)) - Number(hasPod(a)));
}
