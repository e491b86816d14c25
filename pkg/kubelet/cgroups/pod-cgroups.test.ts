import { VirtualClock } from '../../base/clock.ts';
import { stub } from '../../base/testing/stub.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { MemoryCgroups, noUsage } from '../testing/memory-cgroups.ts';
import { webPod } from '../testing/web-pod.ts';
import { PodCgroups } from './pod-cgroups.ts';

const podWith = (uid: string, resources: object): Pod => webPod({ containers: [{ name: 'app', resources }] }, { uid });

async function startCgroups(options: object = {}) {
  const tree = new MemoryCgroups();
  const defaults = {
    allocatable: { cpuMilli: 2000, memoryBytes: 1000 },
    limitMemory: true,
    pidsLimit: 50,
    swap: false,
    sendSignal: () => undefined,
  };
  const cgroups = new PodCgroups(tree, stub({ ...defaults, ...options }), new VirtualClock());
  await cgroups.start();
  return { tree, cgroups };
}

test.each([
  [true, 1000, { available: 700, capacity: 1000 }],
  [false, 0, undefined],
])('limits all pods together to the allocatable memory: %s', async (limitMemory, memoryBytes, supply) => {
  const { tree, cgroups } = await startCgroups({ limitMemory });
  tree.used.set('/kubepods', { ...noUsage, workingSetBytes: 300 });
  expect(await tree.read('/kubepods')).toMatchObject({ cpuShares: 2048, memoryBytes, noSwap: true });
  expect(await tree.children('/kubepods')).toEqual(['burstable', 'besteffort']);
  expect(await cgroups.memory()).toEqual(supply);
});

test("a node's CPU limit applies to all pods together, and no pod gets a higher one", async () => {
  const { tree, cgroups } = await startCgroups({ cpuQuota: true, cpuLimitMilliMax: 500 });
  expect(await tree.read('/kubepods')).toMatchObject({ cpuQuotaUs: 50_000 });
  expect(cgroups.limits(podWith('a', { limits: { cpu: '4' } })).cpuQuotaUs).toBe(50_000);
  expect(cgroups.limits(podWith('a', { limits: { cpu: '100m' } })).cpuQuotaUs).toBe(10_000);
});

test('the CPU share of the Burstable class follows the requests of its pods', async () => {
  const { tree, cgroups } = await startCgroups();
  await cgroups.ensure(podWith('a', { requests: { cpu: '500m' } }));
  await cgroups.ensure(podWith('b', { requests: { cpu: '250m' } }));
  expect(await tree.read('/kubepods/burstable/poda')).toMatchObject({ cpuShares: 512, pidsMax: 50 });
  jest.spyOn(tree, 'remove').mockResolvedValueOnce(false);
  expect(await cgroups.remove('a')).toBe(false);
  expect(await tree.read('/kubepods/burstable')).toMatchObject({ cpuShares: 768 });
  expect(await cgroups.remove('a')).toBe(true);
  expect(await tree.read('/kubepods/burstable')).toMatchObject({ cpuShares: 256 });
  expect(await cgroups.uids()).toEqual(['b']);
});

test("processes that remain in a pod's cgroup are killed, so that it can be removed", async () => {
  const sendSignal = jest.fn();
  const { tree, cgroups } = await startCgroups({ sendSignal });
  await cgroups.ensure(podWith('a', { requests: { cpu: '500m' } }));
  const isInUse = (name: string): boolean => name === '/kubepods/burstable/poda' && sendSignal.mock.calls.length === 0;
  jest.spyOn(tree, 'remove').mockImplementation(async (name) => !isInUse(name));
  jest.spyOn(tree, 'processes').mockResolvedValue([0, 42]);
  expect(await cgroups.remove('a')).toBe(false);
  expect(sendSignal.mock.calls).toEqual([[42, 9]]);
  expect(await cgroups.remove('a')).toBe(true);
});
