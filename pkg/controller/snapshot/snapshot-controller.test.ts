import { copyAnnotation } from '../../api/directory-copies.ts';
import { deployments, nodes, persistentVolumeClaims } from '../../client/resources.ts';
import { copiedAtMs, seedBoundClaim, seedSnapshot, seedSnapshotClass, withSnapshots } from '../testing/snapshot-rig.ts';
import type { ControllerRig } from '../testing/rig.ts';
import {
  boundFinalizer,
  contentFinalizer,
  sourceClaimFinalizer,
  sourceFinalizer,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
  volumeSnapshots,
} from './types.ts';

const ofClaim = (persistentVolumeClaimName: string, more: object = {}): VolumeSnapshot['spec'] => ({
  source: { persistentVolumeClaimName },
  ...more,
});
const snapshotIn = (rig: ControllerRig, name = 'first'): VolumeSnapshot | undefined =>
  rig.server.get(volumeSnapshots, `ns/${name}`);
const contentIn = (rig: ControllerRig, name = 'snapcontent-first'): VolumeSnapshotContent | undefined =>
  rig.server.get(volumeSnapshotContents, name);
const isReady = (rig: ControllerRig): boolean => snapshotIn(rig)?.status?.readyToUse === true;

/** Acts as another driver's csi-snapshotter. */
function say(rig: ControllerRig, status: VolumeSnapshotContent['status']): void {
  rig.server.change(volumeSnapshotContents, 'snapcontent-first', (content) => ({
    ...content,
    status: { ...content.status, ...status },
  }));
}

test('a snapshot of a claim on the default storage is taken, protected and removed', async () => {
  await withSnapshots(async (rig) => {
    seedSnapshot(rig, 'first', ofClaim('data'));
    await rig.until('ready and protected', () => {
      const finalizers = snapshotIn(rig)?.metadata.finalizers ?? [];
      return isReady(rig) && [sourceFinalizer, boundFinalizer].every((each) => finalizers.includes(each));
    });
    expect(snapshotIn(rig)).toMatchObject({
      spec: { volumeSnapshotClassName: 'standard' },
      status: {
        boundVolumeSnapshotContentName: 'snapcontent-first',
        creationTime: new Date(copiedAtMs).toISOString().replace('.000', ''),
        restoreSize: '1Gi',
      },
    });
    expect(contentIn(rig)).toMatchObject({
      metadata: { finalizers: [contentFinalizer] },
      spec: { driver: 'coxswain.local/folder', source: { volumeHandle: 'pvc-data' }, deletionPolicy: 'Delete' },
      status: { snapshotHandle: 'w1/snapshot-first', restoreSize: 2 ** 30 },
    });
    await rig.until(
      'the claim is free',
      () =>
        rig.server.get(persistentVolumeClaims, 'ns/data')?.metadata.finalizers?.includes(sourceClaimFinalizer) !== true,
    );
    await rig.until('the events', () =>
      ['CreatingSnapshot', 'SnapshotCreated', 'SnapshotReady'].every((reason) =>
        rig.events().some((event) => event.startsWith(reason)),
      ),
    );
    rig.server.remove(volumeSnapshots, 'ns/first');
    await rig.until('all is gone', () => {
      const annotations = rig.server.get(nodes, 'w1')?.metadata.annotations ?? {};
      return [snapshotIn(rig), contentIn(rig), ...Object.keys(annotations)].every((each) => each === undefined);
    });
    expect(rig.server.requests.filter((line) => line === 'PATCH /api/v1/nodes/w1').length).toBeGreaterThan(3);
  });
});

