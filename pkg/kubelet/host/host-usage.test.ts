// What the kubelet reads from /proc and /sys, including the layouts that the host of the tests does not have.
import { SimulatedHost } from '../../base/testing/simulated-host/simulated-host.ts';

const host = new SimulatedHost();

function writeFiles(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) host.files.write(`${directory}/${name}`, text);
}

beforeEach(() => host.boot(0));

test('the supplies of a host', async () => {
  const { availableMemoryBytes, blockDeviceName, hostPressures, hugePages, processIds } = await import(
    './host-info.ts'
  );
  expect(availableMemoryBytes()).toBe(Infinity);
  writeFiles('/proc', {
    meminfo: 'MemTotal: 9 kB\nMemAvailable:   3 kB\n',
    loadavg: '0.1 0.2 0.3 2/40 77',
    'sys/kernel/pid_max': '1000',
    'pressure/io': 'some avg10=1.5 avg60=2 avg300=3 total=4\nfull avg10=5 avg60=6 avg300=7 total=8\n',
  });
  writeFiles('/pages', { 'hugepages-2048kB/nr_hugepages': '4', 'hugepages-1048576kB/nr_hugepages': '0' });
  host.files.symlink('../../devices/sda', '/sys/dev/block/8:0');
  expect(availableMemoryBytes()).toBe(3072);
  expect(processIds()).toEqual({ available: 960, capacity: 1000 });
  expect([...hugePages('/pages')]).toEqual([[2 ** 21, 2 ** 23]]);
  expect(['8:0', '8:1'].map(blockDeviceName)).toEqual(['/dev/sda', '8:1']);
  expect(hostPressures()).toEqual({
    io: { some: { avg10: 1.5, avg60: 2, avg300: 3, total: 4 }, full: { avg10: 5, avg60: 6, avg300: 7, total: 8 } },
  });
});

test.each([1, 2] as const)('cgroup v%i gives the same figures in other units', async (version) => {
  const { readDetails } = await import('../cgroups/cgroup-details.ts');
  const { readSwap } = await import('../cgroups/swap-usage.ts');
  writeFiles('/v1', {
    'cpu.stat': 'nr_periods 9\nnr_throttled 8\nthrottled_time 7000\n',
    'cpuacct.stat': 'user 2\nsystem 3\n',
    'memory.stat': 'total_cache 10\ntotal_rss 20\ntotal_mapped_file 30\ntotal_swap 40\n',
    'memory.oom_control': 'oom_kill 1\n',
    'blkio.throttle.io_service_bytes_recursive': '8:0 Read 50\n8:0 Write 60\nTotal 110\n',
    'blkio.throttle.io_serviced_recursive': '8:0 Read 5\n8:0 Write 6\nTotal 11\n',
  });
  writeFiles('/v2', {
    'cpu.stat': 'user_usec 20000\nsystem_usec 30000\nnr_periods 9\nnr_throttled 8\nthrottled_usec 7\n',
    'memory.stat': 'file 10\nanon 20\nfile_mapped 30\n',
    'memory.swap.current': '40\n',
    'memory.swap.max': 'max\n',
    'memory.events': 'oom_kill 1\n',
    'io.stat': '8:0 rbytes=50 wbytes=60 rios=5 wios=6\n',
  });
  const cgroup = `/v${version}`;
  expect(
    readDetails({ version, cpu: cgroup, cpuacct: cgroup, memory: cgroup, devices: cgroup, unified: undefined }),
  ).toEqual({
    userNs: 2e7,
    systemNs: 3e7,
    periods: 9,
    throttledPeriods: 8,
    throttledNs: 7000,
    cacheBytes: 10,
    rssBytes: 20,
    mappedFileBytes: 30,
    swapBytes: 40,
    oomKills: 1,
    pressures: {},
    devices: [{ device: '8:0', readBytes: 50, writtenBytes: 60, reads: 5, writes: 6 }],
  });
  expect(readSwap(version, cgroup)).toEqual({ usedBytes: 40 });
});

test('without cgroups, a new container is seen once the list of containers has expired', async () => {
  const { ProcessGroups, systemPaths } = await import('../cgroups/process-groups.ts');
  const startContainer = (pid: number): void => {
    writeFiles(`/tasks/c${pid}`, { 'init.pid': String(pid), 'config.json': '"io.kubernetes.cri.sandbox-uid": "a"' });
    writeFiles(`/proc/${pid}`, {
      stat: `${pid} (a) S 0 0 0 0 0 0 0 0 0 0 3 2 0 0`,
      status: 'RssAnon:\t4 kB\nRssShmem:\t1 kB\nVmSwap:\t2 kB\n',
    });
    host.files.symlink(`mnt:[${pid}]`, `/proc/${pid}/ns/mnt`);
  };
  let nowMs = 1000;
  const groups = new ProcessGroups({ monotonicMs: () => nowMs }, { ...systemPaths(), tasks: '/tasks' });
  startContainer(1);
  expect(await groups.processes('/kubepods/poda')).toEqual([1]);
  startContainer(2);
  expect(await groups.processes('/kubepods/poda')).toEqual([1]);
  nowMs += 500;
  expect(await groups.processes('/kubepods/poda')).toEqual([1, 2]);
  expect(await groups.container('/kubepods/poda', 'c3')).toBeUndefined();
  expect(await groups.swap('/kubepods/poda')).toEqual({ usedBytes: 4096 });
  expect(await groups.details('/kubepods/poda', 'c2')).toMatchObject({
    userNs: 3e7,
    systemNs: 2e7,
    rssBytes: 4096,
    mappedFileBytes: 1024,
  });
});
