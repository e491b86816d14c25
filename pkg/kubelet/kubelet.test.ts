import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { sleep } from '../base/clock.ts';
import { configMaps, nodes, persistentVolumeClaims, persistentVolumes } from '../client/resources.ts';
import { AbortListenerCounter } from '../client/testing/abort-listener-counter.ts';
import type { Container, PersistentVolume, PersistentVolumeClaim, Pod, Volume } from '../generated/types/core-v1.ts';
import type { SliceUnits } from './cgroups/systemd-units.ts';
import { interceptRuntime } from './testing/intercept-runtime.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const minute = 60;
type Calls = Readonly<Record<string, number>>;

let signals: AbortListenerCounter;
let rig: KubeletRig;
beforeEach(async () => {
  signals = new AbortListenerCounter();
  rig = new KubeletRig();
  await rig.prepare();
});
afterEach(async () => {
  await rig.end();
  signals.restore();
  expect(rig.clock.pendingTimers).toBe(0);
});

const probe = { exec: { command: ['true'] }, periodSeconds: 10 };
const probed: Container = { name: 'probed', image: 'busybox:1', readinessProbe: probe, livenessProbe: probe };

/** Waits until the API's pods run and their status is written. */
async function run(pods: Readonly<Record<string, Partial<Pod['spec']>>>): Promise<void> {
  rig.startKubelet();
  for (const [name, spec] of Object.entries(pods)) rig.run(name, spec);
  await rig.until('all are ready', () => Object.keys(pods).every((name) => rig.isReady(name)));
  await rig.advanceSeconds(2 * minute);
  calls();
}

/** Returns the requests since the last call, without watches, which the server ends after five to ten minutes. */
function calls(): { readonly api: Calls; readonly runtime: Calls } {
  const api = Object.entries(rig.transport.takeCalls()).filter(([call]) => !call.startsWith('watch '));
  return { api: Object.fromEntries(api), runtime: rig.runtime.takeCalls() };
}

const isReadyNode = (): boolean =>
  rig.server.get(nodes, 'w1')?.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ===
  true;

test('restores the OS and architecture labels and keeps other labels', async () => {
  await run({});
  rig.label({ disk: 'ssd', 'kubernetes.io/os': 'windows' });
  await rig.until('it is corrected', () => {
    const labels = rig.server.get(nodes, 'w1')?.metadata.labels;
    return labels?.['kubernetes.io/os'] === 'linux' && labels['disk'] === 'ssd';
  });
});

test('records events for condition changes and cordoning', async () => {
  await run({});
  const cordon = (unschedulable: boolean): void => {
    rig.server.change(nodes, 'w1', (node) => ({ ...node, spec: { ...node.spec, unschedulable } }));
  };
  cordon(true);
  await rig.until('it is told', () => rig.events.some((event) => event.startsWith('NodeNotSchedulable')));
  cordon(false);
  await rig.advanceSeconds(minute);
  expect(rig.events).toEqual([
    'Starting: Starting kubelet.',
    ...[
      'NodeHasSufficientMemory',
      'NodeHasNoDiskPressure',
      'NodeHasSufficientPID',
      'NodeNotSchedulable',
      'NodeSchedulable',
    ].map((reason) => `${reason}: Node w1 status is now: ${reason}`),
  ]);
});

