import { podCgroupName } from '../cgroups/pod-cgroups.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { noUsage } from '../testing/memory-cgroups.ts';
import { parseNetDev } from '../host/network-counters.ts';
import { containerMetrics, probeMetrics } from './container-metrics.ts';
import { KubeletUsage } from '../kubelet-usage.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

test('exposes container, pod cgroup, node and probe metrics for a running pod', async () => {
  const rig = new KubeletRig();
  await rig.start();
  const readinessProbe = { exec: { command: ['true'] }, periodSeconds: 10 };
  rig.run('web', { containers: [{ name: 'app', image: 'busybox:1', readinessProbe }] });
  await rig.until('it is ready', () => rig.isReady('web'));
  await rig.advanceSeconds(20);
  const uid = rig.pod('web')?.metadata.uid ?? '';
  const cgroup = podCgroupName('BestEffort', uid);
  rig.cgroups.used.set(cgroup, { ...noUsage, cpuNs: 4e9, memoryBytes: 50, workingSetBytes: 40 });
  rig.runtime.memoryUsageBytes = 30;
  rig.runtime.pids.set('app', 77);
  rig.networks.set(77, parseNetDev(`\n\neth0: 500 4 0 0 0 0 0 0 600 5 0 0 0 0 0 0`));
  const containers = rig.kubelet.parts.cache.all().flatMap((state) => state.containers);
  const id = containers[0]?.id ?? '';
  const unmoved = { total: 0, avg10: 0, avg60: 0, avg300: 0 };
  const none = {
    userNs: 0,
    systemNs: 0,
    throttledNs: 0,
    cacheBytes: 0,
    rssBytes: 0,
    mappedFileBytes: 0,
    swapBytes: 0,
    pressures: {},
    devices: [],
  };
  rig.cgroups.detailed.set(cgroup, { ...none, periods: 0, throttledPeriods: 0 });
  rig.cgroups.detailed.set(id, {
    ...none,
    periods: 9,
    throttledPeriods: 3,
    cacheBytes: 12,
    oomKills: 2,
    devices: [{ device: 'vda', readBytes: 4096, writtenBytes: 512, reads: 1, writes: 2 }],
    pressures: { io: { some: { ...unmoved, total: 2_500_000 }, full: unmoved } },
  });
  const limits = { cpuShares: 512, cpuQuotaUs: 50_000, memoryBytes: 2 ** 20 };
  rig.cgroups.containers.set(id, { limits, processes: [77, 78, 79] });
  const usage = new KubeletUsage(rig.kubelet, rig.clock, 60_000);
  const hostInfo = { cpuMilli: 2000, memoryBytes: 100 };
  const text = containerMetrics(await usage.now(), {
    containers,
    hostInfo,
    details: await usage.details(),
    holdings: await usage.holdings(),
    sandboxes: await usage.sandboxes(),
  });
  const workingSets = text.split('\n').filter((line) => line.startsWith('container_memory_working_set_bytes'));
  const stamp = rig.clock.nowMs();
  expect(workingSets).toEqual([
    `container_memory_working_set_bytes{container="",image="",name="",namespace="",pod="",id="/"} 0 ${stamp}`,
    `container_memory_working_set_bytes{container="",image="",name="",namespace="default",pod="web",id="${cgroup}"} 40 ${stamp}`,
    `container_memory_working_set_bytes{container="app",image="busybox:1",name="${id}",namespace="default",pod="web",id="${cgroup}/${id}"} 30 ${stamp}`,
  ]);
  expect(text).toContain(`pod="web",id="${cgroup}",cpu="total"} 4 ${stamp}`);
  expect(text).toMatch(/^# HELP machine_cpu_cores \S.*\n# TYPE machine_cpu_cores gauge\nmachine_cpu_cores 2$/m);
  const throttled = text.split('\n').filter((line) => line.startsWith('container_cpu_cfs_throttled_periods_total'));
  expect(throttled).toEqual([expect.stringMatching(/container="app".*\} 3 /)]);
  const ofContainer = (name: string): string | undefined =>
    new RegExp(`^${name}\\{container="app".*?((,device="[^"]*")?\\} \\S+) ${stamp}$`, 'm').exec(text)?.[1];
  expect(
    Object.fromEntries(
      [
        'fs_reads_total',
        'fs_writes_total',
        'fs_reads_bytes_total',
        'fs_writes_bytes_total',
        'pressure_io_waiting_seconds_total',
        'pressure_io_stalled_seconds_total',
        'pressure_cpu_waiting_seconds_total',
        'processes',
        'last_seen',
        'oom_events_total',
        'file_descriptors',
        'sockets',
        'spec_cpu_shares',
        'spec_cpu_quota',
        'spec_cpu_period',
        'spec_memory_limit_bytes',
      ].map((name) => [name, ofContainer(`container_${name}`)]),
    ),
  ).toEqual({
    fs_reads_total: ',device="/dev/vda"} 1',
    fs_writes_total: ',device="/dev/vda"} 2',
    fs_reads_bytes_total: ',device="/dev/vda"} 4096',
    fs_writes_bytes_total: ',device="/dev/vda"} 512',
    pressure_io_waiting_seconds_total: '} 2.5',
    pressure_io_stalled_seconds_total: '} 0',
    // This kernel does not report it.
    pressure_cpu_waiting_seconds_total: undefined,
    processes: '} 3',
    oom_events_total: '} 2',
    last_seen: `} ${Math.floor(stamp / 1000)}`,
    file_descriptors: '} 30',
    sockets: '} 3',
    spec_cpu_shares: '} 512',
    spec_cpu_quota: '} 50000',
    spec_cpu_period: '} 100000',
    spec_memory_limit_bytes: '} 1048576',
  });
  expect(text).toMatch(/^container_memory_cache\{container="app".*\} 12 /m);
  const sandboxId = containers[0]?.sandboxId ?? '';
  expect(text.match(/^container_network_transmit_bytes_total.*/gm)).toEqual([
    `container_network_transmit_bytes_total{container="",image="registry.k8s.io/pause:3.10",name="${sandboxId}",namespace="default",pod="web",id="${cgroup}/${sandboxId}",interface="eth0"} 600 ${stamp}`,
  ]);
  const probes = await probeMetrics(rig.kubelet.parts.prober);
  expect(probes).toContain(
    'prober_probe_duration_seconds_count{container="app",namespace="default",pod="web",probe_type="Readiness"} 3\n',
  );
  expect(probes).toMatch(
    /^prober_probe_total\{container="app",namespace="default",pod="web",pod_uid="[^"]+",probe_type="Readiness",result="successful"\} 3$/m,
  );
  await rig.end();
});
