/** Decides where the user's port mappings lead, and which ports of Services they replace. */
import { keyOf } from '../../../client/resource.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import { anyBalancer, isNodeName, type PortMapping } from '../../model/config/port-mappings.ts';
import { addressOfNode, ipv6AddressOf } from '../../model/contracts/topology.ts';
import { betterPorts, type PlannedPort, type Target } from './forward-plan.ts';

type Destination = Pick<PlannedPort, 'targets' | 'mappedService' | 'outsideAddresses'>;

/** The node port of an IPv6-only Service is open only at the node's IPv6 address. */
function nodeTarget(
  address: string,
  { protocol, containerPort: port }: PortMapping,
  ofServices: readonly PlannedPort[],
): Target {
  const nodePort = ofServices.find(
    (row) => row.kind === 'NodePort' && row.protocol === protocol && row.candidates[0] === port,
  );
  return { host: nodePort?.targets[0]?.host.includes(':') === true ? ipv6AddressOf(address) : address, port };
}

function mappingDestination(
  mapping: PortMapping,
  ofServices: readonly PlannedPort[],
  nodes: readonly string[],
): Destination {
  const { node, hostPort, containerPort, protocol } = mapping;
  const balancers = ofServices.filter(
    (row) => row.kind === 'LoadBalancer' && row.protocol === protocol && row.servicePort === containerPort,
  );
  if (isNodeName(node)) {
    // While nothing listens on the node, the load balancer that would have had the host's port still serves it.
    const displaced = balancers.find(({ candidates }) => hostPort !== 0 && candidates.includes(hostPort));
    const target = nodeTarget(addressOfNode(node, nodes[0] ?? ''), mapping, ofServices);
    return { targets: [target, ...(displaced?.targets ?? [])] };
  }
  const balancer = balancers.find(({ service }) => node === anyBalancer || service === node);
  if (balancer !== undefined) {
    return { targets: balancer.targets, mappedService: balancer.service, outsideAddresses: balancer.outsideAddresses };
  }
  if (node === anyBalancer) return { targets: nodes.map((address) => nodeTarget(address, mapping, ofServices)) };
  return { targets: [], mappedService: node };
}

function isReplacedBy(
  { kind, service, servicePort, protocol, candidates }: PlannedPort,
  mapping: PlannedPort,
): boolean {
  if (protocol !== mapping.protocol) return false;
  if (kind === 'LoadBalancer') return mapping.mappedService === service && mapping.servicePort === servicePort;
  const isSamePort = mapping.candidates[0] === candidates[0] && mapping.servicePort === candidates[0];
  return kind === 'NodePort' && mapping.mappedService === undefined && isSamePort;
}

/** Returns the user's mappings, followed by the Service ports that they do not publish already. */
export function withMappings(
  ofServices: readonly PlannedPort[],
  mappings: readonly PortMapping[],
  nodes: readonly string[],
): readonly PlannedPort[] {
  const mapped = mappings.map((mapping): PlannedPort => {
    const { listenAddress, hostPort, node, containerPort, protocol, relayPort } = mapping;
    return {
      kind: 'Mapping',
      service: node,
      servicePort: containerPort,
      protocol,
      address: listenAddress,
      candidates: [hostPort],
      ...(relayPort !== undefined && { relayPort }),
      ...mappingDestination(mapping, ofServices, nodes),
    };
  });
  return [...mapped, ...ofServices.filter((port) => !mapped.some((mapping) => isReplacedBy(port, mapping)))];
}

function leadsToService({ mappedService, servicePort }: PlannedPort, services: readonly Service[]): boolean {
  if (mappedService === undefined) {
    return services.some(({ spec }) => spec.ports?.some(({ nodePort }) => nodePort === servicePort));
  }
  const service = services.find((candidate) => keyOf(candidate) === mappedService);
  return service?.spec.ports?.some(({ port }) => port === servicePort) === true;
}

/**
 * Returns the load balancer that would have the host port of a mapping, and so gets the traffic that the mapping cannot
 * deliver. `balancers` are those with endpoints, in order of priority, each with the host port that it got.
 */
export function displacedBalancer(
  mapping: PlannedPort,
  balancers: readonly { readonly plan: PlannedPort; readonly hostPort: number | undefined }[],
  services: readonly Service[],
): PlannedPort | undefined {
  // A mapping on another address must not open a load balancer to other computers.
  if (mapping.address !== '127.0.0.1' || leadsToService(mapping, services)) return undefined;
  return balancers.find(
    ({ plan, hostPort }) =>
      plan.protocol === mapping.protocol && betterPorts(plan, hostPort).includes(mapping.candidates[0] ?? 0),
  )?.plan;
}
