import { isIPv4 } from 'node:net';
import { appLabel } from '../../../api/ingress-classes.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { IngressClass } from '../../../generated/types/networking-v1.ts';
import type { ForwardedPort, RequestedPort } from '../../model/contracts/node.ts';
import { ipv6AddressOf, networkOf } from '../../model/contracts/topology.ts';
import type { PortRequest } from './forward-listen.ts';
import { keyOf } from '../../../client/resource.ts';

export interface Target {
  readonly host: string;
  readonly port: number;
  /** The address of the node that leads to `host`, if that is a pod. */
  readonly via?: string;
  /** Whether a ready pod is behind it. A refusal then means that kube-proxy or the pod needs another moment. */
  readonly isReady?: boolean;
}

/** A port of a Service or a node to publish on the host. */
export interface PlannedPort extends Omit<ForwardedPort, 'wanted' | 'port' | 'usedBy'> {
  /** Host ports in order of preference. 0 means any free port. */
  readonly candidates: readonly number[];
  /** Traffic goes to the first target that accepts it. Without any, it goes to the pods of the Service. */
  readonly targets: readonly Target[];
}

export function idOf({ service, servicePort, protocol, kind, address, candidates, origin = '' }: PlannedPort): string {
  return `${kind} ${service} ${servicePort}/${protocol} ${kind === 'Mapping' ? `${address} ${candidates[0]}` : origin}`;
}

/** Returns the host ports that a plan prefers to the one that it got. Its last candidate is any free port. */
export function betterPorts({ candidates }: PlannedPort, hostPort: number | undefined): readonly number[] {
  return candidates.slice(0, candidates.indexOf(hostPort ?? 0));
}

export function requestOf(plan: PlannedPort): PortRequest {
  return plan.relayPort === undefined ? plan : { protocol: plan.protocol, candidates: [plan.relayPort] };
}

/** Returns the ports that `coxswain url` has asked for, while their Services have them. */
export function planRequestedPorts(
  requests: readonly RequestedPort[],
  services: readonly Service[],
): readonly PlannedPort[] {
  const byName = new Map(services.map((service) => [keyOf(service), service]));
  const exists = (request: RequestedPort): boolean => {
    const ports = byName.get(request.service)?.spec.ports ?? [];
    return ports.some(({ port, protocol = 'TCP' }) => port === request.servicePort && protocol === request.protocol);
  };
  return requests.filter(exists).map((request) => ({ ...request, kind: 'ClusterIP', candidates: [0], targets: [] }));
}

/** The built-in ingress controller's Service, which serves http://NAME.localhost. */
const ingressName = 'ingress';
export const ingressService = `kube-system/${ingressName}`;
/** Added to a port that is taken, so 80 becomes 8080 and 443 becomes 8443. */
const fallbackOffset = 8000;

/** The sandbox has no route to such an address, which MetalLB's guides often name. */
function isOutside(address: string, [anyNode]: readonly string[]): boolean {
  return anyNode !== undefined && isIPv4(address) && networkOf(address) !== networkOf(anyNode);
}

function oldestFirst(services: readonly Service[]): Service[] {
  const order = (service: Service): string => `${service.metadata.creationTimestamp} ${keyOf(service)}`;
  return [...services].sort((a, b) => (order(a) < order(b) ? -1 : 1));
}

/** Returns the next `serving` for `planPorts`. Services that get endpoints at the same time are ordered by age. */
export function servingOrder(
  before: readonly string[],
  services: readonly Service[],
  withEndpoints: ReadonlySet<string>,
): readonly string[] {
  const published = services.filter(({ spec }) => spec.type === 'LoadBalancer' || spec.type === 'NodePort');
  const now = new Set(
    oldestFirst(published)
      .map(keyOf)
      .filter((name) => withEndpoints.has(name)),
  );
  return [...new Set([...before.filter((name) => now.has(name)), ...now])];
}

/**
 * Returns the TCP and UDP ports to publish on the host. A node port is forwarded to the nodes. A load balancer's port
 * is forwarded to its address, or to the nodes unless it has one on their network.
 *
 * The result is in order of priority. `serving` lists the Services with endpoints, in the order in which they got them.
 * They come first, led by an ingress controller that the user has installed. The others follow by age, except that the
 * idle built-in controller is last.
 */
