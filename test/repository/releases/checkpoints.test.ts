/** Reads the checkpoints that releases have written. test/e2e/stored rolls clusters back to them. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { MemoryStorage } from '../../../pkg/apiserver/storage/memory-storage.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { VolumeCopies } from '../../../pkg/node/checkpoint/pods/volume-copies.ts';
import { CheckpointFiles } from '../../../pkg/cluster/checkpoint/stored/checkpoint-files.ts';
import { withoutElapsedTime } from '../../../pkg/node/checkpoint/objects/elapsed-time.ts';
import { EtcdEntry } from '../../../pkg/cluster/checkpoint/stored/etcd-store.ts';
import { MemoryObjectStore } from '../../../pkg/node/checkpoint/objects/memory-store.ts';
import { planCheckpoint } from '../../../pkg/node/checkpoint/objects/plan-checkpoint.ts';

const parent = temporaryDirectory('released-checkpoints-');
const memory = new MemoryObjectStore(new MemoryStorage());
const etcd = { decode: (key: string, value: Buffer) => new EtcdEntry(key, value) };

test.each([
  ['1159e398/checkpoint-m-k8s.tgz', etcd],
  ['1159e398/checkpoint-quick-m-k8s.tgz', memory],
  ['792c2856/checkpoint-cluster-m-k8s.tgz', etcd],
  ['792c2856/checkpoint-quick-cluster-m-k8s.tgz', memory],
  ['456152e0/checkpoint-cluster-m-k8s.tgz', etcd],
  ['456152e0/checkpoint-quick-cluster-m-k8s.tgz', memory],
  ['ece46db3/checkpoint-cluster-m-k8s.tgz', etcd],
  ['ece46db3/checkpoint-quick-cluster-m-k8s.tgz', memory],
])('%s opens whole', async (sample, store) => {
  const directory = path.join(parent, sample.replace('/', '-'));
  const archive = path.join(__dirname, 'stores', sample);
  // Only root can create this device.
  execFileSync('tar', ['-xzf', archive, `--one-top-level=${directory}`, '--exclude=rest/run/null']);
  const isFormat4 = sample.startsWith('ece46db3');
  const root = path.join(directory, 'coxswain-checkpoints');
  const saved = await new CheckpointFiles(path.join(root, 'objects')).load('sample', store);
  expect(saved).toMatchObject({
    restartPods: !sample.startsWith('1159e398'),
    hasEmptyDirs: isFormat4 || sample.startsWith('456152e0'),
    takenAtMs: expect.any(Number),
  });
  const entries = withoutElapsedTime(saved.entries, saved.takenAtMs, saved.takenAtMs + 1e9);
  expect([...entries.values()].filter(({ object }) => object === undefined)).toEqual([]);
  const { volumes, podsToShutDown } = planCheckpoint(entries, true);
  expect(podsToShutDown).toHaveLength(1);
  const onFirstNode = volumes.filter(({ nodes }) => nodes?.includes('m-k8s')).map((volume) => volume.path);
  const copies = new VolumeCopies(path.join(root, 'volumes'));
  const savedPaths = await copies.listSaved(saved.volumesId);
  expect(savedPaths.volumes).toEqual(onFirstNode);
  expect(savedPaths.rest !== undefined).toBe(isFormat4);
});
