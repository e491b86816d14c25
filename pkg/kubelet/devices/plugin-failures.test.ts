import { readFileSync, writeFileSync } from 'node:fs';
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Container } from '../../generated/types/core-v1.ts';
import { webPod } from '../testing/web-pod.ts';
import { DeviceManager } from './device-manager.ts';
import type { DevicePlugin } from './device-plugin.ts';

const resource = 'vendor.test/gpu';
const containerWith = (count: number): Container => ({
  name: 'app',
  resources: { limits: { [resource]: String(count) } },
});
const pod = webPod({ containers: [containerWith(1)] });
let manager: DeviceManager;

function connectPlugin(options: object = {}) {
  const deps = {
    ...new VirtualDependencies(),
    directory: temporaryDirectory('devices-'),
    activePods: () => undefined,
    onChange: jest.fn(),
    onPodChange: jest.fn(),
    runs: () => false,
    onLost: jest.fn(),
  };
  const allocate = jest.fn(async (ids: string[]) => ({ envs: { GPU: ids.join() } }));
  const fail = () => Promise.reject(new Error('broken'));
  const plugin = stub<DevicePlugin>({ allocate, preferred: fail, preStart: fail, close: () => undefined });
  const report = (...healthy: string[]): void => {
    const devices = ['a', 'b'].map((ID) => ({ ID, health: healthy.includes(ID) ? 'Healthy' : 'Unhealthy' }));
    manager.offers.report(resource, plugin, devices);
  };
  manager = new DeviceManager(deps);
  manager.offers.connect(resource, plugin, options);
  report('a', 'b');
  return { ...deps, plugin, allocate, report };
}

afterEach(() => manager.settled());

test('a container without a grant gets one when it starts, and keeps it', async () => {
  const { allocate, directory } = connectPlugin();
  await manager.forContainer(pod, containerWith(1));
  expect(readFileSync(`${directory}/kubelet_internal_checkpoint`, 'utf8')).toContain('"PodUID":"u"');
  await manager.allocate(pod);
  expect(allocate.mock.calls).toEqual([[['a']]]);
});

test.each([
  ['from 1 to 2', 2, ['a', 'b']],
  ['previously allocated devices are no longer healthy', 1, ['b']],
  ['no healthy devices present', 1, []],
])('a pod is not admitted again: %s', async (message, count, healthy) => {
  const { report } = connectPlugin();
  await manager.allocate(pod);
  report(...healthy);
  await expect(manager.allocate(webPod({ containers: [containerWith(count)] }))).rejects.toThrow(message);
  expect(manager.grants('u', 'app')).toEqual([]);
});

test.each([
  ['GetPreferredAllocation', { get_preferred_allocation_available: true }],
  ['PreStartContainer', { pre_start_required: true }],
])('a failure of %s keeps the container from starting', async (method, options) => {
  connectPlugin(options);
  await expect(manager.forContainer(pod, containerWith(1))).rejects.toThrow(`${method} rpc failed with err: broken`);
});

test('the devices of a disconnected plugin leave the capacity after five minutes', () => {
  const { clock, plugin, report, onChange } = connectPlugin();
  manager.offers.disconnect(resource, plugin);
  report('a');
  expect(manager.offers.amounts()).toEqual({ capacity: { [resource]: '2' }, allocatable: { [resource]: '0' } });
  onChange.mockClear();
  clock.advance(300_000);
  expect(manager.offers.amounts().capacity).toEqual({ [resource]: '0' });
  expect(manager.manages(resource)).toBe(false);
  expect(onChange).toHaveBeenCalledTimes(1);
});

test('a plugin that returns in time is not forgotten', () => {
  const { clock, plugin } = connectPlugin();
  manager.offers.disconnect(resource, plugin);
  manager.offers.connect(resource, plugin, {});
  clock.advance(300_000);
  expect(manager.manages(resource)).toBe(true);
});

test('a damaged checkpoint does not keep the kubelet from starting', async () => {
  const { directory, logged } = connectPlugin();
  await manager.settled();
  writeFileSync(`${directory}/kubelet_internal_checkpoint`, '{');
  await manager.load();
  expect(logged).toEqual(['failed to read the device checkpoint']);
});
