import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
});
afterEach(async () => rig.end());

const critical = { priority: 2_000_000_000 };
const hasFailed = (name: string): boolean => rig.pod(name)?.status?.phase === 'Failed';
function add(name: string, cpu: string, spec: Partial<Pod['spec']> = {}): void {
  rig.run(name, { containers: [{ name, image: 'busybox:1', resources: { requests: { cpu } } }], ...spec });
}
async function run(name: string, cpu: string, spec: Partial<Pod['spec']> = {}): Promise<void> {
  add(name, cpu, spec);
  await rig.until(`${name} is ready`, () => rig.isReady(name));
}

test('a critical pod that does not fit starts after a lower-priority pod is preempted', async () => {
  await run('small', '500m');
  await run('large', '1200m', { terminationGracePeriodSeconds: 60 });
  const stop = rig.runtime.stopContainer.bind(rig.runtime);
  rig.runtime.stopContainer = async () => Promise.reject(new Error('it takes a while'));
  add('dns', '1', critical);
  await rig.advanceSeconds(20);
  // The freed resources are reserved, so the next pod does not get them.
  add('late', '200m');
  await rig.until('late is refused', () => hasFailed('late'));
  expect(rig.runtime.named('dns')).toEqual([]);
  rig.runtime.stopContainer = stop;
  await rig.until('dns is ready', () => rig.isReady('dns'));
  await rig.until('the end of large is reported', () => hasFailed('large'));
  const { status } = rig.pod('large') as Pod;
  expect(status).toMatchObject({ reason: 'Preempting', message: 'Preempted in order to admit critical pod' });
  expect(status.conditions).toContainEqual(
    expect.objectContaining({
      type: 'DisruptionTarget',
      status: 'True',
      reason: 'TerminationByKubelet',
      message: 'Pod was preempted by Kubelet to accommodate a critical pod.',
    }),
  );
  expect(rig.events.filter((event) => event === 'Preempting: Preempted in order to admit critical pod')).toHaveLength(
    1,
  );
  expect(rig.isReady('small')).toBe(true);
});

test('a critical pod does not wait forever for a victim to terminate', async () => {
  await run('stuck', '1500m', { terminationGracePeriodSeconds: 20 });
  rig.runtime.stopContainer = async () => Promise.reject(new Error('it does not stop'));
  add('dns', '1', critical);
  await rig.advanceSeconds(25);
  expect(rig.runtime.named('dns')).toEqual([]);
  await rig.until('dns is ready', () => rig.isReady('dns'));
});

test('a critical pod can be deleted while it waits for resources', async () => {
  await run('stuck', '1500m', { terminationGracePeriodSeconds: 3600 });
  rig.runtime.stopContainer = async () => Promise.reject(new Error('it does not stop'));
  add('dns', '1', critical);
  await rig.advanceSeconds(5);
  await rig.delete('dns');
  await rig.until('it is gone', () => rig.server.get(pods, 'default/dns') === undefined);
});

test('preempts nothing for a critical pod that cannot fit or is not allowed on the node', async () => {
  await run('web', '1500m');
  add('huge', '3', critical);
  add('elsewhere', '1', { ...critical, nodeSelector: { disk: 'ssd' } });
  await rig.until('both are refused', () => hasFailed('huge') && hasFailed('elsewhere'));
  expect([rig.pod('huge')?.status?.reason, rig.pod('elsewhere')?.status?.reason]).toEqual([
    'UnexpectedAdmissionError',
    'NodeAffinity',
  ]);
  expect(rig.isReady('web')).toBe(true);
});

test('a critical pod is resized in place after a lower-priority pod is preempted', async () => {
  await run('dns', '500m', critical);
  await run('small', '100m');
  await run('large', '1300m', { terminationGracePeriodSeconds: 60 });
  const stop = rig.runtime.stopContainer.bind(rig.runtime);
  rig.runtime.stopContainer = async () => Promise.reject(new Error('it takes a while'));
  rig.server.change(pods, 'default/dns', (pod) => {
    const containers = pod.spec.containers.map((each) => ({ ...each, resources: { requests: { cpu: '1' } } }));
    const generation = (pod.metadata.generation ?? 0) + 1;
    return { ...pod, metadata: { ...pod.metadata, generation }, spec: { ...pod.spec, containers } };
  });
  const granted = (): unknown => rig.pod('dns')?.status?.containerStatuses?.[0]?.allocatedResources?.['cpu'];
  await rig.until('large is to end', () => rig.events.some((event) => event.startsWith('Preempting')));
  await rig.advanceSeconds(20);
  expect(granted()).toBe('500m');
  rig.runtime.stopContainer = stop;
  await rig.until('dns has more', () => granted() === '1');
  await rig.until('the end of large is reported', () => hasFailed('large'));
  expect([rig.pod('large')?.status?.reason, rig.isReady('small')]).toEqual(['Preempting', true]);
  expect(rig.runtime.named('dns')).toHaveLength(1);
});
