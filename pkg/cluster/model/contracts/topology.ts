import type { builtInServices } from '../../../node/systemd/units/names.ts';

export interface NodeSpec {
  readonly name: string;
  /** The host name, which is also the name of the Node object, if it is not `name`. */
  readonly hostname?: string | undefined;
  readonly ip: string;
  readonly role: 'control-plane' | 'worker';
}

/** A process that runs for as long as its node is on. */
export interface NodeService {
  readonly name: (typeof builtInServices)[number];
  /** Started once this file exists. */
  readonly condition?: string;
  /** Undefined for a service whose unit is in deploy/node/units. */
  readonly command?: readonly string[];
  /** As NAME=VALUE. */
  readonly environment?: readonly string[];
  /** A shell script that exports further variables before each start. */
  readonly environmentScript?: string;
}

/** Control-plane nodes are named m-k8s, m2-k8s, m3-k8s and so on. */
export function isControlPlane({ name }: { readonly name: string }): boolean {
  return /^m\d*-/.test(name);
}

export function hostnameOfNode({ name, hostname }: Pick<NodeSpec, 'name' | 'hostname'>): string {
  return hostname ?? name;
}

/** Returns kind's name for a node: dev-control-plane for m-k8s, and dev-worker2 for w2-k8s. */
export function kindHostname(cluster: string, name: string): string {
  const number = /\d+(?=-)/.exec(name)?.[0] ?? '1';
  return `${cluster}-${isControlPlane({ name }) ? 'control-plane' : 'worker'}${number === '1' ? '' : number}`;
}

/** Reverses `kindHostname`, and returns any other name as it is. */
export function nodeOfKindHostname(hostname: string): string {
  const [, role, number = ''] = /.-(control-plane|worker)(\d*)$/.exec(hostname) ?? [];
  if (role === undefined) return hostname;
  return role === 'worker' ? `w${number || 1}-k8s` : `m${number}-k8s`;
}

/** Returns the cluster in a name from `kindHostname`. */
export function kindNameOf(hostname: string): string | undefined {
  return /^([a-z0-9][a-z0-9.-]*)-(control-plane|worker)\d*$/.exec(hostname)?.[1];
}

/** Returns the nodes of a cluster. Addresses from .11 to .19 are left free for load balancers. */
export function nodeSpecsOf(controlPlanes: number, workers: number): readonly NodeSpec[] {
  const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);
  return [
    ...numbers(controlPlanes).map(
      (n): NodeSpec => ({ name: `m${n === 1 ? '' : n}-k8s`, ip: `192.168.1.${10 * n}`, role: 'control-plane' }),
    ),
    ...numbers(workers).map((n): NodeSpec => ({ name: `w${n}-k8s`, ip: `192.168.1.${100 + n}`, role: 'worker' })),
  ];
}

/** Returns an address on the node network of `neighbor`, which is an address or a range. Node networks are a /24. */
function addressIn(neighbor: string, lastOctet: number): string {
  return neighbor.replace(/\d+(\/\d+)?$/, String(lastOctet));
}

/** Returns a node's address on the network of `neighbor`. Every driver uses the same last octet. */
export function addressOfNode(name: string, neighbor: string): string {
  const number = Number(/\d+(?=-)/.exec(name)?.[0] ?? 1);
  return addressIn(neighbor, isControlPlane({ name }) ? 10 * number : 100 + number);
}

export const networkOf = (neighbor: string): string => `${addressIn(neighbor, 0)}/24`;
/** The nodes' router, which also serves the cluster's registry. */
export const gatewayOf = (neighbor: string): string => addressIn(neighbor, 1);
/** The address that `hostNames` have in a cluster of Linux namespaces. */
export const hostAddressOf = (neighbor: string): string => addressIn(neighbor, 2);
/** The address of the host's own interface, while `coxswain tunnel` runs. */
export const tunnelAddressOf = (neighbor: string): string => addressIn(neighbor, 3);
/** The virtual IP of a highly available control plane. */
export const sharedAddressOf = (neighbor: string): string => addressIn(neighbor, 100);

/** Returns unused addresses on a node's networks, for load balancers: one range for each of its IP families. */
export function balancerPool({ ip, ipv6 }: { readonly ip: string; readonly ipv6?: string | undefined }): string {
  const ends = [addressIn(ip, 200), addressIn(ip, 250)];
  return [ends, ...(ipv6 === undefined ? [] : [ends.map(ipv6AddressOf)])].map((range) => range.join('-')).join();
}

/**
 * Returns the IPv6 address that a dual-stack cluster pairs with an address of its node network. 192.168.213.10 gives
 * fd63:192:168:213::10, so different node networks never share an IPv6 network.
 */
export function ipv6AddressOf(address: string): string {
  const [a, b, c, d] = address.split('.');
  return `fd63:${a}:${b}${c === '0' ? '' : `:${c}`}::${d}`.replace(':0::', '::');
}

export const ipv6NetworkOf = (neighbor: string): string => ipv6AddressOf(gatewayOf(neighbor)).replace(/1$/, '/64');

/** The name by which the containers of an engine reach the host. */
export const engineHostName = 'host.docker.internal';

/** The names by which nodes and pods reach the host: Coxswain's, Docker's and minikube's. */
export const hostNames = ['host.coxswain.internal', engineHostName, 'host.minikube.internal'] as const;

/** The node network of `make up` and of Vagrant, and the default of a record that names none. */
export const nodeNetworkCidr = '192.168.1.0/24';
export const podNetworkCidr = '172.16.0.0/16';
export const apiPort = 6443;
/**
 * The MTU of the links in a sandbox. slirp4netns handles each packet separately, so outbound traffic is only as fast as
 * its packets are large. These are the jumbo frames of cloud networks, which CNI plugins and pods expect.
 */
export const sandboxMtu = 9000;
export const pauseImage = 'registry.k8s.io/pause:3.10.1';
