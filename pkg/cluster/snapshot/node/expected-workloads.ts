import { at } from '../../../api/behavior.ts';
import { isPodReady, isPodTerminal } from '../../../api/pod.ts';
import { sleep, type Clock } from '../../../base/clock.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { Logger } from '../../../base/log.ts';
import { canConnect } from '../../../base/can-connect.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import type { Snapshot } from '../../../embedded/control-plane.ts';
import type { Pod, Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { objectsOf } from './relocate-objects.ts';
import { hasCode } from '../../../client/client-error.ts';

/** Some pods may never come back: those are their owner's business. */
const waitMs = 60_000;
const askEveryMs = 30;
const connectMs = 1_000;

/** What worked when a cluster was saved, and works again before it is called ready. */
export interface ExpectedWorkloads {
  /** Uids of pods that were ready. */
  readonly pods: ReadonlySet<string>;
  /** Services that the API server calls: webhooks, and other API servers. */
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

/** "NAMESPACE/NAME" of each Service with a pod that is ready. */
function servedNames(slices: readonly EndpointSlice[]): ReadonlySet<string> {
  const served = slices.filter(({ endpoints }) =>
    (endpoints ?? []).some(({ conditions }) => conditions?.ready !== false),
  );
  return new Set(
    served.map(({ metadata }) => `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`),
  );
}

export function expectedOf(snapshot: Snapshot): ExpectedWorkloads {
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
 * Waits until pods are ready again that were, and webhooks take connections. Returns what has not come back after a
 * minute without progress.
 */
export async function waitForExpected(
  client: Pick<ApiClient, 'raw'>,
  expected: ExpectedWorkloads,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  signal: AbortSignal,
): Promise<readonly string[]> {
  let [deadline, fewest] = [Infinity, Infinity];
  for (;;) {
    const left = await podsToCome(client, expected);
    const missing =
      left.length > 0 ? left : (await Promise.all(expected.services.map((row) => serviceToCome(client, row)))).flat();
    if (missing.length === 0) return [];
    if (missing.length < fewest) [deadline, fewest] = [clock.monotonicMs() + waitMs, missing.length];
    if (clock.monotonicMs() > deadline) {
      logger.warn({ missing }, 'not everything of the saved cluster is ready again');
      return missing;
    }
    // Listing many pods takes the thread that starts them.
    await sleep(clock, askEveryMs + expected.pods.size, { signal });
  }
}

async function podsToCome(client: Pick<ApiClient, 'raw'>, { pods }: ExpectedWorkloads): Promise<readonly string[]> {
  const { items } = await client.raw<{ readonly items: readonly Pod[] }>('GET', '/api/v1/pods');
  return items.flatMap((pod) => {
    const { uid = '', namespace, name, deletionTimestamp } = pod.metadata;
    const isAwaited = pods.has(uid) && deletionTimestamp === undefined && !isPodTerminal(pod);
    return isAwaited && !isPodReady(pod) ? [`pod ${namespace}/${name}`] : [];
  });
}

/** The Service, unless somebody takes connections there. */
async function serviceToCome(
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
