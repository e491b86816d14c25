/** Tells a client on the host where it reaches a Service. */
import { isDeepStrictEqual } from 'node:util';
import type { Advice } from '../../base/advice.ts';
import { keyOf } from '../../client/resource.ts';
import { isNodeName } from '../model/config/port-mappings.ts';
import { stateFiles } from '../model/state/layout.ts';
import type { ClusterBackend } from '../drivers/backend.ts';
import { resolveUrl } from './route-urls.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';
import { notRunningError } from '../model/contracts/cluster-error.ts';
import { requireFeature } from '../model/contracts/driver-features.ts';
import type { ForwardedPort, PublishedPort, RequestedPort } from '../model/contracts/node.ts';
import { connectAdmin } from '../readiness/admin-client.ts';
import type { LocalCluster } from '../cluster.ts';
import { type CheckPort, type FindAddress, portUrl, type PublishedAddress } from './service-url.ts';
import { endpointWarning, requireAdmittedHost } from './silent-service.ts';

/** Not "localhost", which can lead to another program that listens on ::1. */
function hostOf({ address = '127.0.0.1' }: ForwardedPort): string {
  if (address === '0.0.0.0') return '127.0.0.1';
  return address === '::' ? '::1' : address;
}

export function forwardedUrl(forwarded: ForwardedPort, address: PublishedAddress): string {
  const { servicePort: port, protocol, origin, isHttps } = forwarded;
  if (origin !== undefined) return portUrl({ port: 80 }, address);
  return portUrl({ port, protocol, ...(isHttps === true && { appProtocol: 'https' }) }, address);
}

function targetFields({ kind, service, mappedService }: ForwardedPort): Pick<PublishedPort, 'service' | 'node'> {
  if (kind !== 'Mapping') return { service };
  if (mappedService !== undefined) return { service: mappedService };
  return isNodeName(service) ? { node: service } : {};
}

/** Leaves out the ports that the host could not provide. */
export function publishedPorts(forwardedPorts: readonly ForwardedPort[]): readonly PublishedPort[] {
  return forwardedPorts.flatMap((forwarded) => {
    const { kind: type, servicePort: port, protocol, port: hostPort, origin } = forwarded;
    if (hostPort === undefined) return [];
    const address = { host: hostOf(forwarded), hostPort };
    const url = forwardedUrl(forwarded, address);
    return {
      type,
      ...targetFields(forwarded),
      port,
      protocol,
      ...(origin !== undefined && { origin }),
      ...address,
      url,
    };
  });
}

/** Prefers the user's mapping. A node port that the user has mapped is not published a second time. */
export function findPublishedPort(
  ports: readonly PublishedPort[],
  service: Service,
  { port, nodePort, protocol = 'TCP' }: ServicePort,
  origin?: string,
): PublishedAddress | undefined {
  const candidates = ports.filter((published) => published.protocol === protocol && published.origin === origin);
  const ofService = candidates.filter((published) => published.service === keyOf(service) && published.port === port);
  const ofType = (type: string | undefined): PublishedPort | undefined =>
    ofService.find((published) => published.type === type);
  const mapsNodePort = (published: PublishedPort): boolean =>
    published.type === 'Mapping' && published.service === undefined && published.port === nodePort;
  return ofType('Mapping') ?? ofType(service.spec.type) ?? candidates.find(mapsNodePort) ?? ofType('ClusterIP');
}

/** The address of such a load balancer may drop the traffic of the port forwarder. */
function restrictsSources({ loadBalancerSourceRanges: ranges = [] }: Service['spec']): boolean {
  return ranges.length > 0 && !ranges.some((range) => range.trim() === '0.0.0.0/0');
}

/** Whether a port would not lead to the Service. Its node port is that of a former Service until the forwarder follows. */
function isDeadEnd(
  { kind, wanted, mappedService }: ForwardedPort,
  { spec }: Service,
  { nodePort }: ServicePort,
): boolean {
  if (kind === 'NodePort') return wanted !== 0 && wanted !== nodePort;
  return restrictsSources(spec) && (kind === 'LoadBalancer' || mappedService !== undefined);
}

/** A load balancer that is pending is published only through its node port, and never in a kind cluster. */
export function isPublishedUnasked(
  { spec, status }: Service,
  { nodePort }: ServicePort,
  isKindCluster: boolean,
): boolean {
  if (spec.type !== 'LoadBalancer') return spec.type === 'NodePort';
  if (restrictsSources(spec)) return false;
  const ingress = status?.loadBalancer?.ingress ?? [];
  if (nodePort === undefined) return ingress.some(({ ip }) => ip !== undefined);
  return !isKindCluster || ingress.length > 0;
}

/** Returns the function that finds a port on the host, and asks the port forwarder for one that it lacks. */
export function portPublisher(cluster: LocalCluster, backend: Pick<ClusterBackend, 'publishedPorts'>): FindAddress {
  const { stateDirectory, spec } = cluster;
  return async (service, port, origin) => {
    const usablePorts = backend.publishedPorts().filter((forwarded) => !isDeadEnd(forwarded, service, port));
    const address = findPublishedPort(publishedPorts(usablePorts), service, port, origin);
    if (address !== undefined) return address;
    if (origin === undefined && isPublishedUnasked(service, port, spec.kindName !== undefined)) return undefined;
    const request: RequestedPort = {
      service: keyOf(service),
      servicePort: port.port,
      protocol: port.protocol === 'UDP' ? 'UDP' : 'TCP',
      ...(origin !== undefined && { origin }),
    };
    const isRequested = stateFiles.requestedPorts
      .read(stateDirectory)
      ?.some((other) => isDeepStrictEqual(other, request));
    if (isRequested !== true) await stateFiles.requestedPorts.append(stateDirectory, [request]);
    return undefined;
  };
}

/** Waits until a Service or a route of a running cluster is published, and returns its URL. */
export async function publishedUrl(
  cluster: LocalCluster,
  reference: string,
  warn?: (text: Advice) => void,
): Promise<string> {
  const backend = await cluster.open();
  requireFeature(cluster.spec, 'url');
  if ((await backend.status()).state !== 'running') throw notRunningError();
  using client = connectAdmin(cluster.stateDirectory);
  const { kindName, disable } = cluster.spec;
  const checkEndpoints: CheckPort = async (service, port) => {
    const warning = warn && (await endpointWarning(client, service, port));
    if (warning !== undefined) warn?.(warning);
  };
  const checkPolicies: CheckPort = async (service, port) => {
    // Another CNI plugin may ignore policies, and the traffic of other ports comes from a node.
    if (disable?.includes('node-network') === true || isPublishedUnasked(service, port, kindName !== undefined)) return;
    await requireAdmittedHost(client, service, port);
  };
  const check: CheckPort = (service, port) =>
    Promise.all([checkEndpoints(service, port), checkPolicies(service, port)]);
  return await resolveUrl(client, reference, portPublisher(cluster, backend), check);
}
