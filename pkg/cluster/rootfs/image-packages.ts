import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { busyboxSource } from './busybox.ts';
import { download } from './download.ts';
import { discardPackages, fetchPackages, missingRelease, wasDiscarded } from './fetch-packages.ts';
import { finishAll } from '../host/in-parallel.ts';
import { pinnedGroup } from './package-list.ts';
import { withoutRetries, type PackageSources } from './package-sources.ts';
import { SnapshotArchive } from './snapshot-archive.ts';
import { cacheFiles } from '../model/state/layout.ts';

const [requiredSuite, optionalSuites] = ['trixie', ['bookworm', 'bullseye']] as const;

const suites = [requiredSuite, ...optionalSuites];

/** The files that identify the inputs of the nginx and busybox images, relative to a cache. */
export const imagePackages: readonly string[] = [
  ...suites.map((suite) => path.join(cacheFiles.debs.name, suite, '.complete')),
  path.join(cacheFiles.debs.name, path.basename(busyboxSource.path)),
];

/** Removes the packages from which the root filesystem and the nginx images were built. */
export async function discardBuildPackages(cache: string, { store }: PackageSources): Promise<void> {
  for (const group of ['rootfs', ...suites]) await discardPackages(path.join(cacheFiles.debs.pathIn(cache), group));
  await rm(path.join(cacheFiles.debs.pathIn(cache), 'nodejs'), { recursive: true, force: true });
  await store.discardAdded();
}

/**
 * Downloads the inputs of the nginx and busybox images. Only the newest Debian release is required. Returns a warning
 * for each of the other inputs that is unavailable; the next call tries those again. Discarded packages are
 * downloaded again only with `keepsPackages`.
 */
export async function fetchImagePackages(
  cache: string,
  deployDirectory: string,
  sources: PackageSources,
  keepsPackages = false,
): Promise<readonly string[]> {
  const debs = cacheFiles.debs.pathIn(cache);
  const fetchSuite = async (suite: (typeof suites)[number], from: PackageSources): Promise<boolean> => {
    const [directory, group] = [path.join(debs, suite), pinnedGroup(deployDirectory, suite)];
    return (
      (!keepsPackages && (await wasDiscarded(directory, group))) ||
      fetchPackages(directory, group, from, () => undefined)
    );
  };
  // A cache with usable images should not wait long for a server that failed before.
  const isBuilt = existsSync(path.join(cache, 'state'));
  const optional = isBuilt ? withoutRetries(sources) : sources;
  const warnings: string[] = [];
  const warn = (consequence: string) => (err: unknown) => {
    if (!(err instanceof ClusterError)) throw err;
    warnings.push(`${consequence}: ${err.message}`);
  };
  const fetchNewestSuite = async (): Promise<void> => {
    if (!(await fetchSuite(requiredSuite, optional))) throw missingRelease(requiredSuite, sources);
  };
  await (isBuilt ? fetchNewestSuite().catch(warn('the built-in nginx images are not updated')) : fetchNewestSuite());
  const fetchOlderSuite = async (suite: (typeof optionalSuites)[number]): Promise<void> => {
    const gone = path.join(debs, suite, '.gone');
    if (!existsSync(gone) && !(await fetchSuite(suite, optional))) await writeFile(gone, '');
  };
  const fetchBusybox = async (): Promise<void> => {
    if (process.env['COXSWAIN_BUSYBOX'] === 'debian') return;
    if (await download(sources.mirror, busyboxSource, debs, optional)) return;
    // Mirrors drop this version together with Debian 12.
    await new SnapshotArchive(pinnedGroup(deployDirectory, 'bookworm'), optional).download(busyboxSource, debs);
  };
  await finishAll([
    ...optionalSuites.map((suite) =>
      fetchOlderSuite(suite).catch(warn(`the built-in images lack the nginx of Debian ${suite}`)),
    ),
    fetchBusybox().catch(warn("the built-in images have Debian's busybox, which has fewer commands")),
  ]);
  return warnings.sort();
}
