import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { DebianArchives } from './debian-archives.ts';
import { compareVersions, packageVersion } from './debian-version.ts';
import { downloadError } from './download.ts';
import { inParallel } from '../host/in-parallel.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { neededLibraries, packageName, securitySuite, testingSuite } from './package-list.ts';
import type { DebianFile, IndexedPackage, PinnedGroup } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';
import { hasText } from '../state/stored-file.ts';

export function missingRelease(suite: string, { mirror }: PackageSources): ClusterError {
  const fix = 'set DEBIAN_MIRROR to a mirror that has it';
  return new ClusterError('command-failed', `${mirror} does not have Debian ${suite}`, fix);
}

/** Returns the text of `.complete`: the pinned checksums, and the name and size of each package in the directory. */
async function inventory(directory: string, pinned: readonly DebianFile[]): Promise<string> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.deb')).sort();
  const rows = await Promise.all(names.map(async (name) => `${name} ${(await stat(path.join(directory, name))).size}`));
  return `${[...pinned.map(({ sha256 }) => sha256), ...rows].join('\n')}\n`;
}

/** Returns the names of the packages that `fetchPackages` provided, even if they were discarded. */
export function fetchedNames(directory: string): readonly string[] {
  return readFileSync(path.join(directory, '.complete'), 'utf8').match(/^\S+\.deb/gm) ?? [];
}

/** Removes the packages, and keeps the record of them. */
export async function discardPackages(directory: string): Promise<void> {
  for (const name of existsSync(directory) ? await readdir(directory) : [])
    if (name.endsWith('.deb')) await rm(path.join(directory, name));
}

/** Whether exactly the pinned packages were fetched, and have been discarded since. */
export async function wasDiscarded(directory: string, { pinned }: PinnedGroup): Promise<boolean> {
  const complete = path.join(directory, '.complete');
  if (!existsSync(complete) || (await readdir(directory)).some((name) => name.endsWith('.deb'))) return false;
  return (await readFile(complete, 'utf8')).startsWith(await inventory(directory, pinned));
}

/** Reports that `older` is the newest available version of a pinned package. Throws if that is not acceptable. */
function reportDowngrade(pinned: DebianFile, older: DebianFile, sources: PackageSources): void {
  const name = packageName(pinned);
  if (pinned.suite === testingSuite)
    return sources.onWarning?.(
      `the nodes get ${name} ${packageVersion(older)} instead of ${packageVersion(pinned)}, ` +
        `because ${sources.mirror} has no usable version in Debian ${testingSuite}`,
    );
  const fix = "set DEBIAN_SECURITY_MIRROR to a mirror of Debian's security archive";
  // Otherwise a network that hides the security archive could bring back vulnerable packages.
  if (!sources.isSecurityGuessed)
    throw new ClusterError('command-failed', `${sources.security ?? ''} lacks the security update of ${name}`, fix);
  sources.onWarning?.(`the nodes lack security updates, because ${sources.mirror} has no ${securitySuite}; ${fix}`);
}

/**
 * Makes `directory` hold exactly the pinned packages, and a file `.complete`. Debian removes a file when it publishes a
 * newer version, which then takes its place. Returns false when no server has the release any more. `onPackage` gets
 * the path of each package once, as soon as the file is verified.
 */
export async function fetchPackages(
  directory: string,
  { suite, pinned, publishedMs, installed }: PinnedGroup,
  sources: PackageSources,
  progress: (detail: string) => void,
  onPackage?: (file: string) => void,
): Promise<boolean> {
  const complete = path.join(directory, '.complete');
  await mkdir(directory, { recursive: true });
  const fetched = new Set<string>();
  const add = (name: string): void => {
    if (!fetched.has(name)) onPackage?.(path.join(directory, name));
    fetched.add(name);
  };
  if (hasText(complete, await inventory(directory, pinned))) {
    for (const name of fetchedNames(directory)) add(name);
    return true;
  }
  await rm(complete, { force: true });
  const request = { release: suite, architecture: hostArchitecture().debian, publishedMs };
  const current = new DebianArchives(request, { ...sources, onRetry: progress });
  const dropped = new DebianArchives(request, { ...sources, onRetry: progress, mirror: sources.archive });
  const known = new Set([...pinned, ...(installed ?? [])].map(packageName));
  const fetchListed = async (archives: DebianArchives, file: IndexedPackage): Promise<void> => {
    if (!(await archives.download(file, directory)))
      throw downloadError(archives.urlOf(file), 'the server responded with 404');
    add(path.basename(file.path));
    for (const name of installed === undefined ? [] : neededLibraries(file)) {
      if (known.has(name)) continue;
      known.add(name);
      const library = await archives.newest(name, { fromTesting: false });
      if (library !== undefined) await fetchListed(archives, library);
    }
  };
  /** Returns the file or its successor, or undefined when the server does not have the release. */
  const fetchFrom = async (archives: DebianArchives, file: DebianFile): Promise<DebianFile | undefined> => {
    if (await archives.download(file, directory)) return file;
    if ((await archives.index(suite)) === undefined) return undefined;
    const successor = await archives.newest(packageName(file), { fromTesting: file.suite === testingSuite });
    if (successor === undefined) throw downloadError(archives.urlOf(file), 'the server responded with 404');
    if (file.suite !== undefined && compareVersions(packageVersion(successor), packageVersion(file)) < 0)
      reportDowngrade(file, successor, sources);
    await fetchListed(archives, successor);
    return successor;
  };
  let isPublished = true;
  await inParallel(pinned, 8, async (file) => {
    if (!isPublished) return;
    const found = (await fetchFrom(current, file)) ?? (await fetchFrom(dropped, file));
    if (found === undefined) isPublished = false;
    else add(path.basename(found.path));
    progress(`downloaded ${fetched.size} of ${pinned.length} packages`);
  });
  if (!isPublished) return false;
  for (const name of await readdir(directory)) if (!fetched.has(name)) await rm(path.join(directory, name));
  await replaceFile(complete, await inventory(directory, pinned));
  return true;
}
