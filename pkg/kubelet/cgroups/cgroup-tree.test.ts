import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { CgroupTree, parseCgroupMounts, cpuWeight, pageBytesIn, sharesOfWeight } from './cgroup-tree.ts';
import { PodCgroups } from './pod-cgroups.ts';

let root: string;
beforeEach(() => {
  root = temporaryDirectory('cgroups-');
});

/** Plain directories stand in for the kernel's hierarchies, so written values can be read back. */
function tree(...mounts: readonly (readonly [directory: string, type: string, options: string])[]): CgroupTree {
  for (const [directory] of mounts) mkdirSync(path.join(root, directory), { recursive: true });
  const mountinfo = mounts
    .map(
      ([directory, type, options], index) =>
        `${index} 1 0:${index} / ${path.join(root, directory)} rw - ${type} ${type} ${options}`,
    )
    .join('\n');
  return new CgroupTree({ logger: silentLogger, mountinfo, meminfoFile: path.join(root, 'meminfo') });
}

test('a cgroup is removed from all hierarchies, including a cgroup2 tree besides v1 controllers', async () => {
  const v1 = tree(['cpu', 'cgroup', 'rw,cpu'], ['memory', 'cgroup', 'rw,memory'], ['unified', 'cgroup2', 'rw']);
  mkdirSync(path.join(root, 'cpu/pods/one'), { recursive: true });
  mkdirSync(path.join(root, 'unified/pods/one/container'), { recursive: true });
  mkdirSync(path.join(root, 'unified/pods/left'), { recursive: true });
  expect(v1.version).toBe(1);
  expect([...(await v1.children('pods'))].sort()).toEqual(['left', 'one']);
  expect(await v1.remove('pods/one')).toBe(true);
  expect(['cpu', 'unified'].map((directory) => existsSync(path.join(root, directory, 'pods/one')))).toEqual([
    false,
    false,
  ]);
});

test('limits can be read back, and rejected limits throw', async () => {
  const v1 = tree(['cpu', 'cgroup', 'rw,cpu,cpuacct'], ['memory', 'cgroup', 'rw,memory']);
  for (const directory of ['cpu/p', 'memory/p']) mkdirSync(path.join(root, directory));
  expect([v1.exists('p'), v1.exists('q')]).toEqual([true, false]);
  const limits = { cpuShares: 102, cpuQuotaUs: 0, memoryBytes: 2 ** 20 };
  await v1.set('p', limits);
  expect(await v1.read('p')).toEqual(limits);
  expect(readFileSync(path.join(root, 'cpu/p/cpu.cfs_quota_us'), 'utf8')).toBe('-1');
  writeFileSync(path.join(root, 'memory/p/memory.limit_in_bytes'), '9223372036854771712\n');
  expect(await v1.read('p')).toMatchObject({ memoryBytes: 0 });
  await expect(v1.set('gone', limits)).rejects.toThrow('ENOENT');
});

test('with v2, weights are coarser than shares: `kept` returns the value that is read back', async () => {
  const v2 = tree(['all', 'cgroup2', 'rw']);
  mkdirSync(path.join(root, 'all/p'));
  const kept = v2.kept({ cpuShares: 1024, cpuQuotaUs: 20_000, memoryBytes: 2 ** 20 + 5 });
  await v2.set('p', { ...kept, cpuPeriodUs: 100_000 });
  expect(await v2.read('p')).toEqual(kept);
  expect(kept.memoryBytes).toBe(2 ** 20);
  expect(readFileSync(path.join(root, 'all/p/cpu.max'), 'utf8')).toBe('20000 100000');
  for (const weight of [1, 2, 40, 9999, 10_000]) expect(cpuWeight(sharesOfWeight(weight))).toBe(weight);
});

test.each([
  ['cgroup', 'memory.swappiness'],
  ['cgroup2', 'memory.swap.max'],
])('pods use no swap: %s', async (type, file) => {
  const cgroups = tree(['memory', type, 'rw,memory']);
  mkdirSync(path.join(root, 'memory/kubepods'));
  // With cgroup v2, the kernel creates these files.
  for (const directory of ['memory', 'memory/kubepods'])
    writeFileSync(path.join(root, directory, 'cgroup.controllers'), 'memory\n');
  const options = {
    allocatable: { cpuMilli: 1000, memoryBytes: 0 },
    limitMemory: true,
    cpuQuota: true,
    pidsLimit: -1,
    swap: false,
    sendSignal: () => undefined,
  };
  await new PodCgroups(cgroups, options, new VirtualClock()).start();
  expect(readFileSync(path.join(root, 'memory/kubepods', file), 'utf8')).toBe('0');
});

