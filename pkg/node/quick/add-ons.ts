/** The add-ons of a quick cluster that run as pods. Both start on their first use. */
import { builtInClass, isOtherClass, missingControllerEvent, servingClass } from '../../api/ingress-classes.ts';
import { metricsResources } from '../../api/metrics-resources.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { runServices, type Runnable } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { Informer } from '../../client/informer.ts';
import { ingressClasses, ingresses } from '../../client/resources.ts';
import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';
import { ingressObjects } from '../../kubeadm/cluster/ingress-addon.ts';
import { metricsServerObjects } from '../../kubeadm/cluster/metrics-addon.ts';
import { waitingForFirstUse } from '../../kubeadm/cluster/on-demand.ts';
import { isClass } from '../../kubeadm/cluster/preserve-changes.ts';
import { componentImage } from '../../kubeadm/config/constants.ts';
import { completeCluster } from '../../kubeadm/config/defaults.ts';
import { ensure } from '../../kubeadm/connections/api.ts';
import { waitForAddOnRollouts } from '../../cluster/readiness/wait-for-add-ons.ts';
import { readRecordedBuild } from './node-credentials.ts';
import type { AddOnUpgrade } from './upgrade-add-ons.ts';

/** Clients discover the metrics API before they use it, so its objects must exist from the start. */
export function metricsServerOnDemand(kubernetesVersion: KubernetesVersion): readonly JsonObject[] {
  return metricsServerObjects({ cluster: completeCluster({ kubernetesVersion }) }).map((object) =>
    object['kind'] === 'Deployment' ? waitingForFirstUse(object, JSON.stringify(metricsResources)) : object,
  );
}

export async function createMetricsServer(client: ApiClient, kubernetesVersion: KubernetesVersion): Promise<void> {
  for (const object of metricsServerOnDemand(kubernetesVersion)) await ensure(client, object);
}

/** Upgrades the add-ons of a saved cluster, unless they are this build's. Returns those that are not ready afterwards. */
export async function ensureCurrentAddOns(
  client: ApiClient,
  target: Pick<AddOnUpgrade, 'kubeconfig' | 'kubernetesVersion' | 'clock'>,
): Promise<readonly string[]> {
  const formerBuild = await readRecordedBuild(client);
  if (formerBuild === componentImage(target.kubernetesVersion)) return [];
  // Loaded on demand: it imports the CRDs of all add-ons.
  const { upgradeAddOns } = await import('./upgrade-add-ons.ts');
  try {
    await upgradeAddOns({ ...target, formerBuild, metricsServer: metricsServerOnDemand(target.kubernetesVersion) });
  } catch (err) {
    // The user needs a running cluster to remove the cause, and the next start tries again.
    return [`the add-ons (${errorMessage(err)})`];
  }
  return waitForAddOnRollouts(client, target.clock);
}

/** The built-in controller serves such an Ingress, or reports that its class does not exist. */
function needsBuiltInController(ingress: Ingress, classes: readonly IngressClass[]): boolean {
  const ingressClass = servingClass(ingress, classes);
  return ingressClass === undefined || !isOtherClass(ingressClass);
}

/** Installs the ingress controller for the first Ingress that no other controller serves. */
export function ingressInstaller(client: ApiClient, deps: ClientDependencies): Runnable {
  const name = 'ingress installer';
  const queue = new WorkQueue({ ...deps, name, workers: 1 });
  const informer = new Informer(client, ingresses, {}, deps);
  const classInformer = new Informer(client, { ...ingressClasses, metadataOnly: true }, {}, deps);
  informer.onChange(() => queue.add(name));
  classInformer.onChange(() => queue.add(name));
  const recorder = new EventRecorder(client, { component: 'ingress-controller' }, deps);
  const reportMissingControllers = (waiting: readonly Ingress[], classes: readonly IngressClass[]): void => {
    for (const ingress of waiting) {
      const event = missingControllerEvent(ingress, classes);
      if (event !== undefined) recorder.record(ingress, { type: 'Warning', ...event });
    }
  };
  const install = async (_: string, signal: AbortSignal): Promise<void> => {
    const waiting = informer.list().filter(({ status }) => (status.loadBalancer?.ingress ?? []).length === 0);
    if (waiting.length === 0) return;
    const { items: classes } = await client.list(ingressClasses, {}, { signal });
    if (classes.some(({ metadata }) => metadata.name === builtInClass)) return;
    if (!waiting.some((ingress) => needsBuiltInController(ingress, classes))) {
      reportMissingControllers(waiting, classes);
      return;
    }
    const objects = ingressObjects({ cluster: completeCluster({}) });
    // The class comes last, because it shows that the installation is complete.
    for (const object of [...objects.filter((row) => !isClass(row)), ...objects.filter(isClass)]) {
      await ensure(client, object, signal);
    }
  };
  const worker: Runnable = { name, run: (signal) => queue.run(install, signal) };
  return { name, run: (signal) => runServices([informer, classInformer, worker], signal) };
}
