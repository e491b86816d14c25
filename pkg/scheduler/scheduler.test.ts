import { featuresOfVersion } from '../api/features/features-of-version.ts';
import { namespaces, nodes, pods } from '../client/resources.ts';
import { AbortListenerCounter } from '../client/testing/abort-listener-counter.ts';
import type { Node, Pod } from '../generated/types/core-v1.ts';
import { SchedulerRig } from './testing/scheduler-rig.ts';

// Simulated hours take about a second, or longer on a busy host.
let signals: AbortListenerCounter;
let rig: SchedulerRig;
beforeEach(() => {
  signals = new AbortListenerCounter();
  rig = new SchedulerRig();
});
afterEach(async () => {
  await rig.end();
  signals.restore();
});

/**
 * Changes that are irrelevant for unscheduled pods: statuses of other pods, heartbeats of nodes, annotations of a
 * namespace.
 */
function report(second: number): void {
  if (second % 5 !== 0) return;
  const status = { message: String(second) };
  const annotations = { note: String(second) };
  rig.server.change(namespaces, 'x', (old) => ({ ...old, metadata: { ...old.metadata, annotations } }));
  const conditions = [{ type: 'Ready', status: 'True', lastHeartbeatTime: String(second) }];
  for (const name of ['a', 'b', 'c']) {
    rig.server.change(pods, `x/on-${name}`, (old) => ({ ...old, status: { ...old.status, ...status } }) as Pod);
    rig.server.change(nodes, name, (old) => ({ ...old, status: { ...old.status, conditions } }) as unknown as Node);
  }
}

test('ten minutes with two unschedulable pods: two attempts each, despite constant status updates', async () => {
  for (const name of ['a', 'b', 'c']) {
    rig.node(name, { cpu: '1', memory: '1Gi', pods: '10' });
    rig.pod(`on-${name}`, 0, '100m', name);
  }
  rig.server.seed(namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'x' }, spec: {}, status: {} });
  rig.pod('big', 0, '8');
  const labelSelector = { matchLabels: { app: 'nobody' } };
  const podAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey: 'kubernetes.io/hostname' }],
  };
  rig.pod('lonely', 0, '100m', undefined, { affinity: { podAffinity } });
  await rig.pass(10);
  const kinds = ['services', 'pods', 'nodes', 'namespaces', 'poddisruptionbudgets'];
  const storage = ['storageclasses', 'csidrivers', 'csinodes', 'csistoragecapacities', 'volumeattachments'];
  const devices = ['resourceclaims', 'resourceslices', 'deviceclasses', 'devicetaintrules'];
  const all = [...kinds, 'persistentvolumeclaims', 'persistentvolumes', ...storage, ...devices];
  expect(rig.transport.takeCalls()).toEqual({
    ...Object.fromEntries(all.flatMap((kind) => [`list ${kind}`, `watch ${kind}`].map((call) => [call, 1]))),
    'patch pods/status': 2,
    'create events': 2,
  });
  const left = [signals.most, rig.clock.pendingTimers];

  await rig.pass(280, report);
  expect(rig.transport.takeCalls()).toEqual({});
  await rig.pass(310, report);
  // An unschedulable pod is retried after five minutes in any case; its status is already complete.
  const { 'create events': events, ...others } = rig.transport.takeCalls();
  expect([rig.count('FailedScheduling big'), rig.count('FailedScheduling lonely'), events]).toEqual([2, 2, 2]);
  expect(Object.keys(others).filter((call) => !call.startsWith('watch '))).toEqual([]);
  expect([signals.most, rig.clock.pendingTimers]).toEqual(left);

  rig.server.remove(pods, 'x/lonely');
  rig.server.remove(pods, 'x/on-a');
  await rig.pass(10);
  expect(rig.count('FailedScheduling big')).toBe(3);
  rig.transport.takeCalls();
  rig.node('large', { cpu: '8', memory: '1Gi', pods: '10' });
  await rig.pass(10);
  expect(rig.get('big')?.spec.nodeName).toBe('large');
  expect(rig.transport.takeCalls()).toEqual({ 'create pods/binding': 1, 'create events': 1 });
});

