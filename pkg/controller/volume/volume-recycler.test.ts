import { stub } from '../../base/testing/stub.ts';
import { persistentVolumes, pods } from '../../client/resources.ts';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import { ControllerRig } from '../testing/rig.ts';
import { defaultTuning } from '../tuning.ts';
import { volumeBinderController } from './binder-controller.ts';
import { recyclerPod } from './recycler-pod.ts';

const podKey = 'default/recycler-for-v';

function releasedVolume(spec: object = {}, annotations: object = {}): PersistentVolume {
  return stub({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'v', annotations },
    spec: {
      capacity: { storage: '5Gi' },
      hostPath: { path: '/data' },
      persistentVolumeReclaimPolicy: 'Recycle',
      claimRef: { namespace: 'ns', name: 'c', uid: 'gone' },
      ...spec,
    },
    status: { phase: 'Bound' },
  });
}

test('the pod runs where a hostPath volume is, with a deadline that grows with its size', () => {
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }] };
  expect(recyclerPod(releasedVolume({ nodeAffinity: { required } }), defaultTuning)?.spec).toMatchObject({
    activeDeadlineSeconds: 150,
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } },
    volumes: [{ name: 'vol', hostPath: { path: '/data' } }],
  });
});

test('an NFS export replaces the first volume of its template', () => {
  const nfs = { server: 'nfs.test', path: '/export' };
  const volumes = [{ name: 'first', hostPath: { path: '/any' } }, { name: 'second' }];
  const nfsRecyclerTemplate = { metadata: { name: 'any', namespace: 'tools' }, spec: { containers: [], volumes } };
  const pod = recyclerPod(releasedVolume({ hostPath: undefined, nfs }), { ...defaultTuning, nfsRecyclerTemplate });
  expect(pod?.metadata).toMatchObject({ name: 'recycler-for-v', namespace: 'tools' });
  expect(pod?.spec.volumes).toEqual([{ name: 'first', nfs }, { name: 'second' }]);
  expect(pod?.spec.activeDeadlineSeconds).toBe(300);
});

describe('the controller', () => {
  let rig: ControllerRig;
  beforeEach(async () => {
    rig = new ControllerRig();
    await rig.start((context) =>
      volumeBinderController({ ...context, tuning: { ...defaultTuning, binderPeriodMs: 20 } }),
    );
  });
  afterEach(() => rig.end());

  const volume = (): PersistentVolume | undefined => rig.server.get(persistentVolumes, 'v');
  const untilPhase = (phase: string): Promise<void> => rig.until(phase, () => volume()?.status.phase === phase);
  const untilNewPod = (): Promise<void> =>
    rig.until('a new pod', () => {
      const pod = rig.server.get(pods, podKey);
      return pod !== undefined && (pod.status?.phase ?? 'Pending') === 'Pending';
    });
  async function endPod(status: Pod['status']): Promise<void> {
    await untilNewPod();
    rig.server.change(pods, podKey, (pod) => ({ ...pod, status }));
  }

  test.each([
    [{ 'pv.kubernetes.io/bound-by-controller': 'yes' }, undefined],
    [{}, { namespace: 'ns', name: 'c' }],
  ])('makes a volume with the annotations %j available for the claim %j', async (annotations, claimRef) => {
    rig.server.seed(persistentVolumes, releasedVolume({}, annotations));
    await endPod({ phase: 'Succeeded' });
    await untilPhase('Available');
    expect(volume()?.spec.claimRef).toEqual(claimRef);
    expect(rig.server.all(pods)).toEqual([]);
  });

  test('reports a failed pod, and tries again', async () => {
    rig.server.seed(persistentVolumes, releasedVolume());
    await endPod({ phase: 'Failed', message: 'too slow' });
    await untilPhase('Failed');
    expect(volume()?.status.message).toBe('Recycle failed: failed to recycle volume: too slow');
    await endPod({ phase: 'Succeeded' });
    await untilPhase('Available');
  });

  test('waits for the pods that still use the volume', async () => {
    const spec = { containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] };
    rig.server.seed(pods, stub<Pod>({ metadata: { namespace: 'ns', name: 'user' }, spec, status: {} }));
    rig.server.seed(persistentVolumes, releasedVolume());
    await rig.until('the event', () => rig.events().includes('VolumeFailedRecycle: Volume is used by pods: ns/user'));
    expect(rig.server.get(pods, podKey)).toBeUndefined();
    rig.server.remove(pods, 'ns/user');
    await untilNewPod();
  });

  test('does not trust a pod that it has not created for this claim', async () => {
    const metadata = { namespace: 'default', name: 'recycler-for-v' };
    rig.server.seed(pods, stub<Pod>({ metadata, spec: { containers: [] }, status: { phase: 'Succeeded' } }));
    rig.server.seed(persistentVolumes, releasedVolume());
    await untilNewPod();
    expect(volume()?.status.phase).toBe('Released');
  });

  test.each(['Running', 'Succeeded'])('replaces an exact copy of its pod that is %s', async (phase) => {
    rig.server.seed(pods, stub<Pod>({ ...recyclerPod(releasedVolume(), defaultTuning), status: { phase } }));
    rig.server.seed(persistentVolumes, releasedVolume());
    await untilNewPod();
    expect(volume()?.status.phase).toBe('Released');
  });

  test('does not trust its own pod after the image was replaced', async () => {
    rig.server.seed(persistentVolumes, releasedVolume());
    await untilNewPod();
    const containers = [{ name: 'pv-recycler', image: 'does-nothing' }];
    const status = { phase: 'Succeeded' } as const;
    rig.server.change(pods, podKey, (pod) => ({ ...pod, spec: { ...pod.spec, containers }, status }));
    await untilNewPod();
    expect(volume()?.status.phase).toBe('Released');
  });

  test.each([{ persistentVolumeReclaimPolicy: 'Retain' as const }, { claimRef: undefined }])(
    'deletes the pod after the change %p',
    async (change) => {
      rig.server.seed(persistentVolumes, releasedVolume());
      await untilNewPod();
      rig.server.change(persistentVolumes, 'v', (stored) => ({ ...stored, spec: { ...stored.spec, ...change } }));
      await rig.until('the pod is gone', () => rig.server.all(pods).length === 0);
    },
  );
});
