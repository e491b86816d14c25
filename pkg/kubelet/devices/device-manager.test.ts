import { existsSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { FixtureDevicePlugin } from '../testing/fixture-device-plugin.ts';
import { DeviceManager } from './device-manager.ts';
import { DeviceRegistration } from './device-registration.ts';

const clock = new SystemClock();
const resource = 'vendor.com/gpu';
let directory: string;
let manager: DeviceManager;
let active: Set<string> | undefined;
let changedPods: string[];
let lost: string[];
/** Containers that run, as POD/NAME. */
const runningNames = new Set<string>();
let stop: AbortController;
let running: Promise<void>;
const plugins: FixtureDevicePlugin[] = [];

async function startKubelet(): Promise<void> {
  manager = new DeviceManager({
    directory,
    clock,
    logger: silentLogger,
    activePods: () => active,
    onChange: () => undefined,
    onPodChange: (uid) => changedPods.push(uid),
    runs: (uid, name) => runningNames.has(`${uid}/${name}`),
    onLost: (uid, cause) => lost.push(`${uid}: ${cause.message}`),
  });
  await manager.load();
  stop = new AbortController();
  running = new DeviceRegistration(directory, manager.offers, { clock, logger: silentLogger }).run(stop.signal);
  await until('the kubelet serves', () => existsSync(path.join(directory, 'kubelet.sock')));
}
async function stopKubelet(): Promise<void> {
  stop.abort();
  await running;
  await manager.settled();
}

/** Starts a plugin; resolves when the kubelet knows its devices. */
async function plugin(
  devices: readonly string[],
  change: Partial<FixtureDevicePlugin> = {},
): Promise<FixtureDevicePlugin> {
  const made = Object.assign(new FixtureDevicePlugin(directory, resource, devices), change);
  plugins.push(made);
  await made.serve();
  await made.register();
  await until('its devices', () => manager.offers.healthy(resource)?.length === devices.length);
  return made;
}

const container = (name: string, count: number, more: Partial<Container> = {}): Container => ({
  name,
  image: 'i',
  ...(count === 0 ? {} : { resources: { limits: { [resource]: String(count) } } }),
  ...more,
});
const pod = (uid: string, containers: readonly Container[], initContainers: readonly Container[] = []): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { uid, name: uid, namespace: 'x' },
  spec: { containers, initContainers },
  status: {},
});

beforeEach(async () => {
  directory = temporaryDirectory('devices-');
  [active, changedPods, lost] = [undefined, [], []];
  runningNames.clear();
  await startKubelet();
});
afterEach(async () => {
  await stopKubelet();
  for (const made of plugins.splice(0)) made.stop();
});

test('healthy devices are allocatable; none is when the plugin is gone', async () => {
  const made = await plugin(['a', 'b', 'c']);
  expect(manager.offers.amounts()).toEqual({ capacity: { [resource]: '3' }, allocatable: { [resource]: '3' } });
  made.report({ a: true, b: false, c: true });
  await until('the health of b', () => manager.offers.amounts().allocatable[resource] === '2');
  expect(manager.offers.amounts().capacity).toEqual({ [resource]: '3' });
  made.stop();
  await until('its end', () => manager.offers.amounts().allocatable[resource] === '0');
});

test("a container gets the plugin's allocation after PreStartContainer", async () => {
  const made = await plugin(['a', 'b'], {
    options: { pre_start_required: true, get_preferred_allocation_available: true },
    preferred: ['b'],
    answer: (ids) => ({
      envs: { GPU: ids.join() },
      mounts: [{ container_path: '/lib/gpu', host_path: '/opt/gpu', read_only: true }],
      devices: [{ container_path: '/dev/gpu0', host_path: '/dev/gpu1', permissions: 'rw' }],
      annotations: { 'vendor.com/gpu': ids.join() },
      cdi_devices: [{ name: 'vendor.com/gpu=1' }],
    }),
  });
  const user = pod('u', [container('main', 1)]);
  await manager.allocate(user);
  const given = await manager.forContainer(user, container('main', 1));
  expect(made.allocated).toEqual([['b']]);
  expect(made.preStarted).toEqual([['b']]);
  expect(given).toEqual({
    environment: new Map([['GPU', 'b']]),
    mounts: [{ container_path: '/lib/gpu', host_path: '/opt/gpu', readonly: true }],
    devices: [{ container_path: '/dev/gpu0', host_path: '/dev/gpu1', permissions: 'rw' }],
    annotations: new Map([['vendor.com/gpu', 'b']]),
    cdiDevices: new Set(['vendor.com/gpu=1']),
  });
  expect((await manager.forContainer(user, container('other', 0))).devices).toEqual([]);
});

