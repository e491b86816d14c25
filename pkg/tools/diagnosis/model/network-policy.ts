import { cidrContains, parseCidr } from '../../../api/addresses.ts';
import { servesNginxClass } from '../../../api/ingress-classes.ts';
import { nginxNamespace, proxyPods, selectsIngressNginx } from '../../../api/ingress-nginx-peer.ts';
import { selectorMatches, type Labels } from '../../../api/selectors/label-selector.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import type {
  IngressClass,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from '../../../generated/types/networking-v1.ts';
import type { ClusterState, Objects } from '../../history/cluster-state.ts';
import { objectsOf } from './model.ts';

export const policyResource = 'networkpolicies.networking.k8s.io';

export type Direction = 'Ingress' | 'Egress';

/** One end of a connection. */
export interface Peer {
  /** Empty for a peer that is not a pod. */
  readonly namespace: string;
  readonly labels: Labels;
  readonly ip?: string | undefined;
}

/** A destination port. A policy can refer to it by the name that the destination pod gives it. */
export interface Port {
  readonly number: number;
  readonly protocol: string;
  readonly name?: string | undefined;
}

export const peerOf = ({ metadata, status }: Pod): Peer => ({
  namespace: metadata.namespace ?? '',
  labels: metadata.labels ?? {},
  ip: status?.podIP,
});

/** Resolves a port number or name against a pod's container ports. */
export function portOf({ spec }: Pod, port: number | string, protocol = 'TCP'): Port | undefined {
  const declared = spec?.containers
    .flatMap(({ ports = [] }) => ports)
    .find((one) => (one.name === port || one.containerPort === port) && (one.protocol ?? 'TCP') === protocol);
  const number = typeof port === 'number' ? port : declared?.containerPort;
  return number === undefined ? undefined : { number, protocol, name: declared?.name };
}

const byNamespace = new WeakMap<Objects, ReadonlyMap<string, readonly NetworkPolicy[]>>();

export function policiesIn(cluster: ClusterState, namespace: string): readonly NetworkPolicy[] {
  const index = byNamespace.getOrInsertComputed(cluster.of(policyResource), () => {
    const policies = objectsOf<NetworkPolicy>(cluster, policyResource).map(([, policy]) => policy);
    return Map.groupBy(policies, ({ metadata }) => metadata.namespace ?? '');
  });
  return index.get(namespace) ?? [];
}

/** Returns the policies that isolate a pod in one direction. If there are none, all traffic is allowed. */
export function isolatingPolicies(cluster: ClusterState, pod: Pod, direction: Direction): readonly NetworkPolicy[] {
  if (pod.spec?.hostNetwork === true) return [];
  return policiesIn(cluster, pod.metadata.namespace ?? '').filter(
    ({ spec }) =>
      (spec?.policyTypes ?? ['Ingress']).includes(direction) &&
      selectorMatches(spec?.podSelector ?? {}, pod.metadata.labels),
  );
}

function matchesPort({ protocol = 'TCP', port, endPort }: NetworkPolicyPort, destination: Port): boolean {
  if (protocol !== destination.protocol) return false;
  if (typeof port === 'string') return port === destination.name;
  return port === undefined || (destination.number >= port && destination.number <= (endPort ?? port));
}

/** Returns the peer lists of the rules that allow a port. An empty list allows every peer. */
export function rulesForPort(
  { spec }: NetworkPolicy,
  direction: Direction,
  port: Port,
): readonly (readonly NetworkPolicyPeer[])[] {
  const rules =
    direction === 'Ingress'
      ? (spec?.ingress ?? []).map(({ from = [], ports = [] }) => ({ peers: from, ports }))
      : (spec?.egress ?? []).map(({ to = [], ports = [] }) => ({ peers: to, ports }));
  return rules
    .filter(({ ports }) => ports.length === 0 || ports.some((one) => matchesPort(one, port)))
    .map(({ peers }) => peers);
}

const nameLabel = 'kubernetes.io/metadata.name';

