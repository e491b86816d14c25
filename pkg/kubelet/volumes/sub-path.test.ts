import { chmod, mkdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { type BindMounter, bindSubPath } from './sub-path.ts';

const test = testWith(linux);

let root: string;
let volume: string;
let mounted: Set<string>;
const calls: string[] = [];
/** Replaces the kernel: bind mounts copy the file, since only its identity matters here. */
const mounter: BindMounter = {
  below: async (directory) => Promise.resolve([...mounted].filter((point) => point === directory)),
  bind: async (source, target) => {
    calls.push('bind');
    mounted.add(target);
    if ((await stat(source)).isFile()) await writeFile(target, await readFile(source));
  },
  unmount: async (target) => {
    calls.push('unmount');
    mounted.delete(target);
    return Promise.resolve();
  },
};

beforeEach(async () => {
  root = temporaryDirectory('sub-path-');
  volume = path.join(root, 'volume');
  mounted = new Set();
  calls.length = 0;
  await mkdir(volume);
});

test('created directories get the mode of the volume, so that the same users can write', async () => {
  await chmod(volume, 0o2777);
  await bindSubPath(volume, 'a/b', path.join(root, 'target'), mounter);
  for (const directory of ['a', 'a/b']) expect((await stat(path.join(volume, directory))).mode & 0o7777).toBe(0o2777);
});

test('a replaced file is mounted again when its container restarts', async () => {
  const target = path.join(root, 'target');
  await writeFile(path.join(volume, 'key'), 'one');
  await bindSubPath(volume, 'key', target, mounter);
  await rm(path.join(volume, 'key'));
  await writeFile(path.join(volume, 'key'), 'two');
  await bindSubPath(volume, 'key', target, mounter);
  expect(calls).toEqual(['bind', 'unmount', 'bind']);
  expect(await readFile(target, 'utf8')).toBe('two');
});

test('a dangling link is rejected with the name of the subPath', async () => {
  await symlink('/nowhere', path.join(volume, 'link'));
  const problem = await bindSubPath(volume, 'link', path.join(root, 'target'), mounter).catch(errorMessage);
  expect(problem).toMatch(/^failed to prepare subPath "link": .*ENOENT/);
});

test('subPaths work when the volume is the root directory', async () => {
  await bindSubPath('/', path.relative('/', path.join(volume, 'new')), path.join(root, 'target'), mounter);
  expect(calls).toEqual(['bind']);
});

test.each(['key/', './key', 'key/.'])('the subPath %s names a file', async (subPath) => {
  await writeFile(path.join(volume, 'key'), 'one');
  await bindSubPath(volume, subPath, path.join(root, 'target'), mounter);
  expect(await readFile(path.join(root, 'target'), 'utf8')).toBe('one');
});
