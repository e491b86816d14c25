import { at } from '../../api/behavior.ts';
import { isPodReady, isPodTerminal } from '../../api/pod.ts';
import { sleep } from '../../base/clock.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import { canConnect } from '../../base/http/can-connect.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import type { Pod, Service } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { objectsOf } from './relocate-objects.ts';
import { hasCode } from '../../client/client-error.ts';

/** How long to wait without progress. Some pods may never recover. */
const waitMs = 60_000;
const pollMs = 30;
const connectMs = 1_000;

/** The workloads that were ready when a cluster was saved. A restore waits for them. */
export interface ExpectedWorkloads {
  /** The UIDs of the pods that were ready. */
  readonly pods: ReadonlySet<string>;
  /** The Services that the API server calls: webhooks and aggregated API servers. */
  readonly services: readonly ServicePort[];
}

interface ServicePort {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

const calls: Readonly<Record<string, (object: JsonObject) => readonly (JsonValue | undefined)[]>> = {
  'validatingwebhookconfigurations.admissionregistration.k8s.io': webhookServices,
  'mutatingwebhookconfigurations.admissionregistration.k8s.io': webhookServices,
  'customresourcedefinitions.apiextensions.k8s.io': (definition) => [
    at(definition, 'spec', 'conversion', 'webhook', 'clientConfig', 'service'),
  ],
  'apiservices.apiregistration.k8s.io': (service) => [at(service, 'spec', 'service')],
};

function webhookServices({ webhooks }: JsonObject): readonly (JsonValue | undefined)[] {
  return jsonObjects(webhooks).map((row) => at(row, 'clientConfig', 'service'));
}

/** Returns NAMESPACE/NAME of each Service that has a ready endpoint. */
function servedNames(slices: readonly EndpointSlice[]): ReadonlySet<string> {
  const served = slices.filter(({ endpoints }) =>
    (endpoints ?? []).some(({ conditions }) => conditions?.ready !== false),
  );
  return new Set(
    served.map(({ metadata }) => `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`),
  );
}

export function expectedOf(snapshot: MemorySnapshot): ExpectedWorkloads {
  const served = servedNames(objectsOf(snapshot, 'endpointslices.discovery.k8s.io'));
  const services = Object.entries(calls)
    .flatMap(([name, servicesOf]) => objectsOf<JsonObject>(snapshot, name).flatMap(servicesOf))
    .filter(isJsonObject)
    .map(({ namespace, name, port }) => ({
      namespace: String(namespace),
      name: String(name),
      port: Number(port ?? 443),
    }))
    .filter(({ namespace, name }) => served.has(`${namespace}/${name}`));
  const pods = objectsOf<Pod>(snapshot, 'pods').filter(isPodReady);
  return {
    pods: new Set(pods.map(({ metadata }) => metadata.uid ?? '')),
    services: [...new Map(services.map((service) => [JSON.stringify(service), service])).values()],
  };
}

/**
 * Waits until the expected pods are ready and the expected Services accept connections. After a minute without
 * progress, it returns those that are still missing.
 */
export async function waitForExpected(
  client: Pick<ApiClient, 'raw'>,
  expected: ExpectedWorkloads,
  { clock, logger }: ServiceDependencies,
  signal: AbortSignal,
): Promise<readonly string[]> {
  let [deadline, fewest] = [Infinity, Infinity];
  for (;;) {
    const left = await pendingPods(client, expected);
    const missing =
      left.length > 0 ? left : (await Promise.all(expected.services.map((row) => pendingService(client, row)))).flat();
    if (missing.length === 0) return [];
    if (missing.length < fewest) [deadline, fewest] = [clock.monotonicMs() + waitMs, missing.length];
    if (clock.monotonicMs() > deadline) {
      logger.warn({ missing }, 'some workloads of the restored cluster did not become ready');
      return missing;
    }
    // Poll less often in a large cluster: listing pods competes with starting them for the same thread.
    await sleep(clock, pollMs + expected.pods.size, { signal });
  }
}

async function pendingPods(client: Pick<ApiClient, 'raw'>, { pods }: ExpectedWorkloads): Promise<readonly string[]> {
  const { items } = await client.raw<{ readonly items: readonly Pod[] }>('GET', '/api/v1/pods');
  return items.flatMap((pod) => {
    const { uid = '', namespace, name, deletionTimestamp } = pod.metadata;
    const isAwaited = pods.has(uid) && deletionTimestamp === undefined && !isPodTerminal(pod);
    return isAwaited && !isPodReady(pod) ? [`pod ${namespace}/${name}`] : [];
  });
}

/** Returns the Service's name if it does not accept connections yet. */
async function pendingService(
  client: Pick<ApiClient, 'raw'>,
  { namespace, name, port }: ServicePort,
): Promise<readonly string[]> {
  const missing = [`service ${namespace}/${name}`];
  let service: Service;
  try {
    service = await client.raw<Service>('GET', `/api/v1/namespaces/${namespace}/services/${name}`);
  } catch (err) {
    return hasCode(err, 'notFound') ? [] : missing;
  }
  const address = service.spec.clusterIP;
  if (address === undefined || address === 'None') return [];
  const isReached = await canConnect({ host: address, port, timeout: connectMs });
  return isReached ? [] : missing;
}
