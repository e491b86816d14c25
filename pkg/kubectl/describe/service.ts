import { formatLabels } from '../../api/selectors/label-selector.ts';
import type { LoadBalancerIngress, Service, ServicePort } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { withEvents } from './describer.ts';
import { addressesText, endpointSlicesOf } from './endpoints.ts';
import type { Lines } from './lines.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

function portLines(lines: Lines, port: ServicePort, slices: readonly EndpointSlice[]): void {
  const { name = '', protocol = 'TCP', targetPort, appProtocol, nodePort = 0 } = port;
  const shown = name === '' ? '<unset>' : name;
  lines.add(0, 'Port:', shown, `${port.port}/${protocol}`);
  lines.add(0, 'TargetPort:', `${targetPort}/${protocol}`);
  lines.addIfSet(0, 'AppProtocol:', appProtocol);
  if (nodePort !== 0) lines.add(0, 'NodePort:', shown, `${nodePort}/${protocol}`);
  lines.add(0, 'Endpoints:', addressesText(slices, name));
}

const balancerText = ({ ip = '', ipMode, hostname = '' }: LoadBalancerIngress): string =>
  ip === '' ? hostname : `${ip}${ipMode ? ` (${ipMode})` : ''}`;

const listText = (texts: readonly string[] | undefined): string =>
  texts === undefined || texts.length === 0 ? '<none>' : texts.join(',');

export const service = withEvents<Service>(async (lines, { metadata, spec, status }, { server }) => {
  const slices = await endpointSlicesOf(server, metadata.namespace, metadata.name ?? '').catch(() => []);
  nameLines(lines, metadata);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Selector:', formatLabels(spec.selector));
  lines.add(0, 'Type:', spec.type);
  lines.addIfSet(0, 'IP Family Policy:', spec.ipFamilyPolicy);
  lines.add(0, 'IP Families:', listText(spec.ipFamilies));
  lines.add(0, 'IP:', spec.clusterIP);
  lines.add(0, 'IPs:', listText(spec.clusterIPs));
  lines.addIfSet(0, 'External IPs:', spec.externalIPs?.join(','));
  lines.addIfSet(0, 'Desired LoadBalancer IP:', spec.loadBalancerIP);
  lines.addIfSet(0, 'External Name:', spec.externalName);
  const ingress = status.loadBalancer?.ingress ?? [];
  if (ingress.length > 0) lines.add(0, 'LoadBalancer Ingress:', ingress.map(balancerText).join(', '));
  for (const port of spec.ports ?? []) portLines(lines, port, slices);
  lines.add(0, 'Session Affinity:', spec.sessionAffinity);
  lines.addIfSet(0, 'External Traffic Policy:', spec.externalTrafficPolicy);
  lines.addIfSet(0, 'Internal Traffic Policy:', spec.internalTrafficPolicy);
  if ((spec.healthCheckNodePort ?? 0) !== 0) lines.add(0, 'HealthCheck NodePort:', spec.healthCheckNodePort);
  lines.addIfSet(0, 'LoadBalancer Source Ranges:', spec.loadBalancerSourceRanges?.join(','));
  lines.addIfSet(0, 'Traffic Distribution:', spec.trafficDistribution);
});