test('preemption: a victim is evicted once, however long it takes, and its capacity is reserved for the preemptor', async () => {
  rig.node('n', { cpu: '1', memory: '1Gi', pods: '10' });
  rig.pod('low', 1, '1', 'n');
  await rig.pass(1);
  rig.pod('high', 100, '1');
  await rig.until(
    'the victim goes',
    () => rig.get('low')?.metadata.deletionTimestamp !== undefined && rig.get('high')?.status.nominatedNodeName === 'n',
  );
  rig.pod('again', 1, '1');
  // Constant changes, so that all pods are retried again and again.
  await rig.pass(40, (second) => {
    if (second % 4 === 0) rig.node(`small-${second}`, { cpu: '100m', memory: '1Gi', pods: '10' });
  });
  expect(rig.count('FailedScheduling high')).toBeGreaterThan(2);
  expect([rig.count('Preempted'), rig.get('high')?.status.nominatedNodeName]).toEqual([1, 'n']);
  expect(rig.get('low')?.status.conditions).toMatchObject([
    { type: 'DisruptionTarget', reason: 'PreemptionByScheduler' },
  ]);
  rig.server.remove(pods, 'x/low');
  await rig.until('in its room', () => {
    return rig.get('high')?.spec.nodeName === 'n';
  });
  expect(rig.get('again')?.spec.nodeName).toBeUndefined();
});

test('ten preemptors evict ten victims, one each', async () => {
  rig.node('n', { cpu: '10', memory: '1Gi', pods: '40' });
  const names = Array.from({ length: 10 }, (_, i) => String(i));
  for (const name of names) rig.pod(`low-${name}`, 1, '1', 'n');
  await rig.pass(1);
  for (const name of names) rig.pod(`high-${name}`, 100, '1');
  await rig.until('all go', () =>
    names.every((name) => rig.get(`low-${name}`)?.metadata.deletionTimestamp !== undefined),
  );
  for (const name of names) rig.server.remove(pods, `x/low-${name}`);
  await rig.until('all have a node', () => {
    return names.every((name) => rig.get(`high-${name}`)?.spec.nodeName === 'n');
  });
  expect(rig.count('Preempted')).toBe(10);
});

test.each([
  ['1.36', '', 'plain'],
  ['1.37', ' preemption: found a potential placement for pod on node a, preempting 1 victims', 'cached'],
] as const)('the preemption message and the score of image volumes in %s', async (version, suffix, preferred) => {
  await rig.end();
  rig = new SchedulerRig({ features: featuresOfVersion(version) });
  rig.node('a', { cpu: '1', memory: '1Gi', pods: '10' });
  rig.pod('low', 0, '1', 'a');
  rig.pod('high', 9, '1');
  await rig.until('the nomination', () => rig.get('high')?.status.nominatedNodeName === 'a');
  expect(rig.recordedNotes).toContain(`0/1 nodes are available: 1 Insufficient cpu.${suffix}`);

  rig.node('cached', { cpu: '0.9', memory: '1Gi', pods: '10' });
  rig.node('plain', { cpu: '0.99', memory: '2Gi', pods: '10' });
  const images = [{ names: ['model:1'], sizeBytes: 2 ** 32 }];
  rig.server.change(nodes, 'cached', (old) => ({ ...old, status: { ...old.status, images } }));
  await rig.pass(1);
  rig.pod('reader', 0, '100m', undefined, { volumes: [{ name: 'v', image: { reference: 'model:1' } }] });
  await rig.until('the binding', () => rig.get('reader')?.spec.nodeName !== undefined);
  expect(rig.get('reader')?.spec.nodeName).toBe(preferred);
});
