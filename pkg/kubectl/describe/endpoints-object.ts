import type { EndpointAddress, Endpoints } from '../../generated/types/core-v1.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

const addressList = (addresses: readonly EndpointAddress[] = []): string =>
  addresses.map(({ ip }) => ip).join(',') || '<none>';

export const endpoints = withEvents<Endpoints>((lines, { metadata, subsets = [] }) => {
  nameLines(lines, metadata);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Subsets:');
  for (const { addresses, notReadyAddresses, ports = [] } of subsets) {
    lines.add(1, 'Addresses:', addressList(addresses));
    lines.add(1, 'NotReadyAddresses:', addressList(notReadyAddresses));
    if (ports.length > 0) {
      lines.add(1, 'Ports:');
      lines.heading(2, 'Name', 'Port', 'Protocol');
    }
    for (const { name = '', port, protocol } of ports) lines.add(2, name === '' ? '<unset>' : name, port, protocol);
    lines.add(0, '');
  }
});