function matchesNamespace(cluster: ClusterState, selector: LabelSelector, name: string): boolean {
  const labels = cluster.get(`namespaces//${name}`)?.metadata.labels;
  const keys = [...Object.keys(selector.matchLabels ?? {}), ...(selector.matchExpressions ?? []).map(({ key }) => key)];
  if (labels === undefined && keys.some((key) => key !== nameLabel)) return true;
  return selectorMatches(selector, labels ?? { [nameLabel]: name });
}

function inRange(range: string, ip: string): boolean {
  const cidr = parseCidr(range);
  return cidr !== undefined && cidrContains(cidr, ip);
}

/** Whether a rule for ingress-nginx applies to Coxswain's ingress controller. */
export function selectsBuiltInProxy(cluster: ClusterState, rule: NetworkPolicyPeer): boolean {
  if (!selectsIngressNginx(rule, cluster.get(`namespaces//${nginxNamespace}`)?.metadata.labels)) return false;
  return servesNginxClass(objectsOf<IngressClass>(cluster, 'ingressclasses.networking.k8s.io').map(([, row]) => row));
}

function matchesPeer(
  cluster: ClusterState,
  policy: NetworkPolicy,
  rule: NetworkPolicyPeer,
  { namespace, labels, ip }: Peer,
): boolean {
  const { ipBlock, podSelector = {}, namespaceSelector } = rule;
  if (ipBlock !== undefined)
    return ip === undefined || (inRange(ipBlock.cidr, ip) && !ipBlock.except?.some((range) => inRange(range, ip)));
  if (namespace === '') return false;
  const isProxy = namespace === proxyPods.namespace && selectorMatches(proxyPods.selector, labels);
  if (isProxy && selectsBuiltInProxy(cluster, rule)) return true;
  const isInScope =
    namespaceSelector === undefined
      ? namespace === policy.metadata.namespace
      : matchesNamespace(cluster, namespaceSelector, namespace);
  return isInScope && selectorMatches(podSelector, labels);
}

/**
 * Returns the policies of a pod that block a connection to or from a peer, or an empty list if it is allowed. Unknown
 * namespace labels and IPs are assumed to match, so that a connection is only reported as blocked when that is certain.
 */
export function blockingPolicies(
  cluster: ClusterState,
  pod: Pod,
  direction: Direction,
  peer: Peer,
  port: Port,
): readonly NetworkPolicy[] {
  const policies = isolatingPolicies(cluster, pod, direction);
  const allows = (policy: NetworkPolicy): boolean =>
    rulesForPort(policy, direction, port).some(
      (peers) => peers.length === 0 || peers.some((rule) => matchesPeer(cluster, policy, rule, peer)),
    );
  return policies.some(allows) ? [] : policies;
}

const dnsLabels = { 'k8s-app': 'kube-dns' };

/** Caches the cluster DNS pods. */
const dnsServers = new WeakMap<Objects, readonly Peer[]>();

/** Returns the policies that keep a pod from reaching cluster DNS. */
export function policiesBlockingDns(cluster: ClusterState, pod: Pod): readonly NetworkPolicy[] {
  if (pod.spec?.dnsPolicy === 'None' || pod.spec?.dnsPolicy === 'Default') return [];
  const known =
    dnsServers.get(cluster.of('pods')) ??
    objectsOf<Pod>(cluster, 'pods')
      .filter(([, { metadata }]) => metadata.namespace === 'kube-system' && metadata.labels?.['k8s-app'] === 'kube-dns')
      .map(([, server]) => peerOf(server));
  dnsServers.set(cluster.of('pods'), known);
  const servers = known.length > 0 ? known : [{ namespace: 'kube-system', labels: dnsLabels }];
  const verdicts = servers.map((server) =>
    blockingPolicies(cluster, pod, 'Egress', server, { number: 53, protocol: 'UDP', name: 'dns' }),
  );
  return verdicts.some((policies) => policies.length === 0) ? [] : (verdicts[0] ?? []);
}

export const policyIds = (policies: readonly NetworkPolicy[]): readonly string[] =>
  policies.map(({ metadata }) => `${policyResource}/${metadata.namespace}/${metadata.name}`);

export const policyNames = (policies: readonly NetworkPolicy[]): string =>
  policies.map(({ metadata }) => metadata.name).join(', ');
