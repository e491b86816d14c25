import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pods } from '../client/resources.ts';
import type { Container, ContainerStatus } from '../generated/types/core-v1.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
});
afterEach(async () => rig.end());

const container = (name: string, more: Partial<Container> = {}): Container => ({ name, image: 'busybox:1', ...more });
const statusOf = (name: string): ContainerStatus | undefined => {
  const { containerStatuses = [], initContainerStatuses = [] } = rig.pod('p')?.status ?? {};
  return [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name);
};
const conditionOf = (wanted: string): string | undefined =>
  rig.pod('p')?.status.conditions?.find(({ type }) => type === wanted)?.status;
const runs = async (name: string, restartCount = 0): Promise<void> =>
  rig.until(
    `${name} runs after ${restartCount} restarts`,
    () => statusOf(name)?.state?.running !== undefined && statusOf(name)?.restartCount === restartCount,
  );
const check = { exec: { command: ['check'] } };

test('RestartAllContainers has a condition, no grace period and no back-off, and spares ephemeral containers', async () => {
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [9] } }];
  rig.run('p', {
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 60,
    initContainers: [container('init')],
    containers: [
      container('a', { restartPolicy: 'Never', restartPolicyRules }),
      container('b', { lifecycle: { preStop: check } }),
    ],
    ephemeralContainers: [container('debug')],
  });
  rig.runtime.busy.add('b');
  for (const round of [0, 1]) {
    await runs('init', round);
    rig.runtime.exit('init', 0);
    await runs('a', round);
    rig.runtime.exit('a', 9);
    await rig.until(
      'it restarts',
      () => conditionOf('AllContainersRestarting') === 'True' && rig.runtime.graceSeconds.length > round,
    );
    rig.runtime.exit('b', 137);
  }
  await runs('init', 2);
  expect([conditionOf('AllContainersRestarting'), conditionOf('Initialized')]).toEqual(['False', 'True']);
  expect(statusOf('b')).toMatchObject({
    restartCount: 2,
    lastState: { terminated: { reason: 'RestartingAllContainers' } },
  });
  expect([rig.runtime.graceSeconds, rig.runtime.takeCalls()['execSync']]).toEqual([[2, 2], undefined]);
  expect(rig.runtime.named('debug').map(({ state }) => state)).toEqual(['CONTAINER_RUNNING']);
  expect(rig.events.filter((event) => event.startsWith('BackOff'))).toEqual([]);
});

test('a lost container restarts with ContainerStatusUnknown as its last state', async () => {
  rig.run('p');
  await runs('p');
  for (const { id } of rig.runtime.named('p')) await rig.runtime.removeContainer(id);
  await runs('p', 1);
  expect(statusOf('p')?.lastState?.terminated).toMatchObject({ exitCode: 137, reason: 'ContainerStatusUnknown' });
});

test('a container that fails its liveness probe has served its back-off while it ran', async () => {
  rig.runtime.exitCodes.set('p', 1);
  rig.run('p', {
    containers: [container('p', { livenessProbe: { ...check, periodSeconds: 6, failureThreshold: 3 } })],
  });
  await runs('p', 3);
  expect(rig.events.filter((event) => event.startsWith('BackOff'))).toEqual([]);
});

test("a container is not ready before its postStart hook ends, even if another container's probe changes", async () => {
  const sidecar = container('side', { restartPolicy: 'Always', readinessProbe: { ...check, initialDelaySeconds: 4 } });
  rig.run('p', {
    initContainers: [sidecar],
    containers: [container('p', { lifecycle: { postStart: { sleep: { seconds: 20 } } } })],
  });
  await rig.until('the sidecar is ready', () => statusOf('side')?.ready === true);
  expect([rig.runtime.starts, statusOf('p')?.ready]).toEqual([['side', 'p'], false]);
});

test('an edit of the pod runs its readiness probe, in which empty variables expand to nothing', async () => {
  const execSync = jest.spyOn(rig.runtime as { execSync(id: string, command: string[]): unknown }, 'execSync');
  const env = [{ name: 'A' }, { name: 'B', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }];
  const readinessProbe = { exec: { command: ['$(A)$(B)$(C)'] }, periodSeconds: 3600 };
  rig.runtime.exitCodes.set('p', 1);
  rig.run('p', { containers: [container('p', { env, readinessProbe })] });
  await rig.until('it has failed', () => rig.events.some((event) => event.startsWith('Unhealthy')));
  rig.runtime.exitCodes.clear();
  rig.server.change(pods, 'default/p', (pod) => ({ ...pod, metadata: { ...pod.metadata, annotations: { a: 'b' } } }));
  await rig.until('it is ready', () => rig.isReady('p'));
  expect(execSync.mock.lastCall?.[1]).toEqual(['$(C)']);
});