test('never allocates a device twice, even to concurrent pods, and frees those of terminated pods', async () => {
  await plugin(['a', 'b', 'c']);
  const wish = (uid: string): Promise<void> => manager.allocate(pod(uid, [container('main', 2)]));
  const results = await Promise.allSettled([wish('first'), wish('second')]);
  expect(results).toMatchObject([
    { status: 'fulfilled' },
    {
      reason: new Error(`requested number of devices unavailable for ${resource}. Requested: 2, Available: 1`),
    },
  ]);
  active = new Set(['third']);
  await wish('third');
  expect(manager.grants('first', 'main')).toEqual([]);
});

test('a container reuses the devices of a completed init container, but not of a sidecar', async () => {
  await plugin(['a', 'b', 'c']);
  await manager.allocate(
    pod(
      'u',
      [container('main', 1), container('other', 1)],
      [container('sidecar', 1, { restartPolicy: 'Always' }), container('once', 1)],
    ),
  );
  const ids = (name: string): readonly string[] => manager.grants('u', name).flatMap((grant) => grant.ids);
  expect(ids('main')).toEqual(ids('once'));
  expect(new Set([...ids('sidecar'), ...ids('main'), ...ids('other')]).size).toBe(3);
});

test('devices stay with their container when the kubelet restarts; it starts only after the plugin is back', async () => {
  await plugin(['a', 'b']);
  const user = pod('u', [container('main', 1)]);
  await manager.allocate(user);
  const before = manager.grants('u', 'main');
  await stopKubelet();
  for (const old of plugins.splice(0)) old.stop();
  await startKubelet();
  expect(manager.grants('u', 'main')).toEqual(before);
  expect(manager.offers.amounts().allocatable).toEqual({ [resource]: '0' });
  await expect(manager.forContainer(user, container('main', 1))).rejects.toThrow('has not yet reported devices');
  await plugin(['a', 'b']);
  expect(changedPods).toContain('u');
  expect((await manager.forContainer(user, container('main', 1))).environment.get('DEVICES')).toBe(before[0]?.ids[0]);
});

test('fails a pod whose devices are gone after a reboot, but leaves a running pod alone', async () => {
  await plugin(['a', 'b']);
  const [stopped, kept] = [pod('stopped', [container('main', 1)]), pod('kept', [container('main', 1)])];
  await manager.allocate(stopped);
  await manager.allocate(kept);
  await stopKubelet();
  for (const old of plugins.splice(0)) old.stop();
  await startKubelet();
  runningNames.add('kept/main');
  await plugin(['c']);
  runningNames.clear();
  const why = `previously allocated devices are no longer healthy; cannot allocate unhealthy devices ${resource}`;
  await expect(manager.forContainer(stopped, container('main', 1))).rejects.toThrow(why);
  await expect(manager.forContainer(kept, container('main', 1))).resolves.toBeDefined();
  expect(lost).toEqual([`stopped: ${why}`]);
});

test('pod status reports device health', async () => {
  const made = await plugin(['a']);
  await manager.allocate(pod('u', [container('main', 1)]));
  made.report({ a: false });
  await until('the pod is told', () => changedPods.includes('u'));
  expect(manager.status('u', 'main')).toEqual([
    { name: resource, resources: [{ resourceID: 'a', health: 'Unhealthy' }] },
  ]);
});

test.each([
  ['v1', resource, 'requested API version "v1" is not supported by kubelet'],
  ['v1beta1', 'cpu', 'the ResourceName "cpu" is invalid'],
  ['v1beta1', 'kubernetes.io/gpu', 'the ResourceName "kubernetes.io/gpu" is invalid'],
  ['v1beta1', 'vendor.com/silent', 'failed to get device plugin options'],
])('rejects a plugin for %s %s', async (version, name, message) => {
  const other = new FixtureDevicePlugin(directory, name, []);
  await expect(other.register(version)).rejects.toThrow(message);
});

test('prefers devices on the requested NUMA nodes, and lets the plugin choose among them', async () => {
  const made = await plugin(['a', 'b', 'c', 'd'], {
    numaNodes: { a: 0, b: 1, c: 1 },
    options: { get_preferred_allocation_available: true },
    preferred: ['a', 'c'],
  });
  await manager.allocate(pod('u', [container('main', 1)]), () => [1]);
  expect(manager.demands(pod('v', [container('main', 2)]))).toEqual([
    { count: 2, all: [[0], [1], [1], []], free: [[0], [1], []], reusable: [] },
  ]);
  await manager.allocate(pod('v', [container('main', 2)]), () => [1]);
  expect(made.allocated).toEqual([['c'], ['b', 'a']]);
});
