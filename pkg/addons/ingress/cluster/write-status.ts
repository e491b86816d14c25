import { sameJson } from '../../../base/same-json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { ignoreCodes } from '../../../client/client-error.ts';
import { patchUnchanged } from '../../../client/patch-unchanged.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { ingresses } from '../../../client/resources.ts';
import { tryEach } from '../../../client/try-each.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Ingress, IngressLoadBalancerIngress } from '../../../generated/types/networking-v1.ts';

export interface StatusRow {
  readonly resource: Resource;
  readonly object: ApiObject & { readonly status?: unknown };
  readonly status: object;
}

/** Returns a Service's addresses as they appear in the status of an Ingress. */
export function ingressAddresses(service: Service | undefined): readonly IngressLoadBalancerIngress[] {
  const addresses = service === undefined ? [] : addressesOf(service);
  return addresses.map(({ type, value }) => (type === 'Hostname' ? { hostname: value } : { ip: value }));
}

/** Writes the Service's addresses into the served Ingresses, and removes them from the others. */
export async function writeIngresses(
  client: ApiClient,
  all: readonly Ingress[],
  served: ReadonlySet<Ingress>,
  service: Service | undefined,
  signal: AbortSignal,
): Promise<void> {
  const ingress = ingressAddresses(service);
  if (ingress.length === 0) return;
  const rows = all
    .filter((object) => served.has(object) !== sameJson(object.status?.loadBalancer?.ingress, ingress))
    .map((object) => ({
      resource: ingresses as Resource,
      object,
      status: { loadBalancer: { ingress: served.has(object) ? ingress : null } },
    }));
  await writeStatuses(client, rows, signal);
}

/** Returns a Service's load balancer addresses, or its cluster IP while it has none. */
export function addressesOf({ spec, status }: Service): readonly { readonly type: string; readonly value: string }[] {
  const outside = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) =>
    ip === undefined || ip === '' ? { type: 'Hostname', value: hostname ?? '' } : { type: 'IPAddress', value: ip },
  );
  if (outside.length > 0) return outside;
  return (spec.clusterIPs ?? []).map((value) => ({ type: 'IPAddress', value }));
}

/** Writes the statuses that differ, sequentially. One failure does not stop the others. */
export async function writeStatuses(client: ApiClient, rows: readonly StatusRow[], signal: AbortSignal): Promise<void> {
  const changed = rows.filter(({ object, status }) => !sameJson(object.status, status));
  await tryEach(changed, ({ resource, object, status }) =>
    patchUnchanged(client, resource, object, { status }, signal, 'status').catch(ignoreCodes('notFound')),
  );
}