test("the cgroups below a mount of the host's root are not the node's", () => {
  const mountinfo = ['/sys/fs/cgroup', '/host/sys/fs/cgroup'].map((point) => `1 2 0:3 / ${point} rw - cgroup2 none rw`);
  expect(parseCgroupMounts(mountinfo.join('\n')).map((mount) => mount.path)).toEqual(['/sys/fs/cgroup']);
});

test('without the cpu controller, only memory is limited, and a resize finds nothing left to do', async () => {
  mkdirSync(path.join(root, 'all/p'), { recursive: true });
  writeFileSync(path.join(root, 'all/cgroup.controllers'), 'memory pids\n');
  const v2 = tree(['all', 'cgroup2', 'rw']);
  const limits = { cpuShares: 1024, cpuQuotaUs: 20_000, memoryBytes: 2 ** 20 };
  await v2.set('p', limits);
  expect(readdirSync(path.join(root, 'all/p'))).toEqual(['memory.max']);
  expect(await v2.read('p')).toEqual(v2.kept(limits));
});

test('writes the files of Memory QoS', async () => {
  const cgroups = tree(['memory', 'cgroup2', 'rw']);
  mkdirSync(path.join(root, 'memory/kubepods'));
  await cgroups.set('/kubepods', { memoryMinBytes: 0, memoryLowBytes: 4096, memoryHighBytes: 0 });
  const read = (name: string): string => readFileSync(path.join(root, `memory/kubepods/memory.${name}`), 'utf8');
  expect(['min', 'low', 'high'].map(read)).toEqual(['0', '4096', 'max']);
});

test('re-enables swap that a previous kubelet disabled', async () => {
  const cgroups = tree(['memory', 'cgroup2', 'rw']);
  mkdirSync(path.join(root, 'memory/kubepods'));
  const file = path.join(root, 'memory/kubepods/memory.swap.max');
  expect(cgroups.limitsSwap('/kubepods')).toBe(false);
  writeFileSync(file, '0\n');
  expect(cgroups.limitsSwap('/kubepods')).toBe(true);
  await cgroups.set('/kubepods', { noSwap: false });
  expect(readFileSync(file, 'utf8')).toBe('max');
});

test('reads node, pod and container swap with v1 and v2', async () => {
  const files = (contents: Readonly<Record<string, string>>): void => {
    for (const [name, text] of Object.entries(contents)) {
      mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
      writeFileSync(path.join(root, name), text);
    }
  };
  const v2 = tree(['all', 'cgroup2', 'rw']);
  files({
    meminfo: 'MemTotal:       100 kB\nSwapTotal:       50 kB\nSwapFree:         40 kB\n',
    'all/pod/memory.swap.current': '8192\n',
    'all/pod/memory.swap.max': 'max\n',
    'all/pod/cri-c1.scope/memory.swap.current': '4096\n',
    'all/pod/cri-c1.scope/memory.swap.max': '12288\n',
    'all/uncounted/memory.current': '1\n',
  });
  expect(await v2.swap('/')).toEqual({ usedBytes: 10_240, limitBytes: 51_200 });
  expect(await v2.swap('/pod')).toEqual({ usedBytes: 8192 });
  expect(await v2.swap('/pod', 'c1')).toEqual({ usedBytes: 4096, limitBytes: 12_288 });
  expect(await v2.swap('/uncounted')).toEqual({ usedBytes: 0, limitBytes: 0 });
  await expect(v2.swap('/gone')).rejects.toThrow('ENOENT');
  const v1 = tree(['memory', 'cgroup', 'rw,memory']);
  files({ 'memory/pod/memory.stat': 'swap 1\ntotal_swap 4096\n' });
  expect(await v1.swap('/pod')).toEqual({ usedBytes: 4096 });
});

