/**
 * Shares built nodes and programs between a user's clusters. `images` has the latest nodes, and is what CI
 * caches. `releases` has hard links to the nodes of the most recently used releases.
 */
import { accessSync, chmodSync, constants, existsSync, linkSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { copyFile, mkdir, readdir, readlink, rename, rm, stat, symlink, utimes } from 'node:fs/promises';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { attempt, errorCode } from '../base/errors.ts';
import { cacheDirectory, type Environment } from '../host/host-user.ts';
import { isRunning, listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { buildEntries, hasUsableRootfs, currentRootfs } from '../host/rootfs.ts';
import { isTrustedCache } from '../host/user-cache.ts';
import { bundleRelease } from './bundle-files.ts';
import { DownloadStore } from './download-store.ts';
import { cacheFiles, targetOfTemporary, userCacheFiles } from '../cluster-model/state/layout.ts';
import { fingerprint } from './fingerprint.ts';
import { withClusterLock, type LockOptions } from '../cluster-model/state/cluster-lock.ts';
import { contentsFile, isIntact } from '../cluster-model/state/tree-contents.ts';

const sharedImages = (): string => userCacheFiles.images.pathIn(cacheDirectory(process.env));
const sharedReleases = (): string => userCacheFiles.releases.pathIn(cacheDirectory(process.env));
const releaseDirectory = (release: string): string => path.join(sharedReleases(), release.replace(/\W/g, '_'));

const releasesMax = 4;

/**
 * Copies a tree as hard links, or as files where it crosses file systems. Both sides replace files and never write.
 * A link takes microseconds, and ten times as long through the thread pool, so this yields only between directories.
 */
async function linkTree(from: string, to: string, includes = (_name: string): boolean => true): Promise<void> {
  const { mode } = statSync(from);
  // An overlay leaves an empty work directory that only root can read, and creates it again when it is missing.
  if ((mode & 0o777) === 0) return;
  await setImmediate();
  mkdirSync(to);
  for (const entry of readdirSync(from, { withFileTypes: true }).filter(({ name }) => includes(name))) {
    const [source, target] = [`${from}/${entry.name}`, `${to}/${entry.name}`];
    if (entry.isDirectory()) await linkTree(source, target);
    else if (!tryLink(source, target))
      await (entry.isSymbolicLink() ? symlink(await readlink(source), target) : copyFile(source, target));
  }
  chmodSync(to, mode);
}

function tryLink(source: string, target: string): boolean {
  const link = (): boolean => {
    linkSync(source, target);
    return true;
  };
  return attempt(link, 'EXDEV', 'EMLINK') ?? false;
}

const nodeBuildEntries = (cache: string): Promise<readonly string[]> => buildEntries(cache, 'all');

/** Replaces `to` with a copy of `from`, or leaves it alone: sharing only saves time, so a failure is not an error. */
async function replaceWithLinks(from: string, to: string, listEntries = nodeBuildEntries): Promise<void> {
  const [fresh, previous] = [`${to}.new-${process.pid}`, `${to}.former-${process.pid}`];
  try {
    await mkdir(path.dirname(to), { recursive: true, mode: 0o700 });
    // A killed process has left its copy, and this process may have the same ID.
    for (const name of readdirSync(path.dirname(to))) {
      const pid = Number(targetOfTemporary(name) === path.basename(to) && /-(\d+)$/.exec(name)?.[1]);
      if (pid === process.pid || (pid > 0 && !isRunning(pid))) await removePath(path.join(path.dirname(to), name));
    }
    const { ino } = await stat(from);
    const built = await listEntries(from);
    await linkTree(from, fresh, (name) => built.includes(name));
    // Another process may have replaced the source meanwhile.
    if ((await stat(from)).ino !== ino) return;
    if (existsSync(to)) await rename(to, previous);
    await rename(fresh, to);
  } catch (err) {
    if (errorCode(err) === undefined) throw err;
  } finally {
    for (const leftover of [fresh, previous])
      await rm(leftover, { recursive: true, force: true }).catch(() => undefined);
  }
}

/** A cluster that found the shared build half replaced would build its own. A read-only cache needs no lock. */
function withCacheLock(
  work: () => Promise<void>,
  options: LockOptions,
  directory = cacheDirectory(process.env),
): Promise<void> {
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    accessSync(directory, constants.W_OK);
  } catch {
    return work();
  }
  return withClusterLock(directory, () => undefined, work, options);
}

export function sharedDownloads(env: Environment): DownloadStore {
  const cache = cacheDirectory(env);
  return new DownloadStore(userCacheFiles.downloads.pathIn(cache), () => isTrustedCache(cache));
}

/** Returns the release for which a cache was last built. */
async function builtRelease(cache: string): Promise<string | undefined> {
  const commands = listDirectory(cache).find((name) => /^commands-\w+$/.test(name));
  if (commands === undefined) return undefined;
  // Another process may be replacing the user's cache.
  return bundleRelease(path.join(cache, commands, 'coxswain.cjs')).catch(() => undefined);
}

/** Whether a cache was last built for the release of this bundle. */
export async function hasBuildFor(cache: string, bundle: string): Promise<boolean> {
  const release = await builtRelease(cache);
  return release !== undefined && release === (await bundleRelease(bundle));
}

/** Returns the shared build of a release, or else the latest one, much of which another release can reuse. */
async function closestBuild(release: string | undefined): Promise<string> {
  const latest = sharedImages();
  if (release === undefined || (await builtRelease(latest)) === release) return latest;
  const directory = releaseDirectory(release);
  return (await builtRelease(directory)) === release ? directory : latest;
}

export async function hasSharedBuild(bundle: string): Promise<boolean> {
  return hasBuildFor(await closestBuild(await bundleRelease(bundle)), bundle);
}

/** Seeds a new cluster's cache with this user's build for a bundle. Each builder then checks its own entries. */
export async function takeSharedCache(cache: string, bundle: string): Promise<void> {
  const userCache = cacheDirectory(process.env);
  if (existsSync(cache) || !existsSync(userCache) || !isTrustedCache(userCache)) return;
  const release = await bundleRelease(bundle);
  await withCacheLock(async () => replaceWithLinks(await closestBuild(release), cache), { isShared: true });
  if (release !== undefined) await markUsed(releaseDirectory(release));
  if (!existsSync(cache)) return;
  // Marks the directory as the cluster's, whatever the shared cache has lost.
  await mkdir(cacheFiles.debs.pathIn(cache), { recursive: true });
  if (!(await hasUsableRootfs(cache))) await rm(currentRootfs(cache), { force: true });
}

/** Identifies the build outputs of a cache. An output that was built again has a new list of contents. */
async function buildVersion(cache: string): Promise<string> {
  const names = await buildEntries(cache, 'all').catch(() => []);
  const trees = names.filter((name) => /^(rootfs|commands)-|^containerd$/.test(name)).sort();
  const index = path.join(cacheFiles.layout.pathIn(cache), 'index.json');
  return [...trees, fingerprint([index, ...trees.map((name) => contentsFile.pathIn(path.join(cache, name)))])].join();
}

/** The cache may be read-only. */
function markUsed(directory: string): Promise<void> {
  const now = new Date();
  return utimes(directory, now, now).catch(() => undefined);
}

/** Removes all but the most recently used entries of a directory. The caller holds the lock. */
async function dropLeastUsed(directory: string): Promise<void> {
  const entries = listDirectory(directory)
    .filter((name) => !name.startsWith('.'))
    .map((name) => path.join(directory, name));
  const usedMs = (entry: string): number => statSync(entry, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  for (const entry of entries.sort((a, b) => usedMs(b) - usedMs(a)).slice(releasesMax)) {
    await removePath(entry).catch(() => undefined);
  }
}

/** The caller holds the lock. */
async function keepLatestRelease(): Promise<void> {
  const release = await builtRelease(sharedImages());
  if (release === undefined) return;
  await replaceWithLinks(sharedImages(), releaseDirectory(release));
  await markUsed(releaseDirectory(release));
  await dropLeastUsed(sharedReleases());
}

/** Stores a cluster's build outputs for this user's later clusters. */
export async function keepSharedCache(cache: string): Promise<void> {
  const shared = sharedImages();
  if (existsSync(path.join(cache, 'layout/loaded'))) return;
  if (!isTrustedCache(path.dirname(shared))) return;
  const release = await builtRelease(cache);
  const isUnchanged = (await buildVersion(cache)) === (await buildVersion(await closestBuild(release)));
  if (!isUnchanged || !existsSync(shared)) {
    await withCacheLock(() => replaceWithLinks(cache, shared).then(keepLatestRelease), { isShared: false });
  } else if (release !== undefined && !existsSync(releaseDirectory(release))) {
    await withCacheLock(keepLatestRelease, { isShared: false });
  }
}

/**
 * Gives a cluster the build engine's programs, whose version is the name of `target`. Only the first of a user's
 * clusters calls `install`, and parallel ones wait for it.
 */
export async function shareBuildPrograms(
  target: string,
  install: () => Promise<void>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const cache = cacheDirectory(process.env);
  if (!isTrustedCache(cache)) return install();
  const versions = userCacheFiles.buildPrograms.pathIn(cache);
  const shared = path.join(versions, path.basename(target));
  const provide = async (): Promise<void> => {
    await replaceWithLinks(shared, target, readdir);
    if (!(await isIntact(target))) {
      await install();
      await replaceWithLinks(target, shared, readdir);
    }
    await markUsed(shared);
    await dropLeastUsed(versions);
  };
  await withCacheLock(provide, { signal }, versions);
}
