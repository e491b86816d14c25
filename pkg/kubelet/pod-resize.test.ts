import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pods } from '../client/resources.ts';
import type { Container, ContainerStatus, Pod, PodCondition } from '../generated/types/core-v1.ts';
import { podsCheckpoint } from './placement/allocation-files.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
});
afterEach(async () => {
  await rig.end();
});

const sized = (name: string, cpu: string, memory: string, more: Partial<Container> = {}): Container => ({
  name,
  image: 'busybox:1',
  resources: { requests: { cpu, memory }, limits: { cpu, memory } },
  ...more,
});

async function run(name: string, container: Container): Promise<void> {
  rig.run(name, { containers: [container] });
  await rig.until(`${name} is ready`, () => rig.isReady(name));
}

/** Changes spec and generation like the API's resize subresource. */
function resize(name: string, container: Container): void {
  rig.server.change(
    pods,
    `default/${name}`,
    (pod) =>
      ({
        ...pod,
        metadata: { ...pod.metadata, generation: (pod.metadata.generation ?? 0) + 1 },
        spec: { ...pod.spec, containers: [container] },
      }) as Pod,
  );
}
const about = (name: string): readonly PodCondition[] =>
  (rig.pod(name)?.status?.conditions ?? []).filter(({ type }) => type.startsWith('PodResize'));
const limits = (name: string): unknown => rig.pod(name)?.status?.containerStatuses?.[0]?.resources?.limits;
const restarts = (name: string): number | undefined => rig.pod(name)?.status?.containerStatuses?.[0]?.restartCount;
const has = (name: string, cpu: string, memory: string): boolean =>
  JSON.stringify(limits(name)) === JSON.stringify({ cpu, memory }) && about(name).length === 0 && rig.isReady(name);

test('a running container is resized in place, or restarted if its policy says so', async () => {
  const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
  await run('web', sized('web', '100m', '64Mi', { resizePolicy }));
  resize('web', sized('web', '200m', '64Mi', { resizePolicy }));
  await rig.until('it has more CPU', () => has('web', '200m', '64Mi'));
  expect([rig.runtime.named('web')[0]?.resources?.cpu_quota, restarts('web')]).toEqual([20_000, 0]);
  resize('web', sized('web', '200m', '128Mi', { resizePolicy }));
  await rig.until('it has more memory', () => has('web', '200m', '128Mi'));
  expect(restarts('web')).toBe(1);
  expect(rig.events.filter((line) => line.startsWith('Resize')).map((line) => line.split(':')[0])).toEqual([
    'ResizeStarted',
    'ResizeCompleted',
    'ResizeStarted',
    'ResizeCompleted',
  ]);
});

test('a deferred resize survives a restart of the kubelet, and is applied when another pod ends', async () => {
  await run('other', sized('other', '1', '64Mi'));
  await run('web', sized('web', '100m', '64Mi'));
  resize('web', sized('web', '1500m', '64Mi'));
  await rig.until('it is deferred', () => about('web')[0]?.reason === 'Deferred');
  await rig.stopKubelet();
  rig.startKubelet();
  await rig.until(
    'the next kubelet knows its pods',
    () => rig.kubelet.parts.workers.pods().length === 2 && about('web')[0]?.reason === 'Deferred',
  );
  expect(limits('web')).toEqual({ cpu: '100m', memory: '64Mi' });
  await rig.delete('other');
  await rig.until('it is granted', () => has('web', '1500m', '64Mi'));
  expect(restarts('web')).toBe(0);
});

test('a memory limit below the current usage is not applied, and the resize can be reverted', async () => {
  await run('web', sized('web', '100m', '64Mi'));
  rig.runtime.memoryUsageBytes = 40 * 2 ** 20;
  resize('web', sized('web', '100m', '32Mi'));
  await rig.until('it fails', () => about('web')[0]?.reason === 'Error');
  expect(limits('web')).toEqual({ cpu: '100m', memory: '64Mi' });
  resize('web', sized('web', '100m', '64Mi'));
  await rig.until('it is over', () => has('web', '100m', '64Mi'));
});

test('an evicted pod stays failed with the reason', async () => {
  await run('web', sized('web', '100m', '64Mi'));
  rig.kubelet.parts.workers.end(rig.pod('web')?.metadata.uid ?? '', { reason: 'Evicted', message: 'too much' });
  await rig.until('it has failed', () => rig.pod('web')?.status?.phase === 'Failed');
  expect(rig.pod('web')?.status).toMatchObject({ reason: 'Evicted', message: 'too much' });
  expect(rig.runtime.named('web')).toHaveLength(1);
});

test("checkpoints the applied resources, so that upstream's kubelet restarts no containers", async () => {
  const web = sized('web', '100m', '64Mi');
  await run('web', web);
  resize('web', sized('web', '200m', '64Mi'));
  await rig.until('it is resized', () => rig.events.some((event) => event.startsWith('ResizeCompleted')));
  await rig.stopKubelet();
  const uid = rig.pod('web')?.metadata.uid ?? '';
  const { resources } = sized('web', '200m', '64Mi');
  for (const name of ['allocated_pods_state', 'actuated_pods_state']) {
    const { data } = JSON.parse(readFileSync(path.join(rig.directory, name), 'utf8')) as { data: string };
    expect(JSON.parse(data)).toEqual({ entries: { [uid]: { ContainerResources: { web: resources } } } });
  }
  // The checksum that upstream's kubelet computes for this text.
  const requests = { cpu: '1Ki', memory: '1Ki' };
  expect(podsCheckpoint(new Map([['pod1', { containers: { container1: { requests } } }]])).checksum).toBe(1178570812);
  rig.startKubelet();
});

test('a sidecar that is resized before its startup probe succeeds is still restarted for the resize', async () => {
  const sidecar = (memory: string): Container =>
    sized('side', '100m', memory, {
      restartPolicy: 'Always',
      resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }],
      startupProbe: { exec: { command: ['check'] }, periodSeconds: 1, failureThreshold: 10_000 },
    });
  const status = (): ContainerStatus | undefined => rig.pod('web')?.status?.initContainerStatuses?.[0];
  rig.runtime.exitCodes.set('side', 1);
  rig.run('web', { initContainers: [sidecar('64Mi')], containers: [sized('web', '100m', '64Mi')] });
  await rig.until('the sidecar runs', () => status()?.state?.running !== undefined);
  rig.server.change(
    pods,
    'default/web',
    (pod) => ({ ...pod, spec: { ...pod.spec, initContainers: [sidecar('128Mi')] } }) as Pod,
  );
  await rig.until('it is granted', () => status()?.allocatedResources?.['memory'] === '128Mi');
  await rig.advanceSeconds(5);
  rig.runtime.exitCodes.clear();
  await rig.until('it is resized', () => status()?.resources?.limits?.['memory'] === '128Mi' && rig.isReady('web'));
  expect(status()?.restartCount).toBe(1);
});
