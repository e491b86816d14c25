import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { BuildCache, cacheParts, pruneBuildCache } from './build-cache.ts';

let stateDirectory = '';
let cache: BuildCache;
const emptyBuild = (): Promise<void> => cache.withBuild(() => Promise.resolve());

function leaveKilledBuild(): void {
  mkdirSync(cache.pathOf(cacheParts.builds, 'killed'));
  writeFileSync(cache.pathOf(cacheParts.builds, 'killed', 'file'), '');
}

beforeEach(async () => {
  stateDirectory = temporaryDirectory('build-cache-');
  cache = new BuildCache(stateDirectory);
  await emptyBuild();
  writeFileSync(cache.pathOf(cacheParts.storage, 'layer'), '');
});

test('a build removes the directory of a killed one, and keeps the layers', async () => {
  leaveKilledBuild();
  await emptyBuild();
  expect(readdirSync(cache.pathOf(cacheParts.builds))).toEqual([]);
  expect(existsSync(cache.pathOf(cacheParts.storage, 'layer'))).toBe(true);
});

test('the layers survive a reboot, unless it interrupted a build', async () => {
  await cache.updateRecord({ bootId: 'earlier' });
  await emptyBuild();
  expect(readdirSync(cache.pathOf(cacheParts.storage))).toEqual(['layer']);
  await cache.updateRecord({ bootId: 'earlier' });
  leaveKilledBuild();
  await emptyBuild();
  expect(readdirSync(cache.pathOf(cacheParts.storage))).toEqual([]);
});

test('the last of two builds finds the cache idle', async () => {
  await cache.withBuild(async (first) => {
    await cache.withBuild(async (second) => {
      await cache.markFinished(second);
      expect(cache.isIdle).toBe(false);
      await cache.markFinished(first);
      expect(cache.isIdle).toBe(true);
    });
  });
});

test('prune leaves the cache of a running build', async () => {
  expect(await cache.withBuild(() => pruneBuildCache(stateDirectory))).toBe(false);
  expect(existsSync(cache.pathOf(cacheParts.storage, 'layer'))).toBe(true);
  expect(await pruneBuildCache(stateDirectory)).toBe(true);
  expect(await pruneBuildCache(stateDirectory)).toBe(false);
  expect(readdirSync(cache.directory)).toEqual([cacheParts.builds]);
});
