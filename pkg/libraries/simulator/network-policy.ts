import { cidrContains, parseCidr } from '../../api/addresses.ts';
import { type Labels, selectorMatches } from '../../api/selectors/label-selector.ts';
import type { ContainerPort } from '../../generated/types/core-v1.ts';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../generated/types/networking-v1.ts';

/** A pod at one end of a connection. */
export interface Endpoint {
  readonly ip: string;
  readonly namespace: string;
  readonly labels: Labels | undefined;
  readonly namespaceLabels: Labels | undefined;
  readonly ports: readonly ContainerPort[];
}

export interface Connection {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly port: number;
  readonly protocol: 'TCP' | 'UDP';
}

function isInCidr(cidr: string, ip: string): boolean {
  const range = parseCidr(cidr);
  return range !== undefined && cidrContains(range, ip);
}

function peerMatches(peer: NetworkPolicyPeer, policyNamespace: string, endpoint: Endpoint): boolean {
  const { ipBlock, podSelector = {}, namespaceSelector } = peer;
  if (ipBlock !== undefined)
    return isInCidr(ipBlock.cidr, endpoint.ip) && !(ipBlock.except ?? []).some((cidr) => isInCidr(cidr, endpoint.ip));
  const isInNamespace =
    namespaceSelector === undefined
      ? endpoint.namespace === policyNamespace
      : selectorMatches(namespaceSelector, endpoint.namespaceLabels);
  return isInNamespace && selectorMatches(podSelector, endpoint.labels);
}

function portMatches({ protocol = 'TCP', port, endPort }: NetworkPolicyPort, connection: Connection): boolean {
  if (protocol !== connection.protocol) return false;
  if (typeof port === 'string')
    return connection.to.ports.some(({ name, containerPort }) => name === port && containerPort === connection.port);
  return port === undefined || (port <= connection.port && connection.port <= (endPort ?? port));
}

function allows(policies: readonly NetworkPolicy[], type: 'Ingress' | 'Egress', connection: Connection): boolean {
  const [subject, other] = type === 'Ingress' ? [connection.to, connection.from] : [connection.from, connection.to];
  const isolating = policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === subject.namespace &&
      spec.policyTypes?.includes(type) === true &&
      selectorMatches(spec.podSelector ?? {}, subject.labels),
  );
  const rules = isolating.flatMap(({ spec }) =>
    type === 'Ingress'
      ? (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports }))
      : (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports })),
  );
  return (
    isolating.length === 0 ||
    rules.some(
      ({ peers = [], ports = [] }) =>
        (peers.length === 0 || peers.some((peer) => peerMatches(peer, subject.namespace, other))) &&
        (ports.length === 0 || ports.some((port) => portMatches(port, connection))),
    )
  );
}

/** Reports whether both the source's egress and the destination's ingress policies allow a connection. */
export const isConnectionAllowed = (policies: readonly NetworkPolicy[], connection: Connection): boolean =>
  connection.from.ip === connection.to.ip ||
  (allows(policies, 'Egress', connection) && allows(policies, 'Ingress', connection));
