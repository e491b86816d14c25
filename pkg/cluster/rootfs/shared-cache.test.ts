import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import { hasBuildFor, hasSharedBuild, keepSharedCache, pruneUserCache, takeSharedCache } from './shared-cache.ts';

const directory = temporaryDirectory('shared-cache-');
afterAll(() => {
  jest.restoreAllMocks();
});

test('a newer build replaces the shared one, without the root filesystems that are no longer current', async () => {
  jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: directory });
  const keep = async (name: string, entries: readonly string[]): Promise<readonly string[]> => {
    for (const entry of entries) mkdirSync(path.join(directory, name, entry), { recursive: true });
    symlinkSync(`rootfs-${name}`, path.join(directory, name, 'rootfs'));
    await keepSharedCache(path.join(directory, name));
    return readdirSync(path.join(directory, 'coxswain/images'));
  };
  expect(await keep('old', ['rootfs-old', 'commands-1'])).toEqual(['commands-1', 'rootfs', 'rootfs-old']);
  expect(await keep('new', ['rootfs-old', 'rootfs-new', 'commands-2'])).toEqual(['commands-2', 'rootfs', 'rootfs-new']);
});

test('the copy that a killed process with the same ID has left is replaced', async () => {
  const user = path.join(directory, 'user');
  jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: user });
  mkdirSync(path.join(user, `coxswain/images.new-${process.pid}`), { recursive: true, mode: 0o700 });
  mkdirSync(path.join(directory, 'cluster/commands-1'), { recursive: true });
  await keepSharedCache(path.join(directory, 'cluster'));
  expect(readdirSync(path.join(user, 'coxswain'))).toEqual(['images']);
});

test('a new cluster gets a whole build while another cluster replaces it', async () => {
  jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: path.join(directory, 'parallel') });
  mkdirSync(path.join(directory, 'large/commands-1', 'a/'.repeat(500)), { recursive: true });
  mkdirSync(path.join(directory, 'small/commands-2'), { recursive: true });
  await keepSharedCache(path.join(directory, 'large'));
  await Promise.all([
    takeSharedCache(path.join(directory, 'taken'), '', 'references'),
    keepSharedCache(path.join(directory, 'small')),
  ]);
  expect(readdirSync(path.join(directory, 'taken'))).toEqual(['commands-1', 'debs']);
});

test('a new cluster gets a whole build while the cache is pruned', async () => {
  jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: path.join(directory, 'pruned') });
  const deepPath = path.join('commands-1', 'a/'.repeat(500));
  mkdirSync(path.join(directory, 'deep', deepPath), { recursive: true });
  await keepSharedCache(path.join(directory, 'deep'));
  const cache = path.join(directory, 'beside');
  const taking = takeSharedCache(cache, '', 'references');
  await until('the copy', () => existsSync(`${cache}.new-${process.pid}`));
  expect(await pruneUserCache('', false)).toEqual(['images']);
  await taking;
  expect(existsSync(path.join(cache, deepPath))).toBe(true);
});

describe('with several releases', () => {
  let home: string;
  const bundle = (release: string): string => path.join(home, release, `commands-${release}/coxswain.cjs`);

  async function build(...releases: readonly string[]): Promise<void> {
    for (const release of releases) {
      mkdirSync(path.dirname(bundle(release)), { recursive: true });
      writeFileSync(bundle(release), `//release=${release}\n`);
      await keepSharedCache(path.join(home, release));
    }
  }

  beforeEach(() => {
    home = temporaryDirectory('releases-');
    jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: home });
  });

  test('a new cluster gets the build of its own, and leaves the latest build in its place', async () => {
    await build('a', 'b');
    const cache = path.join(home, 'cluster');
    await takeSharedCache(cache, bundle('a'), 'references');
    expect(await hasBuildFor(cache, bundle('a'))).toBe(true);
    await keepSharedCache(cache);
    expect(await hasBuildFor(path.join(home, 'coxswain/images'), bundle('b'))).toBe(true);
  });

  test('the least recently used one is dropped', async () => {
    await build('a', 'b', 'c', 'd');
    await takeSharedCache(path.join(home, 'cluster'), bundle('a'), 'references');
    await build('e');
    expect(readdirSync(path.join(home, 'coxswain/releases'))).toEqual(['a', 'c', 'd', 'e']);
    expect(await hasSharedBuild(bundle('a'))).toBe(true);
    expect(await hasSharedBuild(bundle('b'))).toBe(false);
  });
});
