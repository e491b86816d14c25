import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import { SinglePodVolumes } from './single-pod-volumes.ts';

let rootDir: string;
beforeEach(async () => {
  rootDir = temporaryDirectory('single-pod-');
  for (const uid of ['a', 'b']) await mkdir(path.join(rootDir, 'pods', uid), { recursive: true });
});

const volume = (...accessModes: string[]): PersistentVolume =>
  ({ metadata: { name: 'v' }, spec: { accessModes } }) as unknown as PersistentVolume;
const pod = (uid: string, state: object = {}): Pod =>
  ({ metadata: { uid }, status: { containerStatuses: [{ state }] } }) as unknown as Pod;
const rejection = 'volume uses the ReadWriteOncePod access mode and is already in use by another pod';

test('a second pod gets a ReadWriteOncePod volume once the first is gone, even after a kubelet restart', async () => {
  await new SinglePodVolumes(rootDir).take(pod('a'), volume('ReadWriteOncePod'));
  const later = new SinglePodVolumes(rootDir);
  await expect(later.take(pod('b'), volume('ReadWriteOncePod'))).rejects.toThrow(rejection);
  await later.take(pod('a'), volume('ReadWriteOncePod'));
  await rm(path.join(rootDir, 'pods/a'), { recursive: true });
  await later.take(pod('b'), volume('ReadWriteOncePod'));
});

test('one of two pods that start together gets the volume', async () => {
  const volumes = new SinglePodVolumes(rootDir);
  const outcomes = await Promise.allSettled(
    ['a', 'b'].map(async (uid) => volumes.take(pod(uid), volume('ReadWriteOncePod'))),
  );
  expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected']);
});

test('a running pod from a kubelet version without records keeps its volume', async () => {
  const volumes = new SinglePodVolumes(rootDir);
  await volumes.take(pod('a'), volume('ReadWriteOncePod'));
  await expect(volumes.take(pod('b', { running: {} }), volume('ReadWriteOncePod'))).resolves.toBeUndefined();
});

test.each([[['ReadWriteOnce']], [['ReadWriteOnce', 'ReadWriteOncePod']]])(
  '%j can be shared by several pods',
  async (modes) => {
    const volumes = new SinglePodVolumes(rootDir);
    for (const uid of ['a', 'b']) await expect(volumes.take(pod(uid), volume(...modes))).resolves.toBeUndefined();
  },
);
