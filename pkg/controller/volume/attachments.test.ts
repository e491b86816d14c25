import { VirtualClock } from '../../base/clock.ts';
import { stub } from '../../base/testing/stub.ts';
import { csiDrivers, nodes, persistentVolumes, pods, volumeAttachments } from '../../client/resources.ts';
import type { Node, PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import type { VolumeAttachment } from '../../generated/types/storage-v1.ts';
import { withRig } from '../testing/rig.ts';
import { attachDetachController } from './attach-detach-controller.ts';
import { attachmentName, planAttachments, uniqueVolumeName, unmountWaitMs } from './attachments.ts';

const volume = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'v' },
  spec: {
    accessModes: ['ReadWriteOnce'],
    claimRef: { namespace: 'ns', name: 'c' },
    csi: { driver: 'd', volumeHandle: 'h' },
  },
  status: {},
} as unknown as PersistentVolume;

function user(name: string, nodeName: string, phase = 'Running'): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'ns', uid: name },
    spec: { nodeName, containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] },
    status: { phase },
  } as unknown as Pod;
}

const deleted = (pod: Pod): Pod => ({
  ...pod,
  metadata: { ...pod.metadata, deletionTimestamp: '2020-01-01T00:00:00Z' },
});

function node(name: string, status: object = {}, spec: object = {}): Node {
  return { apiVersion: 'v1', kind: 'Node', metadata: { name }, spec, status } as unknown as Node;
}

const attachedTo = (nodeName: string): VolumeAttachment =>
  ({ metadata: { name: nodeName }, spec: { nodeName } }) as unknown as VolumeAttachment;

const inUse = { volumesInUse: [uniqueVolumeName(volume)] };
const ready = { ...inUse, conditions: [{ type: 'Ready', status: 'True' }] };

test.each([
  ['a pod needs it', [user('p', 'w1')], [], node('w1'), 0, ['w1'], 0, 0],
  ['the pod has ended', [user('p', 'w1', 'Succeeded')], ['w1'], node('w1'), 0, [], 1, 0],
  ['the pod was deleted before it started', [deleted(user('p', 'w1', 'Pending'))], ['w1'], node('w1'), 0, [], 1, 0],
  ['another node still has it', [user('p', 'w2')], ['w1'], node('w1', ready), 0, [], 0, 1],
  ['the kubelet has unmounted it', [], ['w1'], node('w1'), 0, [], 1, 0],
  ['the node is gone', [], ['w1'], undefined, 0, [], 1, 0],
  ['the node is silent for a minute', [], ['w1'], node('w1', inUse), 60_000, [], 0, 0],
  ['the node is silent for long', [], ['w1'], node('w1', inUse), unmountWaitMs, [], 1, 0],
  ['the node is mounted and ready', [], ['w1'], node('w1', ready), unmountWaitMs, [], 0, 0],
  [
    'the node is out of service',
    [],
    ['w1'],
    node('w1', inUse, { taints: [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }] }),
    0,
    [],
    1,
    0,
  ],
] as const)('attachments when %s', (_, users, attached, found, unusedMs, attach, detached, blocked) => {
  const plan = planAttachments({
    volume,
    pods: users,
    attachments: attached.map(attachedTo),
    node: (name) => (name === 'w1' ? found : node(name)),
    unusedMs: () => unusedMs,
  });
  expect([plan.attach, plan.detach.length, plan.blocked.length]).toEqual([attach, detached, blocked]);
});

test('a volume is attached for its pod, reported on the node, and detached after it', async () => {
  await withRig([attachDetachController], async (rig) => {
    const name = attachmentName('h', 'd', 'w1');
    rig.server.seed(nodes, node('w1'));
    rig.server.seed(persistentVolumes, volume);
    rig.server.seed(pods, user('p', 'w1'));
    await rig.until('an attachment', () => rig.server.get(volumeAttachments, name) !== undefined);
    expect(rig.server.get(volumeAttachments, name)?.spec).toEqual({
      attacher: 'd',
      nodeName: 'w1',
      source: { persistentVolumeName: 'v' },
    });
    rig.server.change(volumeAttachments, name, (one) => ({ ...one, status: { attached: true } }));
    await rig.until('the node has it', () => rig.server.get(nodes, 'w1')?.status.volumesAttached?.length === 1);
    await rig.until('the event', () => rig.events().some((event) => event.startsWith('SuccessfulAttachVolume')));
    rig.server.remove(pods, 'ns/p');
    await rig.until('it is detached', () => rig.server.get(volumeAttachments, name) === undefined);
    await rig.until('the node has none', () => rig.server.get(nodes, 'w1')?.status.volumesAttached?.length === 0);
  });
});

test.each(['Released', 'Available'] as const)(
  'a volume that is %s is not attached for a claim that it names',
  async (phase) => {
    await withRig([attachDetachController], async (rig) => {
      rig.server.seed(nodes, node('w1'));
      rig.server.seed(persistentVolumes, { ...volume, status: { phase } });
      rig.server.seed(pods, user('p', 'w1'));
      rig.server.seed(persistentVolumes, {
        ...volume,
        metadata: { name: 'later' },
        spec: { ...volume.spec, csi: { driver: 'd', volumeHandle: 'i' } },
        status: { phase: 'Bound' },
      });
      const later = attachmentName('i', 'd', 'w1');
      await rig.until('the later one', () => rig.server.get(volumeAttachments, later) !== undefined);
      // Once the attachment is recreated, the controller has processed all earlier events.
      rig.server.remove(volumeAttachments, later);
      await rig.until('it again', () => rig.server.get(volumeAttachments, later) !== undefined);
      expect(rig.server.all(volumeAttachments).map(({ spec }) => spec.source.persistentVolumeName)).toEqual(['later']);
    });
  },
);

