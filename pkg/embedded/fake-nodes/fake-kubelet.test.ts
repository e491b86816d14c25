import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { startControlPlane, type ControlPlane } from '../control-plane.ts';

let controlPlane: ControlPlane | undefined;
afterEach(() => controlPlane?.stop());

/** Resolves to the address of a new pod that runs on the node. */
async function addressOfNew(core: CoreV1Api, name: string, nodeName: string): Promise<string | undefined> {
  const place = { namespace: 'default', name };
  const spec = { nodeName, containers: [{ name: 'c', image: 'nginx' }] };
  await core.createNamespacedPod({ namespace: 'default', body: { metadata: { name }, spec } });
  for (;;) {
    const { status } = await core.readNamespacedPod(place);
    if (status?.phase === 'Running') return status.podIP;
    await new Promise(setImmediate);
  }
}

/** Resolves when pods can be created. */
async function coreOf({ kubeconfig }: ControlPlane): Promise<CoreV1Api> {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const core = config.makeApiClient(CoreV1Api);
  while ((await core.listNamespacedServiceAccount({ namespace: 'default' })).items.length === 0)
    await new Promise(setImmediate);
  return core;
}

const controllers = ['serviceaccount-controller'];

test('a pod that is created after a restore has an address of its own', async () => {
  controlPlane = await startControlPlane({ nodes: 1, controllers });
  const core = await coreOf(controlPlane);
  const first = await addressOfNew(core, 'first', 'node-1');
  await controlPlane.restore(controlPlane.snapshot());
  expect(await addressOfNew(core, 'second', 'node-1')).not.toBe(first);
});

test('a node that gets the label runs pods, those that were bound to it before too', async () => {
  controlPlane = await startControlPlane({ labelledNodes: true, controllers });
  const core = await coreOf(controlPlane);
  await core.createNode({ body: { metadata: { name: 'mine' } } });
  const running = addressOfNew(core, 'early', 'mine');
  await core.patchNode({
    name: 'mine',
    body: [{ op: 'add', path: '/metadata/labels', value: { 'coxswain.io/made-up': '' } }],
  });
  const addresses = [await running, await addressOfNew(core, 'late', 'mine')];
  expect(new Set(addresses).size).toBe(2);
});
