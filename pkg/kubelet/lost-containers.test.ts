import { mkdir, readdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { sleep } from '../base/clock.ts';
import { pods } from '../client/resources.ts';
import { savedAtFile } from './contracts/restored-node.ts';
import type { ContainerStatus, Pod } from '../generated/types/core-v1.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
});
afterEach(async () => rig.end());

const statusOf = (name: string): ContainerStatus | undefined => {
  const { containerStatuses = [], initContainerStatuses = [] } = rig.pod('p')?.status ?? {};
  return [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name);
};

async function run(spec: Partial<Pod['spec']>, name = 'p'): Promise<void> {
  rig.run('p', spec);
  await rig.until('it runs', () => statusOf(name)?.state?.running !== undefined);
}

async function removeContainer(name: string): Promise<void> {
  rig.runtime.takeCalls();
  for (const { id } of rig.runtime.named(name)) await rig.runtime.removeContainer(id);
}

/** Restarts the kubelet on a runtime that has lost everything. */
async function wipeRuntime(): Promise<void> {
  await rig.stopKubelet();
  for (const { id } of await rig.runtime.listContainers()) await rig.runtime.removeContainer(id);
  for (const { id } of await rig.runtime.listPodSandboxes()) await rig.runtime.removePodSandbox(id);
  rig.runtime.takeCalls();
  rig.startKubelet();
}

const init = { initContainers: [{ name: 'init', image: 'busybox:1' }] };

test.each([
  ['its container', {}, 'p', () => removeContainer('p')],
  ['everything', {}, 'p', wipeRuntime],
  ['its init container', init, 'init', () => removeContainer('init')],
])('a pod with restartPolicy Never fails when the runtime loses %s', async (_, spec, name, lose) => {
  await run({ restartPolicy: 'Never', ...spec }, name);
  await lose();
  await rig.until('it has failed', () => rig.pod('p')?.status.phase === 'Failed');
  expect(statusOf(name)?.state?.terminated).toMatchObject({ exitCode: 137, reason: 'ContainerStatusUnknown' });
  expect(rig.runtime.takeCalls()['createContainer']).toBeUndefined();
});

test('a completed container that is lost stays completed, and a running one restarts with OnFailure', async () => {
  const containers = ['done', 'p'].map((name) => ({ name, image: 'busybox:1' }));
  await run({ restartPolicy: 'OnFailure', containers });
  rig.runtime.exit('done', 0);
  await rig.until('it has completed', () => statusOf('done')?.state?.terminated !== undefined);
  await wipeRuntime();
  await rig.until('the other has restarted', () => statusOf('p')?.restartCount === 1 && statusOf('p')?.ready === true);
  expect(rig.runtime.named('done')).toEqual([]);
  expect(statusOf('done')?.state?.terminated?.exitCode).toBe(0);
});

test('a pod restored from a snapshot restarts once, regardless of its restart policy', async () => {
  await run({ restartPolicy: 'Never' });
  await writeFile(path.join(rig.directory, savedAtFile), new Date(rig.clock.nowMs()).toISOString());
  await rig.advanceSeconds(2);
  await wipeRuntime();
  await rig.until('it runs again', () => statusOf('p')?.restartCount === 1 && statusOf('p')?.ready === true);
  await wipeRuntime();
  await rig.until('it has failed', () => rig.pod('p')?.status.phase === 'Failed');
});

test('a sandbox whose pause process has died is stopped before its successor starts', async () => {
  await run({});
  const [old] = await rig.runtime.listPodSandboxes();
  const stop = jest.spyOn(rig.runtime, 'stopPodSandbox');
  rig.runtime.loseSandboxes({ areProcessesLeft: true });
  await rig.until('it runs again', () => statusOf('p')?.restartCount === 1);
  expect(stop.mock.calls).toEqual([[old?.id]]);
});

