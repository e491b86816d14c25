/** Describes nodes as Docker describes the containers of kind. */
import { createHash } from 'node:crypto';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { gitVersionOf } from '../../../../pkg/base/kubernetes-version.ts';
import {
  addressOfNode,
  apiPort,
  hostAddressOf,
  hostnameOfNode,
  ipv6AddressOf,
  ipv6NetworkOf,
  type NodeSpec,
} from '../../../../pkg/cluster/model/contracts/topology.ts';
import { hostPidOfNode, nodePids, sandboxPathsOf } from '../../../../pkg/cluster/host/sandbox-process.ts';
import type { LocalCluster } from '../../../../pkg/cluster/cluster.ts';
import { plannedNodes } from '../../../../pkg/cluster/model/settings/resolve.ts';
import type { Session } from '../../session.ts';
import { kindClusters } from '../clusters.ts';

export const kindNetwork = 'kind';

export interface NodeContainer {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly node: NodeSpec;
  readonly cluster: LocalCluster;
}

const idOf = (name: string): string => createHash('sha256').update(name).digest('hex');

/** Reads only the clusters' records, so it is fast enough for every call of docker. */
export function nodeContainers(session: Session): readonly NodeContainer[] {
  const { clusters, names } = kindClusters(session);
  return names.flatMap((clusterName) => {
    const cluster = clusters.open(clusterName);
    return plannedNodes(cluster.spec).map((node) => ({
      id: idOf(hostnameOfNode(node)),
      name: hostnameOfNode(node),
      image: `kindest/node:${gitVersionOf(cluster.spec.kubernetesVersion)}`,
      labels: { 'io.x-k8s.kind.cluster': clusterName, 'io.x-k8s.kind.role': node.role },
      node,
      cluster,
    }));
  });
}

export function findContainer(all: readonly NodeContainer[], word = ''): NodeContainer | undefined {
  return all.find(({ id, name }) => name === word.replace(/^\//, '') || (word.length >= 12 && id.startsWith(word)));
}

export const containerStates = ['running', 'paused', 'exited'] as const;
export type NodeContainerState = (typeof containerStates)[number];

/** Returns a function that gives the current state of each of these containers. */
export async function readStates(
  all: readonly NodeContainer[],
): Promise<(container: NodeContainer) => NodeContainerState> {
  const statuses = await Promise.all(
    [...new Set(all.map(({ cluster }) => cluster))].map((each) => each.statusOfAnyRelease()),
  );
  const nodes = new Map(statuses.flatMap((status) => status.nodes).map((node) => [hostnameOfNode(node), node]));
  return ({ name }) => {
    const node = nodes.get(name);
    if (node?.isUp !== true) return 'exited';
    return node.isPaused === true ? 'paused' : 'running';
  };
}

export interface PortBinding {
  /** Such as 80/tcp. */
  readonly port: string;
  readonly HostIp: string;
  readonly HostPort: string;
}

export async function portBindings({ cluster, node }: NodeContainer): Promise<readonly PortBinding[]> {
  const published = (await cluster.open()).publishedPorts();
  const api = { port: `${apiPort}/tcp`, HostIp: '127.0.0.1', HostPort: String(cluster.spec.apiPort) };
  const mapped = published
    .filter(({ kind, service, port }) => kind === 'Mapping' && service === node.name && port !== undefined)
    .map(({ servicePort, protocol, address = '127.0.0.1', port }) => ({
      port: `${servicePort}/${protocol.toLowerCase()}`,
      HostIp: address,
      HostPort: String(port),
    }));
  return node.role === 'control-plane' ? [...mapped, api] : mapped;
}

function addressesOf({ cluster, node }: NodeContainer): { readonly ip: string; readonly ipv6: string } {
  const ip = addressOfNode(node.name, cluster.spec.nodeNetwork);
  return { ip, ipv6: cluster.spec.ipFamily === 'dual' ? ipv6AddressOf(ip) : '' };
}

/** Scripts enter a node's namespaces by this ID. It is 0 if the node is stopped, or is not a process of this host. */
function pidOf({ cluster, node }: NodeContainer): number {
  const pids = nodePids(sandboxPathsOf(cluster.stateDirectory).root, node.name);
  return (pids && hostPidOfNode(pids)) ?? 0;
}

/** Returns the result of `docker inspect`. */
export async function inspectContainer(container: NodeContainer): Promise<JsonObject> {
  const { id, name, image, labels } = container;
  const state = (await readStates([container]))(container);
  const { ip, ipv6 } = addressesOf(container);
  const ports: Record<string, readonly JsonObject[]> = {};
  for (const { port, ...binding } of await portBindings(container)) ports[port] = [...(ports[port] ?? []), binding];
  // Scripts take the gateway for the address of the host.
  const endpoint = { IPAddress: ip, IPPrefixLen: 24, Gateway: hostAddressOf(ip), GlobalIPv6Address: ipv6 };
  return {
    Id: id,
    Name: `/${name}`,
    State: { Status: state, Running: state !== 'exited', Paused: state === 'paused', Pid: pidOf(container) },
    Config: { Hostname: name, Image: image, Labels: labels },
    HostConfig: { NetworkMode: kindNetwork, PortBindings: ports },
    NetworkSettings: { IPAddress: '', Ports: ports, Networks: { [kindNetwork]: endpoint } },
  };
}

/** Returns the result of `docker network inspect kind`. `real` is the engine's network, with the user's containers. */
export function inspectNetwork(all: readonly NodeContainer[], real: JsonObject = {}): JsonObject {
  const subnets = new Map<string, JsonObject>();
  const members: Record<string, JsonObject> = { ...(real['Containers'] as Record<string, JsonObject> | undefined) };
  for (const container of all) {
    const { ip, ipv6 } = addressesOf(container);
    const Subnet = container.cluster.spec.nodeNetwork;
    subnets.set(Subnet, { Subnet, Gateway: hostAddressOf(ip) });
    if (ipv6 !== '') subnets.set(ipv6NetworkOf(ip), { Subnet: ipv6NetworkOf(ip) });
    members[container.id] = { Name: container.name, IPv4Address: `${ip}/24`, IPv6Address: ipv6 && `${ipv6}/64` };
  }
  const IPAM = { Driver: 'default', Config: [...subnets.values()] };
  return { Name: kindNetwork, Id: idOf(kindNetwork), Driver: 'bridge', ...real, IPAM, Containers: members };
}
