/* global beforeAll, afterEach, afterAll, test, expect */
import { CoreV1Api, KubeConfig, makeInformer } from '@kubernetes/client-node';
import { startControlPlane } from 'coxswain/testing';

/** The controller under test. It creates an `owner` ConfigMap in every namespace with the label `team`. */
async function runController(config) {
  const api = config.makeApiClient(CoreV1Api);
  const reconcile = async ({ metadata }) => {
    const team = metadata.labels?.team;
    if (team === undefined || metadata.deletionTimestamp !== undefined) return;
    const body = { metadata: { name: 'owner' }, data: { team } };
    await api.createNamespacedConfigMap({ namespace: metadata.name, body }).catch((err) => {
      if (err.code !== 409) throw err;
    });
  };
  const informer = makeInformer(config, '/api/v1/namespaces', () => api.listNamespace());
  informer.on('add', reconcile);
  informer.on('update', reconcile);
  await informer.start();
  return informer;
}

let controlPlane;
let api;
let controller;

beforeAll(async () => {
  controlPlane = await startControlPlane({ controllers: ['namespace-controller'], scheduler: false });
  const config = new KubeConfig();
  config.loadFromString(controlPlane.kubeconfig);
  api = config.makeApiClient(CoreV1Api);
  controller = await runController(config);
});

afterEach(() => controlPlane.reset());

afterAll(async () => {
  await controller.stop();
  await controlPlane.stop();
});

test.each(['blue', 'red'])('a namespace of team %s gets an owner ConfigMap', async (team) => {
  // Each test can use the same name, because reset removed the previous namespace.
  await api.createNamespace({ body: { metadata: { name: 'app', labels: { team } } } });
  let owner;
  while (owner === undefined) {
    const { items } = await api.listNamespacedConfigMap({ namespace: 'app' });
    owner = items.find(({ metadata }) => metadata.name === 'owner');
  }
  expect(owner.data).toEqual({ team });
});
