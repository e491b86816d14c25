import { hostPortsAnnotation, parseHostPorts } from '../../../api/published-ports.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { HttpsPorts } from '../model.ts';
import { tcpPortOf } from './cluster-view.ts';

/** Returns the ports through which clients reach the proxy's Service: node ports, and those of the host. */
export function httpsPortsOf(service: Service | undefined): HttpsPorts {
  if (service === undefined) return [];
  const hostPorts = parseHostPorts(service.metadata.annotations?.[hostPortsAnnotation]);
  const pairs = [
    { http: tcpPortOf(service, 80)?.nodePort, https: tcpPortOf(service, 443)?.nodePort },
    { http: hostPorts.get(80), https: hostPorts.get(443) },
  ];
  return pairs.flatMap(({ http, https }) => (http && https ? [{ http, https }] : []));
}
