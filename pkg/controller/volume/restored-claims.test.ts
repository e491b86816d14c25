import { copyAnnotation } from '../../api/directory-copies.ts';
import { selectedNodeAnnotation } from '../../api/volumes.ts';
import type { JsonObject } from '../../base/json.ts';
import { nodes, persistentVolumeClaims, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import { volumeSnapshots } from '../snapshot/types.ts';
import type { ControllerRig } from '../testing/rig.ts';
import { seedBoundClaim, seedSnapshot, withSnapshots } from '../testing/snapshot-rig.ts';
import { cloneFinalizer } from './directory-sources.ts';

const snapshot = (name: string): JsonObject => ({ apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name });
const claim = (name: string): JsonObject => ({ kind: 'PersistentVolumeClaim', name });

/** Seeds a claim for which the scheduler chose another node than the one with the data. */
function seedClaim(rig: ControllerRig, dataSource: JsonObject, storage = '2Gi'): void {
  rig.server.seed(persistentVolumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'new', namespace: 'ns', uid: 'new', annotations: { [selectedNodeAnnotation]: 'w2' } },
    spec: {
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'standard',
      resources: { requests: { storage } },
      dataSource,
      dataSourceRef: dataSource,
    },
    status: { phase: 'Pending' },
  });
}

const claimIn = (rig: ControllerRig, name = 'new'): PersistentVolumeClaim | undefined =>
  rig.server.get(persistentVolumeClaims, `ns/${name}`);
const annotations = (rig: ControllerRig): Readonly<Record<string, string>> =>
  rig.server.get(nodes, 'w1')?.metadata.annotations ?? {};

test('a claim restored from a snapshot waits for it, and gets its volume on the same node', async () => {
  await withSnapshots(async (rig) => {
    seedClaim(rig, snapshot('first'));
    await rig.until('it waits', () => rig.events().some((event) => event.includes('error getting snapshot first')));
    seedSnapshot(rig, 'first', { source: { persistentVolumeClaimName: 'data' } });
    await rig.until('bound', () => claimIn(rig)?.status.phase === 'Bound');
    expect(rig.server.get(persistentVolumes, 'pvc-new')?.spec).toMatchObject({
      capacity: { storage: '2Gi' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ values: ['w1'] }] }] } },
    });
    await rig.until('the node has nothing more to do', () => Object.keys(annotations(rig)).length === 0);
  });
});

test('a source claim is protected until its clone is complete', async () => {
  await withSnapshots(async (rig) => {
    seedClaim(rig, claim('data'));
    await rig.until('bound', () => claimIn(rig)?.status.phase === 'Bound');
    expect(rig.server.requests).toContain('PUT /api/v1/namespaces/ns/persistentvolumeclaims/data');
    await rig.until('free', () => claimIn(rig, 'data')?.metadata.finalizers?.includes(cloneFinalizer) !== true);
  });
});

test('a snapshot is protected while a claim is being restored from it', async () => {
  await withSnapshots(async (rig) => {
    seedSnapshot(rig, 'first', { source: { persistentVolumeClaimName: 'data' } });
    const stored = (): unknown => rig.server.get(volumeSnapshots, 'ns/first');
    await rig.until('ready', () => rig.server.get(volumeSnapshots, 'ns/first')?.status?.readyToUse === true);
    seedClaim(rig, snapshot('first'), '1Mi');
    await rig.until('the event', () =>
      rig
        .events()
        .some((event) =>
          event.includes(
            'requested volume size 1048576 is less than the size 1073741824 for the source snapshot first',
          ),
        ),
    );
    rig.server.remove(volumeSnapshots, 'ns/first');
    await rig.until('it is kept', () => rig.events().some((event) => event.startsWith('SnapshotDeletePending')));
    expect(stored()).toBeDefined();
    rig.server.remove(persistentVolumeClaims, 'ns/new');
    await rig.until('it is gone', () => stored() === undefined);
  });
});

test.each([
  [
    snapshot('none'),
    '2Gi',
    'error getting handle for DataSource Type VolumeSnapshot by Name none: error getting snapshot',
  ],
  [claim('none'), '2Gi', 'error getting PVC none (namespace "ns")'],
  [claim('disk'), '2Gi', 'claim in dataSource not bound or invalid'],
  [claim('data'), '1Mi', 'new PVC request must be greater than or equal in size'],
  [claim('full'), '2Gi', 'cp: No space left on device'],
  [{ apiGroup: 'example.com', kind: 'Backup', name: 'b' }, '2Gi', 'data source Backup "b" is not supported'],
])('a claim with the data source %j and %s reports the error', async (source, size, message) => {
  await withSnapshots(async (rig) => {
    seedBoundClaim(rig, 'full');
    seedBoundClaim(rig, 'disk', { csi: { driver: 'disks.example.com', volumeHandle: 'vol-7' } });
    seedClaim(rig, source, size);
    await rig.until('the event', () => rig.events().some((event) => event.includes(message)));
    expect(rig.server.get(persistentVolumes, 'pvc-new')).toBeUndefined();
  });
});

test('a claim that is deleted during the copy leaves no directory', async () => {
  await withSnapshots(async (rig) => {
    seedBoundClaim(rig, 'full');
    seedClaim(rig, claim('full'));
    await rig.until('asked', () => copyAnnotation('pvc-new') in annotations(rig));
    rig.server.remove(persistentVolumeClaims, 'ns/new');
    await rig.until('the removal is done and forgotten', () => Object.keys(annotations(rig)).length === 0);
    expect(rig.server.get(persistentVolumes, 'pvc-new')).toBeUndefined();
  });
});
