import { readdirSync } from 'node:fs';
import path from 'node:path';
import { sleep } from '../base/clock.ts';
import { interceptRuntime } from './testing/intercept-runtime.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
  rig.run('p');
  await rig.until('it is ready', () => rig.isReady('p'));
});
afterEach(async () => rig.end());

const isRemoved = () => rig.pod('p') === undefined && rig.runtime.named('p').length === 0;

test('a sandbox that the kubelet has stopped is not stopped again before its removal', async () => {
  await rig.delete('p');
  await rig.until('it is removed', isRemoved);
  await rig.advanceSeconds(5);
  expect(rig.runtime.takeCalls()).toMatchObject({ stopPodSandbox: 1, removePodSandbox: 1 });
});

test('a sandbox is stopped again after its removal has failed', async () => {
  const calls: string[] = [];
  interceptRuntime(rig.runtime, async ({ name, proceed }) => {
    if (name !== 'stopPodSandbox' && name !== 'removePodSandbox') return proceed();
    if (calls.push(name) === 2) throw new Error('the network namespace is not closed');
    return proceed();
  });
  await rig.delete('p');
  await rig.advanceSeconds(10);
  expect(calls).toEqual(['stopPodSandbox', 'removePodSandbox', 'stopPodSandbox', 'removePodSandbox']);
});

test.each([
  [1000, ['Running running']],
  [5000, ['Running running', 'Running terminated']],
])('while a sandbox needs %d ms to stop, the API server shows %j', async (stopMs, expected) => {
  let hasStopped = false;
  interceptRuntime(rig.runtime, async ({ name, proceed }) => {
    if (name !== 'stopPodSandbox' || hasStopped) return proceed();
    await sleep(rig.clock, stopMs);
    hasStopped = true;
    return proceed();
  });
  await rig.advanceSeconds(10.5);
  await rig.delete('p');
  const shown = new Set<string>();
  await rig.until('the sandbox has stopped', () => {
    const status = rig.pod('p')?.status;
    if (!hasStopped) shown.add(`${status?.phase} ${Object.keys(status?.containerStatuses?.[0]?.state ?? {})}`);
    return hasStopped;
  });
  expect([...shown]).toEqual(expected);
});

test('a pod without requests or limits needs no file to keep its status through a restart of the kubelet', async () => {
  const before = rig.pod('p');
  expect(readdirSync(path.join(rig.directory, 'pods', before?.metadata.uid ?? ''))).not.toContain('resources.json');
  await rig.stopKubelet();
  rig.startKubelet();
  await rig.advanceSeconds(10);
  expect(rig.pod('p')?.status).toEqual(before?.status);
});
