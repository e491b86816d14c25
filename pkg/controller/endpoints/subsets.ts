import { isPodReady } from '../../api/pod.ts';
import { isHeadless } from '../../api/service-backends.ts';
import type { EndpointAddress, EndpointPort, EndpointSubset, Pod, Service } from '../../generated/types/core-v1.ts';
import { addressesOfType, familiesOf, isEndpoint, serviceHostname, targetPort } from '../endpointslice/service-pods.ts';
import { groupByAddresses, type Row } from './repack.ts';

/** Maximum number of addresses in one Endpoints object; an annotation says when some were left out. */
export const addressesMax = 1000;

/**
 * Groups the pods and ports of a Service into subsets. Addresses are sorted, with ready and unready ones in separate
 * lists. `truncated` is true when addresses were left out.
 */
export function endpointSubsets(
  service: Service,
  pods: readonly Pod[],
): { readonly subsets: readonly EndpointSubset[]; readonly truncated: boolean } {
  const publishAll = service.spec.publishNotReadyAddresses === true;
  const [family = 'IPv4'] = familiesOf(service, pods);
  const rows: Row[] = [];
  for (const pod of pods) {
    const ip = addressesOfType(pod, family)[0];
    if (ip === undefined || !isEndpoint(pod, publishAll)) continue;
    const ports = portsOf(service, pod);
    if (ports.length === 0 && !(isHeadless(service.spec) && (service.spec.ports ?? []).length === 0)) continue;
    rows.push({ address: addressOf(service, pod, ip), ready: publishAll || isPodReady(pod), ports });
  }
  // Ready addresses have priority when there are too many.
  const kept =
    rows.length <= addressesMax
      ? rows
      : [...rows.filter((row) => row.ready), ...rows.filter((row) => !row.ready)].slice(0, addressesMax);
  return { subsets: groupByAddresses(kept), truncated: rows.length > addressesMax };
}

function portsOf(service: Service, pod: Pod): readonly EndpointPort[] {
  return (service.spec.ports ?? []).flatMap((port): readonly EndpointPort[] => {
    const number = targetPort(pod, port);
    if (number === undefined) return [];
    const name = (port.name ?? '') === '' ? {} : { name: port.name };
    return [
      {
        ...name,
        port: number,
        protocol: port.protocol ?? 'TCP',
        ...(port.appProtocol === undefined ? {} : { appProtocol: port.appProtocol }),
      },
    ];
  });
}

function addressOf(service: Service, pod: Pod, ip: string): EndpointAddress {
  const { namespace, name, uid } = pod.metadata;
  const hostname = serviceHostname(service, pod);
  return {
    ip,
    ...(hostname === undefined ? {} : { hostname }),
    ...((pod.spec.nodeName ?? '') === '' ? {} : { nodeName: pod.spec.nodeName }),
    targetRef: { kind: 'Pod', namespace, name, uid },
  };
}