test('a pod is not ready at its new address while the runtime lists a stopped container as running', async () => {
  await run({});
  await rig.until('it is ready', () => rig.isReady('p'));
  jest.spyOn(rig.runtime, 'stopContainer').mockResolvedValue();
  jest.spyOn(rig.runtime, 'stopPodSandbox').mockResolvedValue();
  const createContainer = rig.runtime.createContainer.bind(rig.runtime);
  jest.spyOn(rig.runtime, 'createContainer').mockImplementationOnce(async (...args) => {
    await sleep(rig.clock, 10_000);
    rig.runtime.exit('p', 137);
    return createContainer(...args);
  });

  rig.runtime.loseSandboxes({ areProcessesLeft: true });
  await rig.until('it has another address', () => rig.pod('p')?.status.podIP === '172.16.0.3');
  const oldContainer = statusOf('p');
  const wasPodReady = rig.isReady('p');
  await rig.until('it is ready again', () => statusOf('p')?.restartCount === 1 && rig.isReady('p'));

  expect(oldContainer).toMatchObject({ restartCount: 0, ready: false });
  expect(wasPodReady).toBe(false);
});

test.each([
  ['a container', {}, 'p'],
  ['an init container', init, 'init'],
  ['a sidecar', { initContainers: [{ name: 'side', image: 'busybox:1', restartPolicy: 'Always' }] }, 'side'],
])('%s restarts once if the runtime reports its exit before that of its sandbox', async (_, spec, name) => {
  await run(spec, name);
  await rig.advanceSeconds(10);
  const list = rig.runtime.listContainers.bind(rig.runtime);
  jest.spyOn(rig.runtime, 'listContainers').mockImplementationOnce(async (labels) => {
    rig.runtime.exit(name, 137);
    rig.clock.after(900, () => rig.runtime.loseSandboxes());
    return list(labels);
  });
  await rig.advanceSeconds(5);
  expect(statusOf(name)).toMatchObject({ restartCount: 1, state: { running: {} } });
  expect(rig.pod('p')?.status.podIP).toBe('172.16.0.3');
});

/** Kills the sandbox's process. Starts in it then fail as they do in containerd, which reports its exit much later. */
function killSandboxSlowly(sandboxId: string): void {
  rig.runtime.pids.set(sandboxId, 100);
  rig.exitedPids.add(100);
  rig.clock.after(6000, () => rig.runtime.loseSandboxes());
}

function failStartsInDeadSandboxes(): void {
  const startContainer = rig.runtime.startContainer.bind(rig.runtime);
  jest.spyOn(rig.runtime, 'startContainer').mockImplementation(async (id) => {
    await startContainer(id);
    const container = rig.runtime.running.find((running) => running.id === id);
    if (container === undefined || !rig.runtime.pids.has(container.sandboxId)) return;
    Object.assign(container, { state: 'CONTAINER_EXITED', exitCode: 128, reason: 'StartError', startedAtNs: 0 });
    throw new Error('namespace path: lstat /proc/100/ns/ipc: no such file or directory');
  });
}

test.each([
  ['a killed container', {}, 'p', 137],
  ['a crashed container', {}, 'p', 1],
  ['an init container', init, 'init', 137],
])('the failed starts of %s in a dead sandbox do not count', async (_, spec, name, exitCode) => {
  await run(spec, name);
  failStartsInDeadSandboxes();
  killSandboxSlowly(rig.runtime.named(name)[0]?.sandboxId ?? '');
  rig.runtime.exit(name, exitCode);
  await rig.advanceSeconds(8);
  expect(rig.runtime.starts.length).toBeGreaterThan(2);
  expect(statusOf(name)).toMatchObject({
    restartCount: 1,
    state: { running: {} },
    lastState: { terminated: { exitCode } },
  });
});

test('a pod with restartPolicy Never still runs if its sandbox dies before its first start', async () => {
  const runPodSandbox = rig.runtime.runPodSandbox.bind(rig.runtime);
  jest.spyOn(rig.runtime, 'runPodSandbox').mockImplementationOnce(async (config) => {
    const id = await runPodSandbox(config);
    killSandboxSlowly(id);
    return id;
  });
  failStartsInDeadSandboxes();
  await run({ restartPolicy: 'Never' });
  expect(statusOf('p')?.restartCount).toBe(0);
});

