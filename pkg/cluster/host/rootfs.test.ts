import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { hasUsableRootfs, installRootfs, removeUnusedRootfs } from './rootfs.ts';

const fill = jest.fn(async (directory: string) => {
  mkdirSync(directory);
  writeFileSync(`${directory}/program`, 'content');
});

test('builds a root filesystem once, and again when it is damaged', async () => {
  const cache = temporaryDirectory('cache-');
  await installRootfs(cache, 'a', fill);
  await installRootfs(cache, 'a', fill);
  expect(fill).toHaveBeenCalledTimes(1);
  rmSync(`${cache}/rootfs/program`);
  expect(await hasUsableRootfs(cache)).toBe(false);
  await installRootfs(cache, 'a', fill);
  expect(await hasUsableRootfs(cache)).toBe(true);
});

test('switches to a new one after an interrupted attempt, and removes only the unused ones', async () => {
  const cache = temporaryDirectory('cache-');
  await installRootfs(cache, 'a', fill);
  for (const name of ['rootfs-b.new', 'rootfs-a.backup', 'layout']) mkdirSync(`${cache}/${name}`);
  symlinkSync('absent', `${cache}/rootfs.new`);
  await installRootfs(cache, 'b', fill);
  await removeUnusedRootfs(cache);
  expect(readdirSync(cache)).toEqual(['layout', 'rootfs', 'rootfs-a.backup', 'rootfs-b']);
});
