import { persistentVolumeClaims } from '../../client/resources.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import type { ControllerRig } from '../testing/rig.ts';
import { seedBoundClaim, seedDefinition, seedSnapshot, withSnapshots } from '../testing/snapshot-rig.ts';
import {
  defaultGroupClass,
  groupContentFinalizer,
  groupHandle,
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotContent,
  volumeGroupSnapshotClasses,
  volumeGroupSnapshotContents,
  volumeGroupSnapshots,
} from './group-types.ts';
import { type VolumeSnapshot, volumeSnapshotContents, volumeSnapshots } from './types.ts';

const driver = 'disks.example.com';
const apiVersion = 'groupsnapshot.storage.k8s.io/v1';
const takenAt = '2026-12-01T10:00:00Z';

function seedGroup(rig: ControllerRig, spec: VolumeGroupSnapshot['spec']): void {
  rig.server.seed(volumeGroupSnapshots, {
    apiVersion,
    kind: 'VolumeGroupSnapshot',
    metadata: { name: 'all', namespace: 'ns', uid: 'g1' },
    spec,
  });
}
const group = (rig: ControllerRig): VolumeGroupSnapshot | undefined => rig.server.get(volumeGroupSnapshots, 'ns/all');
const content = (rig: ControllerRig, name = 'groupsnapcontent-g1'): VolumeGroupSnapshotContent | undefined =>
  rig.server.get(volumeGroupSnapshotContents, name);
const members = (rig: ControllerRig): readonly VolumeSnapshot[] => rig.server.all(volumeSnapshots);

/** Seeds two CSI volumes for the app, and one for another app. */
function seedDisks(rig: ControllerRig): void {
  for (const [name, app] of [
    ['rows', 'db'],
    ['log', 'db'],
    ['other', 'web'],
  ] as const) {
    seedBoundClaim(rig, name, { csi: { driver, volumeHandle: `vol-${name}` } });
    rig.server.change(persistentVolumeClaims, `ns/${name}`, (claim) => ({
      ...claim,
      metadata: { ...claim.metadata, labels: { app } },
    }));
  }
  rig.server.seed(volumeGroupSnapshotClasses, {
    apiVersion,
    kind: 'VolumeGroupSnapshotClass',
    metadata: { name: 'disks', annotations: { [defaultGroupClass]: 'true' } },
    driver,
    deletionPolicy: 'Delete',
    parameters: {
      'csi.storage.k8s.io/group-snapshotter-secret-name': 'of-${volumegroupsnapshot.name}',
      'csi.storage.k8s.io/group-snapshotter-secret-namespace': '${volumegroupsnapshot.namespace}',
    },
  });
  seedDefinition(rig, 'volumegroupsnapshots.groupsnapshot.storage.k8s.io');
}

/** Acts as the driver's csi-snapshotter after it has taken the snapshots. */
function take(rig: ControllerRig): void {
  rig.server.change(volumeGroupSnapshotContents, 'groupsnapcontent-g1', (found) => ({
    ...found,
    status: {
      volumeGroupSnapshotHandle: 'group-1',
      creationTime: takenAt,
      readyToUse: true,
      volumeSnapshotInfoList: (found.spec.source.volumeHandles ?? []).map((volumeHandle) => ({
        volumeHandle,
        snapshotHandle: `snap-of-${volumeHandle}`,
        creationTime: 1_700_000_000_123_456_789n,
        restoreSize: 2 ** 30,
        readyToUse: true,
      })),
    },
  }));
}

/** Acts as the csi-snapshotter when a content may be deleted. */
function letGo<T extends ApiObject>(rig: ControllerRig, resource: Resource<T>, name: string): void {
  rig.server.change(resource, name, (found) => ({ ...found, metadata: { ...found.metadata, finalizers: [] } }));
}

const selector = { matchExpressions: [{ key: 'app', operator: 'In', values: ['db'] }] };

