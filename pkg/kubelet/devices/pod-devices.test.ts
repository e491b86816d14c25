import { existsSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { until } from '../../base/testing/until.ts';
import { nodes } from '../../client/resources.ts';
import type { ListPodResourcesResponse } from '../../generated/grpc/kubelet.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { PluginChannel } from '../plugins/plugin-channel.ts';
import { FixtureDevicePlugin } from '../testing/fixture-device-plugin.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

const resource = 'vendor.com/gpu';
const system = new SystemClock();
let rig: KubeletRig;
let plugin: FixtureDevicePlugin;

/** Sockets need real time, the kubelet's timers virtual time. */
const eventually = (what: string, condition: () => boolean): Promise<boolean> =>
  until(what, async () => {
    await rig.advanceSeconds(0.1);
    return condition();
  });
const allocatable = (): unknown => rig.server.get(nodes, 'w1')?.status.allocatable?.[resource];

async function startPlugin(): Promise<void> {
  const directory = path.join(rig.directory, 'device-plugins');
  await eventually('the kubelet serves', () => existsSync(path.join(directory, 'kubelet.sock')));
  plugin = new FixtureDevicePlugin(directory, resource, ['a', 'b']);
  plugin.answer = (ids) => ({
    envs: { GPU: ids.join(), HOME: '/gpu' },
    mounts: [{ container_path: '/lib/gpu', host_path: '/opt/gpu', read_only: true }],
    cdi_devices: [{ name: 'vendor.com/gpu=1' }],
  });
  await plugin.serve();
  await plugin.register();
  await eventually('the node has the devices', () => allocatable() === '2');
}

const requesting = (name: string, count: number): Partial<Pod['spec']> => ({
  containers: [
    {
      name,
      image: 'busybox:1',
      env: [{ name: 'HOME', value: '/' }],
      resources: { limits: { [resource]: `${count}` }, requests: { [resource]: `${count}` } },
    },
  ],
});

beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
  await startPlugin();
});
afterEach(async () => {
  plugin.stop();
  await rig.end();
});

test('a pod gets devices from the plugin, and its status reports their health', async () => {
  rig.run('user', requesting('user', 1));
  await eventually('it runs', () => rig.isReady('user'));
  const [made] = rig.runtime.named('user');
  expect(made?.config).toMatchObject({
    envs: expect.arrayContaining([
      { key: 'GPU', value: 'a' },
      { key: 'HOME', value: '/' },
    ]) as unknown,
    mounts: expect.arrayContaining([{ container_path: '/lib/gpu', host_path: '/opt/gpu', readonly: true }]) as unknown,
    CDI_devices: [{ name: 'vendor.com/gpu=1' }],
  });
  const health = (): unknown => rig.pod('user')?.status?.containerStatuses?.[0]?.allocatedResourcesStatus;
  expect(health()).toEqual([{ name: resource, resources: [{ resourceID: 'a', health: 'Healthy' }] }]);
  plugin.report({ a: false, b: true });
  await eventually('the new health', () => JSON.stringify(health()).includes('Unhealthy'));
  await eventually('one device is left', () => allocatable() === '1');
});

test('rejects a pod that requests too many devices, and frees those of a deleted pod', async () => {
  rig.run('first', requesting('first', 1));
  await eventually('the first runs', () => rig.isReady('first'));
  rig.run('greedy', requesting('greedy', 2));
  await eventually('it is refused', () => rig.pod('greedy')?.status?.phase === 'Failed');
  expect(rig.pod('greedy')?.status).toMatchObject({
    reason: 'UnexpectedAdmissionError',
    message: `Pod was rejected: Allocate failed due to requested number of devices unavailable for ${resource}. Requested: 2, Available: 1, which is unexpected`,
  });
  await rig.delete('first');
  await eventually('the first is gone', () => rig.pod('first') === undefined);
  rig.run('later', requesting('later', 2));
  await eventually('both devices are used', () => rig.isReady('later'));
});

test('a pod fails, and can be replaced, if its device is gone after a reboot', async () => {
  rig.run('user', requesting('user', 1));
  await eventually('it runs', () => rig.isReady('user'));
  await rig.stopKubelet();
  plugin.stop();
  rig.runtime.loseSandboxes();
  rig.startKubelet();
  plugin = new FixtureDevicePlugin(path.join(rig.directory, 'device-plugins'), resource, ['b']);
  await eventually('the kubelet serves', () => existsSync(path.join(rig.directory, 'device-plugins', 'kubelet.sock')));
  await plugin.serve();
  await plugin.register();
  await eventually('it has failed', () => rig.pod('user')?.status?.phase === 'Failed');
  expect(rig.pod('user')?.status).toMatchObject({
    reason: 'UnexpectedAdmissionError',
    message: `Allocate failed due to previously allocated devices are no longer healthy; cannot allocate unhealthy devices ${resource}, which is unexpected`,
  });
});

test('a container does not start without its CDI devices on a runtime that would ignore them', async () => {
  rig.runtime.looksUpCdi = async () => Promise.resolve(false);
  rig.run('user', requesting('user', 1));
  await eventually('the reason', () =>
    rig.events.some((event) => event.includes('unresolvable CDI devices vendor.com/gpu=1')),
  );
  expect(rig.runtime.named('user')).toEqual([]);
});

test('the pod resources API reports which pod has which devices', async () => {
  rig.run('user', requesting('user', 2));
  await eventually('it runs', () => rig.isReady('user'));
  const channel = new PluginChannel(
    path.join(rig.directory, 'pod-resources', 'kubelet.sock'),
    { package: 'v1', name: 'PodResourcesLister' },
    system,
  );
  try {
    const list = await channel.call<ListPodResourcesResponse>('List', {}, 10_000);
    expect(list.pod_resources).toMatchObject([
      {
        name: 'user',
        namespace: 'default',
        containers: [{ name: 'user', devices: [{ resource_name: resource, device_ids: ['a', 'b'] }] }],
      },
    ]);
    expect(await channel.call('GetAllocatableResources', {}, 10_000)).toMatchObject({
      devices: [{ resource_name: resource, device_ids: ['a', 'b'] }],
    });
    const one = { pod_name: 'user', pod_namespace: 'default' };
    expect(await channel.call('Get', one, 10_000)).toMatchObject({ pod_resources: { name: 'user' } });
    await expect(channel.call('Get', { ...one, pod_name: 'x' }, 10_000)).rejects.toThrow(
      'pod x in namespace default not found',
    );
  } finally {
    channel.close();
  }
});
