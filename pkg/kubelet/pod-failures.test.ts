// What a user sees of a pod when a step of its life fails: its status, its events and the kubelet's metrics.
import { readdirSync } from 'node:fs';
import { settled } from '../client/testing/virtual-time.ts';
import type { ContainerRuntime } from './contracts/container-runtime.ts';
import { kubeletMetrics } from './kubelet-metrics.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

const rig = new KubeletRig();

beforeAll(() => rig.start());
afterEach(() => jest.restoreAllMocks());
afterAll(() => rig.end());

const runWith = (name: string, container: object = {}, spec: object = {}): void =>
  rig.run(name, { containers: [{ name, image: 'busybox:1', ...container }], ...spec });
const containerStatus = (name: string) => rig.pod(name)?.status.containerStatuses?.[0];
const untilWaiting = (name: string, reason: string) =>
  rig.until(reason, () => containerStatus(name)?.state?.waiting?.reason === reason);
const untilEvent = (text: string) => rig.until(text, () => rig.events.some((event) => event.includes(text)));
const untilReady = (name: string) => rig.until('the pod is ready', () => rig.isReady(name));
const metrics = () => kubeletMetrics(rig.kubelet, async () => []).metrics();

async function remove(name: string): Promise<void> {
  await rig.delete(name);
  await rig.until('the pod is gone', () => rig.pod(name) === undefined && rig.runtime.named(name).length === 0);
}

test.each([
  ['imageStatus', 'InspectFailed: Failed to inspect image "busybox:1"', 'ImageInspectError'],
  ['createContainer', 'Failed: Error', 'CreateContainerError'],
  ['startContainer', 'Failed: Error', 'RunContainerError'],
] as const)('a failure of %s is reported and retried', async (call, event, reason) => {
  const name = call.toLowerCase();
  const spy = jest.spyOn(rig.runtime, call).mockRejectedValue(new Error(`${call} broke`));
  runWith(name);
  await untilWaiting(name, reason);
  await untilEvent(`${event}: ${call} broke`);
  spy.mockRestore();
  await untilReady(name);
  if (call !== 'imageStatus') expect(await metrics()).toContain(`{container_type="container",code="${reason}"}`);
  await remove(name);
});

test('a sandbox that cannot be created is reported and retried', async () => {
  jest.spyOn(rig.runtime, 'runPodSandbox').mockRejectedValueOnce(new Error('no addresses'));
  runWith('sandbox');
  await untilReady('sandbox');
  expect(rig.events).toContain('FailedCreatePodSandBox: Failed to create pod sandbox: no addresses');
  expect(await metrics()).toContain('kubelet_started_pods_errors_total 1');
  await remove('sandbox');
});

test.each([
  ['InvalidImageName', { image: 'UPPER CASE' }, 'InspectFailed: Failed to apply default image tag'],
  ['ErrImageNeverPull', { imagePullPolicy: 'Never' }, 'ErrImageNeverPull: Container image "busybox:1" is not present'],
  [
    'CreateContainerConfigError',
    { securityContext: { runAsNonRoot: true } },
    'Failed: Error: container has runAsNonRoot',
  ],
])('a container waits with %s', async (reason, container, event) => {
  const name = reason.toLowerCase();
  jest.spyOn(rig.runtime as ContainerRuntime, 'imageStatus').mockResolvedValue(undefined);
  runWith(name, container);
  await untilWaiting(name, reason);
  await untilEvent(event);
  expect(rig.pod(name)?.status.phase).toBe('Pending');
  await remove(name);
});

test('a failed pull is retried after a back-off', async () => {
  jest.spyOn(rig.runtime, 'pullImage').mockRejectedValueOnce(new Error('not found'));
  runWith('pull', { image: 'app' });
  await untilWaiting('pull', 'ImagePullBackOff');
  await untilReady('pull');
  expect(rig.events).toEqual(
    expect.arrayContaining([
      'Pulling: Pulling image "app"',
      'Failed: Failed to pull image "app": not found',
      'Failed: Error: ErrImagePull',
      'BackOff: Back-off pulling image "app"',
      'Pulled: Successfully pulled image "app" in 0s (0s including waiting). Image size: 1048576 bytes.',
    ]),
  );
  await remove('pull');
});

test('a failed postStart hook stops its container, and a failed preStop hook does not prevent that', async () => {
  rig.runtime.exitCodes.set('hooks', 1);
  runWith('hooks', { lifecycle: { postStart: { exec: { command: ['false'] } }, preStop: { tcpSocket: { port: 1 } } } });
  await untilWaiting('hooks', 'PostStartHookError');
  await untilEvent('FailedPreStopHook');
  expect(rig.events).toContain('FailedPostStartHook: PostStartHook failed');
  expect(rig.runtime.named('hooks').at(-1)?.state).toBe('CONTAINER_EXITED');
  await remove('hooks');
});

test('a pod stays until its containers have stopped, and then leaves nothing on the node', async () => {
  const volumeMounts = [{ name: 'data', mountPath: '/data', readOnly: true }];
  const lifecycle = { postStart: { sleep: { seconds: 1 } } };
  runWith(
    'stubborn',
    { volumeMounts, lifecycle, stdin: true, tty: true },
    { volumes: [{ name: 'data', emptyDir: {} }] },
  );
  await untilReady('stubborn');
  expect(containerStatus('stubborn')?.volumeMounts).toMatchObject([{ readOnly: true, recursiveReadOnly: 'Disabled' }]);
  expect(rig.runtime.named('stubborn')).toMatchObject([{ config: { stdin: true, stdin_once: false, tty: true } }]);
  expect(readdirSync(`${rig.directory}/links`).join()).toContain('stubborn_default_stubborn-');
  jest.spyOn(rig.runtime, 'stopContainer').mockRejectedValueOnce(new Error('busy'));
  await remove('stubborn');
  await settled();
  expect(rig.events).toContain('FailedToKillPod: error killing pod: busy');
  expect(await rig.runtime.listPodSandboxes()).toEqual([]);
  expect(await rig.kubelet.parts.cgroups.uids()).toEqual([]);
  for (const directory of ['pods', 'logs']) expect(readdirSync(`${rig.directory}/${directory}`)).toEqual([]);
});
