import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { linux, testWith } from '../testing/host-features.ts';
import { measureTree, removeTree, walkTree } from './file-tree.ts';
import { latin1File, makeDeepTree } from '../testing/odd-files.ts';

let work: string;
let root: string;
beforeEach(() => {
  work = fs.mkdtempSync(path.join(tmpdir(), 'file-tree-'));
  root = path.join(work, 'root');
  fs.mkdirSync(root);
  fs.mkdirSync(path.join(work, 'outside'));
  fs.writeFileSync(path.join(work, 'outside/kept'), Buffer.alloc(2 ** 22, 1));
});
afterEach(async () => removeTree(work));

testWith(linux)(
  'measures and removes names that are not UTF-8, paths beyond PATH_MAX and large directories',
  async () => {
    fs.writeFileSync(latin1File(root), Buffer.alloc(2 ** 20, 1));
    fs.linkSync(latin1File(root), path.join(root, 'same-file'));
    fs.symlinkSync('../outside', path.join(root, 'link'));
    makeDeepTree(root, 100);
    for (let index = 0; index < 150; index++) fs.writeFileSync(path.join(root, `empty-${index}`), '');
    const { bytes, inodes } = await measureTree(root);
    expect(inodes).toBe(3 + 102 + 150);
    expect(Math.floor(bytes / 2 ** 20)).toBe(1);
    await removeTree(root);
    expect(fs.readdirSync(work, { recursive: true })).toEqual(['outside', 'outside/kept']);
    expect(await measureTree(root)).toEqual({ bytes: 0, inodes: 0 });
  },
);

testWith(linux)('keeps few directories open at any depth, and none after a failure', async () => {
  makeDeepTree(root, 200);
  const openFiles = (): number => fs.readdirSync('/dev/fd').length;
  const before = openFiles();
  const walk = walkTree(root, {
    enter: ({ stats, path: fullPath }) => {
      if (stats.isFile()) throw new Error(`${fullPath().length > 20_000}, ${openFiles() - before < 40}`);
    },
  });
  await expect(walk).rejects.toThrow('true, true');
  expect(openFiles()).toBe(before);
});

test('does not follow a link that replaces a directory during the walk', async () => {
  const victim = path.join(root, 'victim');
  fs.mkdirSync(victim);
  const seen: string[] = [];
  await walkTree(root, {
    enter: ({ path: fullPath }) => {
      seen.push(fullPath().toString());
      if (seen.at(-1) !== victim) return;
      fs.rmdirSync(victim);
      fs.symlinkSync('../outside', victim);
    },
  });
  expect(seen).toEqual([root, victim]);
});
