// Memory limits on a node without cgroups.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pods } from '../client/resources.ts';
import type { Container, ContainerStatus, Pod } from '../generated/types/core-v1.ts';
import { type FakeProcess, FakeProcesses } from './testing/fake-processes.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
let processes: FakeProcesses;
let killedPids: number[];
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.prepare();
  processes = new FakeProcesses(rig.directory);
  killedPids = [];
  rig.processPaths = processes.paths;
  rig.onSignal = (pid) => {
    killedPids.push(pid);
    processes.remove(pid);
    for (const [name, firstPid] of rig.runtime.pids) if (firstPid === pid) rig.runtime.exit(name, 137);
  };
  setHostCgroup({
    'cgroup.controllers': 'memory pids\n',
    'memory.max': 'max\n',
    'memory.current': '9000000000\n',
    'memory.stat': 'anon 8000000000\nfile 1000000000\n',
  });
  rig.startKubelet();
});
afterEach(async () => rig.end());

/** Replaces the files of the cgroup in which the node runs. */
function setHostCgroup(files: Readonly<Record<string, string>>): void {
  const root = path.join(rig.directory, 'cgroup');
  rmSync(root, { recursive: true, force: true });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  }
}

async function restartWithHostCgroup(files: Readonly<Record<string, string>>): Promise<void> {
  await rig.stopKubelet();
  setHostCgroup(files);
  rig.startKubelet();
}

/** Returns the files that cover those of the container's /sys/fs/cgroup. */
function cgroupFiles(name: string): Readonly<Record<string, string>> {
  const mounts = rig.runtime.named(name)[0]?.config.mounts ?? [];
  return Object.fromEntries(
    mounts
      .filter((mount) => mount.container_path.startsWith('/sys/fs/cgroup/'))
      .map((mount) => [path.relative('/sys/fs/cgroup', mount.container_path), readFileSync(mount.host_path, 'utf8')]),
  );
}

const limit = (memory: string) => ({ resources: { requests: { memory: '1Mi' }, limits: { memory } } });
const container = (name: string, fields: object = {}): Container => ({ name, image: 'busybox:1', ...fields });

function statusOf(name: string): ContainerStatus | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = rig.pod('p')?.status ?? {};
  return [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name);
}

async function run(spec: Partial<Pod['spec']>, name = 'app'): Promise<void> {
  rig.run('p', { restartPolicy: 'Never', ...spec });
  await rig.until('it runs', () => statusOf(name)?.state?.running !== undefined);
}

/** Gives a running container these processes, numbered from `firstPid`. */
function use(name: string, firstPid: number, ...members: readonly Omit<FakeProcess, 'container'>[]): void {
  const id = rig.runtime.named(name)[0]?.id ?? '';
  rig.runtime.pids.set(name, firstPid);
  processes.addContainer({ id, name, podUid: rig.pod('p')?.metadata.uid ?? '' }, firstPid);
  for (const [index, member] of members.entries()) processes.set(firstPid + index, { container: id, ...member });
}

const mebibytes = (count: number) => ({ anonymousKb: count * 1024 });
const oomKilled = { terminated: { reason: 'OOMKilled', exitCode: 137 } };

test.each<[string, Partial<Pod['spec']>]>([
  ['a container', { containers: [container('app', limit('20Mi'))] }],
  ['an init container', { initContainers: [container('app', limit('20Mi'))] }],
  ["a container with its pod's limit", { containers: [container('app')], ...limit('20Mi') }],
])('%s is killed with all its processes when they exceed the limit', async (_, spec) => {
  await run(spec);
  use('app', 10, mebibytes(10), mebibytes(10));
  await rig.advanceSeconds(2);
  expect(killedPids).toEqual([]);
  use('app', 10, mebibytes(10), mebibytes(11));
  await rig.until('it has failed', () => rig.pod('p')?.status.phase === 'Failed');
  expect(killedPids).toEqual([10, 11]);
  expect(statusOf('app')?.state).toMatchObject(oomKilled);
});