test("another driver's sidecar gets a content, and its status is copied to the snapshot", async () => {
  await withSnapshots(async (rig) => {
    seedBoundClaim(rig, 'disk', { csi: { driver: 'disks.example.com', volumeHandle: 'vol-7' } });
    seedSnapshotClass(rig, 'disks', {
      driver: 'disks.example.com',
      deletionPolicy: 'Retain',
      parameters: {
        'csi.storage.k8s.io/snapshotter-secret-name': 'of-${volumesnapshot.name}',
        'csi.storage.k8s.io/snapshotter-secret-namespace': '${volumesnapshot.namespace}',
      },
    });
    seedSnapshot(rig, 'first', ofClaim('disk'));
    await rig.until('bound', () => snapshotIn(rig)?.status?.boundVolumeSnapshotContentName !== undefined);
    expect(contentIn(rig)).toMatchObject({
      metadata: {
        annotations: {
          'snapshot.storage.kubernetes.io/deletion-secret-name': 'of-first',
          'snapshot.storage.kubernetes.io/deletion-secret-namespace': 'ns',
        },
      },
      spec: {
        driver: 'disks.example.com',
        source: { volumeHandle: 'vol-7' },
        volumeSnapshotClassName: 'disks',
        volumeSnapshotRef: { kind: 'VolumeSnapshot', namespace: 'ns', name: 'first', uid: 'first' },
      },
    });
    const claim = (): readonly string[] => rig.server.get(persistentVolumeClaims, 'ns/disk')?.metadata.finalizers ?? [];
    expect(claim()).toContain(sourceClaimFinalizer);
    say(rig, { readyToUse: false, error: { message: 'busy' } });
    await rig.until('the error', () => snapshotIn(rig)?.status?.error?.message === 'busy');
    rig.server.change(volumeSnapshotContents, 'snapcontent-first', ({ status: _, ...content }) => ({
      ...content,
      status: { readyToUse: false },
    }));
    await rig.until('the driver works again', () => snapshotIn(rig)?.status?.error === undefined);
    expect(isReady(rig)).toBe(false);
    say(rig, { readyToUse: true, creationTime: 1_700_000_000_123_456_789n, restoreSize: 3e9, error: {} });
    await rig.until('ready', () => isReady(rig) && !claim().includes(sourceClaimFinalizer));
    expect(snapshotIn(rig)?.status).toMatchObject({ creationTime: '2023-11-14T22:13:20Z', restoreSize: '3000000000' });
    rig.server.remove(volumeSnapshots, 'ns/first');
    await rig.until('the snapshot is gone', () => snapshotIn(rig) === undefined);
    expect(contentIn(rig)?.metadata).toMatchObject({
      annotations: { 'snapshot.storage.kubernetes.io/volumesnapshot-being-deleted': 'yes' },
    });
    expect(contentIn(rig)?.metadata.deletionTimestamp).toBeUndefined();
  });
});

test('a pre-provisioned snapshot is bound by its handle', async () => {
  await withSnapshots(async (rig) => {
    const seed = (name: string, source: object, snapshot: string): void => {
      rig.server.seed(volumeSnapshotContents, {
        apiVersion: 'snapshot.storage.k8s.io/v1',
        kind: 'VolumeSnapshotContent',
        metadata: { name },
        spec: {
          driver: 'coxswain.local/folder',
          deletionPolicy: 'Retain',
          source,
          volumeSnapshotRef: { namespace: 'ns', name: snapshot },
        },
      });
    };
    seedSnapshot(rig, 'first', { source: { volumeSnapshotContentName: 'old' } });
    await rig.until('missing', () => snapshotIn(rig)?.status?.error?.message === 'VolumeSnapshotContent is missing');
    seed('old', { snapshotHandle: 'w1/snapshot-old' }, 'first');
    await rig.until('ready', () => isReady(rig));
    expect(contentIn(rig, 'old')?.spec.volumeSnapshotRef.uid).toBe('first');
    expect(snapshotIn(rig)?.status?.error).toBeUndefined();
    seedSnapshot(rig, 'second', { source: { volumeSnapshotContentName: 'old' } });
    await rig.until(
      'refused',
      () =>
        snapshotIn(rig, 'second')?.status?.error?.message ===
        'VolumeSnapshotContent [old] is bound to a different snapshot',
    );
    seed('odd', { snapshotHandle: 'w1/../../etc' }, 'third');
    seedSnapshot(rig, 'third', { source: { volumeSnapshotContentName: 'odd' } });
    await rig.until(
      'the handle is refused',
      () => snapshotIn(rig, 'third')?.status?.error?.message?.includes('is not a snapshot handle') === true,
    );
  });
});

test.each([
  ['has an empty uid', ''],
  ['is bound already', 'first'],
])('a user-created content that %s gets the class of its snapshot', async (_, uid) => {
  await withSnapshots(async (rig) => {
    rig.server.seed(volumeSnapshotContents, {
      apiVersion: 'snapshot.storage.k8s.io/v1',
      kind: 'VolumeSnapshotContent',
      metadata: { name: 'old' },
      spec: {
        driver: 'coxswain.local/folder',
        deletionPolicy: 'Retain',
        source: { snapshotHandle: 'w1/snapshot-old' },
        volumeSnapshotRef: { namespace: 'ns', name: 'first', uid },
      },
    });
    seedSnapshot(rig, 'first', {
      source: { volumeSnapshotContentName: 'old' },
      volumeSnapshotClassName: 'standard',
    });
    await rig.until('ready', () => isReady(rig));
    expect(contentIn(rig, 'old')?.spec).toMatchObject({
      volumeSnapshotClassName: 'standard',
      volumeSnapshotRef: { uid: 'first' },
    });
  });
});

