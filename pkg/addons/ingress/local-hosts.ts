/** Lets pods reach the hosts under a local suffix at the same ports as the host does. */
import { isLocalHost, localHostsAnnotation, localHostsService } from '../../api/local-hosts.ts';
import { hostPortsAnnotation, parseHostPorts } from '../../api/published-ports.ts';
import { sameJson } from '../../base/same-json.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { patchUnchanged } from '../../client/patch-unchanged.ts';
import type { NewObject } from '../../client/resource.ts';
import { services } from '../../client/resources.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';
import type { Frontend, ProxyModel } from './model.ts';

function frontendHosts({ sections, ports }: Frontend): readonly string[] {
  const routes = sections.flatMap((section) => section.routes);
  const streams = ports.flatMap((port) => port.streams ?? []);
  return [...sections, ...routes, ...streams].map(({ hostname }) => hostname).filter(isLocalHost);
}

export function listLocalHosts({ frontends }: ProxyModel): readonly string[] {
  return [...new Set(frontends.flatMap(frontendHosts))].toSorted();
}

/** A port of the host comes first. A Service's own port, such as 443, also works unless that one has taken it. */
function planPorts(model: ProxyModel, proxyServices: readonly Service[]): readonly ServicePort[] {
  const frontends = model.frontends.filter((frontend) => frontendHosts(frontend).length > 0);
  const proxyPorts = new Set(frontends.flatMap(({ ports }) => ports.map(({ port }) => port)));
  const entries = proxyServices.flatMap(({ metadata, spec }) => {
    const hostPorts = parseHostPorts(metadata.annotations?.[hostPortsAnnotation]);
    return (spec.ports ?? [])
      .filter(({ targetPort }) => proxyPorts.has(Number(targetPort)))
      .map(({ port, targetPort }) => ({ port, hostPort: hostPorts.get(port), targetPort }));
  });
  const ports = new Map<number, ServicePort>();
  for (const source of ['hostPort', 'port'] as const) {
    for (const { [source]: port, targetPort } of entries) {
      if (port !== undefined) ports.getOrInsert(port, { name: `p${port}`, port, protocol: 'TCP', targetPort });
    }
  }
  return [...ports.values()].toSorted((a, b) => a.port - b.port);
}

/** `proxyServices` are those of the Ingresses and of the Gateways. Returns undefined if no host needs the Service. */
export function planLocalService(model: ProxyModel, proxyServices: readonly Service[]): NewObject<Service> | undefined {
  const ports = planPorts(model, proxyServices);
  if (ports.length === 0) return undefined;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...localHostsService, annotations: { [localHostsAnnotation]: listLocalHosts(model).join() } },
    spec: { selector: proxyServices[0]?.spec.selector, ports },
  };
}

export async function syncLocalService(
  client: ApiClient,
  wanted: NewObject<Service> | undefined,
  stored: Service | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (stored === undefined) {
    // The informer may not have seen the Service yet, and reports it when it does.
    if (wanted !== undefined) await client.create(services, wanted, { signal }).catch(ignoreCodes('alreadyExists'));
    return;
  }
  if (wanted === undefined) {
    const preconditions = { uid: stored.metadata.uid };
    await client.delete(services, localHostsService, { preconditions }, { signal }).catch(ignoreCodes('notFound'));
    return;
  }
  const { metadata, spec } = wanted;
  const hasHosts = stored.metadata.annotations?.[localHostsAnnotation] === metadata.annotations?.[localHostsAnnotation];
  if (hasHosts && sameJson(stored.spec.ports, spec.ports)) return;
  await patchUnchanged(client, services, stored, { metadata, spec }, signal);
}