test('the event of a failed mount names the PersistentVolume', async () => {
  const metadata = { namespace: 'default', name: 'claim' };
  const claim = { metadata, spec: { volumeName: 'disk-7' }, status: { phase: 'Bound' } };
  rig.server.seed(persistentVolumeClaims, claim as unknown as PersistentVolumeClaim);
  const volume = { metadata: { name: 'disk-7' }, spec: { local: { path: '/nowhere' } } };
  rig.server.seed(persistentVolumes, volume as unknown as PersistentVolume);
  rig.startKubelet();
  rig.run('user', {
    containers: [{ name: 'c', image: 'busybox:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'claim' } }],
  });
  const event =
    'FailedMount: MountVolume.NewMounter initialization failed for volume "disk-7" : path "/nowhere" does not exist';
  await rig.until('it is told', () => rig.events.includes(event));
  const hostPath = { path: '/nowhere', type: 'Directory' };
  rig.server.change(persistentVolumes, 'disk-7', (old) => ({ ...old, spec: { hostPath } }) as PersistentVolume);
  const prefix = 'FailedMount: MountVolume.SetUp failed for volume "disk-7" : hostPath type check failed';
  await rig.until('it is told again', () => rig.events.some((text) => text.startsWith(prefix)));
});

test('the API shows a static pod until its containers have stopped, not only until its manifest is gone', async () => {
  const manifests = path.join(rig.directory, 'manifests');
  rig.settings = { staticPodPath: manifests };
  const spec = { containers: [{ name: 'agent', image: 'busybox:1' }], terminationGracePeriodSeconds: 60 };
  const manifest = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'agent' }, spec };
  await writeFile(path.join(manifests, 'agent.json'), JSON.stringify(manifest));
  await run({});
  await rig.until('it is ready', () => rig.isReady('agent-w1'));
  rig.runtime.busy.add('agent');
  await rm(path.join(manifests, 'agent.json'));
  await rig.until('it is being stopped', () => rig.events.includes('Killing: Stopping container agent'));
  await rig.advanceSeconds(30);
  expect(rig.pod('agent-w1')?.status?.phase).toBe('Running');
  rig.runtime.exit('agent', 0);
  await rig.until('it is gone', () => rig.pod('agent-w1') === undefined);
});

test('a static pod whose manifest returns during termination restarts once its containers have stopped', async () => {
  const manifests = path.join(rig.directory, 'manifests');
  rig.settings = { staticPodPath: manifests };
  const spec = { containers: [{ name: 'agent', image: 'busybox:1' }], terminationGracePeriodSeconds: 600 };
  const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'agent' }, spec });
  const file = path.join(manifests, 'agent.json');
  await writeFile(file, manifest);
  await run({});
  await rig.until('it is ready', () => rig.isReady('agent-w1'));
  rig.runtime.busy.add('agent');
  await rm(file);
  await rig.until('it is being stopped', () => rig.events.includes('Killing: Stopping container agent'));
  await writeFile(file, manifest);
  // The directory is read every 20 s.
  await rig.advanceSeconds(45);
  rig.runtime.exit('agent', 0);
  await rig.advanceSeconds(2);
  expect(rig.runtime.starts).toEqual(['agent', 'agent']);
  expect(rig.isReady('agent-w1')).toBe(true);
  rig.runtime.busy.clear();
});

test('a kubelet that is stopped during startup, for example because its port is in use, exits', async () => {
  rig.startKubelet();
  await rig.stopKubelet();
});

test('ten minutes with a static pod, one with probes, one with a ConfigMap and a completed one: only heartbeats are written', async () => {
  const manifests = path.join(rig.directory, 'manifests');
  rig.settings = { staticPodPath: manifests };
  const spec = { hostNetwork: true, containers: [{ name: 'static', image: 'busybox:1' }] };
  const manifest = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'static', namespace: 'kube-system' }, spec };
  await writeFile(path.join(manifests, 'static.json'), JSON.stringify(manifest));
  rig.server.seed(configMaps, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'settings', namespace: 'default' },
    data: { colour: 'blue' },
  });
  const volumes = [{ name: 'settings', configMap: { name: 'settings' } }] as unknown as readonly Volume[];
  await run({ web: { volumes }, probed: { containers: [probed] }, job: { restartPolicy: 'Never' } });
  rig.runtime.exit('job', 0);
  await rig.until('the job is done', () => rig.pod('job')?.status?.phase === 'Succeeded');
  await rig.advanceSeconds(10);
  calls();
  // The runtime's name is requested once.
  expect(rig.pod('web')?.status?.containerStatuses?.[0]?.containerID).toMatch(/^memory:\/\/container\d+$/);
  const held = [signals.most, rig.cgroups.writes];
  const timers = rig.clock.pendingTimers;

  await rig.advanceSeconds(10 * minute);
  const { api, runtime } = calls();
  expect(api).toEqual({ 'update leases': 60, 'patch nodes/status': 2 });
  const { listContainers: lists = 0, listPodSandboxes: sandboxLists, ...others } = runtime;
  expect(others).toEqual({ version: 60, status: 60, execSync: 120, listImages: 12, imageFilesystems: 2 });
  // All containers are listed every second, and a pod's containers on each sync.
  expect(lists).toBeGreaterThanOrEqual(600);
  expect(lists).toBeLessThan(680);
  expect(sandboxLists).toBe(lists);
  expect([signals.most, rig.cgroups.writes]).toEqual(held);
  expect(rig.clock.pendingTimers).toBeLessThanOrEqual(timers);
});

