import type { JsonObject } from '../../../pkg/base/json.ts';
import { at, itemsOf, nameOf, versionOf } from './read-field.ts';
import { clock, ContractServer } from './server.ts';
import { encodings, type WireClient } from './wire-client.ts';

/**
 * The requests of kubelet and kube-scheduler: a node and its heartbeats; pods that are bound, run, evicted and deleted.
 */

let server: ContractServer;
beforeAll(async () => {
  server = await ContractServer.start({ flags: ['--disable-admission-plugins=ServiceAccount'] });
});
afterAll(async () => {
  await server.stop();
});

const nodes = '/api/v1/nodes';
const pods = '/api/v1/namespaces/default/pods';
const nowText = (): string => new Date(clock.nowMs()).toISOString().replace(/\.\d+Z$/, 'Z');

describe.each(encodings)('in %s', (encoding) => {
  // The token file has two nodes, one for each encoding.
  const nodeName = encoding === 'json' ? 'w1-k8s' : 'w2-k8s';
  const name = (suffix: string): string => `${encoding}-${suffix}`;
  let kubelet: WireClient;
  let scheduler: WireClient;
  beforeAll(() => {
    kubelet = server.client(encoding, encoding === 'json' ? 'node1' : 'node2');
    scheduler = server.client(encoding);
  });
  const pod = (suffix: string, more: JsonObject = {}): JsonObject => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: name(suffix), labels: { run: name('it') } },
    spec: { containers: [{ name: 'c', image: 'i' }], ...more },
  });
  const condition = (status: string): JsonObject => ({
    type: 'Ready',
    status,
    reason: 'KubeletReady',
    message: 'ready',
    lastHeartbeatTime: nowText(),
    lastTransitionTime: nowText(),
  });

  test('a node registers once and updates its status with strategic merge patches', async () => {
    const node: JsonObject = {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: nodeName, labels: { 'kubernetes.io/hostname': nodeName } },
      spec: {},
      status: {
        capacity: { cpu: '2', memory: '2Gi', pods: '110' },
        allocatable: { cpu: '2', memory: '1900Mi', pods: '110' },
        conditions: [condition('False')],
        addresses: [
          { type: 'InternalIP', address: '192.0.2.7' },
          { type: 'Hostname', address: nodeName },
        ],
      },
    };
    expect(await kubelet.create(nodes, node)).toMatchObject({
      status: 201,
      object: { metadata: { name: nodeName }, status: { capacity: { memory: '2Gi' } } },
    });
    expect(await kubelet.create(nodes, node)).toMatchObject({ status: 409, object: { reason: 'AlreadyExists' } });
    const before = (await kubelet.get(`${nodes}/${nodeName}?resourceVersion=0`)).object;
    const patched = await kubelet.patch(`${nodes}/${nodeName}/status`, 'strategic-merge-patch', {
      status: {
        '$setElementOrder/conditions': [{ type: 'Ready' }],
        conditions: [{ ...condition('True'), type: 'Ready' }],
        images: [{ names: ['nginx:1'], sizeBytes: 5_000_000_000 }],
      },
    });
    expect(patched).toMatchObject({
      status: 200,
      object: {
        status: {
          conditions: [{ type: 'Ready', status: 'True' }],
          images: [{ names: ['nginx:1'], sizeBytes: 5_000_000_000 }],
          addresses: [{ address: '192.0.2.7' }, { address: nodeName }],
        },
      },
    });
    expect(Number(versionOf(patched.object))).toBeGreaterThan(Number(versionOf(before)));
  });

  test('heartbeats: a node renews its own lease in kube-node-lease with the current version, and cannot create others', async () => {
    const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
    const { object: node } = await kubelet.get(`${nodes}/${nodeName}`);
    const owner = { apiVersion: 'v1', kind: 'Node', name: nodeName, uid: at(node, 'metadata', 'uid') ?? '' };
    const spec = (renewTime: string): JsonObject => ({ holderIdentity: nodeName, leaseDurationSeconds: 40, renewTime });
    const made = await kubelet.create(leases, {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: nodeName, namespace: 'kube-node-lease', ownerReferences: [owner] },
      spec: spec('2026-01-01T00:00:00.000000Z'),
    });
    expect(made).toMatchObject({ status: 201, object: { kind: 'Lease', metadata: { ownerReferences: [owner] } } });
    let last = made.object;
    for (let beat = 1; beat <= 5; beat++) {
      const renewed = await kubelet.update(`${leases}/${nodeName}`, {
        ...last,
        spec: spec(`2026-01-01T00:00:0${beat}.123456Z`),
      });
      expect(renewed).toMatchObject({
        status: 200,
        object: { spec: { renewTime: `2026-01-01T00:00:0${beat}.123456Z` } },
      });
      last = renewed.object;
    }
    expect(
      await kubelet.update(`${leases}/${nodeName}`, { ...made.object, spec: spec('2026-01-01T00:01:00.000000Z') }),
    ).toMatchObject({ status: 409 });
    expect(
      await kubelet.create(leases, {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name: 'another', namespace: 'kube-node-lease' },
        spec: spec('2026-01-01T00:00:00.000000Z'),
      }),
    ).toMatchObject({ status: 403, object: { reason: 'Forbidden' } });
  });

  test('a pod is bound once by the scheduler, run by the kubelet, and deleted after it ended', async () => {
    const since = versionOf(
      (await kubelet.get(`${pods}?fieldSelector=spec.nodeName%3D${nodeName}&resourceVersion=0&limit=500`, {})).object,
    );
    const watch = await kubelet.watch(
      `/api/v1/pods?watch=true&allowWatchBookmarks=true&fieldSelector=spec.nodeName%3D${nodeName}&resourceVersion=${since}`,
    );
    const pending = await scheduler.watch(
      `/api/v1/pods?watch=true&allowWatchBookmarks=true&fieldSelector=status.phase%21%3DSucceeded%2Cstatus.phase%21%3DFailed&resourceVersion=${since}`,
    );
    const made = await scheduler.create(pods, pod('runs'));
    expect(made.status).toBe(201);
    const unschedulable = await scheduler.patch(`${pods}/${name('runs')}/status`, 'strategic-merge-patch', {
      status: {
        '$setElementOrder/conditions': [{ type: 'PodScheduled' }],
        conditions: [
          {
            type: 'PodScheduled',
            status: 'False',
            reason: 'Unschedulable',
            message: 'no room',
            lastTransitionTime: nowText(),
          },
        ],
      },
    });
    expect(unschedulable).toMatchObject({
      status: 200,
      object: { status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', reason: 'Unschedulable' }] } },
    });
    const binding: JsonObject = {
      apiVersion: 'v1',
      kind: 'Binding',
      metadata: { name: name('runs'), namespace: 'default', uid: at(made.object, 'metadata', 'uid') },
      target: { kind: 'Node', name: nodeName },
    };
    expect(await scheduler.create(`${pods}/${name('runs')}/binding`, binding)).toMatchObject({
      status: 201,
      object: { kind: 'Status', status: 'Success' },
    });
    expect(await scheduler.create(`${pods}/${name('runs')}/binding`, binding)).toMatchObject({
      status: 409,
      object: { reason: 'Conflict' },
    });
    expect(await watch.next()).toMatchObject({
      type: 'ADDED',
      object: {
        metadata: { name: name('runs') },
        spec: { nodeName },
        status: { conditions: [{ type: 'PodScheduled', status: 'True' }] },
      },
    });
    const running = await kubelet.patch(`${pods}/${name('runs')}/status`, 'strategic-merge-patch', {
      metadata: { uid: at(made.object, 'metadata', 'uid') },
      status: {
        phase: 'Running',
        podIP: '10.244.1.7',
        podIPs: [{ ip: '10.244.1.7' }],
        hostIP: '192.0.2.7',
        hostIPs: [{ ip: '192.0.2.7' }],
        startTime: nowText(),
        conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: nowText() }],
        containerStatuses: [
          {
            name: 'c',
            image: 'i',
            imageID: 'sha',
            containerID: 'containerd://1',
            ready: true,
            started: true,
            restartCount: 0,
            state: { running: { startedAt: nowText() } },
          },
        ],
      },
    });
    expect(running).toMatchObject({
      status: 200,
      object: {
        status: {
          phase: 'Running',
          conditions: [{ type: 'Ready' }, { type: 'PodScheduled' }],
          containerStatuses: [{ restartCount: 0, state: { running: {} } }],
        },
      },
    });
    const deleting = await scheduler.remove(`${pods}/${name('runs')}`);
    expect(deleting).toMatchObject({
      status: 200,
      object: {
        kind: 'Pod',
        metadata: { deletionGracePeriodSeconds: 30, deletionTimestamp: expect.any(String) as unknown },
      },
    });
    const gone = await kubelet.remove(`${pods}/${name('runs')}`, {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      gracePeriodSeconds: 0,
      preconditions: { uid: at(made.object, 'metadata', 'uid') },
    });
    expect(gone.status).toBe(200);
    const seen = await watch.until(({ type }) => type === 'DELETED');
    expect(seen.map(({ type }) => type)).toEqual(['MODIFIED', 'MODIFIED', 'MODIFIED', 'DELETED']);
    expect((await pending.until(({ type }) => type === 'DELETED')).map(({ type }) => type)).toEqual([
      'ADDED',
      'MODIFIED',
      'MODIFIED',
      'MODIFIED',
      'MODIFIED',
      'MODIFIED',
      'DELETED',
    ]);
    watch.close();
    pending.close();
  });

  test('a kubelet creates mirror pods for its static pods', async () => {
    const { object: node } = await kubelet.get(`${nodes}/${nodeName}`);
    const mirror: JsonObject = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: name('static'),
        namespace: 'default',
        annotations: {
          'kubernetes.io/config.mirror': 'abc',
          'kubernetes.io/config.hash': 'abc',
          'kubernetes.io/config.source': 'file',
        },
        ownerReferences: [
          { apiVersion: 'v1', kind: 'Node', name: nodeName, uid: at(node, 'metadata', 'uid'), controller: true },
        ],
      },
      spec: { nodeName, containers: [{ name: 'c', image: 'i' }], hostNetwork: true },
    };
    expect(await kubelet.create(pods, mirror)).toMatchObject({ status: 201, object: { spec: { nodeName } } });
    expect(
      await kubelet.remove(`${pods}/${name('static')}`, {
        apiVersion: 'v1',
        kind: 'DeleteOptions',
        gracePeriodSeconds: 0,
      }),
    ).toMatchObject({ status: 200 });
  });

  test('an eviction is rejected while the PodDisruptionBudget allows none, and deletes the pod otherwise', async () => {
    await scheduler.create(pods, pod('evicted', { nodeName }));
    const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';
    const budget = await scheduler.create(budgets, {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: name('budget') },
      spec: { minAvailable: 1, selector: { matchLabels: { run: name('it') } } },
    });
    const current = await scheduler.get(`${pods}/${name('evicted')}`);
    await kubelet.patch(`${pods}/${name('evicted')}/status`, 'strategic-merge-patch', {
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
    });
    const eviction: JsonObject = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: name('evicted'), namespace: 'default' },
    };
    const counted = await scheduler.update(`${budgets}/${name('budget')}/status`, {
      ...budget.object,
      status: { observedGeneration: 1, disruptionsAllowed: 0, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1 },
    });
    expect(counted.status).toBe(200);
    expect(await scheduler.create(`${pods}/${name('evicted')}/eviction`, eviction)).toMatchObject({
      status: 429,
      object: { reason: 'TooManyRequests', details: { causes: [{ reason: 'DisruptionBudget' }] } },
    });
    await scheduler.update(`${budgets}/${name('budget')}/status`, {
      ...counted.object,
      status: {
        ...(counted.object['status'] as JsonObject),
        disruptionsAllowed: 1,
        currentHealthy: 2,
        expectedPods: 2,
      },
    });
    expect(await scheduler.create(`${pods}/${name('evicted')}/eviction`, eviction)).toMatchObject({
      status: 201,
      object: { kind: 'Status', status: 'Success' },
    });
    expect(await scheduler.get(`${budgets}/${name('budget')}`)).toMatchObject({
      object: {
        status: { disruptionsAllowed: 0, disruptedPods: { [name('evicted')]: expect.any(String) as unknown } },
      },
    });
    expect(at((await scheduler.get(`${pods}/${name('evicted')}`)).object, 'metadata', 'deletionTimestamp')).toEqual(
      expect.any(String),
    );
    expect(current.status).toBe(200);
    await kubelet.remove(`${pods}/${name('evicted')}`, {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      gracePeriodSeconds: 0,
    });
  });

  test('the requests of a starting kubelet: services, its node, runtime classes and CSI drivers', async () => {
    for (const path of [
      '/api/v1/services',
      '/apis/node.k8s.io/v1/runtimeclasses',
      '/apis/storage.k8s.io/v1/csidrivers',
    ]) {
      const list = await kubelet.get(`${path}?limit=500&resourceVersion=0`);
      expect([path, list.status]).toEqual([path, 200]);
      const watch = await kubelet.watch(
        `${path}?watch=true&allowWatchBookmarks=true&resourceVersion=${versionOf(list.object)}&timeoutSeconds=400`,
      );
      watch.close();
    }
    const self = await kubelet.get(`${nodes}?fieldSelector=metadata.name%3D${nodeName}&limit=500&resourceVersion=0`);
    expect(itemsOf(self.object).map(nameOf)).toEqual([nodeName]);
    const csinode: JsonObject = {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSINode',
      metadata: { name: nodeName },
      spec: { drivers: [] },
    };
    expect((await kubelet.create('/apis/storage.k8s.io/v1/csinodes', csinode)).status).toBe(201);
  });
});
