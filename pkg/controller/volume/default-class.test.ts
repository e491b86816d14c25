import { persistentVolumeClaims, storageClasses } from '../../client/resources.ts';
import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import { withRig } from '../testing/rig.ts';
import { volumeBinderController } from './binder-controller.ts';

const marked = (name: string, value: string, creationTimestamp = '2026-01-01T00:00:00Z'): StorageClass => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name, creationTimestamp, annotations: { 'storageclass.kubernetes.io/is-default-class': value } },
  provisioner: 'example.com/disks',
});

const claim = (name: string, spec: object = {}): PersistentVolumeClaim =>
  ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace: 'ns', uid: name },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
    status: { phase: 'Pending' },
  }) as unknown as PersistentVolumeClaim;

test('a pending claim without a class gets a default class that is created later', async () => {
  await withRig([volumeBinderController], async (rig) => {
    rig.server.seed(storageClasses, marked('later', 'false'));
    rig.server.seed(persistentVolumeClaims, claim('none', { storageClassName: '' }));
    rig.server.seed(persistentVolumeClaims, claim('open'));
    await rig.until('both wait', () => rig.events().filter((event) => event.startsWith('FailedBinding')).length === 2);
    rig.server.change(storageClasses, 'later', () => marked('later', 'true'));
    const classNameOf = (name: string): string | undefined =>
      rig.server.get(persistentVolumeClaims, `ns/${name}`)?.spec.storageClassName;
    await rig.until('the class', () => classNameOf('open') === 'later');
    expect(classNameOf('none')).toBe('');
  });
});
