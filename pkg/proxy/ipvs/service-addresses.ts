import { canonicalIp, cidrContains, parseCidr } from '../../api/addresses.ts';
import type { RenderOptions } from '../render-options.ts';
import type { Protocol, ServiceBackend, ServicePortModel } from '../service-model.ts';

/** An address and port at which this node serves a Service. */
export interface ServiceAddress {
  readonly ip: string;
  /** Whether this is a host address, on which local processes can also listen. */
  readonly isOwn: boolean;
  readonly port: number;
  readonly protocol: Protocol;
  /** `node`: one of the host's addresses, for a node port. */
  readonly kind: 'cluster' | 'external' | 'balancer' | 'node';
  readonly service: ServicePortModel;
  readonly backends: readonly ServiceBackend[];
}

const loopbacks = ['127.0.0.0/8', '::1/128', 'fe80::/10'].flatMap((range) => parseCidr(range) ?? []);

/** IPVS does not translate connections of loopback addresses. */
function nodePortAddresses({ nodePortIps, nodeIps }: RenderOptions, taken: ReadonlySet<string>): readonly string[] {
  return ('allBut' in nodePortIps ? nodeIps : nodePortIps).filter(
    (ip) => !taken.has(ip) && !loopbacks.some((range) => cidrContains(range, ip)),
  );
}

/**
 * Returns every address of every Service. IPVS has one backend list per address, so with externalTrafficPolicy Local,
 * pods and the node also reach only local backends at external addresses, if there are any.
 */
export function serviceAddresses(
  ports: readonly ServicePortModel[],
  options: RenderOptions,
): readonly ServiceAddress[] {
  const rows = new Map<string, ServiceAddress>();
  const add = (
    kind: ServiceAddress['kind'],
    address: string,
    port: number,
    service: ServicePortModel,
    backends: readonly ServiceBackend[],
  ): void => {
    const ip = canonicalIp(address) ?? address;
    const key = `${service.protocol} ${ip} ${port}`;
    const isOwn = kind !== 'cluster' && options.nodeIps.includes(ip);
    // If several Services specify the same external address, the first one wins.
    if (!rows.has(key)) rows.set(key, { kind, isOwn, ip, port, protocol: service.protocol, service, backends });
  };
  for (const row of ports) add('cluster', row.clusterIp, row.port, row, row.internalLocal ? row.local : row.cluster);
  const ofServices = new Set(ports.map((row) => canonicalIp(row.clusterIp) ?? row.clusterIp));
  const nodeIps = nodePortAddresses(options, ofServices);
  for (const row of ports) {
    const backends = row.externalLocal && row.local.length > 0 ? row.local : row.cluster;
    for (const ip of row.externalIps) add('external', ip, row.port, row, backends);
    for (const ip of row.loadBalancerIps) add('balancer', ip, row.port, row, backends);
    if (row.nodePort !== 0) for (const ip of nodeIps) add('node', ip, row.nodePort, row, backends);
  }
  return [...rows.values()];
}
