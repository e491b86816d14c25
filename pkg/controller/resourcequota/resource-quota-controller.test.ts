import { inScope } from '../../api/kinds/core/quota-usage.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { stub } from '../../base/testing/stub.ts';
import {
  configMaps,
  deployments,
  persistentVolumeClaims,
  pods,
  replicaSets,
  resourceQuotas,
} from '../../client/resources.ts';
import type { Deployment, ReplicaSet } from '../../generated/types/apps-v1.ts';
import type { ConfigMap, Pod, ResourceQuota } from '../../generated/types/core-v1.ts';
import type { DeviceClass } from '../../generated/types/resource-v1.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import { replicaSetController } from '../replicaset/replicaset-controller.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import { resourceQuotaController } from './resource-quota-controller.ts';
import { countedResource, quotaStatus, sameQuantities } from './usage.ts';

const pod = (name: string, cpu: string, phase = 'Running', namespace = 'a'): Pod =>
  ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name },
    spec: { containers: [{ name: 'c', resources: { requests: { cpu } } }] },
    status: { phase },
  }) as unknown as Pod;
const quota = (name: string, hard: Record<string, string>, more: object = {}): ResourceQuota =>
  ({
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { namespace: 'a', name },
    spec: { hard, ...more },
    status: {},
  }) as unknown as ResourceQuota;
const usedOf = (rig: ControllerRig, name: string): unknown => rig.server.get(resourceQuotas, `a/${name}`)?.status?.used;
const settles = (rig: ControllerRig, name: string, used: object): Promise<void> =>
  rig.until(`${name} uses ${JSON.stringify(used)}`, () => JSON.stringify(usedOf(rig, name)) === JSON.stringify(used));

test('usage is computed when a quota is created, and again when a counted object is deleted or finishes', async () => {
  await withRig([resourceQuotaController], async (rig) => {
    for (const one of [
      pod('x', '500m'),
      pod('y', '1'),
      pod('done', '1', 'Succeeded'),
      pod('elsewhere', '1', 'Running', 'b'),
    ])
      rig.server.seed(pods, one);
    rig.server.seed(configMaps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { namespace: 'a', name: 'm' },
    } as unknown as ConfigMap);
    rig.server.seed(resourceQuotas, quota('q', { pods: '5', 'requests.cpu': '4', configmaps: '3', secrets: '1' }));
    await settles(rig, 'q', { configmaps: '1', pods: '2', 'requests.cpu': '1500m', secrets: '0' });
    expect(rig.server.get(resourceQuotas, 'a/q')?.status?.hard).toEqual({
      pods: '5',
      'requests.cpu': '4',
      configmaps: '3',
      secrets: '1',
    });
    rig.server.remove(pods, 'a/y');
    await settles(rig, 'q', { configmaps: '1', pods: '1', 'requests.cpu': '500m', secrets: '0' });
    rig.server.change(pods, 'a/x', (one: Pod) => ({ ...one, status: { phase: 'Failed' } }) as Pod);
    await settles(rig, 'q', { configmaps: '1', pods: '0', 'requests.cpu': '0', secrets: '0' });
  });
});

test('a replacement that is stored only after the recount is counted, too', async () => {
  await withRig([resourceQuotaController], async (rig) => {
    rig.server.seed(pods, pod('x', '1'));
    rig.server.seed(resourceQuotas, quota('q', { pods: '5' }));
    await settles(rig, 'q', { pods: '1' });
    rig.server.remove(pods, 'a/x');
    await settles(rig, 'q', { pods: '0' });
    rig.server.seed(pods, pod('y', '1'));
    await settles(rig, 'q', { pods: '1' });
  });
});