test('reads container CPU and memory details with v1, v2 and systemd', async () => {
  const none = { total: 0, avg10: 0, avg60: 0, avg300: 0 };
  const pressure = 'some avg10=1.25 avg60=0.00 avg300=0.00 total=700\n';
  const files = (contents: Readonly<Record<string, string>>): void => {
    for (const [name, text] of Object.entries(contents)) {
      mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
      writeFileSync(path.join(root, name), text);
    }
  };
  const expected = {
    userNs: 3e7,
    systemNs: 2e7,
    periods: 10,
    throttledPeriods: 4,
    throttledNs: 5000,
    cacheBytes: 6,
    rssBytes: 7,
    mappedFileBytes: 8,
    swapBytes: 9,
    oomKills: 3,
    pressures: { io: { some: { total: 700, avg10: 1.25, avg60: 0, avg300: 0 }, full: none } },
    devices: [{ device: '254:0', readBytes: 4096, writtenBytes: 512, reads: 1, writes: 2 }],
  };
  const v1 = tree(
    ['cpu', 'cgroup', 'rw,cpu,cpuacct'],
    ['memory', 'cgroup', 'rw,memory'],
    ['io', 'cgroup', 'rw,blkio'],
    ['u', 'cgroup2', 'rw'],
  );
  files({
    'u/pod/c1/io.pressure': pressure,
    'io/pod/c1/blkio.throttle.io_service_bytes_recursive':
      '254:0 Read 4096\n254:0 Write 512\n254:0 Total 4608\nTotal 4608\n',
    'io/pod/c1/blkio.throttle.io_serviced_recursive': '254:0 Read 1\n254:0 Write 2\nTotal 3\n',
    'cpu/pod/c1/cpu.shares': '512\n',
    'cpu/pod/c1/cpu.cfs_quota_us': '-1\n',
    'memory/pod/c1/memory.limit_in_bytes': '8192\n',
    'memory/pod/c1/memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 3\n',
    'memory/pod/c1/cgroup.procs': '5\n',
    'memory/pod/c1/child/cgroup.procs': '6\n',
    'cpu/pod/c1/cpuacct.stat': 'user 3\nsystem 2\n',
    'cpu/pod/c1/cpu.stat': 'nr_periods 10\nnr_throttled 4\nthrottled_time 5000\n',
    'memory/pod/c1/memory.stat': 'cache 1\ntotal_cache 6\ntotal_rss 7\ntotal_mapped_file 8\ntotal_swap 9\n',
  });
  expect(await v1.details('/pod', 'c1')).toEqual(expected);
  expect(await v1.pressures('/pod', 'c1')).toEqual(expected.pressures);
  expect(await v1.processCount('/pod')).toBe(2);
  const limits = { cpuShares: 512, cpuQuotaUs: 0, memoryBytes: 8192 };
  expect(await v1.container('/pod', 'c1')).toEqual({ limits, processes: [6, 5] });
  const v2 = tree(['both', 'cgroup2', 'rw']);
  files({
    'both/pod/cri-c1.scope/cpu.stat':
      'user_usec 30000\nsystem_usec 20000\nnr_periods 10\nnr_throttled 4\nthrottled_usec 5\n',
    'both/pod/cri-c1.scope/memory.stat': 'file 6\nanon 7\nfile_mapped 8\n',
    'both/pod/cri-c1.scope/memory.swap.current': '9\n',
    'both/pod/cri-c1.scope/memory.events': 'oom 1\noom_kill 3\n',
    'both/pod/cri-c1.scope/io.pressure': pressure,
    'both/pod/cri-c1.scope/io.stat': '254:0 rbytes=4096 wbytes=512 rios=1 wios=2 dbytes=0 dios=0\n',
    'both/pod/cri-c1.scope/cpu.weight': `${cpuWeight(512)}\n`,
    'both/pod/cri-c1.scope/cpu.max': 'max 100000\n',
    'both/pod/cri-c1.scope/memory.max': '8192\n',
    'both/pod/cri-c1.scope/cgroup.procs': '5\n',
  });
  expect(await v2.details('/pod', 'c1')).toEqual(expected);
  expect(await v2.pressures('/pod', 'c1')).toEqual(expected.pressures);
  expect(await v2.pressures('/pod', 'gone')).toEqual({});
  expect(await v2.processCount('/pod')).toBe(1);
  expect(await v2.container('/pod', 'c1')).toMatchObject({
    limits: { ...limits, cpuShares: expect.any(Number) },
    processes: [5],
  });
  expect(await v2.container('/pod', 'gone')).toBeUndefined();
});