export function planPorts(
  services: readonly Service[],
  nodes: readonly string[],
  classes: readonly IngressClass[] = [],
  serving: readonly string[] = [],
): readonly PlannedPort[] {
  const controllers = new Set(classes.flatMap(({ metadata }) => metadata.labels?.[appLabel] ?? []));
  const isInstalled = ({ metadata, spec }: Service): boolean =>
    spec.type === 'LoadBalancer' && controllers.has(metadata.labels?.[appLabel] ?? '');
  const rank = (service: Service): number => {
    const position = serving.indexOf(keyOf(service));
    if (position >= 0) return isInstalled(service) ? -1 : position;
    return serving.length + (service.metadata.name === ingressName ? 1 : 0);
  };
  const result: PlannedPort[] = [];
  for (const service of oldestFirst(services).sort((a, b) => rank(a) - rank(b))) {
    const { metadata, spec, status } = service;
    if (spec.type !== 'NodePort' && spec.type !== 'LoadBalancer') continue;
    const addresses = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
    const outsideAddresses = addresses.filter((address) => isOutside(address, nodes));
    const hosts = spec.ipFamilies?.includes('IPv4') === false ? nodes.map(ipv6AddressOf) : nodes;
    for (const { port, nodePort = 0, protocol = 'TCP' } of spec.ports ?? []) {
      if (protocol !== 'TCP' && protocol !== 'UDP') continue;
      const about = { service: keyOf(service), servicePort: port, protocol } as const;
      const onNodes = nodePort === 0 ? [] : hosts.map((host) => ({ host, port: nodePort }));
      if (onNodes.length > 0) result.push({ ...about, kind: 'NodePort', candidates: [nodePort, 0], targets: onNodes });
      if (spec.type !== 'LoadBalancer' && metadata.name !== ingressName) continue;
      const targets =
        addresses.length > 0 && outsideAddresses.length === 0 ? addresses.map((host) => ({ host, port })) : onNodes;
      const candidates = [port, ...(port + fallbackOffset < 65_536 ? [port + fallbackOffset] : []), 0];
      if (targets.length === 0 && addresses.length === 0) continue;
      const outside = outsideAddresses.length > 0 && { outsideAddresses };
      result.push({ ...about, kind: 'LoadBalancer', candidates, targets, ...outside });
    }
  }
  return result;
}

/**
 * Returns the ports that a kind cluster publishes. It has no load balancer unless the user adds one, and its scripts
 * expect that a pending Service leaves the host's ports free. The built-in ingress controller runs only on request.
 */
export function portsOfKindCluster(
  ports: readonly PlannedPort[],
  services: readonly Service[],
): readonly PlannedPort[] {
  const byName = new Map(services.map((service) => [keyOf(service), service]));
  return ports.filter(({ kind, service: name }) => {
    if (name === ingressService) return true;
    const { spec, status } = byName.get(name) ?? {};
    if (spec?.type === 'NodePort') return kind === 'NodePort';
    return status?.loadBalancer?.ingress?.some(({ ip, hostname }) => ip || hostname) === true;
  });
}

/** A temporary cluster takes no well-known port, at which a parallel test or the user would expect another cluster. */
export function onAnyFreePort(plan: PlannedPort): PlannedPort {
  return plan.kind === 'Mapping' ? plan : { ...plan, candidates: [0] };
}

/** Returns PORT/PROTOCOL for each port on which the node itself, or a pod with its network, serves a Service. */
export function hostNetworkPorts(slices: readonly EndpointSlice[], nodes: readonly string[]): ReadonlySet<string> {
  const onNode = slices.filter(({ endpoints }) => endpoints?.[0]?.addresses.some((address) => nodes.includes(address)));
  return new Set(onNode.flatMap(({ ports }) => (ports ?? []).map(({ port, protocol }) => `${port}/${protocol}`)));
}

/**
 * Returns the ports to open on all addresses of a node: those of the load balancers in `serving`. Node ports are open
 * there already, and a pod that is starting may need one of `reservedPorts`. The target is the cluster IP, because the
 * load balancer's address belongs to the node, and leads back to the same port until kube-proxy has a rule for it.
 */
export function portsOnNode(
  ports: readonly PlannedPort[],
  services: readonly Service[],
  serving: readonly string[],
  reservedPorts: ReadonlySet<string>,
): readonly PlannedPort[] {
  const balancers = services.filter(({ spec }) => spec.type === 'LoadBalancer');
  const clusterIps = new Map(balancers.map((service) => [keyOf(service), service.spec.clusterIP]));
  return ports.flatMap((plan) => {
    const host = clusterIps.get(plan.service);
    const isFree = (port: number): boolean => !reservedPorts.has(`${port}/${plan.protocol}`);
    if (plan.kind !== 'LoadBalancer' || host === undefined) return [];
    if (!serving.includes(plan.service) || !isFree(plan.servicePort)) return [];
    const targets = [{ host, port: plan.servicePort }];
    return { ...plan, address: '0.0.0.0', candidates: plan.candidates.filter(isFree), targets };
  });
}