test('a deletion recounts only the quotas that limit its resource', async () => {
  await withRig([resourceQuotaController], async (rig) => {
    const metadata = { namespace: 'a', name: 'm' };
    rig.server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata } as ConfigMap);
    rig.server.seed(resourceQuotas, quota('pods', { pods: '5' }));
    rig.server.seed(resourceQuotas, quota('maps', { configmaps: '5' }));
    await settles(rig, 'pods', { pods: '0' });
    await settles(rig, 'maps', { configmaps: '1' });
    // The API server has charged a pod that it has not stored yet.
    rig.server.change(resourceQuotas, 'a/pods', (old) => ({ ...old, status: { ...old.status, used: { pods: '1' } } }));
    rig.server.remove(configMaps, 'a/m');
    await settles(rig, 'maps', { configmaps: '0' });
    expect(usedOf(rig, 'pods')).toEqual({ pods: '1' });
  });
});

test('a pod that gets a deadline leaves the quota for pods without one', async () => {
  await withRig([resourceQuotaController], async (rig) => {
    rig.server.seed(pods, pod('x', '500m'));
    rig.server.seed(resourceQuotas, quota('q', { pods: '5' }, { scopes: ['NotTerminating'] }));
    await settles(rig, 'q', { pods: '1' });
    rig.server.change(
      pods,
      'a/x',
      (one: Pod) => ({ ...one, spec: { ...one.spec, activeDeadlineSeconds: 3600 } }) as Pod,
    );
    await settles(rig, 'q', { pods: '0' });
  });
});

test('count/RESOURCE.GROUP counts resources that are not watched before a quota names them', async () => {
  await withRig([resourceQuotaController], async (rig) => {
    rig.server.seed(deployments, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { namespace: 'a', name: 'd' },
    } as unknown as Deployment);
    rig.server.seed(resourceQuotas, quota('q', { 'count/deployments.apps': '2', 'count/nothing.example.com': '1' }));
    await settles(rig, 'q', { 'count/deployments.apps': '1' });
    rig.server.remove(deployments, 'a/d');
    await settles(rig, 'q', { 'count/deployments.apps': '0' });
  });
});

test('usage of a resource that another controller watches is released at once, too', async () => {
  await withRig([replicaSetController, resourceQuotaController], async (rig) => {
    rig.server.seed(replicaSets, {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { namespace: 'a', name: 'r' },
      spec: { replicas: 0, selector: { matchLabels: { a: 'b' } } },
    } as unknown as ReplicaSet);
    rig.server.seed(resourceQuotas, quota('q', { 'count/replicasets.apps': '2' }));
    await settles(rig, 'q', { 'count/replicasets.apps': '1' });
    rig.server.remove(replicaSets, 'a/r');
    await settles(rig, 'q', { 'count/replicasets.apps': '0' });
  });
});

test('devices of a class: the maximum that a claim may allocate', async () => {
  await withRig([resourceQuotaController], async (rig) => {
    const requests = [
      { name: 'a', exactly: { deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 2 } },
      {
        name: 'b',
        firstAvailable: [
          { name: 'x', deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 3 },
          { name: 'y', deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1 },
          { name: 'z', deviceClassName: 'nic', allocationMode: 'All' },
        ],
      },
    ];
    rig.server.seed(
      { group: 'resource.k8s.io', version: 'v1', plural: 'resourceclaims', kind: 'ResourceClaim', namespaced: true },
      {
        apiVersion: 'resource.k8s.io/v1',
        kind: 'ResourceClaim',
        metadata: { namespace: 'a', name: 'c' },
        spec: { devices: { requests } },
      },
    );
    rig.server.seed(
      resourceQuotas,
      quota('q', { 'gpu.deviceclass.resource.k8s.io/devices': '9', 'nic.deviceclass.resource.k8s.io/devices': '99' }),
    );
    await settles(rig, 'q', {
      'gpu.deviceclass.resource.k8s.io/devices': '5',
      'nic.deviceclass.resource.k8s.io/devices': '32',
    });
  });
});

