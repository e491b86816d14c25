import { errorMessage } from '../../base/errors.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Ingress, IngressBackend } from '../../generated/types/networking-v1.ts';
import type { Server } from '../server/server.ts';
import { withEvents } from './describer.ts';
import { addressesText, endpointSlicesOf } from './endpoints.ts';
import { annotationLines, labelLines } from './metadata.ts';
import { asTyped } from '../server/object.ts';

/** Formats a backend as `web:80 (10.0.0.1:8080)`, or with the error from looking up its endpoints. */
async function backendText(
  server: Server,
  namespace: string | undefined,
  { service, resource }: IngressBackend,
): Promise<string> {
  if (!service)
    return resource ? `APIGroup: ${resource.apiGroup ?? '<none>'}, Kind: ${resource.kind}, Name: ${resource.name}` : '';
  const { name, port } = service;
  const shown = `${name}:${port?.number ?? port?.name ?? ''}`;
  try {
    const slices = await endpointSlicesOf(server, namespace, name);
    const found = await server.get({ kind: await server.kind('services'), namespace, name });
    const wanted = asTyped<Service>(found).spec.ports?.find((own) =>
      port?.number ? own.port === port.number : own.name === port?.name,
    );
    return `${shown} (${addressesText(slices, wanted?.name ?? '')})`;
  } catch (err) {
    return `${shown} (<error: ${errorMessage(err)}>)`;
  }
}

export const ingress = withEvents<Ingress>(async (lines, { metadata, spec, status }, { server }) => {
  const { namespace } = metadata;
  const addresses = (status.loadBalancer?.ingress ?? []).flatMap(({ ip = '', hostname = '' }) => {
    const address = ip === '' ? hostname : ip;
    return address === '' ? [] : [address];
  });
  lines.add(0, 'Name:', metadata.name);
  labelLines(lines, 0, 'Labels:', metadata.labels);
  lines.add(0, 'Namespace:', namespace);
  lines.add(0, 'Address:', [...new Set(addresses)].sort().join(','));
  lines.add(0, 'Ingress Class:', spec.ingressClassName ?? '<none>');
  const fallback = spec.defaultBackend ? await backendText(server, namespace, spec.defaultBackend) : '<default>';
  lines.add(0, 'Default backend:', fallback);
  const certificates = spec.tls ?? [];
  if (certificates.length > 0) lines.add(0, 'TLS:');
  for (const { secretName = '', hosts = [] } of certificates)
    lines.add(1, secretName === '' ? `SNI routes ${hosts.join(',')}` : `${secretName} terminates ${hosts.join(',')}`);
  lines.add(0, 'Rules:');
  lines.heading(1, 'Host', 'Path', 'Backends');
  const rules = (spec.rules ?? []).filter(({ http }) => http);
  for (const { host = '', http } of rules) {
    lines.add(1, host === '' ? '*' : host, '');
    for (const { path = '', backend } of http?.paths ?? [])
      lines.add(2, '', `${path} `, await backendText(server, namespace, backend));
  }
  if (rules.length === 0) lines.add(1, '*', '*', fallback);
  annotationLines(lines, 0, 'Annotations:', metadata.annotations);
});
