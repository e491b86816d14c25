import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { BuildCache, cacheParts } from './build-cache.ts';

let cache: BuildCache;

beforeEach(async () => {
  cache = new BuildCache(temporaryDirectory('build-cache-'));
  await cache.locked(() => cache.repair());
});

test('the record of release 2.3.0 is read', async () => {
  writeFileSync(cache.pathOf('usage.json'), '{"bootId":"a","images":{},"trees":{},"clusterImages":[]}');
  await cache.repair();
  expect(cache.record.contexts).toEqual({});
});

test('only the directories of killed commands are removed', async () => {
  const killed = `${cacheParts.builds}/image-change-${process.pid}-earlier-00000000`;
  await cache.withDirectory(async (directory) => {
    mkdirSync(cache.pathOf(killed));
    await cache.repair();
    expect(existsSync(directory)).toBe(true);
  });
  expect(cache.entries(cacheParts.builds)).toEqual([]);
});