test('creates no attachments for a driver that does not require them', async () => {
  await withRig([attachDetachController], async (rig) => {
    rig.server.seed(csiDrivers, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSIDriver',
      metadata: { name: 'd' },
      spec: { attachRequired: false },
    });
    rig.server.seed(nodes, node('w1'));
    rig.server.seed(persistentVolumes, volume);
    rig.server.seed(pods, user('p', 'w1'));
    // A second volume shows that the controller has processed the first.
    rig.server.seed(persistentVolumes, {
      ...volume,
      metadata: { name: 'other' },
      spec: { ...volume.spec, csi: { driver: 'e', volumeHandle: 'h' } },
    });
    await rig.until('the other one', () => rig.server.all(volumeAttachments).length > 0);
    expect(rig.server.all(volumeAttachments).map(({ spec }) => spec.attacher)).toEqual(['e']);
  });
});

test('a volume attached before its driver set attachRequired to false is detached once the pod runs', async () => {
  await withRig([attachDetachController], async (rig) => {
    rig.server.seed(nodes, node('w1', ready));
    rig.server.seed(persistentVolumes, volume);
    rig.server.seed(pods, user('p', 'w1', 'Pending'));
    const claimRef = { namespace: 'ns', name: 'other' };
    const csi = { driver: 'd', volumeHandle: 'i' };
    rig.server.seed(persistentVolumes, {
      ...volume,
      metadata: { name: 'w' },
      spec: { ...volume.spec, claimRef, csi },
    });
    const other = user('q', 'w1');
    const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'other' } }];
    rig.server.seed(pods, { ...other, spec: { ...other.spec, volumes } });
    const attached = (): readonly string[] =>
      rig.server.all(volumeAttachments).map(({ spec }) => spec.source.persistentVolumeName ?? '');
    await rig.until('attachments', () => attached().length === 2);
    rig.server.seed(csiDrivers, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSIDriver',
      metadata: { name: 'd' },
      spec: { attachRequired: false },
    });
    await rig.until('one is gone', () => attached().length < 2);
    expect(attached()).toEqual(['v']);
    rig.server.change(pods, 'ns/p', (pod) => ({ ...pod, status: { phase: 'Running' as const } }));
    await rig.until('none', () => attached().length === 0);
  });
});

test('two ReadWriteOnce PersistentVolumes with one handle are attached to one node at a time', async () => {
  await withRig([attachDetachController], async (rig) => {
    for (const name of ['w1', 'w2']) rig.server.seed(nodes, node(name));
    rig.server.seed(persistentVolumes, volume);
    rig.server.seed(pods, user('p', 'w1'));
    const attached = (): string =>
      rig.server
        .all(volumeAttachments)
        .map(({ spec }) => `${spec.source.persistentVolumeName} ${spec.nodeName}`)
        .join();
    await rig.until('the first attachment', () => attached() === 'v w1');
    const spec = { ...volume.spec, claimRef: { namespace: 'other', name: 'c' } };
    rig.server.seed(persistentVolumes, { ...volume, metadata: { name: 'twin' }, spec });
    rig.server.seed(pods, { ...user('q', 'w2'), metadata: { name: 'q', namespace: 'other', uid: 'q' } });
    const message = 'volume "twin" Volume is already used by 1 pod(s) in different namespaces';
    await rig.until('the event', () => rig.events().some((event) => event.includes(message)));
    expect(attached()).toBe('v w1');
    rig.server.remove(pods, 'ns/p');
    await rig.until('it has moved', () => attached() === 'twin w2');
  });
});

test.each([
  ['timed out waiting for external-attacher of d CSI driver to attach volume h', false, { attached: false }],
  ['no such disk', false, { attached: false, attachError: { message: 'no such disk' } }],
  ['volume attachment is being deleted', true, { attached: true }],
])('pods that wait for an attachment keep getting the event: %s', async (cause, isDeleted, status) => {
  const clock = new VirtualClock();
  const record = jest.fn();
  await withRig(
    [(context) => attachDetachController({ ...context, clock, recorder: () => stub({ record }) })],
    async (rig) => {
      rig.server.seed(nodes, node('w1'));
      rig.server.seed(persistentVolumes, volume);
      rig.server.seed(pods, user('p', 'w1', 'Pending'));
      await rig.until('the attachment', () => rig.server.all(volumeAttachments).length === 1);
      rig.server.change(volumeAttachments, attachmentName('h', 'd', 'w1'), (stored) => ({
        ...stored,
        metadata: { ...stored.metadata, finalizers: ['example.test/attacher'] },
        status,
      }));
      if (isDeleted) rig.server.remove(volumeAttachments, attachmentName('h', 'd', 'w1'));
      const message = `AttachVolume.Attach failed for volume "v" : ${cause}`;
      await rig.until('two events', () => {
        clock.advance(60_000);
        return (
          record.mock.calls.filter(([, event]: readonly { message: string }[]) => event?.message === message).length > 1
        );
      });
      expect(record).toHaveBeenLastCalledWith(expect.anything(), {
        type: 'Warning',
        reason: 'FailedAttachVolume',
        message,
      });
    },
  );
});