test('devices are counted under their extended resource names, once per requesting pod', () => {
  const gpu = (count: number) => ({ deviceClassName: 'gpu', allocationMode: 'ExactCount', count });
  const claim = (name: string, request: object, metadata: object = {}): ApiObject => ({
    ...{ apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata: { namespace: 'a', name, ...metadata } },
    ...{ spec: { devices: { requests: [request] } } },
  });
  const pod = {
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'a', name: 'p', uid: 'u' } },
    spec: { containers: [{ name: 'c', resources: { requests: { cpu: '1', 'example.com/gpu': '2' } } }] },
  };
  const ofPod = {
    annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
    ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: 'u', controller: true }],
  };
  const claims = [
    claim('own', { name: 'r', exactly: gpu(3) }),
    claim('p-extended-resources', { name: 'container-0-request-1', exactly: gpu(2) }, ofPod),
  ];
  const classes = [{ metadata: { name: 'gpu' }, spec: { extendedResourceName: 'example.com/gpu' } }];
  const names = [
    'gpu.deviceclass.resource.k8s.io/devices',
    'requests.deviceclass.resource.kubernetes.io/gpu',
    'requests.example.com/gpu',
  ];
  const { used } = quotaStatus(
    quota('q', Object.fromEntries(names.map((name) => [name, '9']))),
    [
      { group: '', plural: 'pods', objects: [pod] },
      { group: 'resource.k8s.io', plural: 'resourceclaims', objects: claims },
    ],
    { classes: classes as unknown as readonly DeviceClass[], features: defaultFeatures },
  );
  expect(used).toEqual(Object.fromEntries(names.map((name) => [name, '5'])));
});

test('a pod past its deletion grace period is not counted', () => {
  const metadata = { name: 'lost', deletionTimestamp: '2030-01-01T00:00:30Z', deletionGracePeriodSeconds: 30 };
  const collections = [{ group: '', plural: 'pods', objects: [{ ...pod('lost', '1'), metadata }] }];
  const used = (time: string): unknown =>
    quotaStatus(quota('q', { pods: '3', 'count/pods': '3' }), collections, {
      nowMs: Date.parse(time),
      features: defaultFeatures,
    }).used;
  expect(used('2030-01-01T00:01:00Z')).toEqual({ pods: '1', 'count/pods': '1' });
  expect(used('2030-01-01T00:01:01Z')).toEqual({ pods: '0', 'count/pods': '1' });
});

test('a PVC is counted in whole bytes, by its allocated size if that is larger', () => {
  const used = (storage: string, allocated?: string): unknown => {
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'c' },
      spec: { resources: { requests: { storage } } },
      status: { allocatedResources: allocated === undefined ? {} : { storage: allocated } },
    };
    const collections = [{ group: '', plural: 'persistentvolumeclaims', objects: [claim] }];
    return quotaStatus(quota('q', { 'requests.storage': '1Ti' }), collections, { features: defaultFeatures }).used;
  };
  expect(used('107374182400m')).toEqual({ 'requests.storage': '107374183' });
  expect(used('10Gi', '100Gi')).toEqual({ 'requests.storage': '100Gi' });
});

test('a scope restricts a quota to matching pods', () => {
  const collections = [
    {
      group: '',
      plural: 'pods',
      objects: [pod('cpu', '1'), { ...pod('none', '1'), spec: { containers: [{ name: 'c' }] } } as unknown as Pod],
    },
  ];
  expect(
    quotaStatus(quota('q', { pods: '3' }, { scopes: ['BestEffort'] }), collections, {
      features: defaultFeatures,
    }).used,
  ).toEqual({ pods: '1' });
  expect(quotaStatus(quota('q', { pods: '3' }), collections, { features: defaultFeatures }).used).toEqual({
    pods: '2',
  });
});

