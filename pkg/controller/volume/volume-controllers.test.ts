import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { bestVolume, mismatch, reservedFor, selectedNodeAnnotation } from '../../api/volumes.ts';
import type { ApiClient } from '../../client/api-client.ts';
import {
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
  volumeAttributesClasses,
} from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { StorageClass, VolumeAttributesClass } from '../../generated/types/storage-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { withFeatures, withRig } from '../testing/rig.ts';
import { volumeBinderController } from './binder-controller.ts';
import {
  attributesClassProtectionController,
  claimProtectionController,
  volumeProtectionController,
} from './protection-controllers.ts';

function volume(name: string, size: string, spec: object = {}, phase = 'Available'): PersistentVolume {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: { capacity: { storage: size }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/x' }, ...spec },
    status: { phase },
  } as unknown as PersistentVolume;
}

function claim(name: string, size: string, spec: object = {}): PersistentVolumeClaim {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace: 'ns', uid: `uid-${name}` },
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: size } }, ...spec },
    status: { phase: 'Pending' },
  } as unknown as PersistentVolumeClaim;
}

test('the smallest matching volume is chosen; a volume reserved for the claim has priority', () => {
  const volumes = [
    volume('big', '9Gi'),
    volume('two', '2Gi'),
    volume('small', '1Gi'),
    volume('classed', '2Gi', { storageClassName: 'fast' }),
  ];
  expect(bestVolume(volumes, claim('c', '1500Mi'))?.metadata.name).toBe('two');
  expect(
    bestVolume([...volumes, volume('mine', '9Gi', { claimRef: { namespace: 'ns', name: 'c' } })], claim('c', '1Gi'))
      ?.metadata.name,
  ).toBe('mine');
  expect(bestVolume(volumes, claim('c', '1Gi', { storageClassName: 'fast' }))?.metadata.name).toBe('classed');
  expect(bestVolume(volumes, claim('c', '10Gi'))).toBeUndefined();
  expect(mismatch(volume('v', '1Gi'), claim('c', '1Gi', { accessModes: ['ReadWriteMany'] }))).toBe(
    'incompatible accessMode',
  );
  expect(mismatch(volume('v', '1Gi', { volumeMode: 'Block' }), claim('c', '1Gi'))).toBe('incompatible volumeMode');
});

test('claim and volume are bound, and the volume outlives the claim as Released', async () => {
  await withRig([volumeBinderController], async (rig) => {
    const gold = { volumeAttributesClassName: 'gold' };
    const spec = { persistentVolumeReclaimPolicy: 'Retain', ...gold };
    rig.server.seed(persistentVolumes, volume('v', '2Gi', spec, 'Pending'));
    rig.server.seed(persistentVolumeClaims, claim('c', '1Gi', gold));
    await rig.until(
      'bound',
      () =>
        rig.server.get(persistentVolumeClaims, 'ns/c')?.status.phase === 'Bound' &&
        rig.server.get(persistentVolumes, 'v')?.status.phase === 'Bound',
    );
    const bound = rig.server.get(persistentVolumeClaims, 'ns/c');
    expect(bound).toMatchObject({
      spec: { volumeName: 'v' },
      status: {
        capacity: { storage: '2Gi' },
        accessModes: ['ReadWriteOnce'],
        currentVolumeAttributesClassName: 'gold',
      },
      metadata: {
        annotations: { 'pv.kubernetes.io/bind-completed': 'yes', 'pv.kubernetes.io/bound-by-controller': 'yes' },
      },
    });
    expect(rig.server.get(persistentVolumes, 'v')?.spec.claimRef).toMatchObject({
      name: 'c',
      namespace: 'ns',
      uid: 'uid-c',
      kind: 'PersistentVolumeClaim',
    });
    rig.server.remove(persistentVolumeClaims, 'ns/c');
    await rig.until('released', () => rig.server.get(persistentVolumes, 'v')?.status.phase === 'Released');
  });
});

