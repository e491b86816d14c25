import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

const unset = '<unset>';

export const endpointSlice = withEvents<EndpointSlice>((lines, { metadata, addressType, ports, endpoints }) => {
  nameLines(lines, metadata);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'AddressType:', addressType);
  if (ports === undefined || ports === null || ports.length === 0) lines.add(0, 'Ports: <unset>');
  else {
    lines.add(0, 'Ports:');
    lines.heading(1, 'Name', 'Port', 'Protocol');
    for (const { name = '', port, protocol } of ports)
      lines.add(1, name === '' ? unset : name, port ?? unset, protocol);
  }
  if ((endpoints ?? []).length === 0) lines.add(0, 'Endpoints: <none>');
  else lines.add(0, 'Endpoints:');
  for (const { addresses, conditions, hostname, targetRef, nodeName, zone } of endpoints ?? []) {
    lines.add(1, '- Addresses:', addresses.length === 0 ? '<none>' : addresses.join(', '));
    lines.add(2, 'Conditions:');
    lines.add(3, 'Ready:', conditions?.ready ?? unset);
    lines.add(2, 'Hostname:', hostname ?? unset);
    if (targetRef) lines.add(2, 'TargetRef:', `${targetRef.kind ?? ''}/${targetRef.name ?? ''}`);
    lines.add(2, 'NodeName:', nodeName ?? unset);
    lines.add(2, 'Zone:', zone ?? unset);
  }
});
