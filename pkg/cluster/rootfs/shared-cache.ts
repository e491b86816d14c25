/**
 * Shares built nodes and programs between a user's clusters. `images` has all files of the latest nodes, and is what CI
 * caches. `releases` has the nodes of the most recently used releases, whose large trees are references to the tree store.
 * Clusters run on that store, so it is not in the cache.
 */
import { accessSync, constants, existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { mkdir, rename, rm, stat, utimes } from 'node:fs/promises';
import path from 'node:path';
import { attempt, errorCode } from '../../base/errors.ts';
import { temporaryName } from '../../base/files/replace-file.ts';
import { cacheDirectory, type Environment } from '../host/host-user.ts';
import { linkTree, tryLink } from '../host/link-tree.ts';
import { isRunning, listDirectory } from '../host/proc.ts';
import { pruneCache, removeEmpty, removePath } from '../host/removal.ts';
import { buildEntries, hasUsableRootfs, currentRootfs } from '../host/rootfs.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { removeUnusedTrees, userTreeStore, verifyTreesIfDue } from '../host/tree-store.ts';
import { isTrustedCache } from '../host/user-cache.ts';
import { prepareSharedTemplate } from '../images/node-images/shared-template.ts';
import { hasStoredTemplate, lostReferences, storeBuild, treeNames } from './build-references.ts';
import { bundleRelease } from './bundle-files.ts';
import { DownloadStore } from './download-store.ts';
import { cacheFiles, targetOfTemporary, treeStore, userCacheFiles } from '../model/state/layout.ts';
import { fingerprint } from './fingerprint.ts';
import { linkReferringBuild, linkWholeBuild } from './link-build.ts';
import { withClusterLock, type LockOptions } from '../model/state/cluster-lock.ts';
import { isIntact } from '../model/state/tree-contents.ts';
import { contentsFile } from '../model/state/tree-reference.ts';

/** Whether a cluster's cache gets a hard link to each file of a shared build, or references to its large trees. */
export type Sharing = 'files' | 'references';

type CopyCache = (from: string, to: string) => Promise<void>;

const sharedTrees = (): string => userTreeStore(process.env);
const sharedImages = (): string => userCacheFiles.images.pathIn(cacheDirectory(process.env));
const sharedReleases = (): string => userCacheFiles.releases.pathIn(cacheDirectory(process.env));
const releaseDirectory = (release: string): string => path.join(sharedReleases(), release.replace(/\W/g, '_'));

const releasesMax = 4;

/** Replaces `to` with a copy of `from`, or leaves it alone: sharing only saves time, so a failure is not an error. */
async function replaceWithLinks(from: string, to: string, copy: CopyCache): Promise<void> {
  const [fresh, previous] = [`${to}.new-${process.pid}`, `${to}.former-${process.pid}`];
  try {
    await mkdir(path.dirname(to), { recursive: true, mode: 0o700 });
    // A killed process has left its copy, and this process may have the same ID.
    for (const name of readdirSync(path.dirname(to))) {
      const pid = Number(targetOfTemporary(name) === path.basename(to) && /-(\d+)$/.exec(name)?.[1]);
      if (pid === process.pid || (pid > 0 && !isRunning(pid))) await removePath(path.join(path.dirname(to), name));
    }
    const { ino } = await stat(from);
    await copy(from, fresh);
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
function withCacheLock<T>(
  work: () => Promise<T>,
  options: LockOptions,
  directory = cacheDirectory(process.env),
): Promise<T> {
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    accessSync(directory, constants.W_OK);
  } catch {
    return work();
  }
  return withClusterLock(directory, () => undefined, work, options);
}

/** Several caches can refer to one store, so it has a lock of its own. */
function withStoreLock<T>(work: () => Promise<T>, store = sharedTrees()): Promise<T> {
  return withCacheLock(work, { isShared: false }, store);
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

/** Whether a cache has the whole build of a release, as references. */
async function hasStoredBuild(cache: string, release: string): Promise<boolean> {
  if (!hasStoredTemplate(cache, sharedTrees()) || lostReferences(cache).length > 0) return false;
  return (await builtRelease(cache)) === release;
}

/** Returns the shared build of a release, or else the latest one, much of which another release can reuse. */
async function closestBuild(release: string | undefined): Promise<string> {
  const latest = sharedImages();
  if (release === undefined) return latest;
  const directory = releaseDirectory(release);
  if (await hasStoredBuild(directory, release)) return directory;
  if ((await builtRelease(latest)) === release || lostReferences(directory).length > 0) return latest;
  return (await builtRelease(directory)) === release ? directory : latest;
}

export async function hasSharedBuild(bundle: string): Promise<boolean> {
  return hasBuildFor(await closestBuild(await bundleRelease(bundle)), bundle);
}

/** Seeds a new cluster's cache with this user's build for a bundle. Each builder then checks its own entries. */
export async function takeSharedCache(cache: string, bundle: string, sharing: Sharing): Promise<void> {
  const userCache = cacheDirectory(process.env);
  if (existsSync(cache) || !existsSync(userCache) || !isTrustedCache(userCache)) return;
  const release = await bundleRelease(bundle);
  const take = async (): Promise<void> => {
    await verifyTreesIfDue(sharedTrees());
    const build = await closestBuild(release);
    const refers = sharing === 'references' && hasStoredTemplate(build, sharedTrees());
    await replaceWithLinks(build, cache, refers ? linkReferringBuild : linkWholeBuild);
  };
  await withCacheLock(take, { isShared: true });
  if (release !== undefined) await markUsed(releaseDirectory(release));
  if (!existsSync(cache)) return;
  // Marks the directory as the cluster's, whatever the shared cache has lost.
  await mkdir(cacheFiles.debs.pathIn(cache), { recursive: true });
  if (!(await hasUsableRootfs(cache))) await rm(currentRootfs(cache), { force: true });
}

/** Identifies the build outputs of a cache. An output that was built again has a new list of contents. */
async function buildVersion(cache: string): Promise<string> {
  const names = await buildEntries(cache, 'all').catch(() => []);
  const trees = names.filter((name) => treeNames.test(name)).sort();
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

function canLinkInto(directory: string, file: string): boolean {
  const probe = temporaryName(path.join(directory, 'probe'));
  const tryProbe = (): boolean => {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const isLinked = tryLink(file, probe);
    rmSync(probe, { force: true });
    return isLinked;
  };
  return attempt(tryProbe) ?? false;
}

/** Whether a cache has unpacked images, and can have hard links in the store and in the user's cache. */
function canStoreTrees(cache: string): boolean {
  const stamp = path.join(cacheFiles.containerd.pathIn(cache), 'digest');
  const parents = [path.dirname(sharedTrees()), cacheDirectory(process.env)];
  return existsSync(stamp) && parents.every((parent) => isTrustedCache(parent) && canLinkInto(parent, stamp));
}

/**
 * Returns a function that copies `cache` with its trees in the store, unless that is impossible. A new template takes a
 * second, so it is prepared in `work` before the lock is taken.
 */
async function prepareStoring(cache: string, work: string): Promise<CopyCache | undefined> {
  const store = sharedTrees();
  if (hasStoredTemplate(cache, store)) return (from, to) => storeBuild(from, undefined, store, to);
  if (!canStoreTrees(cache)) return undefined;
  const template = await prepareSharedTemplate(cache, work).catch(() => undefined);
  return template && ((from, to) => storeBuild(from, template, store, to));
}

/** Replaces the shared builds with that of `cache`. `copyRelease` creates the directory of its release. */
async function publishBuild(cache: string, copyRelease: CopyCache): Promise<void> {
  const release = await builtRelease(cache);
  if (!(await isShared(cache)) || !existsSync(sharedImages()))
    await replaceWithLinks(cache, sharedImages(), linkWholeBuild);
  if (release !== undefined) {
    await replaceWithLinks(cache, releaseDirectory(release), copyRelease);
    await markUsed(releaseDirectory(release));
    await dropLeastUsed(sharedReleases());
  }
}

/** Whether the user's cache has the same build. */
async function isShared(cache: string): Promise<boolean> {
  return (await buildVersion(cache)) === (await buildVersion(await closestBuild(await builtRelease(cache))));
}

/** Stores a cluster's build outputs for this user's later clusters. */
export async function keepSharedCache(cache: string): Promise<void> {
  if (existsSync(path.join(cache, 'layout/loaded'))) return;
  if (!isTrustedCache(cacheDirectory(process.env))) return;
  const release = await builtRelease(cache);
  const isKept = async (needsTrees: boolean): Promise<boolean> => {
    if (!existsSync(sharedImages()) || !(await isShared(cache))) return false;
    if (release === undefined) return true;
    return needsTrees ? hasStoredBuild(releaseDirectory(release), release) : existsSync(releaseDirectory(release));
  };
  if (await isKept(true)) return;
  // A copy on another file system always differs. It must not replace a build to which clusters can refer.
  const isStored = release !== undefined && (await hasStoredBuild(releaseDirectory(release), release));
  if (isStored && existsSync(sharedImages()) && !canStoreTrees(cache)) return;

  const beganMs = Date.now();
  const work = path.join(cache, '.build-template');
  try {
    await removePath(work);
    const copyRelease = release === undefined ? undefined : await prepareStoring(cache, work);
    const publish = async (): Promise<void> => {
      if (!(await isKept(copyRelease !== undefined))) await publishBuild(cache, copyRelease ?? linkWholeBuild);
    };
    const publishTrees = async (): Promise<void> => {
      await publish();
      await removeUnusedTrees(sharedTrees()).catch(() => undefined);
    };
    await withCacheLock(copyRelease === undefined ? publish : () => withStoreLock(publishTrees), { isShared: false });
  } finally {
    await removePath(work);
  }
  // Sharing only saves time, and what a power cut damages is found after the reboot.
  await toolboxFor(cache)
    .sync([sharedImages(), sharedReleases(), sharedTrees()], beganMs)
    .catch(() => undefined);
  await verifyTreesIfDue(sharedTrees());
}

/** Empties the user's cache while no cluster takes or publishes a build. Returns the names of the removed entries. */
export async function pruneUserCache(bundle: string, withInstallation: boolean): Promise<readonly string[]> {
  const cache = cacheDirectory(process.env);
  if (!existsSync(cache)) return [];
  const names = await withCacheLock(() => pruneCache(cache, bundle, withInstallation), { isShared: false });
  await removeEmpty(cache);
  return names;
}

/** Removes the trees that no cluster and no shared build refers to. Returns the stores that had any. */
export async function pruneSharedTrees(): Promise<readonly string[]> {
  // Release 3.0.0 had its store in the cache.
  const stores = new Set([sharedTrees(), treeStore.pathIn(cacheDirectory(process.env))]);
  const prunedStores: string[] = [];
  for (const store of [...stores].filter((directory) => existsSync(directory))) {
    const removedCount = await withStoreLock(() => removeUnusedTrees(store), store);
    if (removedCount > 0) prunedStores.push(store);
    await removeEmpty(store);
    await removeEmpty(path.dirname(store));
  }
  return prunedStores;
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
    await replaceWithLinks(shared, target, linkTree);
    if (!(await isIntact(target))) {
      await install();
      await replaceWithLinks(target, shared, linkTree);
    }
    await markUsed(shared);
    await dropLeastUsed(versions);
  };
  await withCacheLock(provide, { signal }, versions);
}
