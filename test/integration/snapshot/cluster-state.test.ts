import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, truncateSync, writeFileSync, appendFileSync } from 'node:fs';
import path from 'node:path';
import { tarCreateFlags } from '../../../pkg/base/archive/extract-tar.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { extractDiskFiles } from '../../../pkg/cluster/saved-files/disk-files.ts';
import { openSavedFile } from '../../../pkg/cluster/saved-files/open-saved-file.ts';
import { openState } from '../../../pkg/libraries/saved-state/read-state.ts';

const released = (name: string): string => path.resolve(__dirname, '../../repository/releases/stores', name);

test.each([
  ['29933703/cluster.tar', 3],
  ['29933703/quick-cluster.tar', 1],
  ['e91122d6/cluster.tar', 2],
  ['dfcad222/cluster.tar', 2],
  ['2211768a/cluster.tar', 2],
  ['b3a5255f/cluster.tar', 2],
  ['1159e398/cluster.tar', 2],
  ['b607fe81/cluster.tar', 1],
  ['b607fe81/quick-cluster.tar', 1],
  ['456152e0/cluster.tar', 2],
  ['456152e0/quick-cluster.tar', 1],
  ['ece46db3/cluster.tar', 2],
  ['ece46db3/quick-cluster.tar', 1],
])('a control plane starts with the objects of %s', async (name, nodes) => {
  const { snapshot } = await openState(released(name), Date.now());
  const controlPlane = await startControlPlane({ from: snapshot, controllers: [], scheduler: false });
  const objects = (resource: string) =>
    [...controlPlane.snapshot().values()]
      .filter((row) => row.resource.name === resource)
      .flatMap(({ items }) => [...items.values()].map(({ object }) => object));
  try {
    expect(objects('nodes')).toHaveLength(nodes);
    expect(objects('persistentvolumeclaims')).toMatchObject([
      { metadata: { name: 'data' }, status: { phase: 'Bound' } },
    ]);
    expect(objects('configmaps').map(({ data }) => data)).toContainEqual({ greeting: 'Grüße, 안녕', answer: '42' });
  } finally {
    await controlPlane.stop();
  }
});

test('a sparse file is extracted with its holes, and counts against the limit with its full size', async () => {
  const directory = temporaryDirectory('disk-files-');
  const [source, target] = [path.join(directory, 'log'), path.join(directory, 'out')];
  writeFileSync(source, 'start');
  truncateSync(source, 2 ** 21);
  appendFileSync(source, 'end');
  mkdirSync(target);
  const { manifest } = await openSavedFile(released('29933703/cluster.tar'), 'cluster');
  writeFileSync(path.join(directory, 'manifest.json'), JSON.stringify({ ...manifest, compression: 'gzip' }));
  execFileSync('tar', [...tarCreateFlags, '--gzip', '--file=disks', 'log'], { cwd: directory });
  execFileSync('tar', ['-cf', 'saved.tar', 'manifest.json', 'disks'], { cwd: directory });
  const saved = await openSavedFile(path.join(directory, 'saved.tar'), 'cluster');
  expect(await extractDiskFiles(saved, /^log$/, target, 2 ** 22)).toEqual(['log']);
  expect(readFileSync(path.join(target, 'log')).equals(readFileSync(source))).toBe(true);
  await expect(extractDiskFiles(saved, /^log$/, target, 2 ** 20)).rejects.toThrow('more than 1 MiB');
});