test.each([
  ['Delete', { csi: { driver: 'd', volumeHandle: 'h' }, hostPath: undefined }, 'Released'],
  ['Delete', {}, 'Failed'],
  ['Recycle', { csi: { driver: 'd', volumeHandle: 'h' }, hostPath: undefined }, 'Failed'],
])(
  'a statically provisioned volume with the policy %s, %j, is %s after its claim is deleted',
  async (policy, source, phase) => {
    await withRig([volumeBinderController], async (rig) => {
      const claimRef = { namespace: 'ns', name: 'c', uid: 'gone' };
      const spec = { persistentVolumeReclaimPolicy: policy, claimRef, ...source };
      rig.server.seed(persistentVolumes, volume('v', '1Gi', spec, 'Bound'));
      await rig.until('reclaimed', () => rig.server.get(persistentVolumes, 'v')?.status.phase !== 'Bound');
      expect(rig.server.get(persistentVolumes, 'v')?.status.phase).toBe(phase);
    });
  },
);

test.each([{}, { volumeName: 'v' }])(
  'a claim gets the volume that is reserved for it, regardless of class: %j',
  async (named) => {
    await withRig([volumeBinderController], async (rig) => {
      rig.server.seed(persistentVolumes, volume('v', '2Gi', { claimRef: { namespace: 'ns', name: 'c' } }));
      rig.server.seed(persistentVolumeClaims, claim('c', '1Gi', { storageClassName: 'standard', ...named }));
      await rig.until('bound', () => rig.server.get(persistentVolumeClaims, 'ns/c')?.status.phase === 'Bound');
      expect(rig.server.get(persistentVolumes, 'v')?.spec.claimRef?.uid).toBe('uid-c');
    });
  },
);

test('with WaitForFirstConsumer a claim gets the volume that the scheduler reserved, or is provisioned after a node was selected', async () => {
  await withRig([volumeBinderController], async (rig) => {
    const classNamed = (name: string, provisioner: string): StorageClass =>
      ({
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name },
        provisioner,
        volumeBindingMode: 'WaitForFirstConsumer',
      }) as unknown as StorageClass;
    rig.server.seed(storageClasses, classNamed('local', 'kubernetes.io/no-provisioner'));
    rig.server.seed(storageClasses, classNamed('made', 'p.example.com'));
    for (const name of ['small', 'wanted'])
      rig.server.seed(persistentVolumes, volume(name, name === 'small' ? '1Gi' : '2Gi', { storageClassName: 'local' }));
    const [c, d] = [claim('c', '1Gi', { storageClassName: 'local' }), claim('d', '1Gi', { storageClassName: 'made' })];
    for (const one of [c, d]) rig.server.seed(persistentVolumeClaims, one);
    await rig.until(
      'waiting',
      () => rig.events().filter((text) => text.startsWith('WaitForFirstConsumer')).length === 2,
    );
    rig.server.change(persistentVolumes, 'wanted', (one) => reservedFor(one, c));
    rig.server.change(persistentVolumeClaims, 'ns/d', (one) => ({
      ...one,
      metadata: { ...one.metadata, annotations: { [selectedNodeAnnotation]: 'n' } },
    }));
    await rig.until('bound', () => rig.server.get(persistentVolumeClaims, 'ns/c')?.status.phase === 'Bound');
    expect(rig.server.get(persistentVolumeClaims, 'ns/c')?.spec.volumeName).toBe('wanted');
    await rig.until(
      'provisioning requested',
      () =>
        rig.server.get(persistentVolumeClaims, 'ns/d')?.metadata.annotations?.[
          'volume.kubernetes.io/storage-provisioner'
        ] === 'p.example.com',
    );
  });
});

test('events explain why a claim is pending; a claim whose volume was deleted is Lost', async () => {
  await withRig([volumeBinderController], async (rig) => {
    rig.server.seed(storageClasses, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'local' },
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode: 'WaitForFirstConsumer',
    } as unknown as StorageClass);
    rig.server.seed(persistentVolumeClaims, claim('waits', '1Gi', { storageClassName: 'local' }));
    rig.server.seed(persistentVolumeClaims, claim('none', '1Gi'));
    rig.server.seed(persistentVolumeClaims, claim('unknown', '1Gi', { storageClassName: 'nope' }));
    const gone = claim('gone', '1Gi', { volumeName: 'vanished' });
    rig.server.seed(persistentVolumeClaims, {
      ...gone,
      metadata: { ...gone.metadata, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      status: { phase: 'Bound' },
    });
    await rig.until('lost', () => rig.server.get(persistentVolumeClaims, 'ns/gone')?.status.phase === 'Lost');
    await rig.until('an event for each claim', () => rig.events().length >= 4);
    expect([...rig.events()].sort()).toEqual([
      'ClaimLost: Bound claim has lost its PersistentVolume. Data on the volume is lost!',
      'FailedBinding: no persistent volumes available for this claim and no storage class is set',
      'ProvisioningFailed: storageclass.storage.k8s.io "nope" not found',
      'WaitForFirstConsumer: waiting for first consumer to be created before binding',
    ]);
  });
});

