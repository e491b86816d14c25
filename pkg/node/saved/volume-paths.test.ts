import { mkdirSync, mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { removeTree } from '../../base/files/file-tree.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { latin1File, makeDeepTree } from '../../base/testing/odd-files.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { isArchivedRecursively, volumePaths, writtenSince } from './volume-paths.ts';
import { snapshotOf } from '../../libraries/saved-state/testing/snapshot-of.ts';

const pod = (phase: string, ...volumes: readonly object[]): object => ({
  metadata: { namespace: 'shop', name: 'web', uid: 'u-1' },
  spec: { volumes },
  status: { phase },
});

test('PVC, emptyDir and hostPath directories are saved, and all other volumes are reported', () => {
  const { whole, ofNode, leftOut } = volumePaths(
    snapshotOf(
      'pods',
      pod(
        'Running',
        { name: 'work', emptyDir: {} },
        { name: 'fast', emptyDir: { medium: 'Memory' } },
        { name: 'own', hostPath: { path: '/srv/app/' } },
        { name: 'kernel', hostPath: { path: '/proc' } },
        { name: 'logs', hostPath: { path: '/var/log/pods/x' } },
        { name: 'settings', configMap: { name: 'c' } },
      ),
      pod('Succeeded', { name: 'done', emptyDir: {} }),
    ),
  );
  expect(whole).toEqual([
    '/var/lib/coxswain/volumes',
    '/var/lib/kubelet/pods/u-1/volumes/kubernetes.io~empty-dir/work',
    '/var/lib/kubelet/pods/u-1/plugins/kubernetes.io~empty-dir/work',
  ]);
  expect(ofNode).toEqual(['/srv/app']);
  expect(leftOut).toEqual([
    'volume fast of pod shop/web: it is in memory, and is restored empty',
    'volume logs of pod shop/web: /var/log/pods/x belongs to the node itself',
  ]);
});

test('manually created volumes are treated as node directories, and provisioned ones are saved in full', () => {
  const volumes = ['/mnt/disk', '/var/lib/coxswain/volumes/pvc-1'].map((place) => ({
    metadata: { name: 'v' },
    spec: { local: { path: place } },
  }));
  expect(volumePaths(snapshotOf('persistentvolumes', ...volumes))).toMatchObject({
    ofNode: ['/mnt/disk'],
    leftOut: [],
  });
});

test('only the entries that were written since the given time are listed, individually', async () => {
  const root = temporaryDirectory('written-since-');
  mkdirSync(path.join(root, 'old'));
  writeFileSync(path.join(root, 'old/file'), '');
  const sinceMs = Math.max(...['old', 'old/file'].map((name) => statSync(path.join(root, name)).ctimeMs)) + 1;
  while (Date.now() <= sinceMs + 20) await new Promise(setImmediate);
  mkdirSync(path.join(root, 'new'));
  writeFileSync(path.join(root, 'new/file'), '');
  const found = await writtenSince(root, sinceMs);
  expect(found.map((name) => path.relative(root, String(name))).sort()).toEqual(['', 'new', 'new/file']);
  expect(await writtenSince(path.join(root, 'absent'), 0)).toEqual([]);
});

testWith(linux)('names that are not UTF-8 are found as bytes, and a directory near PATH_MAX as a whole', async () => {
  const root = mkdtempSync(path.join(tmpdir(), 'written-'));
  writeFileSync(latin1File(root), '');
  makeDeepTree(root);
  const found = await writtenSince(root, 0);
  await removeTree(root);
  expect(found).toContainEqual(latin1File(root));
  expect(found.filter(isArchivedRecursively)).toHaveLength(1);
});
