import { existsSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { until } from '../../base/testing/until.ts';
import { nodes } from '../../client/resources.ts';
import type { AllocatableResourcesResponse, ListPodResourcesResponse } from '../../generated/grpc/kubelet.ts';
import type { Container } from '../../generated/types/core-v1.ts';
import { PluginChannel } from '../plugins/plugin-channel.ts';
import { FixtureDevicePlugin } from '../testing/fixture-device-plugin.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { cpus } from '../testing/cpus.ts';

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

/** Two NUMA nodes with four CPUs each. The only device is on the second node. */
async function start(settings: JsonObject): Promise<void> {
  rig = new KubeletRig();
  rig.cpuMilli = 8000;
  rig.cpus = cpus({ nodes: 2, cores: 4 });
  rig.settings = { cpuManagerPolicy: 'static', reservedSystemCPUs: '0', ...settings };
  await rig.start();
  const directory = path.join(rig.directory, 'device-plugins');
  await eventually('the kubelet serves', () => existsSync(path.join(directory, 'kubelet.sock')));
  plugin = new FixtureDevicePlugin(directory, resource, ['a']);
  plugin.numaNodes = { a: 1 };
  await plugin.serve();
  await plugin.register();
  await eventually('the device', () => rig.server.get(nodes, 'w1')?.status.allocatable?.[resource] === '1');
}
afterEach(async () => {
  plugin.stop();
  await rig.end();
});

const container = (name: string, cpu: string, devices = '0'): Container => {
  const amounts = { cpu, memory: '64Mi', [resource]: devices };
  return { name, image: 'busybox:1', resources: { limits: amounts, requests: amounts } };
};
const cpusOf = (name: string): unknown => rig.runtime.named(name)[0]?.config.linux.resources.cpuset_cpus;

test.each([
  ['container', '1', '4-5'],
  ['pod', '6', '4-5'],
])('scope %s: CPUs come from the NUMA node of the device', async (scope, first, second) => {
  await start({ topologyManagerPolicy: 'single-numa-node', topologyManagerScope: scope });
  rig.run('user', { containers: [container('gpu', '2', '1'), container('other', '1')] });
  await eventually('it runs', () => rig.isReady('user'));
  expect([cpusOf('other'), cpusOf('gpu')]).toEqual([first, second]);
});

test('a pod that cannot be aligned fails and holds no resources', async () => {
  await start({ topologyManagerPolicy: 'restricted' });
  rig.run('first', { containers: [container('first', '2')] });
  await eventually('it runs', () => rig.isReady('first'));
  rig.run('second', { containers: [container('second', '2')] });
  await eventually('it runs', () => rig.isReady('second'));
  rig.run('third', { containers: [container('third', '3', '1')] });
  await eventually('it fails', () => rig.pod('third')?.status?.phase === 'Failed');
  expect(rig.pod('third')?.status).toMatchObject({
    reason: 'TopologyAffinityError',
    message: expect.stringContaining('Resources cannot be allocated with Topology locality') as string,
  });
  rig.run('fourth', { containers: [container('fourth', '2', '1')] });
  await eventually('it runs', () => rig.isReady('fourth'));
  expect([cpusOf('first'), cpusOf('second'), cpusOf('fourth')]).toEqual(['1-2', '4-5', '6-7']);
});

test('the pod resources API reports assigned and allocatable CPUs and memory', async () => {
  await start({
    memoryManagerPolicy: 'Static',
    systemReserved: { memory: '924Mi' },
    evictionHard: { 'memory.available': '100Mi' },
    reservedMemory: [{ numaNode: 0, limits: { memory: '1Gi' } }],
  });
  rig.run('user', { containers: [container('user', '2')] });
  await eventually('it runs', () => rig.isReady('user'));
  const socket = path.join(rig.directory, 'pod-resources', 'kubelet.sock');
  const channel = new PluginChannel(socket, { package: 'v1', name: 'PodResourcesLister' }, system);
  try {
    const list = await channel.call<ListPodResourcesResponse>('List', {}, 10_000);
    const own = list.pod_resources?.[0]?.containers?.[0];
    expect([own?.cpu_ids?.map(Number), own?.memory?.map(({ size }) => Number(size))]).toEqual([[1, 2], [2 ** 26]]);
    const all = await channel.call<AllocatableResourcesResponse>('GetAllocatableResources', {}, 10_000);
    expect(all.cpu_ids?.map(Number)).toEqual([1, 2, 3, 4, 5, 6, 7]);
    expect(all.memory?.map(({ size }) => Number(size))).toEqual([2 ** 30, 2 ** 31]);
  } finally {
    channel.close();
  }
});