test('a pod with the host network has a managed hosts file, source annotations and DNS events', async () => {
  const items = [{ path: 'annotations', fieldRef: { fieldPath: 'metadata.annotations' } }];
  const nameservers = [1, 2, 3, 4].map((last) => `127.0.0.${last}`);
  rig.run('p', { hostNetwork: true, dnsConfig: { nameservers }, volumes: [{ name: 'info', downwardAPI: { items } }] });
  await runs('p');
  const source = (target: string): string =>
    rig.runtime.named('p')[0]?.mounts.find(({ container_path: at }) => at === target)?.host_path ?? '';
  expect(await readFile(source('/etc/hosts'), 'utf8')).toMatch(/^# Kubernetes-managed hosts file \(host network\)/);
  expect(await readFile(path.join(source('/info'), 'annotations'), 'utf8')).toMatch(
    /^kubernetes.io\/config.seen="2026-[^"]+"\nkubernetes.io\/config.source="api"$/,
  );
  await rig.until('it has the event', () => rig.events.some((event) => event.startsWith('DNSConfigForming')));
});

test('a failed pod releases the address of a sandbox whose pause process has died', async () => {
  rig.run('p', { restartPolicy: 'Never' });
  await runs('p');
  rig.runtime.loseSandboxes();
  await rig.until('it has failed', () => rig.pod('p')?.status.phase === 'Failed');
  const [sandbox] = await rig.runtime.listPodSandboxes();
  expect((await rig.runtime.podSandboxStatus(sandbox?.id ?? '')).ips).toEqual([]);
});

test.each(['labels', 'annotations'])('a change of its %s updates the volumes of a pod at once', async (field) => {
  const items = [{ path: 'stage', fieldRef: { fieldPath: `metadata.${field}['stage']` } }];
  rig.run('p', { volumes: [{ name: 'info', downwardAPI: { items } }] });
  await runs('p');
  const volume = rig.runtime.named('p')[0]?.mounts.find(({ container_path: at }) => at === '/info')?.host_path ?? '';
  const refresh = jest.spyOn(rig.kubelet.parts.volumes, 'refresh');
  // Begin after a periodic refresh, when the next one is at least 45 seconds away.
  await rig.until('its volumes are refreshed', () => refresh.mock.calls.length > 0);
  await refresh.mock.results[0]?.value;
  rig.server.change(pods, 'default/p', (pod) => ({ ...pod, metadata: { ...pod.metadata, [field]: { stage: 'two' } } }));
  for (let steps = 0; steps < 400 && refresh.mock.calls.length < 2; steps++) {
    await rig.advanceSeconds(0.1);
    // Virtual time must not outrun the sync's file I/O.
    await setTimeout(25);
  }
  await refresh.mock.results[1]?.value;
  expect(await readFile(path.join(volume, 'stage'), 'utf8')).toBe('two');
});

test('the runtime gets a real-time stop signal by its name in CRI', async () => {
  rig.run('p', { containers: [container('p', { lifecycle: { stopSignal: 'SIGRTMAX-2' } })] });
  await runs('p');
  expect([rig.runtime.named('p')[0]?.config.stop_signal, statusOf('p')?.stopSignal]).toEqual([
    'SIGRTMAXMINUS2',
    'SIGRTMAX-2',
  ]);
});

test('a pod that is restored with its UID while it is being removed starts again, and does not fail', async () => {
  rig.run('p', { restartPolicy: 'Never', containers: [container('a')] });
  const created = rig.pod('p')!;
  rig.runtime.busy.add('a');
  await runs('a');
  const formerContainer = statusOf('a')?.containerID;
  rig.server.remove(pods, 'default/p');
  rig.server.seed(pods, created);
  expect(rig.pod('p')?.metadata.uid).toBe(created.metadata.uid);
  await rig.until('a is being stopped', () => rig.runtime.graceSeconds.length > 0);
  rig.runtime.exit('a', 137);
  await runs('a');
  expect(statusOf('a')?.containerID).not.toBe(formerContainer);
});
