import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { events } from '../../client/resources.ts';
import type { Event, Pod } from '../../generated/types/core-v1.ts';
import { kubeletMetrics } from '../kubelet-metrics.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { noUsage } from '../testing/memory-cgroups.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const mebibyte = 2 ** 20;
let rig: KubeletRig;
beforeEach(() => {
  rig = new KubeletRig();
});
afterEach(async () => rig.end());

const uid = (name: string): string => rig.pod(name)?.metadata.uid ?? '';
const hasFailed = (name: string): boolean => rig.pod(name)?.status?.phase === 'Failed';
const isTrue = (type: string): boolean =>
  rig.kubelet.parts.agent.status().conditions?.some((each) => each.type === type && each.status === 'True') === true;
const condition = (name: string, type: string): unknown =>
  rig.pod(name)?.status?.conditions?.find((each) => each.type === type);

async function run(name: string, memory: string | undefined, spec: Partial<Pod['spec']> = {}): Promise<void> {
  const resources = memory === undefined ? {} : { resources: { requests: { memory } } };
  rig.run(name, { containers: [{ name, image: `${name}:1`, ...resources }], ...spec });
  await rig.until(`${name} is ready`, () => rig.isReady(name));
}
function uses(name: string, bytes: number, qos = 'burstable'): void {
  rig.cgroups.used.set(`/kubepods/${qos}/pod${uid(name)}`, { ...noUsage, memoryBytes: bytes, workingSetBytes: bytes });
}

test('memory pressure: evicts the pod furthest above its request, one at a time, and rejects new pods', async () => {
  await rig.start();
  await run('small', '64Mi');
  await run('large', '64Mi', { terminationGracePeriodSeconds: 600 });
  await run('critical', undefined, { priority: 2_000_000_000 });
  uses('small', 100 * mebibyte);
  uses('large', 900 * mebibyte);
  uses('critical', 2000 * mebibyte, 'besteffort');
  rig.runtime.memoryUsageBytes = 900 * mebibyte;
  rig.free.memoryBytes = 50 * mebibyte;
  await rig.until('large is evicted', () => hasFailed('large'));
  rig.free.memoryBytes = 2 ** 31;
  const message =
    'The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. ' +
    'Container large was using 900Mi, request is 64Mi, has larger consumption of memory. ';
  expect(rig.pod('large')?.status).toMatchObject({ reason: 'Evicted', message });
  expect(condition('large', 'DisruptionTarget')).toMatchObject({
    status: 'True',
    reason: 'TerminationByKubelet',
    message,
  });
  const event = rig.server.all(events).find(({ reason }) => reason === 'Evicted') as Event;
  expect(event.metadata.annotations).toEqual({
    offending_containers: 'large',
    offending_containers_usage: '900Mi',
    starved_resource: 'memory',
  });
  expect(rig.events).toContain('EvictionThresholdMet: Attempting to reclaim memory');
  expect(isTrue('MemoryPressure')).toBe(true);
  expect(await kubeletMetrics(rig.kubelet, async () => Promise.resolve([])).metrics()).toContain(
    'kubelet_evictions{eviction_signal="memory.available"} 1\n',
  );
  rig.run('greedy', { containers: [{ name: 'greedy', image: 'greedy:1' }] });
  await rig.until('a pod without requests is refused', () => hasFailed('greedy'));
  expect(rig.pod('greedy')?.status).toMatchObject({
    reason: 'Evicted',
    message: 'Pod was rejected: The node had condition: [MemoryPressure]. ',
  });
  await rig.advanceSeconds(400);
  expect(isTrue('MemoryPressure')).toBe(false);
  expect([hasFailed('small'), hasFailed('critical')]).toEqual([false, false]);
});

test('disk pressure: removes dead containers and unused images before evicting pods', async () => {
  rig.settings = { evictionPressureTransitionPeriod: '1s' };
  await rig.start();
  await run('web', undefined);
  await run('done', undefined, { restartPolicy: 'Never' });
  rig.runtime.exit('done', 0);
  await rig.until('done has ended', () => rig.pod('done')?.status?.phase === 'Succeeded');
  await rig.advanceSeconds(600);
  // Removing the dead container frees the space.
  Object.defineProperty(rig.free, 'diskBytes', {
    configurable: true,
    get: () => (rig.runtime.named('done').length > 0 ? 2 ** 30 : 2 ** 35),
  });
  await rig.until('the ended container is removed', () => rig.runtime.named('done').length === 0);
  expect((await rig.runtime.listImages()).flatMap(({ tags }) => tags)).toEqual(['docker.io/library/web:1']);
  expect(rig.pod('done')?.status?.phase).toBe('Succeeded');
  expect(hasFailed('web')).toBe(false);
  await rig.advanceSeconds(60);
  Object.defineProperty(rig.free, 'diskBytes', { value: 2 ** 30 });
  await rig.until('the pod is evicted', () => hasFailed('web'));
  expect(rig.pod('web')?.status?.message).toContain(
    'The node was low on resource: ephemeral-storage. Threshold quantity: 6871947776, available: 1Gi. ',
  );
});

test('an image that cannot be removed does not keep pods from being evicted', async () => {
  await rig.start();
  await run('web', undefined);
  await run('done', undefined, { restartPolicy: 'Never' });
  rig.runtime.exit('done', 0);
  await rig.advanceSeconds(600);
  rig.runtime.removeImage = () => Promise.reject(new Error('image is in use'));
  Object.defineProperty(rig.free, 'diskBytes', { value: 2 ** 30 });
  await rig.until('the pod is evicted', () => hasFailed('web'));
});