test('usage excludes reclaimable page cache with v1, v2 and at the v2 root', async () => {
  const files = (contents: Readonly<Record<string, string>>): void => {
    for (const [name, text] of Object.entries(contents)) {
      mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
      writeFileSync(path.join(root, name), text);
    }
  };
  const v1 = tree(['cpuacct', 'cgroup', 'rw,cpuacct'], ['memory', 'cgroup', 'rw,memory']);
  files({
    'cpuacct/cpuacct.usage': '5000000000\n',
    'memory/memory.usage_in_bytes': '9000\n',
    'memory/memory.stat':
      'rss 1\npgfault 1\ninactive_file 1\ntotal_rss 300\ntotal_pgfault 20\ntotal_pgmajfault 3\ntotal_inactive_file 4000\n',
  });
  const faults = { rssBytes: 300, pageFaults: 20, majorPageFaults: 3 };
  expect(await v1.usage('/')).toEqual({ cpuNs: 5e9, memoryBytes: 9000, workingSetBytes: 5000, ...faults });
  const v2 = tree(['all', 'cgroup2', 'rw']);
  files({
    'all/cpu.stat': 'usage_usec 7\nuser_usec 4\n',
    'all/memory.stat': 'anon 300\ninactive_anon 1\ninactive_file 2048\npgfault 20\npgmajfault 3\n',
    'all/p/cpu.stat': 'usage_usec 3\n',
    'all/p/memory.stat': 'anon 40\ninactive_file 100\npgfault 7\npgmajfault 0\n',
    'all/p/memory.current': '300\n',
    'all/p/cri-c1.scope/cpu.stat': 'usage_usec 2\n',
    'all/p/cri-c1.scope/memory.stat': 'anon 4\ninactive_file 10\n',
    'all/p/cri-c1.scope/memory.current': '30\n',
    meminfo: 'MemTotal:       100 kB\nMemFree:         40 kB\n',
  });
  expect(await v2.usage('/')).toEqual({ cpuNs: 7000, memoryBytes: 60 * 1024, workingSetBytes: 58 * 1024, ...faults });
  expect(await v2.usage('/p')).toEqual({
    cpuNs: 3000,
    memoryBytes: 300,
    workingSetBytes: 200,
    rssBytes: 40,
    pageFaults: 7,
    majorPageFaults: 0,
  });
  expect(await v2.usage('/p', 'c1')).toMatchObject({ cpuNs: 2000, memoryBytes: 30, workingSetBytes: 20 });
  await expect(v2.usage('/gone')).rejects.toThrow('ENOENT');
  await expect(v2.usage('/p', 'c2')).rejects.toThrow('ENOENT');
});

test("memory limits are rounded to the kernel's page size", () => {
  const pageBytes = pageBytesIn('Size:                 64 kB\nKernelPageSize:       64 kB\n');
  const limits = { cpuShares: 2, cpuQuotaUs: 0, memoryBytes: 100_000_000 };
  expect(new CgroupTree({ logger: silentLogger, mountinfo: '', pageBytes }).kept(limits).memoryBytes).toBe(
    1525 * 65_536,
  );
});

describe('creating a cgroup', () => {
  const limits = { cpuQuotaUs: 500, cpuPeriodUs: 1000, memoryBytes: 0, pidsMax: 10, noSwap: true };
  const valuesIn = (directory: string): object =>
    Object.fromEntries(
      readdirSync(`${root}/${directory}`).map((name) => [name, readFileSync(`${root}/${directory}/${name}`, 'utf8')]),
    );

  test('writes its limits with v1, and finds its processes in every hierarchy', async () => {
    const v1 = tree(['all', 'cgroup', 'rw,cpu,memory,pids'], ['systemd', 'cgroup', 'rw,name=systemd']);
    mkdirSync(`${root}/all/pods`);
    expect(v1.isManaged('/pods')).toBe(false);
    await v1.ensure('/pods/a', limits);
    // A new cgroup has no memory limit, but an existing one may have.
    expect(valuesIn('all/pods/a')).not.toHaveProperty(['memory.limit_in_bytes']);
    await v1.ensure('/pods/a', { memoryBytes: 0 });
    expect(v1.isManaged('/pods')).toBe(true);
    expect(valuesIn('all/pods/a')).toEqual({
      'cpu.cfs_period_us': '1000',
      'cpu.cfs_quota_us': '500',
      'memory.limit_in_bytes': '-1',
      'memory.swappiness': '0',
      'pids.max': '10',
    });
    writeFileSync(`${root}/systemd/pods/a/cgroup.procs`, '7\n8\n');
    expect(await v1.processes('/pods')).toEqual([7, 8]);
    expect(await v1.remove('/pods')).toBe(false);
  });

  test("writes its limits with v2, and enables the parent's controllers", async () => {
    const v2 = tree(['unified', 'cgroup2', 'rw']);
    writeFileSync(`${root}/unified/cgroup.controllers`, 'memory rdma\n');
    await v2.ensure('/pods', limits);
    expect(valuesIn('unified/pods')).not.toHaveProperty(['memory.max']);
    await v2.ensure('/pods', { memoryBytes: 0 });
    expect(readFileSync(`${root}/unified/cgroup.subtree_control`, 'utf8')).toBe('+memory');
    expect(valuesIn('unified/pods')).toEqual({
      'cpu.max': '500 1000',
      'memory.max': 'max',
      'memory.swap.max': '0',
      'pids.max': '10',
    });
  });

  test('needs a mounted hierarchy', () => {
    expect(tree().present).toBe(false);
    expect(tree(['unified', 'cgroup2', 'rw']).present).toBe(true);
  });
});
