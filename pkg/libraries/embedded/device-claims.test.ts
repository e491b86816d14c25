import { CoreV1Api, KubeConfig, KubernetesObjectApi } from '@kubernetes/client-node';
import { until } from '../../base/testing/until.ts';
import { type ControlPlane, startControlPlane } from './control-plane.ts';

const driver = 'gpu.test';
let controlPlane: ControlPlane;

beforeAll(async () => {
  controlPlane = await startControlPlane({ nodes: 2 });
}, 60_000);
afterAll(async () => controlPlane.stop());

test('a pod with a ResourceClaimTemplate gets a device, and frees it when it is deleted', async () => {
  const config = new KubeConfig();
  config.loadFromString(controlPlane.kubeconfig);
  const core = config.makeApiClient(CoreV1Api);
  const objects = KubernetesObjectApi.makeApiClient(config);
  const node = (await core.listNode()).items[1]?.metadata?.name ?? '';
  const apiVersion = 'resource.k8s.io/v1';
  const selectors = [{ cel: { expression: `device.driver == "${driver}"` } }];
  const pool = { name: node, generation: 1, resourceSliceCount: 1 };
  const requests = [{ name: 'one', exactly: { deviceClassName: driver } }];
  for (const object of [
    { apiVersion, kind: 'DeviceClass', metadata: { name: driver }, spec: { selectors } },
    {
      apiVersion,
      kind: 'ResourceSlice',
      metadata: { name: 'gpus' },
      spec: { driver, nodeName: node, pool, devices: [{ name: 'a', attributes: { model: { string: 'G1' } } }] },
    },
    {
      apiVersion,
      kind: 'ResourceClaimTemplate',
      metadata: { name: 'gpu', namespace: 'default' },
      spec: { spec: { devices: { requests } } },
    },
  ])
    await objects.create(object);
  const make = (name: string): Promise<unknown> =>
    core.createNamespacedPod({
      namespace: 'default',
      body: {
        metadata: { name },
        spec: {
          terminationGracePeriodSeconds: 0,
          resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }],
          containers: [{ name: 'main', image: 'busybox', resources: { claims: [{ name: 'gpu' }] } }],
        },
      },
    });
  const nodeOf = async (name: string): Promise<string | undefined> =>
    (await core.readNamespacedPod({ namespace: 'default', name })).spec?.nodeName;
  await make('first');
  await until(async () => (await nodeOf('first')) === node);
  const { items } = await objects.list(apiVersion, 'ResourceClaim', 'default');
  expect(items).toMatchObject([
    {
      status: {
        allocation: { devices: { results: [{ request: 'one', driver, pool: node, device: 'a' }] } },
        reservedFor: [{ resource: 'pods', name: 'first' }],
      },
    },
  ]);
  await make('second');
  await until(async () => {
    const { status } = await core.readNamespacedPod({ namespace: 'default', name: 'second' });
    return status?.conditions?.some(({ message }) => message?.includes('cannot allocate all claims') === true) === true;
  });
  await core.deleteNamespacedPod({ namespace: 'default', name: 'first' });
  await until(async () => (await nodeOf('second')) === node);
}, 120_000);
