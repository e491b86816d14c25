import { hostPortsAnnotation, parseHostPorts } from '../../../api/published-ports.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import { tcpPortOf } from './cluster-view.ts';

/** Returns where clients reach two ports of one of the proxy's Services: on the nodes, and then on the host. */
export function publishedPairs(
  service: Service | undefined,
  first: number,
  second: number,
): readonly (readonly [first: number, second: number])[] {
  if (service === undefined) return [];
  const hostPorts = parseHostPorts(service.metadata.annotations?.[hostPortsAnnotation]);
  const pairs = [
    [tcpPortOf(service, first)?.nodePort, tcpPortOf(service, second)?.nodePort],
    [hostPorts.get(first), hostPorts.get(second)],
  ];
  return pairs.flatMap(([a, b]) => (a && b ? [[a, b] as const] : []));
}
