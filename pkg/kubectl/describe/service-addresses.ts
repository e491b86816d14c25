import type { IPAddress, ServiceCIDR } from '../../generated/types/networking-v1.ts';
import { conditionLines } from './conditions.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations } from './metadata.ts';

export const serviceCidr = withEvents<ServiceCIDR>((lines, { metadata, spec, status }) => {
  lines.add(0, 'Name:', metadata.name);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'CIDRs:', spec?.cidrs?.join(', '));
  if ((status?.conditions ?? []).length > 0) lines.add(0, 'Status:');
  conditionLines(lines, status?.conditions);
});

export const ipAddress = withEvents<IPAddress>((lines, { metadata, spec }) => {
  lines.add(0, 'Name:', metadata.name);
  labelsAndAnnotations(lines, metadata);
  const parent = spec?.parentRef;
  if (!parent) return;
  lines.add(0, 'Parent Reference:');
  lines.add(1, 'Group:', parent.group);
  lines.add(1, 'Resource:', parent.resource);
  lines.add(1, 'Namespace:', parent.namespace);
  lines.add(1, 'Name:', parent.name);
});
