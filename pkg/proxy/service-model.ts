import { type IpFamily, ipFamily } from '../base/ip-address.ts';
import type { Service, ServicePort } from '../generated/types/core-v1.ts';
import type { EndpointConditions, EndpointHints, EndpointSlice } from '../generated/types/discovery-v1.ts';
import { headlessLabel, isReadyEndpoint, isServingEndpoint, trafficEndpoints } from '../api/service-backends.ts';
import { nearest, type ProxyLocation } from './topology.ts';

export type Protocol = 'TCP' | 'UDP' | 'SCTP';

export interface ServiceBackend {
  readonly ip: string;
  readonly port: number;
  /** Whether the backend runs on this node. */
  readonly local: boolean;
}

/** One port of one Service with its usable backends; the input of the renderers. */
export interface ServicePortModel {
  /** namespace/name:portName; without ":portName" for a nameless port. */
  readonly id: string;
  /** namespace/name. */
  readonly service: string;
  readonly protocol: Protocol;
  readonly clusterIp: string;
  readonly port: number;
  readonly nodePort: number;
  readonly externalIps: readonly string[];
  readonly loadBalancerIps: readonly string[];
  readonly sourceRanges: readonly string[];
  readonly affinitySeconds: number;
  readonly externalLocal: boolean;
  readonly internalLocal: boolean;
  /** The port where load balancers check whether this node has backends of the Service; 0 for none. */
  readonly healthPort: number;
  /** Addresses of ready backends on this node, for the health port. */
  readonly readyHere: readonly string[];
  /** For UDP: address:port of every serving backend, regardless of the traffic policy. Flows to others are stale. */
  readonly serving: readonly string[];
  /** Ready backends, restricted by topology hints; if there are none, terminating ones that still serve. */
  readonly cluster: readonly ServiceBackend[];
  /** Like `cluster`, but limited to this node. */
  readonly local: readonly ServiceBackend[];
}

/** The address family and the location of this proxy. */
export interface Viewpoint extends ProxyLocation {
  readonly family: IpFamily;
  readonly ignoresExternalIps?: boolean;
}

const isLabelledHeadless = ({ metadata }: Service | EndpointSlice): boolean =>
  metadata.labels?.[headlessLabel] !== undefined;

/** Returns the Service's cluster IP of this family, or undefined if kube-proxy does not handle the Service. */
function proxiedIp(service: Service, family: IpFamily): string | undefined {
  const { clusterIP = '', clusterIPs = [clusterIP], type } = service.spec;
  if (
    type === 'ExternalName' ||
    isLabelledHeadless(service) ||
    service.metadata.labels?.['service.kubernetes.io/service-proxy-name'] !== undefined
  )
    return undefined;
  return clusterIPs.find((address) => ipFamily(address) === family);
}

interface Candidate extends ServiceBackend {
  readonly ready: boolean;
  readonly conditions: EndpointConditions | undefined;
  readonly hints: EndpointHints | undefined;
}

/** Returns the candidate backends, sorted by address. */
function candidates(
  slices: readonly EndpointSlice[],
  portName: string,
  protocol: string,
  { node, family }: Viewpoint,
): readonly Candidate[] {
  const rows: Candidate[] = [];
  for (const slice of slices) {
    if (slice.addressType !== family || isLabelledHeadless(slice)) continue;
    const port = slice.ports?.find(
      (row) => (row.name ?? '') === portName && (row.protocol ?? 'TCP') === protocol,
    )?.port;
    if (port === undefined) continue;
    for (const { addresses, nodeName, conditions, hints } of slice.endpoints ?? []) {
      const ip = addresses[0];
      const ready = isReadyEndpoint(conditions);
      if (ip !== undefined) rows.push({ ip, port, local: nodeName === node, ready, conditions, hints });
    }
  }
  if (rows.length < 2) return rows;
  rows.sort((a, b) => (a.ip < b.ip ? -1 : a.ip > b.ip ? 1 : a.port - b.port || Number(b.ready) - Number(a.ready)));
  // An address can briefly be in two slices. The ready entry sorts first and wins.
  return rows.filter(({ ip, port }, i) => ip !== rows[i - 1]?.ip || port !== rows[i - 1]?.port);
}

const none: readonly never[] = [];

function portModel(
  service: Service,
  port: ServicePort,
  clusterIp: string,
  slices: readonly EndpointSlice[],
  view: Viewpoint,
): ServicePortModel {
  const { spec, metadata, status } = service;
  const ours = (addresses: readonly string[] = none): readonly string[] =>
    addresses.length === 0
      ? none
      : addresses.filter((address) => ipFamily(address.replace(/\/.*/, '')) === view.family);
  const name = `${metadata.namespace}/${metadata.name}`;
  const protocol = port.protocol ?? 'TCP';
  const rows = candidates(slices, port.name ?? '', protocol, view);
  const here = rows.filter((row) => row.local);
  const affinity =
    spec.sessionAffinity === 'ClientIP' ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 10_800) : 0;
  const external = spec.type === 'NodePort' || spec.type === 'LoadBalancer';
  return {
    service: name,
    id: (port.name ?? '') === '' ? name : `${name}:${port.name}`,
    protocol: protocol as Protocol,
    clusterIp,
    port: port.port,
    nodePort: external ? (port.nodePort ?? 0) : 0,
    externalIps: view.ignoresExternalIps ? none : ours(spec.externalIPs),
    loadBalancerIps: ours(
      status.loadBalancer?.ingress?.filter((row) => row.ipMode !== 'Proxy').map((row) => row.ip ?? ''),
    ),
    sourceRanges: ours(spec.loadBalancerSourceRanges?.map((range) => range.trim())),
    affinitySeconds: affinity,
    externalLocal: spec.externalTrafficPolicy === 'Local',
    internalLocal: spec.internalTrafficPolicy === 'Local',
    healthPort:
      spec.type === 'LoadBalancer' && spec.externalTrafficPolicy === 'Local' ? (spec.healthCheckNodePort ?? 0) : 0,
    readyHere: here.length === 0 ? none : here.filter((row) => row.ready).map((row) => row.ip),
    serving:
      protocol === 'UDP'
        ? rows.filter(({ conditions }) => isServingEndpoint(conditions)).map(({ ip, port: own }) => `${ip}:${own}`)
        : none,
    cluster: trafficEndpoints(rows, nearest(rows, view)),
    local: here.length === 0 ? none : trafficEndpoints(here),
  };
}

/**
 * Returns all ports of a Service; empty if it has no cluster IP of this family. `slices` are the slices labelled with
 * its name.
 */
export function servicePorts(
  service: Service,
  slices: readonly EndpointSlice[],
  view: Viewpoint,
): readonly ServicePortModel[] {
  const clusterIp = proxiedIp(service, view.family);
  return clusterIp === undefined
    ? []
    : (service.spec.ports ?? []).map((port) => portModel(service, port, clusterIp, slices, view));
}
