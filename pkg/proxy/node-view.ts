import { cidrContains, parseCidr } from '../api/addresses.ts';
import { type IpFamily, ipFamily } from '../base/ip-address.ts';
import type { Node } from '../generated/types/core-v1.ts';
import type { PodTraffic, RenderOptions } from './render-options.ts';
import type { Viewpoint } from './service-model.ts';
import { rangeOfFamily, type ProxySettings } from './settings.ts';

const zoneLabel = 'topology.kubernetes.io/zone';

export function viewpoint(nodeName: string, node: Node | undefined, family: IpFamily): Viewpoint {
  return { node: nodeName, zone: node?.metadata.labels?.[zoneLabel] ?? '', family };
}

function podTraffic(
  { detectLocal, clusterCidrs }: ProxySettings,
  node: Node | undefined,
  family: IpFamily,
): PodTraffic | undefined {
  if (detectLocal.mode === 'BridgeInterface' || detectLocal.mode === 'InterfaceNamePrefix') {
    return { kind: 'interface', name: detectLocal.interface, isPrefix: detectLocal.mode === 'InterfaceNamePrefix' };
  }
  const range = rangeOfFamily(detectLocal.mode === 'ClusterCIDR' ? clusterCidrs : (node?.spec.podCIDRs ?? []), family);
  return range === undefined ? undefined : { kind: 'range', range };
}

/** Node ports at loopback addresses need route_localnet, which exists only for IPv4. */
function nodePortIps(
  { nodePortAddresses, localhostNodePorts }: ProxySettings,
  node: Node | undefined,
  family: IpFamily,
  nodeIps: readonly string[],
): RenderOptions['nodePortIps'] {
  const loopback = family === 'IPv6' ? '::1/128' : localhostNodePorts ? undefined : '127.0.0.0/8';
  const primary = (nodePortAddresses.includes('primary') ? (node?.status.addresses ?? []) : [])
    .filter((row) => row.type === 'InternalIP' && ipFamily(row.address) === family)
    .map((row) => row.address);
  const ranges = nodePortAddresses
    .flatMap((range) => parseCidr(range) ?? [])
    .filter((range) => range.family === family);
  if (nodePortAddresses.length === 0 || ranges.some((range) => range.prefix === 0)) return { allBut: loopback };
  const closed = loopback === undefined ? undefined : parseCidr(loopback);
  const inRanges = nodeIps.filter(
    (ip) => ranges.some((range) => cidrContains(range, ip)) && !(closed !== undefined && cidrContains(closed, ip)),
  );
  return [...new Set([...primary, ...inRanges])];
}

/** Applies the settings to this node's current state. `nodeIps`: the addresses of its interfaces in this family. */
export function renderOptions(
  settings: ProxySettings,
  node: Node | undefined,
  family: IpFamily,
  nodeIps: readonly string[],
): RenderOptions {
  const { masqueradeAll, masqueradeBit } = settings;
  return {
    masqueradeAll,
    masqueradeBit,
    nodeIps,
    tcpBeLiberal: settings.conntrack.tcpBeLiberal,
    podTraffic: podTraffic(settings, node, family),
    nodePortIps: nodePortIps(settings, node, family, nodeIps),
  };
}
