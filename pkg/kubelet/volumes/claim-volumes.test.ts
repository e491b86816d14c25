import { existsSync } from 'node:fs';
import { mkdir, mkdtemp } from 'node:fs/promises';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { until } from '../../base/testing/until.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { type ClaimVolumesDeps, ClaimVolumes, localFileSystem } from './claim-volumes.ts';

const mounter = { below: async () => Promise.resolve([]), bind: async () => Promise.resolve() };

test.each([
  [undefined, 'ext4'],
  ['', 'ext4'],
  ['xfs', 'xfs'],
])('a local device with the fsType %j has the file system %s', (fsType, expected) => {
  expect(localFileSystem({ path: '/dev/sdb', ...(fsType === undefined ? {} : { fsType }) })).toBe(expected);
});

test('a second pod on the node does not get a volume whose access mode is ReadWriteOncePod', async () => {
  const rootDir = temporaryDirectory('claims-');
  const objects = {
    claim: async () => Promise.resolve({ metadata: {}, spec: { volumeName: 'v' }, status: { phase: 'Bound' } }),
    volume: async () =>
      Promise.resolve({
        metadata: { name: 'v' },
        spec: { accessModes: ['ReadWriteOncePod'], local: { path: rootDir } },
      }),
  };
  const volumes = new ClaimVolumes({
    rootDir,
    objects,
    mounter,
    sizes: { add: async () => Promise.resolve() },
  } as unknown as ClaimVolumesDeps);
  const setUp = async (uid: string): Promise<string> => {
    await mkdir(path.join(rootDir, 'pods', uid), { recursive: true });
    const pod = { metadata: { name: uid, uid }, spec: { containers: [] } } as unknown as Pod;
    return volumes.setUp(pod, { name: 'data', claimName: 'c', readOnly: false, isEphemeral: false, isSetUp: false });
  };
  await expect(setUp('a')).resolves.toBe(path.join(rootDir, 'pods/a/volumes/kubernetes.io~local-volume/v'));
  await expect(setUp('b')).rejects.toThrow('is already in use by another pod');
});

test('a claim that is being deleted is mounted only while its finalizer protects it', async () => {
  const setUp = async (finalizers: readonly string[]): Promise<string> => {
    const metadata = { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers };
    const objects = {
      claim: async () => Promise.resolve({ metadata, spec: { volumeName: 'v' }, status: { phase: 'Bound' } }),
      volume: async () => Promise.resolve({ metadata: { name: 'v' }, spec: { hostPath: { path: '/a' } } }),
    };
    const volumes = new ClaimVolumes({ rootDir: '/unused', objects } as unknown as ClaimVolumesDeps);
    const pod = { metadata: { name: 'p' }, spec: { containers: [] } } as unknown as Pod;
    return volumes.setUp(pod, { name: 'data', claimName: 'c', readOnly: false, isEphemeral: false, isSetUp: false });
  };
  await expect(setUp(['kubernetes.io/pvc-protection'])).resolves.toBe('/a');
  await expect(setUp([])).rejects.toThrow('is being deleted');
});

test('a pod is warned if another pod uses its local volume with a different fsGroup', async () => {
  const rootDir = temporaryDirectory('claims-');
  const local = { path: await mkdtemp(path.join(rootDir, 'data-')) };
  const warned: string[] = [];
  const volumes = new ClaimVolumes({
    rootDir,
    mounter,
    clock: new VirtualClock(),
    objects: {
      claim: async () => Promise.resolve({ metadata: {}, spec: { volumeName: 'v' }, status: { phase: 'Bound' } }),
      volume: async () => Promise.resolve({ metadata: { name: 'v' }, spec: { local } }),
    },
    sizes: { add: async () => Promise.resolve() },
    events: { pod: ({ metadata }: Pod, _: string, reason: string) => warned.push(`${metadata.uid} ${reason}`) },
  } as unknown as ClaimVolumesDeps);
  const group = process.getgid?.() ?? 0;
  for (const [uid, fsGroup] of Object.entries({ a: group, b: group, c: group + 1 })) {
    await mkdir(path.join(rootDir, 'pods', uid), { recursive: true });
    const pod = { metadata: { uid }, spec: { containers: [], securityContext: { fsGroup } } } as unknown as Pod;
    await volumes.setUp(pod, { name: 'data', claimName: 'c', readOnly: false, isEphemeral: false, isSetUp: false });
  }
  expect(warned).toEqual(['c AlreadyMountedVolume']);
});

test('a local device that cannot be unmounted holds up no pod, and is retried', async () => {
  const rootDir = temporaryDirectory('claims-');
  const mountPoint = path.join(rootDir, 'plugins/kubernetes.io/local-volume/mounts/v');
  await mkdir(mountPoint, { recursive: true });
  const { clock, logger } = new VirtualDependencies();
  const unmount = jest.fn().mockRejectedValue(new Error('target is busy'));
  const volumes = new ClaimVolumes(
    stub({ clock, logger, rootDir, mounter: { below: async () => [mountPoint], unmount } }),
  );
  await volumes.release('a');
  runDuringTest(volumes);
  await until(() => {
    clock.advance(1000);
    if (unmount.mock.calls.length > 2) unmount.mockResolvedValue(undefined);
    return !existsSync(mountPoint);
  });
  expect(unmount).toHaveBeenLastCalledWith(mountPoint);
});