test('snapshots of all selected claims are taken at once, and each can be restored', async () => {
  await withSnapshots(async (rig) => {
    seedDisks(rig);
    seedGroup(rig, { source: { selector } });
    await rig.until('the driver is asked', () => content(rig)?.metadata.finalizers?.[0] === groupContentFinalizer);
    expect(content(rig)).toMatchObject({
      metadata: {
        annotations: {
          'groupsnapshot.storage.kubernetes.io/deletion-secret-name': 'of-all',
          'groupsnapshot.storage.kubernetes.io/deletion-secret-namespace': 'ns',
        },
      },
      spec: {
        driver,
        deletionPolicy: 'Delete',
        source: { volumeHandles: ['vol-log', 'vol-rows'] },
        volumeGroupSnapshotClassName: 'disks',
        volumeGroupSnapshotRef: { kind: 'VolumeGroupSnapshot', namespace: 'ns', name: 'all', uid: 'g1' },
      },
    });
    expect(members(rig)).toEqual([]);
    take(rig);
    await rig.until(
      'all are ready',
      () => group(rig)?.status?.readyToUse === true && members(rig).every(({ status }) => status?.readyToUse === true),
    );
    expect(group(rig)?.status).toMatchObject({
      boundVolumeGroupSnapshotContentName: 'groupsnapcontent-g1',
      creationTime: takenAt,
    });
    expect(members(rig).map(({ spec }) => spec.source.persistentVolumeClaimName)).toEqual(
      expect.arrayContaining(['rows', 'log']),
    );
    for (const { metadata, status } of members(rig)) {
      expect(metadata.ownerReferences).toEqual([{ apiVersion, kind: 'VolumeGroupSnapshot', name: 'all', uid: 'g1' }]);
      expect(status).toMatchObject({ volumeGroupSnapshotName: 'all', restoreSize: '1Gi' });
      const own = rig.server.get(volumeSnapshotContents, status?.boundVolumeSnapshotContentName ?? '');
      expect(own).toMatchObject({
        metadata: { annotations: { [groupHandle]: 'group-1' } },
        spec: { driver, deletionPolicy: 'Delete', sourceVolumeMode: 'Filesystem' },
        status: {
          snapshotHandle: `snap-of-${own?.spec.source.volumeHandle ?? ''}`,
          volumeGroupSnapshotHandle: 'group-1',
          creationTime: 1_700_000_000_123_456_789n,
        },
      });
    }
  });
});

test('a group is deleted as a whole, once no claim waits for its data', async () => {
  await withSnapshots(async (rig) => {
    seedDisks(rig);
    seedGroup(rig, { source: { selector } });
    await rig.until('the driver is asked', () => content(rig)?.metadata.finalizers !== undefined);
    take(rig);
    await rig.until('ready', () => group(rig)?.status?.readyToUse === true);
    const [first] = members(rig).map(({ metadata }) => metadata.name ?? '');
    rig.server.remove(volumeSnapshots, `ns/${first ?? ''}`);
    await rig.until('one cannot go alone', () =>
      rig.events().some((event) => event.includes('is not allowed as it belongs to group snapshot ns/all')),
    );
    expect(members(rig).length).toBe(2);
    rig.server.seed(persistentVolumeClaims, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'restored', namespace: 'ns', uid: 'restored' },
      spec: {
        storageClassName: 'disks',
        dataSource: { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: first ?? '' },
      },
      status: { phase: 'Pending' },
    });
    seedSnapshot(rig, 'probe', { source: { persistentVolumeClaimName: 'restored' } });
    await rig.until('the claim is seen', () =>
      members(rig).some(({ status }) => status?.error?.message?.includes('not yet bound') === true),
    );
    rig.server.remove(volumeSnapshots, 'ns/probe');
    await rig.until('only the group is left', () => members(rig).length === 2);
    rig.server.remove(volumeGroupSnapshots, 'ns/all');
    await rig.until('it is in use', () =>
      rig.events().some((event) => event.includes('is being used to restore a PVC')),
    );
    expect(content(rig)?.metadata.deletionTimestamp).toBeUndefined();
    rig.server.remove(persistentVolumeClaims, 'ns/restored');
    await rig.until('the content may go', () => content(rig)?.metadata.deletionTimestamp !== undefined);
    expect(content(rig)?.metadata.annotations).toMatchObject({
      'groupsnapshot.storage.kubernetes.io/volumegroupsnapshot-being-deleted': 'yes',
    });
    expect([group(rig) !== undefined, members(rig).length]).toEqual([true, 2]);
    letGo(rig, volumeGroupSnapshotContents, 'groupsnapcontent-g1');
    await rig.until('the group is gone, and the contents of its snapshots may go', () => {
      const contents = rig.server.all(volumeSnapshotContents);
      return group(rig) === undefined && contents.every(({ metadata }) => metadata.deletionTimestamp !== undefined);
    });
    for (const { metadata } of rig.server.all(volumeSnapshotContents))
      letGo(rig, volumeSnapshotContents, metadata.name ?? '');
    await rig.until('all is gone', () => members(rig).length === 0);
  });
});

