import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { outputOf, tarCreateFlags } from '../../base/archive/extract-tar.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { restoreVolumes } from './restore-volumes.ts';

const savedFiles = ['src/main.js', 'src2/main.js', 'config.yaml', 'empty/rows', 'var/lib/coxswain/volumes/pvc-1/rows'];
const otherVolume = 'var/lib/coxswain/volumes/pvc-2/rows';

function tree(names: readonly string[], text: string): string {
  const root = temporaryDirectory('volumes-');
  for (const file of names.map((name) => path.join(root, name))) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  return root;
}

const archive = (): AsyncIterable<Buffer> =>
  outputOf(['tar', '-C', tree(savedFiles, 'saved'), ...tarCreateFlags, '--file=-', ...savedFiles]);

test("restores the node's own files and fills empty mounts, but leaves the files of other mounts alone", async () => {
  const root = tree(['src/main.js', 'src2/main.js', 'config.yaml', otherVolume], 'newer');
  mkdirSync(`${root}/empty`);
  await restoreVolumes(archive(), ['/', '/var', '/src', '/config.yaml', '/empty'], { root });
  const untouchedFiles = savedFiles.filter((name) => readFileSync(path.join(root, name), 'utf8') === 'newer');
  expect(untouchedFiles).toEqual(['src/main.js', 'config.yaml']);
  expect(existsSync(path.join(root, otherVolume))).toBe(false);
});

test.each(['/var/lib/coxswain', '/var/lib/coxswain/volumes'])(
  'does not delete volumes in the mount %s',
  async (mount) => {
    const root = tree([otherVolume], 'newer');
    await expect(restoreVolumes(archive(), ['/', mount], { root })).rejects.toThrow('mount an empty directory');
    expect(existsSync(path.join(root, otherVolume))).toBe(true);
  },
);