test('the finalizer stays on a claim that a pod names, also a finished one, and on a bound volume, and is removed from others when they are deleted', async () => {
  await withRig([claimProtectionController, volumeProtectionController], async (rig) => {
    const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };
    const using = claim('used', '1Gi');
    const idle = claim('idle', '1Gi');
    const finalizers = ['kubernetes.io/pvc-protection', 'other'];
    rig.server.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'p', namespace: 'ns' },
      spec: { nodeName: 'n', containers: [], volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'used' } }] },
      status: { phase: 'Succeeded' },
    } as unknown as Pod);
    rig.server.seed(persistentVolumeClaims, { ...using, metadata: { ...using.metadata, ...deleted, finalizers } });
    rig.server.seed(persistentVolumeClaims, { ...idle, metadata: { ...idle.metadata, ...deleted, finalizers } });
    rig.server.seed(persistentVolumes, volume('fresh', '1Gi'));
    await rig.until(
      'finalizer removed from the unused object',
      () => rig.server.get(persistentVolumeClaims, 'ns/idle')?.metadata.finalizers?.join() === 'other',
    );
    await rig.until(
      'finalizer added to the new volume',
      () => rig.server.get(persistentVolumes, 'fresh')?.metadata.finalizers?.join() === 'kubernetes.io/pv-protection',
    );
    expect(rig.server.get(persistentVolumeClaims, 'ns/used')?.metadata.finalizers).toEqual(finalizers);
    rig.server.remove(pods, 'ns/p');
    await rig.until(
      'finalizer removed after the last use',
      () => rig.server.get(persistentVolumeClaims, 'ns/used')?.metadata.finalizers?.join() === 'other',
    );
  });
});

test('the finalizer stays on a VolumeAttributesClass while a claim uses it', async () => {
  await withRig([attributesClassProtectionController], async (rig) => {
    const finalizers = ['kubernetes.io/vac-protection', 'other'];
    const classOf = (name: string): VolumeAttributesClass => ({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'VolumeAttributesClass',
      metadata: { name, deletionTimestamp: '2026-01-01T00:00:00Z', finalizers },
      driverName: 'd',
    });
    const using = claim('user', '1Gi');
    rig.server.seed(persistentVolumeClaims, { ...using, spec: { ...using.spec, volumeAttributesClassName: 'used' } });
    for (const name of ['used', 'idle']) rig.server.seed(volumeAttributesClasses, classOf(name));
    await rig.until(
      'finalizer removed from the unused object',
      () => rig.server.get(volumeAttributesClasses, 'idle')?.metadata.finalizers?.join() === 'other',
    );
    expect(rig.server.get(volumeAttributesClasses, 'used')?.metadata.finalizers).toEqual(finalizers);
    rig.server.remove(persistentVolumeClaims, 'ns/user');
    await rig.until(
      'finalizer removed after the last use',
      () => rig.server.get(volumeAttributesClasses, 'used')?.metadata.finalizers?.join() === 'other',
    );
  });
});

test('the capacity of a bound claim is left to the component that expands its file system', async () => {
  await withRig([volumeBinderController], async (rig) => {
    rig.server.seed(persistentVolumes, volume('v', '1Gi', {}, 'Pending'));
    rig.server.seed(persistentVolumeClaims, claim('c', '1Gi'));
    const bound = (): PersistentVolumeClaim | undefined => rig.server.get(persistentVolumeClaims, 'ns/c');
    await rig.until('bound', () => bound()?.status.phase === 'Bound');
    rig.server.change(persistentVolumes, 'v', (one) => ({
      ...one,
      spec: { ...one.spec, capacity: { storage: '2Gi' } },
    }));
    // A second claim shows that the binder has seen the change.
    rig.server.seed(persistentVolumes, volume('w', '5Gi', {}, 'Pending'));
    rig.server.seed(persistentVolumeClaims, claim('d', '5Gi'));
    await rig.until('the other one', () => rig.server.get(persistentVolumeClaims, 'ns/d')?.status.phase === 'Bound');
    expect(bound()?.status.capacity).toEqual({ storage: '1Gi' });
  });
});

