import { directoryProvisioner, removalAnnotation } from '../../api/claim-directories.ts';
import { copyAnnotation } from '../../api/directory-copies.ts';
import { homeAnnotation, sharingAnnotation } from '../../api/shared-directories.ts';
import { bindCompleted, selectedNodeAnnotation } from '../../api/volumes.ts';
import { nodes, persistentVolumeClaims, persistentVolumes, storageClasses } from '../../client/resources.ts';
import type { Node, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import { type ControllerRig, withRig } from '../testing/rig.ts';
import { volumeBinderController } from './binder-controller.ts';
import { directoryProvisionerController } from './directory-provisioner.ts';
import { volumeProtectionController } from './protection-controllers.ts';

const controllers = [volumeBinderController, directoryProvisionerController([]), volumeProtectionController];
const uid = '0f1e2d3c-0000-4000-8000-000000000001';
const name = `pvc-${uid}`;

function seed(rig: ControllerRig, spec: object = {}, storageClass: object = {}): void {
  rig.server.seed(nodes, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'w1', labels: { 'kubernetes.io/hostname': 'w1' } },
    spec: {},
    status: {},
  } as unknown as Node);
  rig.server.seed(storageClasses, {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'standard' },
    provisioner: directoryProvisioner,
    reclaimPolicy: 'Delete',
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
    ...storageClass,
  } as unknown as StorageClass);
  rig.server.seed(persistentVolumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', namespace: 'ns', uid, annotations: { [selectedNodeAnnotation]: 'w1' } },
    spec: {
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'standard',
      resources: { requests: { storage: '1Gi' } },
      ...spec,
    },
    status: { phase: 'Pending' },
  } as unknown as PersistentVolumeClaim);
}

const isBound = (rig: ControllerRig): boolean =>
  rig.server.get(persistentVolumeClaims, 'ns/data')?.status.phase === 'Bound' &&
  rig.server.get(persistentVolumes, name)?.status.phase === 'Bound';

test('a claim gets a directory on the node of its first pod, is expanded, and is removed by that node', async () => {
  await withRig(controllers, async (rig) => {
    seed(rig);
    await rig.until('bound', () => isBound(rig));
    expect(rig.server.get(persistentVolumes, name)?.spec).toMatchObject({
      capacity: { storage: '1Gi' },
      local: { path: `/var/lib/coxswain/volumes/${name}` },
      persistentVolumeReclaimPolicy: 'Delete',
      nodeAffinity: {
        required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', values: ['w1'] }] }] },
      },
    });
    rig.server.change(persistentVolumeClaims, 'ns/data', (claim) => ({
      ...claim,
      spec: { ...claim.spec, resources: { requests: { storage: '3Gi' } } },
    }));
    await rig.until(
      'grown',
      () => rig.server.get(persistentVolumeClaims, 'ns/data')?.status.capacity?.['storage'] === '3Gi',
    );
    expect(rig.server.get(persistentVolumes, name)?.spec.capacity).toEqual({ storage: '3Gi' });
    rig.server.remove(persistentVolumeClaims, 'ns/data');
    const state = (): string | undefined =>
      rig.server.get(nodes, 'w1')?.metadata.annotations?.[removalAnnotation(name)];
    await rig.until('the node is asked', () => state() === 'requested');
    expect(rig.server.get(persistentVolumes, name)?.status.phase).toBe('Released');
    rig.server.change(nodes, 'w1', (node) => ({
      ...node,
      metadata: { ...node.metadata, annotations: { [removalAnnotation(name)]: 'done' } },
    }));
    await rig.until(
      'all is gone',
      () => rig.server.get(persistentVolumes, name) === undefined && state() === undefined,
    );
  });
});