test('a restarted kubelet writes nothing about the running pods, also in the following ten minutes', async () => {
  await run({ web: {}, probed: { containers: [probed] }, job: { restartPolicy: 'Never' } });
  rig.runtime.exit('job', 0);
  await rig.advanceSeconds(10);
  await rig.stopKubelet();
  rig.startKubelet();
  calls();
  await rig.advanceSeconds(10 * minute);
  const { api, runtime } = calls();
  const lists = ['list services', 'list nodes', 'list pods', 'list csidrivers'].map((call) => [call, 1]);
  expect(api).toEqual({
    ...Object.fromEntries(lists),
    // Creating the node shows whether it exists.
    'create nodes': 1,
    'get nodes': 1,
    'patch nodes/status': 3,
    // The Starting event and the node's conditions.
    'create events': 4,
    'get leases': 1,
    'update leases': 60,
    // The slices of unregistered drivers.
    'delete resourceslices': 1,
  });
  // Each is inspected once, or twice if the listing and the pod's own sync coincide at the start.
  expect(runtime['containerStatus']).toBeLessThanOrEqual(6);
  expect(Object.keys(runtime).filter((call) => /^(run|create|start|stop|remove|update)/.test(call))).toEqual([]);
});

test('a busy runtime causes no status writes that the next one replaces', async () => {
  await run({});
  const delaysMs: Readonly<Record<string, number>> = { createContainer: 600, stopPodSandbox: 2000 };
  interceptRuntime(rig.runtime, async ({ name, proceed }) => {
    if (name in delaysMs) await sleep(rig.clock, delaysMs[name] ?? 0);
    return proceed();
  });
  rig.run('web');
  await rig.advanceSeconds(10);
  expect(rig.isReady('web')).toBe(true);
  // ContainerCreating, and Running.
  expect(calls().api['patch pods/status']).toBe(2);
  await rig.delete('web');
  await rig.advanceSeconds(10);
  expect(rig.pod('web')).toBeUndefined();
  // The generation of the deletion, and the final status.
  expect(calls().api['patch pods/status']).toBe(2);
});

test("a deleted pod's state is read before and after it stops, and after its removal", async () => {
  await run({ web: {} });
  let podListings = 0;
  interceptRuntime(rig.runtime, ({ name, args, proceed }) => {
    if (name === 'listContainers' && args[0] !== undefined) podListings++;
    return proceed();
  });
  await rig.delete('web');
  await rig.advanceSeconds(10);
  expect(rig.runtime.named('web')).toEqual([]);
  expect(podListings).toBe(3);
});

test('ten minutes of a crashing container: six starts with a few writes each', async () => {
  await run({ web: {} });
  for (let second = 0; second < 10 * minute; second++) {
    if (rig.runtime.named('web')[0]?.state === 'CONTAINER_RUNNING') rig.runtime.exit('web', 1);
    await rig.advanceSeconds(1);
  }
  const { api, runtime } = calls();
  // Immediately, then after 10, 20, 40, 80 and 160 s.
  expect(runtime).toMatchObject({ createContainer: 6, startContainer: 6, removeContainer: 6, imageStatus: 6 });
  expect(api['patch pods/status']).toBeLessThanOrEqual(3 * 6 + 3);
  expect((api['create events'] ?? 0) + (api['patch events'] ?? 0)).toBeLessThanOrEqual(3 * 6 + 20);
});

test('ten minutes without the API server: containers are restarted, only one pod retries, and each status is written once afterwards', async () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  await run(Object.fromEntries(names.map((name) => [name, {}])));
  rig.transport.isAway = true;
  rig.server.cutWatches();
  for (const name of names) rig.runtime.exit(name, 1);
  await rig.advanceSeconds(10 * minute);
  const { api, runtime } = calls();
  expect(runtime).toMatchObject({ createContainer: 5, startContainer: 5 });
  expect(api['patch pods/status']).toBeLessThan(800);
  expect(api['update leases']).toBeLessThan(200);
  expect(names.filter((name) => rig.pod(name)?.status?.containerStatuses?.[0]?.restartCount === 1)).toEqual([]);

  rig.transport.isAway = false;
  await rig.advanceSeconds(10);
  expect(names.filter((name) => rig.pod(name)?.status?.containerStatuses?.[0]?.restartCount === 1)).toEqual(names);
  expect(calls().api).toMatchObject({ 'patch pods/status': 5, 'patch nodes/status': 1 });
});

