import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { Server } from '../server/server.ts';
import { itemsOf } from '../server/object.ts';

const shownMax = 3;

export async function endpointSlicesOf(
  server: Server,
  namespace: string | undefined,
  service: string,
): Promise<readonly EndpointSlice[]> {
  const location = { kind: await server.kind('endpointslices.discovery.k8s.io'), namespace };
  const list = await server.list(location, { labelSelector: `kubernetes.io/service-name=${service}` });
  return itemsOf<EndpointSlice>(list);
}

/** Formats the ready addresses of a port: `10.0.0.1:80,10.0.0.2:80,10.0.0.3:80 + 2 more...` */
export function addressesText(slices: readonly EndpointSlice[], portName: string): string {
  if (slices.length === 0) return '<none>';
  const bracketed = (address: string): string => (address.includes(':') ? `[${address}]` : address);
  const texts = slices.flatMap(({ ports, endpoints }) => {
    const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    const addresses = ready.map((endpoint) => endpoint.addresses[0] ?? '');
    if (ports === undefined || ports === null || ports.length === 0) return addresses;
    return ports
      .filter(({ name = '' }) => name === portName)
      .flatMap(({ port }) => addresses.map((address) => `${bracketed(address)}:${port}`));
  });
  const more = texts.length - shownMax;
  return `${texts.slice(0, shownMax).join(',')}${more > 0 ? ` + ${more} more...` : ''}`;
}
