import { at } from '../../api/behavior.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import type { Random } from '../../base/random.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Storage } from '../storage/storage.ts';
import { readyEndpoints, slicesOf, type ReadyEndpoint } from './ready-endpoints.ts';

export class UnreachableServiceError extends Error {}

export interface ResolverDeps {
  readonly storage: Storage;
  readonly random: Random;
  /** --enable-aggregator-routing: connect to an endpoint of the Service, not to its cluster IP. */
  readonly toEndpoints: boolean;
}

/** Returns the address for one call of a webhook or an aggregated server. Throws UnreachableServiceError. */
export async function resolveService(
  { namespace, name, port }: ServiceReference,
  { storage, random, toEndpoints }: ResolverDeps,
): Promise<ReadyEndpoint> {
  const quoted = JSON.stringify(name);
  const stored = await storage.get(storedAt('', 'services'), { namespace, name }, { match: 'any' });
  if (stored === undefined) throw new UnreachableServiceError(`service ${quoted} not found`);
  const { object } = stored;
  if (at(object, 'spec', 'type') === 'ExternalName') return { host: String(at(object, 'spec', 'externalName')), port };
  const servicePort = servicePortOf(object, port);
  if (servicePort === undefined)
    throw new UnreachableServiceError(`no service port ${port} found for service ${quoted}`);
  if (toEndpoints) {
    const endpoints = readyEndpoints(await slicesOf(storage, namespace, name), String(servicePort['name'] ?? ''));
    const endpoint = endpoints[Math.floor(random.next() * endpoints.length)];
    if (endpoint === undefined) throw new UnreachableServiceError(`no endpoints available for service ${quoted}`);
    return endpoint;
  }
  const host = at(object, 'spec', 'clusterIP');
  if (typeof host !== 'string' || host === '' || host === 'None')
    throw new UnreachableServiceError(`cannot route to service with ClusterIP ${JSON.stringify(host ?? '')}`);
  return { host, port };
}

export function servicePortOf(service: JsonObject, port: number): JsonObject | undefined {
  return jsonObjects(at(service, 'spec', 'ports')).find((one) => one['port'] === port);
}
