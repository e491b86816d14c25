import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { addTree, userTreeStore } from '../host/tree-store.ts';
import { takeTreesOutOfCache } from './0017-trees-out-of-cache.ts';
import type { MigrationContext } from './migration.ts';

let home: string;
let cache: string;

beforeEach(() => {
  home = temporaryDirectory('trees-');
  cache = path.join(home, 'cluster/cache');
  jest.replaceProperty(process, 'env', { HOME: home });
});
afterEach(() => jest.restoreAllMocks());

async function migrateClusterOf(store: string): Promise<void> {
  mkdirSync(cache, { recursive: true });
  for (const name of ['rootfs-1', 'shared-template']) {
    const target = (entry: string): string => path.join(entry, name);
    const fill = async (entry: string): Promise<void> => {
      mkdirSync(target(entry), { recursive: true });
      writeFileSync(path.join(target(entry), 'program'), 'code');
    };
    await addTree(store, { label: name, fill, target }, target(cache));
  }
  symlinkSync('rootfs-1', path.join(cache, 'rootfs'));
  symlinkSync(store, path.join(cache, 'tree-store'));
  await takeTreesOutOfCache.migrate?.({ stateDirectory: path.dirname(cache) } as MigrationContext);
}

test('a cluster of 3.0.0 needs nothing of the cache afterwards', async () => {
  await migrateClusterOf(path.join(home, '.cache/coxswain/trees'));
  rmSync(path.join(home, '.cache'), { recursive: true });
  expect(readdirSync(cache)).toEqual(['rootfs', 'rootfs-1']);
  expect(readFileSync(path.join(cache, 'rootfs/program'), 'utf8')).toBe('code');
});

test("a cluster keeps its references to the user's present store", async () => {
  await migrateClusterOf(userTreeStore(process.env));
  expect(lstatSync(path.join(cache, 'rootfs-1')).isSymbolicLink()).toBe(true);
});