describe.each(['ReadWriteMany', 'ReadOnlyMany'])('a %s claim', (mode) => {
  const annotate = (rig: ControllerRig, node: string, annotations: Readonly<Record<string, string>>): unknown =>
    rig.server.change(nodes, node, ({ metadata, ...others }) => ({
      ...others,
      metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotations } },
    }));
  const annotationOf = (rig: ControllerRig, node: string, key: string): string | undefined =>
    rig.server.get(nodes, node)?.metadata.annotations?.[key];
  const seedHome = (rig: ControllerRig): unknown =>
    rig.server.seed(nodes, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'm', labels: { 'kubernetes.io/hostname': 'm' }, annotations: { [sharingAnnotation]: 'home' } },
      spec: {},
      status: {},
    } as unknown as Node);

  test('is bound on the only node', async () => {
    await withRig(controllers, async (rig) => {
      seed(rig, { accessModes: [mode] });
      await rig.until('bound', () => isBound(rig));
      expect(rig.server.get(persistentVolumes, name)?.metadata.annotations).not.toHaveProperty([homeAnnotation]);
    });
  });

  test('waits until the nodes share a disk, is open to all of them, and is removed by its home', async () => {
    await withRig(controllers, async (rig) => {
      seedHome(rig);
      seed(rig, { accessModes: [mode] });
      await rig.until('the event', () => rig.events().some((event) => event.includes('these share none')));
      annotate(rig, 'w1', { [sharingAnnotation]: 'guest' });
      await rig.until('bound', () => isBound(rig));
      expect(rig.server.get(persistentVolumes, name)?.spec.nodeAffinity?.required?.nodeSelectorTerms).toEqual([
        { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] },
      ]);
      rig.server.remove(persistentVolumeClaims, 'ns/data');
      await rig.until('the home is asked', () => annotationOf(rig, 'm', removalAnnotation(name)) === 'requested');
    });
  });

  test("gets a shared copy of a worker's volume", async () => {
    await withRig(controllers, async (rig) => {
      seedHome(rig);
      seed(rig);
      annotate(rig, 'w1', { [sharingAnnotation]: 'guest' });
      await rig.until('bound', () => isBound(rig));
      rig.server.seed(persistentVolumeClaims, {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'copy', namespace: 'ns', uid: '2' },
        spec: {
          accessModes: [mode],
          storageClassName: 'standard',
          resources: { requests: { storage: '1Gi' } },
          dataSource: { kind: 'PersistentVolumeClaim', name: 'data' },
        },
        status: { phase: 'Pending' },
      } as unknown as PersistentVolumeClaim);
      const request = copyAnnotation('pvc-2');
      await rig.until('the request', () => annotationOf(rig, 'w1', request) === `${name}:shared requested`);
      annotate(rig, 'w1', { [request]: `${name}:shared done at 2026-01-02T03:04:05Z` });
      await rig.until('the volume', () => rig.server.get(persistentVolumes, 'pvc-2') !== undefined);
      expect(rig.server.get(persistentVolumes, 'pvc-2')?.metadata.annotations?.[homeAnnotation]).toBe('m');
    });
  });
});

test('the volume of a deleted node is deleted without a request to the kubelet', async () => {
  await withRig(controllers, async (rig) => {
    seed(rig);
    await rig.until('bound', () => isBound(rig));
    rig.server.remove(nodes, 'w1');
    rig.server.remove(persistentVolumeClaims, 'ns/data');
    await rig.until('the volume is gone', () => rig.server.get(persistentVolumes, name) === undefined);
  });
});

test('a claim whose selected node is gone is rescheduled', async () => {
  await withRig(controllers, async (rig) => {
    seed(rig);
    rig.server.seed(persistentVolumeClaims, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'late', namespace: 'ns', annotations: { [selectedNodeAnnotation]: 'gone', kept: 'yes' } },
      spec: {
        accessModes: ['ReadWriteOnce'],
        storageClassName: 'standard',
        resources: { requests: { storage: '1Gi' } },
      },
      status: { phase: 'Pending' },
    } as unknown as PersistentVolumeClaim);
    const annotations = (): object => rig.server.get(persistentVolumeClaims, 'ns/late')?.metadata.annotations ?? {};
    await rig.until('no node is selected', () => !(selectedNodeAnnotation in annotations()));
    expect(annotations()).toMatchObject({ kept: 'yes' });
    await rig.until('the event', () => rig.events().some((event) => event.includes('node "gone" not found')));
  });
});

test.each([
  [{ volumeMode: 'Block' }, {}, 'volumeMode Block is not supported'],
  [{}, { parameters: { path: '/x' } }, 'unknown parameter "path"'],
  [{}, { volumeBindingMode: 'Immediate' }, 'requires volumeBindingMode: WaitForFirstConsumer'],
])('a claim with %j of a class with %j reports the error', async (spec, storageClass, message) => {
  await withRig(controllers, async (rig) => {
    seed(rig, spec, storageClass);
    await rig.until('the event', () => rig.events().some((event) => event.includes(message)));
    expect(rig.server.get(persistentVolumes, name)).toBeUndefined();
  });
});

test("a claim that names another claim's volume does not expand it", async () => {
  await withRig(controllers, async (rig) => {
    seed(rig);
    await rig.until('bound', () => isBound(rig));
    rig.server.seed(persistentVolumeClaims, {
      metadata: { name: 'foreign', namespace: 'other', annotations: { [bindCompleted]: 'yes' } },
      spec: { volumeName: name, storageClassName: 'standard', resources: { requests: { storage: '9Pi' } } },
      status: { phase: 'Bound' },
    } as unknown as PersistentVolumeClaim);
    await rig.until(
      'it is lost',
      () => rig.server.get(persistentVolumeClaims, 'other/foreign')?.status.phase === 'Lost',
    );
    expect(rig.server.get(persistentVolumes, name)?.spec.capacity).toEqual({ storage: '1Gi' });
  });
});
