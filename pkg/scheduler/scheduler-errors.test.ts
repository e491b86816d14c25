import { FaultyRun } from '../base/testing/faulty-run.ts';
import { persistentVolumeClaims, persistentVolumes, pods } from '../client/resources.ts';
import { MemoryCluster } from '../client/testing/idempotence/memory-cluster.ts';
import { change, inOrder, remove, type Step } from '../client/testing/idempotence/steps.ts';
import type { PodStatus } from '../generated/types/core-v1.ts';
import { node, pod, scheduler, starts } from './testing/scheduler-trials.ts';

async function statusAfter(seconds: number, start: Step, refusedCall?: string): Promise<PodStatus | undefined> {
  const cluster = new MemoryCluster();
  inOrder(node, start)(cluster);
  await cluster.run({ component: scheduler, seconds, others: () => undefined, refusedCall }, new FaultyRun('no files'));
  return cluster.server.get(pods, 'default/user')?.status;
}

const awaitsProvisioner = inOrder(starts['a volume'] as Step, remove(persistentVolumes, 'disk'));

test('a binding that is refused is reported', async () => {
  const status = await statusAfter(5, pod('user', {}), 'create pods/binding');
  expect(status?.conditions).toMatchObject([
    {
      status: 'False',
      reason: 'SchedulerError',
      message: expect.stringContaining('running Bind plugin "DefaultBinder": '),
    },
  ]);
});

test('a pod is nominated to its node while its volume is provisioned', async () => {
  expect(await statusAfter(5, awaitsProvisioner)).toEqual({ phase: 'Pending', nominatedNodeName: 'one' });
});

test('a provisioner that gives up is reported, and the pod loses its nomination', async () => {
  const annotations = { 'volume.kubernetes.io/storage-provisioner': 'example.test' };
  const giveUp = change(persistentVolumeClaims, 'data', { metadata: { annotations } });
  const status = await statusAfter(
    5,
    inOrder(awaitsProvisioner, (cluster) => void cluster.clock.after(4500, () => giveUp(cluster))),
  );
  const message = 'running PreBind plugin "VolumeBinding": binding volumes: provisioning failed for PVC "data"';
  expect(status?.conditions).toMatchObject([{ status: 'False', reason: 'SchedulerError', message }]);
  expect(status?.nominatedNodeName).toBeUndefined();
});
