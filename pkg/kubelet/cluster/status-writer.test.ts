import { defaultFeatures } from '../../api/testing/default-features.ts';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { validatePodStatus } from '../../api/kinds/core/pod-status-validation.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import { nodeStatusPatch } from '../node/node-registration.ts';
import { applyStrategicMergePatch } from '../../api/patch/strategic-merge.ts';
import type { JsonObject } from '../../base/json.ts';
import { statusPatch, StatusWriter } from './status-writer.ts';

const clock = new SystemClock();
const server = new FakeApiServer({ clock, random: new SeededRandom(3) });
let client: ApiClient;
let pod: Pod;

const statusWith = (ip: string, over: Partial<PodStatus> = {}): PodStatus => ({
  phase: 'Running',
  hostIP: '192.168.1.10',
  hostIPs: [{ ip: '192.168.1.10' }],
  podIP: ip,
  podIPs: [{ ip }],
  conditions: [{ type: 'Ready', status: 'True' }],
  ...over,
});

beforeAll(async () => {
  await server.start();
  client = connectClient({ server: server.url }, { clock, random: new SeededRandom(4), logger: silentLogger });
});
beforeEach(() => {
  server.seed(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', namespace: 'default' },
    spec: { nodeName: 'w1', containers: [{ name: 'c', image: 'x' }] },
    status: {
      phase: 'Pending',
      conditions: [
        { type: 'PodScheduled', status: 'True' },
        { type: 'theirs', status: 'False' },
      ],
    },
  });
  pod = live();
});
afterEach(() => {
  server.remove(pods, 'default/p');
});
afterAll(async () => {
  client.close();
  await server.stop();
});

function live(): Pod {
  return server.get(pods, 'default/p') as Pod;
}

function writer(copy: () => Pod | undefined): StatusWriter {
  const made = new StatusWriter({ clock, logger: silentLogger });
  made.connect(client, copy);
  return made;
}

describe('pod status', () => {
  test('is not written again when the informer reports an earlier write', async () => {
    const uid = pod.metadata.uid ?? '';
    let copy = pod;
    const statuses = writer(() => copy);
    statuses.set(pod, statusWith('172.16.0.2'));
    await statuses.flush(uid);
    const first = live();
    statuses.set(pod, statusWith('172.16.0.3'));
    await statuses.flush(uid);
    copy = first;
    const before = server.requests.length;
    await statuses.flush(uid);
    expect(server.requests.slice(before)).toEqual([]);
  });

  test('a removed address is removed from the API, even if the kubelet has an old copy of the pod', async () => {
    const old = pod;
    const statuses = writer(() => old);
    for (const ip of ['172.16.0.2', '172.16.0.3', '172.16.0.4']) {
      const before = live();
      statuses.set(pod, statusWith(ip));
      await statuses.flush(pod.metadata.uid ?? '');
      expect(live().status).toMatchObject({ podIP: ip, podIPs: [{ ip }] });
      expect(validatePodStatus(live(), before, defaultFeatures)).toEqual([]);
    }
  });

  test('conditions owned by others are preserved, even with a stale copy', async () => {
    const statuses = writer(() => pod);
    server.change(pods, 'default/p', (now: Pod) => ({
      ...now,
      status: { ...now.status, conditions: [{ type: 'theirs', status: 'True' }] },
    }));
    statuses.set(
      pod,
      statusWith('172.16.0.2', {
        conditions: [
          { type: 'Ready', status: 'True' },
          { type: 'theirs', status: 'False' },
        ],
      }),
    );
    await statuses.flush(pod.metadata.uid ?? '');
    expect(live().status?.conditions).toEqual([
      { type: 'theirs', status: 'True' },
      { type: 'Ready', status: 'True' },
    ]);
  });

  test('an unchanged status is not written again', async () => {
    const statuses = writer(live);
    statuses.set(pod, statusWith('172.16.0.2'));
    await statuses.flush(pod.metadata.uid ?? '');
    const { resourceVersion } = live().metadata;
    await statuses.flush(pod.metadata.uid ?? '');
    expect(live().metadata.resourceVersion).toBe(resourceVersion);
    expect(
      statusPatch(
        {
          conditions: [
            { type: 'b', status: 'True' },
            { type: 'Ready', status: 'True' },
          ],
        },
        { conditions: [{ type: 'Ready', status: 'True' }] },
      ),
    ).toBeUndefined();
  });

  test('a pod can be deleted if its final status keeps being rejected, but not while the API server is unreachable', async () => {
    const statuses = writer(() => pod);
    const uid = pod.metadata.uid ?? '';
    statuses.set(pod, statusWith('172.16.0.2'));
    server.failNext(1, 503, 'ServiceUnavailable', (method) => method === 'PATCH');
    await expect(statuses.flushLast(uid)).rejects.toMatchObject({ code: 'unavailable' });
    server.failNext(5, 422, 'Invalid', (method) => method === 'PATCH');
    for (let tries = 1; tries < 5; tries++)
      await expect(statuses.flushLast(uid)).rejects.toMatchObject({ code: 'invalid' });
    await statuses.flushLast(uid);
  });
});

describe('node status', () => {
  const node = 'io.k8s.api.core.v1.NodeStatus';
  const from = {
    capacity: { cpu: '2', 'example.com/dongle': '4' },
    allocatable: { cpu: '2' },
    addresses: [
      { type: 'InternalIP', address: '192.168.1.10' },
      { type: 'InternalIP', address: 'fd00::1' },
      { type: 'Hostname', address: 'w1' },
    ],
    conditions: [
      { type: 'theirs', status: 'True' },
      { type: 'Ready', status: 'True', lastHeartbeatTime: 'a' },
    ],
  };
  const to = {
    ...from,
    capacity: { cpu: '2' },
    conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: 'b' }],
  };

  test('one of two addresses is removed; extended resources and conditions of others are kept', () => {
    const addresses = [
      { type: 'InternalIP', address: '192.168.1.11' },
      { type: 'Hostname', address: 'w1' },
    ];
    const patch = nodeStatusPatch(from, { ...to, addresses }, false) as JsonObject;
    expect(applyStrategicMergePatch(from, patch, node)).toEqual({
      capacity: from.capacity,
      allocatable: { cpu: '2', 'example.com/dongle': '4' },
      addresses,
      conditions: [
        { type: 'theirs', status: 'True' },
        { type: 'Ready', status: 'True', lastHeartbeatTime: 'b' },
      ],
    });
  });

  test('a heartbeat alone is written only when it is due', () => {
    const reported = { ...from, allocatable: from.capacity };
    expect(nodeStatusPatch(reported, to, false)).toBeUndefined();
    // The API server does not store empty lists.
    expect(nodeStatusPatch(reported, { ...to, volumesInUse: [] }, false)).toBeUndefined();
    expect(nodeStatusPatch(reported, to, true)).toMatchObject({
      conditions: [{ type: 'Ready', lastHeartbeatTime: 'b' }],
    });
  });
});