test('a sidecar restarts, and the next kubelet still knows the reason', async () => {
  await run({ initContainers: [container('app', { restartPolicy: 'Always', ...limit('20Mi') })] });
  use('app', 10, mebibytes(21));
  await rig.until('it has restarted', () => statusOf('app')?.restartCount === 1);
  await rig.stopKubelet();
  rig.startKubelet();
  await rig.advanceSeconds(5);
  expect(statusOf('app')?.lastState).toMatchObject(oomKilled);
  use('app', 20, mebibytes(21));
  await rig.until('it is killed again', () => killedPids.includes(20));
});

test.each([
  ['forked processes', [0, 1, 2].map(() => ({ ...mebibytes(15), proportionalKb: 5 * 1024 }))],
  ['a process and its child before exec', [mebibytes(15), { ...mebibytes(15), borrowsFrom: 10 }]],
])('the shared pages of %s count once', async (_, members) => {
  await run({ containers: [container('app', limit('20Mi'))] });
  use('app', 10, ...members);
  await rig.advanceSeconds(3);
  expect(killedPids).toEqual([]);
});

test('a pod that exceeds its own limit loses only its largest container', async () => {
  await run({ containers: [container('small'), container('app')], ...limit('20Mi') });
  use('small', 10, mebibytes(9));
  use('app', 20, mebibytes(12));
  await rig.until('one is killed', () => statusOf('app')?.state?.terminated !== undefined);
  await rig.advanceSeconds(2);
  expect(killedPids).toEqual([20]);
  expect(statusOf('app')?.state).toMatchObject(oomKilled);
});

test('a resize changes the limit', async () => {
  const resize = async (memory: string): Promise<void> => {
    const containers = [container('app', limit(memory))];
    rig.server.change(pods, 'default/p', (pod) => ({ ...pod, spec: { ...pod.spec, containers } }));
    await rig.until('it is resized', () => statusOf('app')?.resources?.limits?.['memory'] === memory);
  };
  await run({ containers: [container('app', limit('20Mi'))] });
  await resize('40Mi');
  expect(cgroupFiles('app')['memory.max']).toBe('41943040\n');
  use('app', 10, mebibytes(30));
  await rig.advanceSeconds(2);
  use('app', 10, mebibytes(5));
  await resize('10Mi');
  expect(killedPids).toEqual([]);
  use('app', 10, mebibytes(11));
  await rig.until('it is killed', () => killedPids.length > 0);
});

test('with cgroup v2, a container reads its own limit and usage, and the controllers that Java requires', async () => {
  await run({ containers: [container('app', limit('20Mi'))] });
  use('app', 10, mebibytes(1));
  await rig.advanceSeconds(3);
  expect(cgroupFiles('app')).toEqual({
    'cgroup.controllers': 'cpu memory pids\n',
    'memory.max': '20971520\n',
    'memory.current': '1048576\n',
    'memory.stat': 'anon 1048576\nfile 0\n',
  });
});

test("with cgroup v1, a container reads its own limits, and the host's where it has none", async () => {
  await restartWithHostCgroup({
    'memory/memory.limit_in_bytes': '8589934592\n',
    'cpu/cpu.cfs_quota_us': '-1\n',
    'cpu/cpu.cfs_period_us': '50000\n',
  });
  await run({
    containers: [container('other', { resources: { limits: { cpu: '2' } } }), container('app', limit('20Mi'))],
  });
  expect(cgroupFiles('app')).toEqual({
    'memory/memory.limit_in_bytes': '20971520\n',
    'cpu/cpu.cfs_quota_us': '-1\n',
    'cpu/cpu.cfs_period_us': '50000\n',
  });
  expect(cgroupFiles('other')).toEqual({
    'memory/memory.limit_in_bytes': '8589934592\n',
    'cpu/cpu.cfs_quota_us': '200000\n',
    'cpu/cpu.cfs_period_us': '100000\n',
  });
});

test('a limit that the container cannot read does not kill it', async () => {
  await restartWithHostCgroup({ 'cgroup.controllers': '\n' });
  await run({ containers: [container('app', limit('20Mi'))] });
  use('app', 10, mebibytes(30));
  await rig.advanceSeconds(3);
  expect(killedPids).toEqual([]);
});

test('nothing is measured while no pod has a memory limit', async () => {
  rmSync(processes.paths.proc, { recursive: true });
  await run({ containers: [container('app', { resources: { limits: { cpu: '1' } } })] });
  await rig.advanceSeconds(30);
  expect(rig.problems).toEqual([]);
});
