import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isConditionTrue } from '../../api/meta/conditions.ts';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { customResourceDefinitions, persistentVolumeClaims, pods, statefulSets } from '../../client/resources.ts';
import { until } from '../../base/testing/until.ts';
import type { HorizontalPodAutoscaler } from '../../generated/types/autoscaling-v2.ts';
import type { ResourceQuota } from '../../generated/types/core-v1.ts';
import type { Condition } from '../../generated/types/meta-v1.ts';
import { type ControlPlane, startControlPlane } from './control-plane.ts';

const clock = new SystemClock();
const namespace = 'default';
let controlPlane: ControlPlane;
let client: ApiClient;

beforeAll(async () => {
  controlPlane = await startControlPlane({ kubernetesVersion: '1.37', nodes: 1 });
  const config = parseKubeconfig(controlPlane.kubeconfig, { file: 'kubeconfig' });
  client = connectClient(config, { clock, random: new SeededRandom(1), logger: silentLogger });
}, 60_000);
afterAll(async () => controlPlane.stop());

const untilCondition = (path: string, type: string): Promise<boolean> =>
  until(`${type} of ${path}`, async () =>
    isConditionTrue(
      (await client.raw<{ status?: { conditions?: Condition[] } }>('GET', path)).status?.conditions,
      type,
    ),
  );

test('a StatefulSet replaces maxUnavailable pods at once', async () => {
  const labels = { app: 'db' };
  const key = { namespace, name: 'db' };
  await client.raw('POST', `/apis/apps/v1/namespaces/${namespace}/statefulsets`, {
    metadata: { name: 'db' },
    spec: {
      replicas: 3,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 2 } },
      // The finalizer keeps replaced pods in the API.
      template: { metadata: { labels, finalizers: ['test/hold'] }, spec: { containers: [{ name: 'c', image: 'a' }] } },
    },
  });
  await until('three pods', async () => (await client.get(statefulSets, key)).status.availableReplicas === 3);
  const body = { spec: { template: { metadata: { annotations: { changed: 'yes' } } } } };
  await client.patch(statefulSets, key, { type: 'merge', body });
  const deleted = async (): Promise<readonly string[]> =>
    (await client.list(pods, { namespace })).items.flatMap(({ metadata }) =>
      metadata.deletionTimestamp === undefined ? [] : metadata.name,
    );
  await until('two deletions', async () => (await deleted()).length >= 2);
  expect(await deleted()).toEqual(['db-1', 'db-2']);
});

test('a HorizontalPodAutoscaler may have minReplicas 0 and reports the generation that it observed', async () => {
  const path = `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers`;
  const labels = { app: 'worker' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'a' }] } };
  await client.raw('POST', `/apis/apps/v1/namespaces/${namespace}/replicasets`, {
    metadata: { name: 'worker' },
    spec: { replicas: 0, selector: { matchLabels: labels }, template },
  });
  const external = { metric: { name: 'queue' }, target: { type: 'Value', value: '1' } };
  await client.raw('POST', path, {
    metadata: { name: 'worker' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'worker' },
      minReplicas: 0,
      maxReplicas: 2,
      metrics: [{ type: 'External', external }],
    },
  });
  const read = (): Promise<HorizontalPodAutoscaler> => client.raw('GET', `${path}/worker`);
  await until('a status', async () => (await read()).status?.observedGeneration === 1);
  expect(await read()).toMatchObject({
    metadata: { generation: 1 },
    status: { conditions: [{ type: 'AbleToScale', observedGeneration: 1 }, { reason: 'ScalingDisabled' }] },
  });
});

test('a PersistentVolumeClaim becomes Unused when its last pod is deleted', async () => {
  const path = `/api/v1/namespaces/${namespace}`;
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await client.raw('POST', `${path}/persistentvolumeclaims`, { metadata: { name: 'data' }, spec });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  await client.raw('POST', `${path}/pods`, {
    metadata: { name: 'reader' },
    spec: { containers: [{ name: 'c', image: 'a' }], volumes },
  });
  await until('a bound claim in use', async () => {
    const { status } = await client.get(persistentVolumeClaims, { namespace, name: 'data' });
    const unused = status.conditions?.find(({ type }) => type === 'Unused');
    return status.phase === 'Bound' && unused?.status === 'False';
  });
  await client.raw('DELETE', `${path}/pods/reader`);
  await untilCondition(`${path}/persistentvolumeclaims/data`, 'Unused');
});