const boundClaim = (name: string, volumeName: string): PersistentVolumeClaim => {
  const { metadata, ...rest } = claim(name, '1Gi', { volumeName });
  const annotations = { 'pv.kubernetes.io/bind-completed': 'yes' };
  return { ...rest, metadata: { ...metadata, annotations }, status: { phase: 'Bound' } };
};

test.each([
  ['was made for the claim', 'Released', { 'pv.kubernetes.io/provisioned-by': 'p.example.com' }, 'uid-c'],
  ['was chosen by the controller', 'Available', { 'pv.kubernetes.io/bound-by-controller': 'yes' }, undefined],
])('a volume that %s is %s when the claim has another one', async (_, phase, annotations, uid) => {
  await withRig([volumeBinderController], async (rig) => {
    const claimRef = { namespace: 'ns', name: 'c', uid: 'uid-c' };
    rig.server.seed(persistentVolumes, volume('taken', '1Gi', { claimRef }, 'Bound'));
    rig.server.seed(persistentVolumeClaims, boundClaim('c', 'taken'));
    const spare = volume('spare', '1Gi', { claimRef, persistentVolumeReclaimPolicy: 'Delete' }, 'Pending');
    rig.server.seed(persistentVolumes, { ...spare, metadata: { name: 'spare', annotations } });
    await rig.until('decided', () => rig.server.get(persistentVolumes, 'spare')?.status.phase !== 'Pending');
    expect(rig.server.get(persistentVolumes, 'spare')).toMatchObject({ status: { phase } });
    expect(rig.server.get(persistentVolumes, 'spare')?.spec.claimRef?.uid).toBe(uid);
  });
});

test('a claim with a selected node is not bound to a volume that the node cannot access', async () => {
  await withRig([volumeBinderController], async (rig) => {
    rig.server.seed(storageClasses, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'made' },
      provisioner: 'p.example.com',
      volumeBindingMode: 'WaitForFirstConsumer',
    } as unknown as StorageClass);
    rig.server.seed(persistentVolumes, volume('elsewhere', '1Gi', { storageClassName: 'made' }));
    const { metadata, ...rest } = claim('c', '1Gi', { storageClassName: 'made' });
    const annotations = { [selectedNodeAnnotation]: 'n' };
    rig.server.seed(persistentVolumeClaims, { ...rest, metadata: { ...metadata, annotations } });
    await rig.until('provisioning requested', () => rig.events().some((text) => text.startsWith('ExternalProv')));
    expect(rig.server.get(persistentVolumeClaims, 'ns/c')?.spec.volumeName).toBeUndefined();
  });
});

test('claims report why they cannot get the volume that they name, or have lost it to another', async () => {
  await withRig([volumeBinderController], async (rig) => {
    const going = volume('going', '1Gi');
    const deletionTimestamp = '2026-01-01T00:00:00Z';
    rig.server.seed(persistentVolumes, { ...going, metadata: { name: 'going', deletionTimestamp, finalizers: ['x'] } });
    rig.server.seed(persistentVolumeClaims, claim('late', '1Gi', { volumeName: 'going' }));
    const mine = { claimRef: { namespace: 'ns', name: 'other', uid: 'uid-other' } };
    rig.server.seed(persistentVolumes, volume('shared', '1Gi', mine, 'Bound'));
    for (const name of ['other', 'second']) rig.server.seed(persistentVolumeClaims, boundClaim(name, 'shared'));
    const block = { volumeMode: 'Block', claimRef: { namespace: 'ns', name: 'files', uid: 'uid-files' } };
    rig.server.seed(persistentVolumes, volume('block', '1Gi', block, 'Bound'));
    rig.server.seed(persistentVolumeClaims, claim('files', '1Gi'));
    await rig.until('all told', () => new Set(rig.events()).size >= 5);
    expect([...new Set(rig.events())].sort()).toEqual([
      'ClaimMisbound: Two claims are bound to the same volume, this one is bound incorrectly',
      'FailedBinding: no persistent volumes available for this claim and no storage class is set',
      'VolumeMismatch: Cannot bind PersistentVolume "block" to requested PersistentVolumeClaim due to incompatible volumeMode.',
      'VolumeMismatch: Cannot bind PersistentVolume to requested PersistentVolumeClaim "files" due to incompatible volumeMode.',
      'VolumeMismatch: Cannot bind to requested volume "going": the volume is marked for deletion "going"',
    ]);
  });
});

