import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import { metricsApiName, metricsApiService } from '../../client/metrics-api-service.ts';
import { releaseFields } from '../../client/release-fields.ts';
import { apiServices } from '../../client/resources.ts';

const path = `/apis/apiregistration.k8s.io/v1/apiservices/${metricsApiName}`;
/** Leaves time to delete the APIService and install a chart that creates its own. */
const graceMs = 20_000;

/**
 * Recreates the APIService of the metrics API while it is missing, which it is after another metrics server has been
 * uninstalled. An existing APIService is never changed.
 */
export function apiRegistration(
  client: ApiClient,
  service: { readonly namespace: string; readonly name: string },
  deps: ClientDependencies,
): Runnable {
  const name = 'API registration';
  const informer = new Informer(client, apiServices, { fieldSelector: `metadata.name=${metricsApiName}` }, deps);
  const queue = new WorkQueue({ name, clock: deps.clock, logger: deps.logger, workers: 1 });
  informer.onChange(({ kind }) => {
    if (kind === 'deleted') queue.addAfter(metricsApiName, graceMs);
  });
  /** Stays set if a release fails, because the retry finds the APIService present. */
  let ownsFields = false;
  const register = async (signal: AbortSignal): Promise<void> => {
    await informer.waitForSync({ signal });
    if (informer.list().length === 0) {
      ownsFields = true;
      // Unlike a create, an apply can be authorized for a single name. It conflicts with another server's APIService.
      const body = metricsApiService(service.namespace, service.name);
      const options = { signal, contentType: 'application/apply-patch+yaml' };
      await client.raw('PATCH', `${path}?fieldManager=${client.config.userAgent}`, body, options);
      deps.logger.info({ apiService: metricsApiName }, 'registered the metrics API');
    }
    if (ownsFields) await releaseFields(client, path, signal);
    ownsFields = false;
  };
  queue.addAfter(metricsApiName, graceMs);
  const worker: Runnable = { name, run: (signal) => queue.run((_, stop) => register(stop), signal) };
  return { name, run: (signal) => runServices([informer, worker], signal) };
}