test('ResourceSlices can be selected by pool, and a DeviceTaintRule in v1 gets a status', async () => {
  const path = '/apis/resource.k8s.io/v1';
  for (const name of ['a', 'b']) {
    const spec = { driver: 'gpu.test', allNodes: true, pool: { name, generation: 1, resourceSliceCount: 1 } };
    await client.raw('POST', `${path}/resourceslices`, { metadata: { name }, spec });
  }
  const selected = await client.raw('GET', `${path}/resourceslices?fieldSelector=spec.pool.name%3Db`);
  expect(selected).toMatchObject({ items: [{ metadata: { name: 'b' } }] });

  const rule = { metadata: { name: 'all' }, spec: { deviceSelector: {}, taint: { key: 'k', effect: 'NoExecute' } } };
  await client.raw('POST', `${path}/devicetaintrules`, rule);
  await until('a condition', async () => {
    const { status } = await client.raw<{ status?: { conditions?: Condition[] } }>(
      'GET',
      `${path}/devicetaintrules/all`,
    );
    return status?.conditions?.[0]?.type === 'EvictionInProgress';
  });
  await expect(client.raw('PUT', `${path}/devicetaintrules/all`, rule)).rejects.toMatchObject({ status: 422 });
});

test('a StorageVersionMigration rewrites custom objects and trims storedVersions', async () => {
  const name = 'widgets.example.com';
  const path = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const schema = { openAPIV3Schema: { type: 'object' } };
  const versions = (stored: string) =>
    ['v1', 'v2'].map((version) => ({ name: version, served: true, storage: version === stored, schema }));
  await client.raw('POST', path, {
    metadata: { name },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: versions('v1'),
    },
  });
  await untilCondition(`${path}/${name}`, 'Established');
  const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'one' } };
  await client.raw('POST', '/apis/example.com/v1/widgets', widget);
  const body = { spec: { versions: versions('v2') } };
  await client.patch(customResourceDefinitions, { name }, { type: 'merge', body });
  const stored = (): unknown =>
    [...controlPlane.snapshot().values()]
      .flatMap(({ items }) => [...items.values()])
      .find(({ object }) => object['kind'] === 'Widget')?.object;
  expect(stored()).toMatchObject({ apiVersion: 'example.com/v1' });

  const migrations = '/apis/storagemigration.k8s.io/v1/storageversionmigrations';
  const spec = { resource: { group: 'example.com', resource: 'widgets' } };
  await client.raw('POST', migrations, { metadata: { name: 'widgets' }, spec });
  await untilCondition(`${migrations}/widgets`, 'Succeeded');
  expect(stored()).toMatchObject({ apiVersion: 'example.com/v2', metadata: { generation: 1 } });
  const { status } = await client.get(customResourceDefinitions, { name });
  expect(status.storedVersions).toEqual(['v2']);
  expect(status.conditions).toContainEqual(
    expect.objectContaining({ type: 'StorageMigrating', status: 'False', reason: 'MigrationSucceeded' }),
  );
});

test('a resize that moves CPU between containers counts once for quotas and for the scheduler', async () => {
  const path = '/api/v1/namespaces/resize';
  const container = (name: string, cpu: string) => ({ name, image: 'a', resources: { requests: { cpu } } });
  const held = (name: string, cpu: string) => ({ ...container(name, cpu), allocatedResources: { cpu } });
  await client.raw('POST', '/api/v1/namespaces', { metadata: { name: 'resize' } });
  await client.raw('POST', `${path}/serviceaccounts`, { metadata: { name: 'app' } });
  // No kubelet runs this node, so the pod keeps the status that it is given.
  await client.raw('POST', '/api/v1/nodes', {
    metadata: { name: 'bare', labels: { bare: 'yes' } },
    status: { allocatable: { cpu: '5', pods: '9' } },
  });
  const spec = { serviceAccountName: 'app', nodeSelector: { bare: 'yes' }, tolerations: [{ operator: 'Exists' }] };
  await client.raw('POST', `${path}/pods`, {
    metadata: { name: 'moving' },
    spec: { ...spec, nodeName: 'bare', containers: [container('a', '3'), container('b', '1')] },
  });
  const status = { phase: 'Running', containerStatuses: [held('a', '1'), held('b', '3')] };
  const key = { namespace: 'resize', name: 'moving' };
  const patched = await client.patch(pods, key, { type: 'merge', body: { status }, subresource: 'status' });
  expect(patched.status).toMatchObject(status);
  await client.raw('POST', `${path}/resourcequotas`, { metadata: { name: 'q' }, spec: { hard: { cpu: '5' } } });
  const used = async () => (await client.raw<ResourceQuota>('GET', `${path}/resourcequotas/q`)).status?.used?.['cpu'];
  await until('the usage', async () => (await used()) !== undefined);
  expect(await used()).toBe('4');
  await client.raw('POST', `${path}/pods`, {
    metadata: { name: 'next' },
    spec: { ...spec, containers: [container('a', '1')] },
  });
  await untilCondition(`${path}/pods/next`, 'PodScheduled');
});
