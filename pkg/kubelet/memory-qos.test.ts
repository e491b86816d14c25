import { pods } from '../client/resources.ts';
import type { Container, Pod } from '../generated/types/core-v1.ts';
import { limitProperties } from './cgroups/systemd-units.ts';
import { kubeletMetrics } from './kubelet-metrics.ts';
import { containerMemoryQos } from './pod/memory-qos.ts';
import { containerAmounts } from './pod/resources.ts';
import { settingsFrom } from './settings/config.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const mebibyte = 2 ** 20;
const tiered = { memoryReservationPolicy: 'TieredReservation' };
const sized = (request: string, limit?: string): Container => ({
  name: 'c',
  image: 'busybox:1',
  resources: { requests: { cpu: '100m', memory: request }, limits: { cpu: '100m', ...(limit && { memory: limit }) } },
});

test('the factor has a default only in 1.36, where the feature gate is disabled by default', () => {
  expect(settingsFrom({}, '1.36').memoryQos).toBeUndefined();
  expect(settingsFrom({ featureGates: { MemoryQoS: true } }, '1.36').memoryQos).toEqual({
    throttlingFactor: 0.9,
    isTiered: false,
  });
  expect(settingsFrom({}, '1.37').memoryQos).toEqual({ throttlingFactor: undefined, isTiered: false });
  expect(settingsFrom({}, '1.37').source).not.toHaveProperty('memoryThrottlingFactor');
});

test.each([
  [{ memoryThrottlingFactor: 0 }, 'must be greater than 0 and less than or equal to 1.0'],
  [{ memoryThrottlingFactor: 1.1 }, 'must be greater than 0 and less than or equal to 1.0'],
  [{ memoryReservationPolicy: 'Hard' }, 'must be "None" or "TieredReservation"'],
  [{ ...tiered, featureGates: { MemoryQoS: false } }, 'requires MemoryQoS feature gate to be enabled'],
])('%j is rejected', (fields, message) => {
  expect(() => settingsFrom(fields, '1.37')).toThrow(message);
});

test.each([
  ['between the request and the limit, in whole pages', sized('4096', '15000'), '8192'],
  ['below allocatable memory without a limit', sized('0'), '20480'],
  ['never if the request equals the limit', sized('5000', '5000'), 'max'],
  ['never if less than a page is between them', sized('4097', '8000'), 'max'],
])('a container is throttled %s', (_, container, high) => {
  const wholePages = (bytes: number): number => bytes - (bytes % 4096);
  const rules = { throttlingFactor: 0.5, isTiered: false, allocatableBytes: 40_960, wholePages };
  const pod = { spec: { containers: [container] } } as unknown as Pod;
  const amounts = containerAmounts(container.resources, undefined);
  expect(containerMemoryQos(pod, container, amounts, rules)).toEqual({ 'memory.high': high });
});

test('systemd gets the settings as unit properties, with cgroup v2 only', () => {
  const limits = { memoryMinBytes: 0, memoryLowBytes: 2, memoryHighBytes: 3 };
  expect(limitProperties(limits, 2).map((words) => words.join(' '))).toEqual([
    'MemoryMin t 0',
    'MemoryLow t 2',
    'MemoryHigh t 3',
  ]);
  expect(limitProperties(limits, 1)).toEqual([]);
});

describe('a running kubelet', () => {
  let rig: KubeletRig;
  beforeEach(() => {
    rig = new KubeletRig();
    rig.version = '1.37';
  });
  afterEach(() => rig.end());

  const filesOf = (name: string): unknown => {
    const [found] = rig.runtime.named(name);
    return (found?.resources ?? found?.config.linux.resources)?.unified;
  };
  const cgroupOf = (name: string, parent: string): Promise<object> =>
    rig.cgroups.read(`${parent}/pod${rig.pod(name)?.metadata.uid ?? ''}`);
  async function run(name: string, container: Container, spec: Partial<Pod['spec']> = {}): Promise<void> {
    rig.run(name, { containers: [{ ...container, name }], ...spec });
    await rig.until(`${name} is ready`, () => rig.isReady(name));
  }
  function resize(name: string, spec: Partial<Pod['spec']>): void {
    rig.server.change(pods, `default/${name}`, (pod) => ({
      ...pod,
      metadata: { ...pod.metadata, generation: 2 },
      spec: { ...pod.spec, ...spec },
    }));
  }

  test('protects requests by QoS class, follows resizes and deletions, and resets the protection', async () => {
    rig.settings = tiered;
    await rig.start();
    await run('db', sized('64Mi', '64Mi'));
    await run('web', sized('32Mi', '128Mi'));
    expect(filesOf('db')).toMatchObject({ 'memory.min': String(64 * mebibyte), 'memory.low': '0' });
    expect(filesOf('db')).not.toHaveProperty(['memory.high']);
    expect(await cgroupOf('db', '/kubepods')).toMatchObject({ memoryMinBytes: 64 * mebibyte });
    expect(await rig.cgroups.read('/kubepods')).toMatchObject({
      memoryMinBytes: 96 * mebibyte,
      memoryLowBytes: 32 * mebibyte,
    });

    resize('web', { containers: [{ ...sized('48Mi', '128Mi'), name: 'web' }] });
    await rig.until('the container is resized', () => rig.runtime.named('web')[0]?.resources !== undefined);
    expect(filesOf('web')).toMatchObject({ 'memory.min': '0', 'memory.low': String(48 * mebibyte) });
    expect(await cgroupOf('web', '/kubepods/burstable')).toMatchObject({ memoryLowBytes: 48 * mebibyte });
    expect(await rig.cgroups.read('/kubepods/burstable')).toMatchObject({ memoryLowBytes: 48 * mebibyte });

    await rig.delete('db');
    await rig.until('the pod is gone', () => rig.pod('db') === undefined);
    expect(await rig.cgroups.read('/kubepods')).toMatchObject({ memoryMinBytes: 48 * mebibyte });
    expect(await kubeletMetrics(rig.kubelet, async () => []).metrics()).toContain(
      `kubelet_memory_qos_node_memory_low_bytes ${48 * mebibyte}`,
    );

    await rig.stopKubelet();
    rig.settings = {};
    rig.startKubelet();
    await run('plain', sized('32Mi', '128Mi'));
    expect(filesOf('plain')).not.toHaveProperty(['memory.low']);
    expect(await rig.cgroups.read('/kubepods')).toMatchObject({ memoryMinBytes: 0, memoryLowBytes: 0 });
  });

  test('throttles a pod with a pod-level limit in its own cgroup', async () => {
    rig.settings = { memoryThrottlingFactor: 0.5 };
    await rig.start();
    const resources = (limit: string): object => ({
      resources: { requests: { memory: '32Mi' }, limits: { memory: limit } },
    });
    await run('web', sized('32Mi'), resources('96Mi'));
    expect(filesOf('web')).toMatchObject({ 'memory.high': 'max' });
    expect(await cgroupOf('web', '/kubepods/burstable')).toMatchObject({ memoryHighBytes: 64 * mebibyte });
    resize('web', resources('160Mi'));
    await rig.until('the pod is resized', () => rig.pod('web')?.status?.resources?.limits?.['memory'] === '160Mi');
    expect(await cgroupOf('web', '/kubepods/burstable')).toMatchObject({ memoryHighBytes: 96 * mebibyte });
  });
});
