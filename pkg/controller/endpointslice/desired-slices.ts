import { canonicalJson } from '../../api/hash.ts';
import type { JsonValue } from '../../base/json.ts';
import type { Node, Pod, Service } from '../../generated/types/core-v1.ts';
import type { Endpoint, EndpointHints, EndpointPort } from '../../generated/types/discovery-v1.ts';
import {
  addressesOfType,
  endpointConditions,
  serviceHostname,
  isEndpoint,
  targetPort,
  type AddressType,
} from './service-pods.ts';
import { zoneLabel } from './zone-capacity.ts';
import { wantsZoneHints } from './zone-hints.ts';

/**
 * Endpoints with the same port numbers. A named port may resolve to different numbers in different pods of a service.
 */
export interface PortGroup {
  readonly ports: readonly EndpointPort[];
  readonly endpoints: readonly Endpoint[];
}

export function portsKey(ports: readonly EndpointPort[]): string {
  const rows = ports.map(({ name = '', protocol = 'TCP', port, appProtocol }) =>
    canonicalJson({ name, protocol, port, appProtocol } as JsonValue),
  );
  return rows.sort().join();
}

/**
 * Returns the endpoints of one address type, grouped by ports. Pods on an unknown node are left out, unless the service
 * publishes unready addresses.
 */
export function desiredGroups(
  service: Service,
  pods: readonly Pod[],
  type: AddressType,
  nodeOf: (name: string) => Node | undefined,
): ReadonlyMap<string, PortGroup> {
  const groups = new Map<string, { ports: readonly EndpointPort[]; endpoints: Endpoint[] }>();
  for (const pod of pods) {
    if (!isEndpoint(pod, true)) continue;
    const addresses = addressesOfType(pod, type);
    const { nodeName = '' } = pod.spec;
    const node = nodeName === '' ? undefined : nodeOf(nodeName);
    if (
      addresses.length === 0 ||
      (nodeName !== '' && node === undefined && service.spec.publishNotReadyAddresses !== true)
    )
      continue;
    const ports = portsOf(service, pod);
    const key = portsKey(ports);
    const group = groups.get(key) ?? { ports, endpoints: [] };
    group.endpoints.push(endpointOf(service, pod, addresses.slice(0, 1), node));
    groups.set(key, group);
  }
  return groups;
}

function portsOf(service: Service, pod: Pod): readonly EndpointPort[] {
  return (service.spec.ports ?? []).flatMap((port) => {
    const number = targetPort(pod, port);
    if (number === undefined) return [];
    return [
      {
        name: port.name ?? '',
        protocol: port.protocol ?? 'TCP',
        port: number,
        ...(port.appProtocol === undefined ? {} : { appProtocol: port.appProtocol }),
      },
    ];
  });
}

function endpointOf(service: Service, pod: Pod, addresses: readonly string[], node: Node | undefined): Endpoint {
  const { namespace, name, uid } = pod.metadata;
  const hostname = serviceHostname(service, pod);
  const zone = node?.metadata.labels?.[zoneLabel];
  const conditions = endpointConditions(service, pod);
  const hints = conditions.ready ? hintsOf(service, pod.spec.nodeName, zone) : undefined;
  return {
    addresses,
    conditions,
    ...(hostname === undefined ? {} : { hostname }),
    targetRef: { kind: 'Pod', namespace, name, uid },
    ...((pod.spec.nodeName ?? '') === '' ? {} : { nodeName: pod.spec.nodeName }),
    ...(zone === undefined ? {} : { zone }),
    ...(hints === undefined ? {} : { hints }),
  };
}

/**
 * Returns the hints for `spec.trafficDistribution`. Annotation-based hints depend on all endpoints; see
 * `withZoneHints`.
 */
function hintsOf(service: Service, nodeName: string | undefined, zone: string | undefined): EndpointHints | undefined {
  const { trafficDistribution = '' } = service.spec;
  if (wantsZoneHints(service) || !['PreferClose', 'PreferSameZone', 'PreferSameNode'].includes(trafficDistribution))
    return undefined;
  const zones = zone === undefined ? {} : { forZones: [{ name: zone }] };
  const nodes =
    trafficDistribution !== 'PreferSameNode' || nodeName === undefined ? {} : { forNodes: [{ name: nodeName }] };
  const hints = { ...zones, ...nodes };
  return Object.keys(hints).length === 0 ? undefined : hints;
}