test('PID pressure: after the grace period, evicts the pod with the most processes within evictionMaxPodGracePeriod', async () => {
  rig.settings = {
    evictionSoft: { 'pid.available': '1k' },
    evictionSoftGracePeriod: { 'pid.available': '1m' },
    evictionMaxPodGracePeriod: 20,
  };
  await rig.start();
  await run('few', undefined);
  await run('many', undefined);
  rig.cgroups.running.set(`/kubepods/besteffort/pod${uid('many')}`, 5000);
  rig.free.processIds = 999;
  await rig.until('the condition is there', () => isTrue('PIDPressure'));
  await rig.advanceSeconds(40);
  expect(hasFailed('many')).toBe(false);
  await rig.until('many is evicted', () => hasFailed('many'));
  rig.free.processIds = 5999;
  expect(rig.pod('many')?.status?.message).toBe(
    'The node was low on resource: pids. Threshold quantity: 1k, available: 999. ',
  );
  await rig.advanceSeconds(60);
  expect(hasFailed('few')).toBe(false);
});

test('evicts a pod when all pods exceed allocatable memory, although the host has memory left', async () => {
  await rig.start();
  await run('web', '64Mi');
  uses('web', 3900 * mebibyte);
  rig.cgroups.used.set('/kubepods', { ...noUsage, memoryBytes: 2 ** 32, workingSetBytes: 2 ** 32 - 50 * mebibyte });
  await rig.until('web is evicted', () => hasFailed('web'));
  expect(rig.pod('web')?.status?.message).toContain('Threshold quantity: 100Mi, available: 50Mi. ');
});

test('a pod whose volume exceeds its size limit is evicted without a DisruptionTarget condition', async () => {
  await rig.start();
  await run('web', undefined, { volumes: [{ name: 'e', emptyDir: { sizeLimit: '1Mi' } }] });
  const directory = path.join(rig.directory, 'pods', uid('web'), 'volumes/kubernetes.io~empty-dir/e/deep');
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, 'file'), Buffer.alloc(mebibyte + 1, 1));
  await rig.until('web is evicted', () => hasFailed('web'));
  expect(rig.pod('web')?.status).toMatchObject({
    reason: 'Evicted',
    message: 'Usage of EmptyDir volume "e" exceeds the limit "1Mi". ',
  });
  expect(condition('web', 'DisruptionTarget')).toBeUndefined();
});

test('a shutdown terminates pods in priority order, rejects new ones and records events', async () => {
  rig.settings = { shutdownGracePeriod: '30s', shutdownGracePeriodCriticalPods: '10s' };
  await rig.start();
  await run('web', undefined);
  await run('dns', undefined, { priority: 2_000_000_000 });
  const done = rig.switchOff(true);
  let isDone = false;
  void done.then(() => (isDone = true));
  await rig.until('the kubelet is done', () => isDone);
  const message = 'Pod was terminated in response to imminent node shutdown.';
  for (const name of ['web', 'dns']) {
    expect(rig.pod(name)?.status).toMatchObject({ phase: 'Failed', reason: 'Terminated', message });
    expect(condition(name, 'DisruptionTarget')).toMatchObject({ reason: 'TerminationByKubelet', message });
  }
  const [web, dns] = ['web', 'dns'].map((name) => rig.runtime.named(name)[0]?.finishedAtNs ?? 0) as [number, number];
  expect(web).toBeLessThan(dns);
  expect(rig.kubelet.parts.agent.status().conditions?.find(({ type }) => type === 'Ready')).toMatchObject({
    status: 'False',
    reason: 'KubeletNotReady',
    message: 'node is shutting down',
  });
  rig.run('late');
  await rig.until('a new pod is refused', () => hasFailed('late'));
  expect(rig.pod('late')?.status).toMatchObject({
    reason: 'NodeShutdown',
    message: 'Pod was rejected: Pod was rejected as the node is shutting down.',
  });
  const metrics = await kubeletMetrics(rig.kubelet, async () => Promise.resolve([])).metrics();
  const time = (which: string): number =>
    Number(new RegExp(`^kubelet_graceful_shutdown_${which}_time_seconds (\\S+)$`, 'm').exec(metrics)?.[1]);
  expect(time('end')).toBeGreaterThanOrEqual(time('start'));
  expect(time('start')).toBeGreaterThan(0);
  await rig.switchOff(false);
  await run('next', undefined);
  expect(rig.events).toContain('NodeShutdown: Shutdown manager detected shutdown cancellation');
});

test('static pods run again after a cancelled shutdown, and after the next start', async () => {
  rig.settings = { shutdownGracePeriod: '30s' };
  await rig.prepare();
  rig.settings = { ...rig.settings, staticPodPath: path.join(rig.directory, 'manifests') };
  const manifest = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'etcd' },
    spec: { containers: [{ name: 'etcd', image: 'etcd:3' }] },
  };
  writeFileSync(path.join(rig.directory, 'manifests/etcd.yaml'), JSON.stringify(manifest));
  rig.startKubelet();
  await rig.until('it is ready', () => rig.isReady('etcd-w1'));
  const shutDown = async (): Promise<void> => {
    let isDone = false;
    void rig.switchOff(true).then(() => (isDone = true));
    await rig.until('the kubelet is done', () => isDone);
    expect(rig.pod('etcd-w1')?.status).toMatchObject({ phase: 'Failed', reason: 'Terminated' });
  };
  await shutDown();
  await rig.switchOff(false);
  await rig.until('it is ready again', () => rig.isReady('etcd-w1'));
  await shutDown();
  await rig.stopKubelet();
  rig.runtime.loseSandboxes();
  rig.startKubelet();
  await rig.until('it is ready after the start', () => rig.isReady('etcd-w1'));
  expect(rig.pod('etcd-w1')?.status?.reason).toBeUndefined();
  expect(condition('etcd-w1', 'DisruptionTarget')).toBeUndefined();
});
