import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { podCgroupName } from './cgroups/pod-cgroups.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';
import { noUsage } from './testing/memory-cgroups.ts';
import { KubeletUsage } from './kubelet-usage.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

test("node usage comes from the root cgroup, and pod usage from the pod's cgroup", async () => {
  const rig = new KubeletRig();
  await rig.start();
  rig.run('web');
  await rig.until('it is ready', () => rig.isReady('web'));
  const uid = rig.pod('web')?.metadata.uid ?? '';
  const ofPod = { cpuNs: 4e9, memoryBytes: 50, workingSetBytes: 40, rssBytes: 30, pageFaults: 9, majorPageFaults: 2 };
  rig.cgroups.used.set('/', { ...ofPod, cpuNs: 7e9, memoryBytes: 900, workingSetBytes: 800 });
  rig.cgroups.used.set(podCgroupName('BestEffort', uid), ofPod);
  const { node, pods, stats } = await new KubeletUsage(rig.kubelet, rig.clock, 60_000).now();
  const memory = { totalBytes: 2 ** 32, usageBytes: 900, workingSetBytes: 800, rssBytes: 30, majorPageFaults: 2 };
  expect(node).toMatchObject({ cpuNs: 7e9, memory });
  expect(pods).toEqual([expect.objectContaining({ ...ofPod, uid, namespace: 'default', name: 'web' })]);
  expect(stats).toHaveLength(1);
  await rig.end();
});

test('reads container usage from its cgroup, falling back to the runtime', async () => {
  const rig = new KubeletRig();
  await rig.start();
  rig.run('web');
  await rig.until('it is ready', () => rig.isReady('web'));
  const usage = new KubeletUsage(rig.kubelet, rig.clock, 60_000);
  const requested = jest.spyOn(rig.runtime, 'listContainerStats');
  const [fromRuntime] = (await usage.resources()).stats;
  expect(requested).toHaveBeenCalledTimes(1);
  const id = rig.runtime.named('web')[0]?.id ?? '';
  rig.cgroups.used.set(id, { ...noUsage, cpuNs: 3e9, memoryBytes: 50, workingSetBytes: 40 });
  const [fromCgroup] = (await usage.resources()).stats;
  expect(requested).toHaveBeenCalledTimes(1);
  expect(fromCgroup).toMatchObject({ containerId: id, cpuNs: 3e9, usageBytes: 50, workingSetBytes: 40 });
  for (const name of ['pod.namespace', 'pod.name', 'pod.uid', 'container.name'].map((word) => `io.kubernetes.${word}`))
    expect(fromCgroup?.labels[name]).toBe(fromRuntime?.labels[name]);
  await rig.end();
});

test('reports container log sizes and system container usage', async () => {
  const rig = new KubeletRig();
  await rig.start();
  rig.run('web');
  await rig.until('it is ready', () => rig.isReady('web'));
  const [container] = rig.runtime.named('web');
  const directory = path.join(rig.directory, 'logs', `default_web_${rig.pod('web')?.metadata.uid}`, 'web');
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, '0.log'), Buffer.alloc(50_000, 'x'));
  const used = { ...noUsage, cpuNs: 3, memoryBytes: 2, workingSetBytes: 1 };
  await rig.cgroups.ensure('/system/kubelet', {});
  rig.cgroups.used.set('/system/kubelet', used);
  rig.systemCgroups = { kubelet: '/system/kubelet', runtime: '/gone' };
  const { storage, system } = await new KubeletUsage(rig.kubelet, rig.clock, 60_000).forSummary();
  expect(system).toEqual([
    { name: 'kubelet', ...used, pressures: {} },
    expect.objectContaining({ name: 'pods', memoryLimitBytes: expect.any(Number) }),
  ]);
  expect(storage.logs.get(container?.id ?? '')?.bytes).toBeGreaterThanOrEqual(50_000);
  await rig.end();
});

test("reports a pod's limits, pressure and volume usage without full cgroup details", async () => {
  const rig = new KubeletRig();
  await rig.start();
  rig.run('web', {
    containers: [
      {
        name: 'web',
        image: 'web:1',
        resources: { limits: { memory: '8Mi' } },
        volumeMounts: [
          { name: 'cache', mountPath: '/cache' },
          { name: 'facts', mountPath: '/facts' },
        ],
      },
    ],
    volumes: [
      { name: 'cache', emptyDir: {} },
      { name: 'facts', downwardAPI: { items: [{ path: 'name', fieldRef: { fieldPath: 'metadata.name' } }] } },
    ],
  });
  await rig.until('it is ready', () => rig.isReady('web'));
  const uid = rig.pod('web')?.metadata.uid ?? '';
  const id = rig.runtime.named('web')[0]?.id ?? '';
  const cache = path.join(rig.directory, 'pods', uid, 'volumes', 'kubernetes.io~empty-dir', 'cache');
  writeFileSync(path.join(cache, 'page'), Buffer.alloc(50_000, 'x'));
  const waited = { total: 1, avg10: 0, avg60: 0, avg300: 0 };
  const [ofPod, ofContainer] = [{ io: { some: waited, full: waited } }, { cpu: { some: waited, full: waited } }];
  rig.cgroups.waited.set(podCgroupName('Burstable', uid), ofPod).set(id, ofContainer);
  rig.cgroups.running.set(podCgroupName('Burstable', uid), 3);
  const details = jest.spyOn(rig.cgroups, 'details');
  const found = await new KubeletUsage(rig.kubelet, rig.clock, 60_000).forSummary();
  expect(details).not.toHaveBeenCalled();
  expect([...found.pressures]).toEqual([
    [uid, ofPod],
    [id, ofContainer],
  ]);
  expect([...found.memoryLimits]).toEqual([
    [uid, 2 ** 23],
    [id, 2 ** 23],
  ]);
  expect([...found.processes]).toEqual([[uid, 3]]);
  expect(found.ownVolumes).toEqual([
    expect.objectContaining({ uid, volume: 'cache', isOnDisk: true, inodesUsed: 2 }),
    expect.objectContaining({ uid, volume: 'facts', isOnDisk: false }),
  ]);
  expect(found.ownVolumes[0]?.usedBytes).toBeGreaterThanOrEqual(50_000);
  await rig.end();
});
