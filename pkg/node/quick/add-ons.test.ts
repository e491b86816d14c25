import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { builtInClass, ingressControllerName, nginxControllerName } from '../../api/ingress-classes.ts';
import { SystemClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { metricsApiName } from '../../client/metrics-api-service.ts';
import { apiServices, clusterRoles, deployments, events, ingressClasses } from '../../client/resources.ts';
import { type ControlPlane, startControlPlane } from '../../libraries/embedded/control-plane.ts';
import { ingressObjects } from '../../kubeadm/cluster/ingress-addon.ts';
import { metricsWorkload } from '../../kubeadm/cluster/metrics-addon.ts';
import { nodeNetworkRules } from '../../kubeadm/cluster/node-daemons.ts';
import { ingressImage } from '../../kubeadm/config/constants.ts';
import { completeCluster } from '../../kubeadm/config/defaults.ts';
import { ensure } from '../../kubeadm/connections/api.ts';
import { connectKubeconfig } from '../../cluster/readiness/admin-client.ts';
import { ensureCurrentAddOns, ingressInstaller } from './add-ons.ts';
import { grantNodeNetwork } from './node-credentials.ts';

jest.setTimeout(120_000);

const clock = new SystemClock();
const kubeconfig = path.join(temporaryDirectory('add-ons-'), 'kubeconfig');
const ingressKey = { namespace: 'kube-system', name: 'ingress' };
const metricsKey = { namespace: 'kube-system', name: metricsWorkload };
const formerImage = 'docker.io/library/coxswain-ingress:current-0123456789';
let plane: ControlPlane;
let client: ApiClient;

beforeEach(async () => {
  plane = await startControlPlane({ controllers: [], scheduler: false });
  writeFileSync(kubeconfig, plane.kubeconfig);
  client = connectKubeconfig(kubeconfig, clock);
});
afterEach(async () => {
  client.close();
  await plane.stop();
});

async function installIngress(image: string): Promise<void> {
  const text = JSON.stringify(ingressObjects({ cluster: completeCluster({}) }));
  const objects = JSON.parse(text.replace(ingressImage, image).replace('"replicas":1', '"replicas":3')) as JsonObject[];
  for (const object of objects) await ensure(client, object);
}

async function startNode(): Promise<void> {
  expect(await ensureCurrentAddOns(client, { kubeconfig, kubernetesVersion: '1.38', clock })).toEqual([]);
}

async function readIngressImage(): Promise<string | undefined> {
  return (await client.get(deployments, ingressKey)).spec.template.spec?.containers[0]?.image;
}

test("a cluster of an earlier release gets this build's add-ons, and keeps their replicas", async () => {
  await installIngress(formerImage);
  await startNode();
  expect(await readIngressImage()).toBe(ingressImage);
  expect(await client.get(deployments, ingressKey)).toHaveProperty('spec.replicas', 3);
  expect(await client.get(deployments, metricsKey)).toHaveProperty('spec.replicas', 0);
  expect(await client.get(clusterRoles, { name: 'system:node-network' })).toHaveProperty('rules', nodeNetworkRules);
});

test("a user's workload with the name of an add-on is left alone", async () => {
  await installIngress('haproxy:3');
  await startNode();
  expect(await readIngressImage()).toBe('haproxy:3');
});

test('an add-on that the user has removed does not return with an upgrade', async () => {
  await grantNodeNetwork(client, '1.37');
  await startNode();
  expect(await readOrUndefined(client.get(apiServices, { name: metricsApiName }))).toBeUndefined();
  expect(await readOrUndefined(client.get(deployments, ingressKey))).toBeUndefined();
});

test('a restart with the same build writes nothing, so no admission webhook can keep it from starting', async () => {
  await startNode();
  plane.faults.failWrites({ status: 500 });
  await startNode();
});

/** Creates an IngressClass with an Ingress, and runs the installer during `check`. */
async function withInstaller(name: string, controller: string, check: () => Promise<unknown>): Promise<void> {
  const apiVersion = 'networking.k8s.io/v1';
  const spec = { ingressClassName: name, defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
  await ensure(client, { apiVersion, kind: 'IngressClass', metadata: { name }, spec: { controller } });
  await ensure(client, { apiVersion, kind: 'Ingress', metadata: { namespace: 'default', name: 'web' }, spec });
  const stop = new AbortController();
  const running = ingressInstaller(client, { clock, random: new SystemRandom(), logger: silentLogger }).run(
    stop.signal,
  );
  try {
    await check();
  } finally {
    stop.abort(new Error('the test ended'));
    await running;
  }
}

async function hasBuiltInClass(): Promise<boolean> {
  return (await readOrUndefined(client.get(ingressClasses, { name: builtInClass }))) !== undefined;
}

test('the ingress controller is installed for an Ingress whose class names it', async () => {
  await withInstaller('contour', ingressControllerName, () => until('the built-in class exists', hasBuiltInClass));
  expect(await readIngressImage()).toBe(ingressImage);
});

test.each([
  ['nginx', nginxControllerName, 'delete the IngressClass'],
  ['kong', 'ingress-controllers.konghq.com/kong', 'select the class coxswain'],
])('the class %s without its controller is reported, until it is deleted', async (name, controller, remedy) => {
  await withInstaller(name, controller, async () => {
    await until('an event names the remedy', async () => {
      const { items } = await client.list(events);
      return items.some(({ reason, message }) => reason === 'ControllerNotFound' && message?.includes(remedy));
    });
    expect(await hasBuiltInClass()).toBe(false);
    await client.delete(ingressClasses, { name });
    await until('the built-in class exists', hasBuiltInClass);
  });
  expect(await readIngressImage()).toBe(ingressImage);
});
