import { at } from '../../api/behavior.ts';
import { isReadyEndpoint } from '../../api/service-backends.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { EndpointConditions } from '../../generated/types/discovery-v1.ts';
import type { Storage } from '../storage/storage.ts';

export interface ReadyEndpoint {
  readonly host: string;
  readonly port: number;
}

export async function slicesOf(storage: Storage, namespace: string, service: string): Promise<readonly JsonObject[]> {
  const { items } = await storage.list(storedAt('discovery.k8s.io', 'endpointslices'), {
    namespace,
    match: 'any',
    filter: (object) => at(object, 'metadata', 'labels', 'kubernetes.io/service-name') === service,
  });
  return items.map(({ object }) => object);
}

/** Returns the addresses of endpoints that are ready, or have no ready condition. */
export function readyAddresses(slice: JsonObject): readonly string[] {
  const endpoints = at(slice, 'endpoints');
  return jsonObjects(endpoints)
    .filter((endpoint) => isReadyEndpoint(endpoint['conditions'] as EndpointConditions | undefined))
    .flatMap((endpoint) => (Array.isArray(endpoint['addresses']) ? (endpoint['addresses'] as readonly string[]) : []));
}

/**
 * Returns the ready endpoints for the port of that name ('' for one without), of the preferred address family if there
 * are any.
 */
export function readyEndpoints(
  slices: readonly JsonObject[],
  portName: string,
  family?: string,
): readonly ReadyEndpoint[] {
  const places = (some: readonly JsonObject[]): readonly ReadyEndpoint[] =>
    some.flatMap((slice) => {
      const ports = at(slice, 'ports');
      const port = jsonObjects(ports).find((one) => (one['name'] ?? '') === portName)?.['port'];
      return typeof port === 'number' ? readyAddresses(slice).map((host) => ({ host, port })) : [];
    });
  const preferred = places(slices.filter((slice) => slice['addressType'] === family));
  return preferred.length > 0 ? preferred : places(slices);
}