test('a killed container restarts in its sandbox if that stays ready', async () => {
  await run({});
  rig.runtime.exit('p', 137);
  await rig.advanceSeconds(3);
  expect(statusOf('p')).toMatchObject({ restartCount: 1, state: { running: {} } });
  expect(await rig.runtime.listPodSandboxes()).toHaveLength(1);
});

test('logs are removed with their containers and pods, and a new instance never appends to an old log', async () => {
  const logs = path.join(rig.directory, 'logs');
  await run({});
  const directory = path.dirname(rig.runtime.named('p')[0]?.logPath ?? '');
  for (const count of [1, 2, 3]) {
    rig.runtime.exit('p', 1);
    await rig.until('it has restarted', () => statusOf('p')?.restartCount === count && statusOf('p')?.ready === true);
  }
  expect(await readdir(directory)).toEqual(['2.log', '3.log']);
  await writeFile(path.join(directory, '7.log.20261120-140000.gz'), '');
  await mkdir(path.join(logs, 'default_gone_uid'));
  await wipeRuntime();
  await rig.until('it runs again', () => statusOf('p')?.restartCount === 8);
  await rig.advanceSeconds(30);
  expect(await readdir(logs)).toEqual([path.basename(path.dirname(directory))]);
});

test.each([
  ['a new image', { image: 'missing:1' }, []],
  ['a second container', {}, [{ name: 'second', image: 'missing:1' }]],
])('a pod with restartPolicy Never that waits for %s fails when it loses its sandbox', async (_, edit, others) => {
  await run({ restartPolicy: 'Never' });
  rig.runtime.fails = (name) => name === 'imageStatus';
  rig.server.change(pods, 'default/p', (pod) => {
    const containers = [...pod.spec.containers.map((container) => ({ ...container, ...edit })), ...others];
    return { ...pod, spec: { ...pod.spec, containers } };
  });
  await rig.until('it waits', () => rig.events.some((event) => event.startsWith('InspectFailed')));
  rig.runtime.loseSandboxes();
  await rig.until('it has failed', () => rig.pod('p')?.status.phase === 'Failed');
  expect(statusOf('p')?.state?.terminated?.containerID).toBe(`memory://${rig.runtime.named('p')[0]?.id}`);
});

test('a pod with restartPolicy OnFailure is unready while its init container runs again in a new sandbox', async () => {
  await run({ restartPolicy: 'OnFailure', ...init }, 'init');
  rig.runtime.exit('init', 0);
  await rig.until('it is ready', () => rig.isReady('p'));
  rig.runtime.loseSandboxes();
  await rig.until('it starts again', () => rig.runtime.running[0]?.name === 'init');
  await rig.advanceSeconds(1);
  expect(rig.isReady('p')).toBe(false);
  expect(rig.pod('p')?.status.podIP).toBe('172.16.0.3');
  rig.runtime.exit('init', 0);
  await rig.until('it is ready again', () => rig.isReady('p'));
  expect(statusOf('init')?.restartCount).toBe(1);
});

test('a container that completed before a snapshot does not run again', async () => {
  await run({ restartPolicy: 'Never', containers: ['done', 'p'].map((name) => ({ name, image: 'busybox:1' })) });
  rig.runtime.exit('done', 0);
  await rig.until('it has completed', () => statusOf('done')?.state?.terminated !== undefined);
  await writeFile(path.join(rig.directory, savedAtFile), new Date(rig.clock.nowMs()).toISOString());
  await wipeRuntime();
  await rig.until('the other runs again', () => statusOf('p')?.restartCount === 1 && statusOf('p')?.ready === true);
  expect(rig.runtime.named('done')).toEqual([]);
});

test('preStop hooks do not run with a grace period of 0 when the sandbox is replaced', async () => {
  const containers = [{ name: 'p', image: 'busybox:1', lifecycle: { preStop: { exec: { command: ['bye'] } } } }];
  await run({ terminationGracePeriodSeconds: 0, containers });
  rig.runtime.loseSandboxes({ areProcessesLeft: true });
  await rig.until('it runs again', () => statusOf('p')?.restartCount === 1);
  expect(rig.runtime.takeCalls()['execSync']).toBeUndefined();
});