describe('the cgroup driver', () => {
  /** A fake systemd, which nests the cgroup of a slice under its parents. */
  const systemd: SliceUnits = {
    start: async (slice, limits) => {
      const parts = slice.replace('.slice', '').split('-');
      const directories = parts.map((_, index) => `/${parts.slice(0, index + 1).join('-')}.slice`);
      return rig.cgroups.ensure(directories.join(''), limits);
    },
    change: async () => Promise.resolve(),
    stop: async () => Promise.resolve(),
  };

  test.each([
    ['the one of the runtime, if it says', 'cgroupfs', true, true],
    ['the one of the runtime, if it says', 'systemd', false, false],
    ['the configured one otherwise', 'systemd', undefined, true],
    ['the configured one otherwise', 'cgroupfs', undefined, false],
  ])('is %s: %s, %s', async (_, cgroupDriver, systemdCgroups, usesSystemd) => {
    rig.settings = { cgroupDriver };
    rig.runtime.systemdCgroups = systemdCgroups;
    rig.slices = systemd;
    await run({ web: {} });
    const uid = rig.pod('web')?.metadata.uid ?? '';
    const slice = `kubepods-besteffort-pod${uid.replaceAll('-', '_')}.slice`;
    expect(rig.runtime.sandboxConfigs.map(({ linux }) => linux.cgroup_parent)).toEqual([
      usesSystemd ? `/kubepods.slice/kubepods-besteffort.slice/${slice}` : `/kubepods/besteffort/pod${uid}`,
    ]);
  });

  test('must not be systemd where systemd does not run', async () => {
    rig.runtime.systemdCgroups = true;
    rig.startKubelet();
    await expect(rig.stopKubelet()).rejects.toThrow('cgroupDriver: "systemd" requires a host that runs systemd');
    rig.runtime.systemdCgroups = false;
    rig.startKubelet();
    await rig.until('the node is ready', isReadyNode);
  });
});

test('ten minutes without the container runtime: the node reports it, and is ready a second after the runtime is back', async () => {
  await run({ probed: { containers: [probed] } });
  rig.runtime.isAway = true;
  await rig.advanceSeconds(12);
  expect(isReadyNode()).toBe(false);
  await rig.advanceSeconds(10 * minute);
  // The message includes the duration, but is not updated every second.
  expect(calls().api['patch nodes/status']).toBeLessThanOrEqual(62);
  rig.runtime.isAway = false;
  await rig.advanceSeconds(2);
  expect([isReadyNode(), rig.isReady('probed')]).toEqual([true, true]);
  expect(rig.runtime.named('probed').length).toBe(1);
  const changes = rig.events.filter((event) => /^Node(Not)?Ready/.test(event));
  expect(changes).toEqual(['NodeNotReady', 'NodeReady'].map((name) => `${name}: Node w1 status is now: ${name}`));
});

test('a pod does not get a PersistentVolume whose node affinity excludes its node', async () => {
  const claim = {
    metadata: { namespace: 'default', name: 'claim' },
    spec: { volumeName: 'v' },
    status: { phase: 'Bound' },
  };
  rig.server.seed(persistentVolumeClaims, claim as unknown as PersistentVolumeClaim);
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'disk', operator: 'In', values: ['here'] }] }];
  const spec = { local: { path: rig.directory }, nodeAffinity: { required: { nodeSelectorTerms } } };
  rig.server.seed(persistentVolumes, { metadata: { name: 'v' }, spec } as unknown as PersistentVolume);
  rig.startKubelet();
  rig.run('user', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'claim' } }] });
  const event = 'FailedMount: MountVolume.NodeAffinity check failed for volume "v" : no matching NodeSelectorTerms';
  await rig.until('the event', () => rig.events.includes(event));
  expect(rig.runtime.named('user')).toEqual([]);
  rig.label({ disk: 'here' });
  await rig.until('it runs', () => rig.isReady('user'));
});