test('a claim that gets a volume with a smaller file system reports that size', async () => {
  await withRig([volumeBinderController], async (rig) => {
    const grown = volume('v', '2Gi');
    const annotations = { 'volume.alpha.kubernetes.io/pre-resize-capacity': '1Gi' };
    rig.server.seed(persistentVolumes, { ...grown, metadata: { name: 'v', annotations } });
    rig.server.seed(persistentVolumeClaims, claim('c', '1Gi'));
    await rig.until('bound', () => rig.server.get(persistentVolumeClaims, 'ns/c')?.status.phase === 'Bound');
    expect(rig.server.get(persistentVolumeClaims, 'ns/c')?.status.capacity).toEqual({ storage: '1Gi' });
  });
});

test('a volume is kept if its claim is not cached yet, although an earlier claim of that name was deleted', async () => {
  const { metadata, ...rest } = claim('c', '1Gi');
  const live = { ...rest, metadata: { ...metadata, uid: 'uid-new' } };
  const behind: ControllerFactory = (context) => {
    const get = (target: ApiClient, name: keyof ApiClient): unknown => {
      const value: unknown = target[name];
      if (name === 'get') return async () => Promise.resolve(live);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    };
    return volumeBinderController({
      ...context,
      client: new Proxy(context.client, { get } as ProxyHandler<ApiClient>),
    });
  };
  await withRig([behind], async (rig) => {
    rig.server.seed(persistentVolumeClaims, claim('c', '9Gi'));
    const claimRef = { namespace: 'ns', name: 'c', uid: 'uid-new' };
    rig.server.seed(persistentVolumes, volume('v', '1Gi', { claimRef }, 'Pending'));
    // A second volume shows that the binder has processed the first.
    rig.server.seed(persistentVolumes, volume('w', '1Gi', {}, 'Pending'));
    await rig.until('looked', () => rig.server.get(persistentVolumes, 'w')?.status.phase === 'Available');
    expect(rig.server.get(persistentVolumes, 'v')?.status.phase).toBe('Pending');
  });
});

test('in 1.37, a bound claim reports whether a pod that has not terminated references it', async () => {
  await withRig([withFeatures(featuresOfVersion('1.37'), claimProtectionController)], async (rig) => {
    const find = (name: string) => rig.server.get(persistentVolumeClaims, `ns/${name}`);
    const reports = (name: string, expected: string): Promise<void> =>
      rig.until(
        expected,
        () =>
          find(name)
            ?.status.conditions?.map((each) => `${each.type} ${each.status} ${each.reason}`)
            .join() === expected,
      );
    rig.server.seed(persistentVolumeClaims, claim('unbound', '1Gi'));
    rig.server.seed(persistentVolumeClaims, { ...claim('data', '1Gi'), status: { phase: 'Bound' } });
    await reports('data', 'Unused True NoPodsUsingPVC');
    const volumes = [{ name: 'd', persistentVolumeClaim: { claimName: 'data' } }];
    rig.server.seed(pods, {
      metadata: { name: 'p', namespace: 'ns' },
      spec: { volumes },
      status: { phase: 'Pending' },
    });
    await reports('data', 'Unused False PodUsingPVC');
    rig.server.change(pods, 'ns/p', (old): Pod => ({ ...old, status: { phase: 'Succeeded' } }));
    await reports('data', 'Unused True NoPodsUsingPVC');
    expect(find('unbound')).toMatchObject({ metadata: { finalizers: ['kubernetes.io/pvc-protection'] } });
    expect(find('unbound')?.status.conditions).toBeUndefined();
  });
});

test('in 1.36, a bound claim has no Unused condition', async () => {
  await withRig([withFeatures(featuresOfVersion('1.36'), claimProtectionController)], async (rig) => {
    const find = () => rig.server.get(persistentVolumeClaims, 'ns/data');
    rig.server.seed(persistentVolumeClaims, { ...claim('data', '1Gi'), status: { phase: 'Bound' } });
    await rig.until('the finalizer', () => find()?.metadata.finalizers !== undefined);
    expect(find()?.status).toEqual({ phase: 'Bound' });
  });
});