test('the VolumeAttributesClass scope matches claims by their current and their target class', () => {
  const scoped = {
    spec: {
      scopeSelector: { matchExpressions: [{ scopeName: 'VolumeAttributesClass', operator: 'In', values: ['fast'] }] },
    },
  } as unknown as ResourceQuota;
  const claim = (spec: JsonObject, status: JsonObject = {}): JsonObject => ({
    kind: 'PersistentVolumeClaim',
    spec,
    status,
  });
  expect(
    [
      claim({ volumeAttributesClassName: 'fast' }),
      claim({ volumeAttributesClassName: 'slow' }, { currentVolumeAttributesClassName: 'fast' }),
      claim({ volumeAttributesClassName: 'slow' }),
      claim({}),
    ].map((object) => inScope(scoped, '', 'persistentvolumeclaims', object)),
  ).toEqual([true, true, false, false]);
});

test('parses resource names and compares amounts', () => {
  expect([countedResource('count/pods'), countedResource('count/things.example.com'), countedResource('pods')]).toEqual(
    [{ group: '', plural: 'pods' }, { group: 'example.com', plural: 'things' }, undefined],
  );
  expect([
    sameQuantities({ cpu: '1' }, { cpu: '1000m' }),
    sameQuantities({ cpu: '1' }, {}),
    sameQuantities(undefined, {}),
  ]).toEqual([true, false, false]);
});

const expandedClaim = (storage: string): object => ({
  spec: { resources: { requests: { storage: '5' } } },
  status: { allocatedResources: { storage } },
});
const resizedPod = (cpu: string): object => ({
  spec: pod('x', '5').spec,
  status: { containerStatuses: [{ name: 'c', resources: { requests: { cpu } } }] },
});

test.each([
  ['requests.storage', persistentVolumeClaims as Resource, expandedClaim],
  ['requests.cpu', pods as Resource, resizedPod],
])('%s follows a change of status without a timer', async (name, resource, fields) => {
  await withRig([(context) => resourceQuotaController({ ...context, clock: new VirtualClock() })], async (rig) => {
    rig.server.seed(resource, stub<ApiObject>({ metadata: { namespace: 'a', name: 'x' }, ...fields('9') }));
    rig.server.seed(resourceQuotas, quota('q', { [name]: '10' }));
    await settles(rig, 'q', { [name]: '9' });
    rig.server.change(resource, 'a/x', (stored) => ({ ...stored, ...fields('5') }));
    await settles(rig, 'q', { [name]: '5' });
  });
});

test.each([
  ['the repeated count', 1_000],
  ['the deletion of a finished pod', 0],
])('%s keeps the charge for a pod that is not stored yet, but not forever', async (_, elapsedMs) => {
  const clock = new VirtualClock();
  await withRig([(context) => resourceQuotaController({ ...context, clock })], async (rig) => {
    rig.server.seed(pods, pod('x', '1'));
    rig.server.seed(resourceQuotas, quota('q', { pods: '1' }));
    await settles(rig, 'q', { pods: '1' });
    // The status of a new quota shows that the controller has seen all earlier changes of quotas.
    const catchUp = async (name: string): Promise<void> => {
      rig.server.seed(resourceQuotas, quota(name, { secrets: '1' }));
      await settles(rig, name, { secrets: '0' });
    };
    await catchUp('counted');
    rig.server.change(pods, 'a/x', (stored: Pod) => ({ ...stored, status: { phase: 'Failed' } }) as Pod);
    await settles(rig, 'q', { pods: '0' });
    rig.server.change(resourceQuotas, 'a/q', (old) => ({ ...old, status: { ...old.status, used: { pods: '1' } } }));
    await catchUp('charged');

    if (elapsedMs === 0) rig.server.remove(pods, 'a/x');
    clock.advance(elapsedMs);
    await catchUp('recounted');
    expect(usedOf(rig, 'q')).toEqual({ pods: '1' });

    await rig.until('the charge is released', () => {
      clock.advance(1_000);
      return JSON.stringify(usedOf(rig, 'q')) === '{"pods":"0"}';
    });
  });
});