test.each([
  ['data', { volumeSnapshotClassName: 'none' }, 'volumesnapshotclass.snapshot.storage.k8s.io "none" not found'],
  ['data', { volumeSnapshotClassName: 'disks' }, 'snapshot class disks is for the driver disks.example.com'],
  ['data', { volumeSnapshotClassName: 'fast' }, 'unknown parameter \\"speed\\"'],
  ['full', {}, 'No space left on device'],
  ['nothing', {}, 'failed to retrieve PVC nothing from the lister'],
  ['waiting', {}, 'the PVC waiting is not yet bound to a PV, will not attempt to take a snapshot'],
  ['path', {}, 'snapshotting non-CSI volumes is not supported, snapshot:ns/first'],
  ['disk', {}, 'cannot find default snapshot class'],
])('a snapshot of the claim "%s" with %j reports the error', async (claim, more, message) => {
  await withSnapshots(async (rig) => {
    seedBoundClaim(rig, 'full');
    seedBoundClaim(rig, 'path', { hostPath: { path: '/x' } });
    seedBoundClaim(rig, 'disk', { csi: { driver: 'disks.example.com', volumeHandle: 'vol-7' } });
    seedBoundClaim(rig, 'waiting');
    rig.server.change(persistentVolumeClaims, 'ns/waiting', (one) => ({
      ...one,
      metadata: { ...one.metadata, annotations: {} },
      spec: { ...one.spec, storageClassName: 'later', volumeName: '' },
      status: { phase: 'Pending' as const },
    }));
    seedSnapshotClass(rig, 'disks', { metadata: { name: 'disks' }, driver: 'disks.example.com' });
    seedSnapshotClass(rig, 'fast', { metadata: { name: 'fast' }, parameters: { speed: '1' } });
    seedSnapshot(rig, 'first', ofClaim(claim, more));
    await rig.until('the error', () => snapshotIn(rig)?.status?.error?.message?.includes(message) === true);
    await rig.until('the event', () => rig.events().some((event) => event.includes(message)));
    expect(isReady(rig)).toBe(false);
  });
});

test('a snapshot whose content is gone is not retaken, because the data would be newer', async () => {
  await withSnapshots(async (rig) => {
    seedSnapshot(rig, 'first', ofClaim('data'));
    await rig.until('ready', () => isReady(rig));
    await rig.until('protected', () => contentIn(rig)?.metadata.finalizers !== undefined);
    rig.server.change(volumeSnapshotContents, 'snapcontent-first', (content) => ({
      ...content,
      metadata: { ...content.metadata, finalizers: [] },
    }));
    rig.server.remove(volumeSnapshotContents, 'snapcontent-first');
    await rig.until('missing', () => snapshotIn(rig)?.status?.error?.message === 'VolumeSnapshotContent is missing');
    expect(contentIn(rig)).toBeUndefined();
  });
});

test('a snapshot whose content was deleted too early is still taken, and both are removed with the snapshot', async () => {
  await withSnapshots(async (rig) => {
    seedBoundClaim(rig, 'full');
    seedSnapshot(rig, 'first', ofClaim('full'));
    await rig.until('no space', () => snapshotIn(rig)?.status?.error?.message?.includes('No space left') === true);
    await rig.until('protected', () => contentIn(rig)?.metadata.finalizers !== undefined);
    rig.server.remove(volumeSnapshotContents, 'snapcontent-first');
    rig.server.change(nodes, 'w1', (node) => ({
      ...node,
      metadata: {
        ...node.metadata,
        annotations: { [copyAnnotation('snapshot-first')]: 'pvc-full done at 2026-01-02T03:04:05Z' },
      },
    }));
    await rig.until('ready', () => isReady(rig));
    rig.server.remove(volumeSnapshots, 'ns/first');
    await rig.until('all is gone', () => snapshotIn(rig) === undefined && contentIn(rig) === undefined);
  });
});

test("while upstream's controller is installed, only contents of the default storage are created", async () => {
  await withSnapshots(async (rig) => {
    const containers = [{ name: 'main', image: 'registry.k8s.io/sig-storage/snapshot-controller:v8.6.0' }];
    rig.server.seed(deployments, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'snapshots', namespace: 'kube-system' },
      spec: { selector: {}, template: { metadata: {}, spec: { containers } } },
    } as never);
    seedBoundClaim(rig, 'disk', { csi: { driver: 'disks.example.com', volumeHandle: 'vol-7' } });
    seedSnapshotClass(rig, 'disks', { driver: 'disks.example.com' });
    seedSnapshot(rig, 'of-disk', ofClaim('disk'));
    seedSnapshot(rig, 'broken', ofClaim('missing'));
    seedSnapshot(rig, 'first', ofClaim('data'));
    await rig.until('the directory is copied', () => contentIn(rig)?.status?.readyToUse === true);
    expect(rig.server.requests.filter((line) => /volumesnapshots\/(of-disk|broken|first\/status)/.test(line))).toEqual(
      [],
    );
    expect(contentIn(rig, 'snapcontent-of-disk')).toBeUndefined();
    rig.server.remove(deployments, 'kube-system/snapshots');
    await rig.until(
      'the built-in controller has taken over',
      () =>
        isReady(rig) &&
        contentIn(rig, 'snapcontent-of-disk') !== undefined &&
        snapshotIn(rig, 'broken')?.status?.error !== undefined,
    );
  });
});