test('pre-provisioned snapshots are bound to a group by their handle', async () => {
  await withSnapshots(async (rig) => {
    seedDisks(rig);
    rig.server.seed(volumeGroupSnapshotContents, {
      apiVersion,
      kind: 'VolumeGroupSnapshotContent',
      metadata: { name: 'old' },
      spec: {
        driver,
        deletionPolicy: 'Retain',
        source: { groupSnapshotHandles: { volumeGroupSnapshotHandle: 'group-0', volumeSnapshotHandles: ['snap-0'] } },
        volumeGroupSnapshotRef: { namespace: 'ns', name: 'all', uid: '' },
      },
      status: { volumeGroupSnapshotHandle: 'group-0', readyToUse: false, error: { message: 'busy' } },
    });
    seedGroup(rig, { source: { volumeGroupSnapshotContentName: 'old' }, volumeGroupSnapshotClassName: 'disks' });
    const say = (status: NonNullable<VolumeGroupSnapshotContent['status']>): void => {
      rig.server.change(volumeGroupSnapshotContents, 'old', (found) => ({ ...found, status }));
    };
    await rig.until('the error', () => group(rig)?.status?.error?.message === 'busy');
    say({ volumeGroupSnapshotHandle: 'group-0', readyToUse: false });
    await rig.until('the driver works again', () => group(rig)?.status?.error === undefined);
    say({ volumeGroupSnapshotHandle: 'group-0', readyToUse: true });
    await rig.until('ready', () => group(rig)?.status?.readyToUse === true);
    expect(content(rig, 'old')?.spec).toMatchObject({
      volumeGroupSnapshotClassName: 'disks',
      volumeGroupSnapshotRef: { uid: 'g1' },
    });
    rig.server.seed(volumeSnapshotContents, {
      apiVersion: 'snapshot.storage.k8s.io/v1',
      kind: 'VolumeSnapshotContent',
      metadata: { name: 'old-0' },
      spec: {
        driver,
        deletionPolicy: 'Retain',
        source: { snapshotHandle: 'snap-0' },
        volumeSnapshotRef: { namespace: 'ns', name: 'first' },
      },
      status: { snapshotHandle: 'snap-0', volumeGroupSnapshotHandle: 'group-0', readyToUse: true },
    });
    seedSnapshot(rig, 'first', { source: { volumeSnapshotContentName: 'old-0' } });
    await rig.until('it belongs to the group', () => members(rig)[0]?.status?.volumeGroupSnapshotName === 'all');
    rig.server.remove(volumeGroupSnapshots, 'ns/all');
    await rig.until('both are gone', () => group(rig) === undefined && members(rig).length === 0);
    expect(content(rig, 'old')?.metadata.deletionTimestamp).toBeUndefined();
  });
});

test.each([
  [{ matchLabels: { app: 'none' } }, {}, 'label selector app=none for group snapshot not applied to any PVC'],
  [
    selector,
    { volumeGroupSnapshotClassName: 'none' },
    'volumegroupsnapshotclass.groupsnapshot.storage.k8s.io \\"none\\" not found',
  ],
  [{}, { volumeGroupSnapshotClassName: 'disks' }, 'but the volume pvc-data belongs to coxswain.local/folder'],
  [{ matchLabels: { kind: 'folder' } }, {}, 'cannot find default group snapshot class'],
])('a group of the claims %j with %j reports the error', async (wanted, more, message) => {
  await withSnapshots(async (rig) => {
    seedDisks(rig);
    rig.server.change(persistentVolumeClaims, 'ns/data', (claim) => ({
      ...claim,
      metadata: { ...claim.metadata, labels: { kind: 'folder' } },
    }));
    seedGroup(rig, { source: { selector: wanted }, ...more });
    await rig.until('the error', () => group(rig)?.status?.error?.message?.includes(message) === true);
    expect(group(rig)?.status?.readyToUse).toBe(false);
  });
});
