import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../contracts/cluster-error.ts';
import { download, downloadError } from './download.ts';
import { inParallel } from '../host/in-parallel.ts';
import { fetchIndex, type PackageIndex } from './package-index.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { packageName, type DebianFile, type PinnedGroup } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';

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

/**
 * Makes `directory` hold exactly the pinned packages, and a file `.complete`. Debian removes a file when it publishes a
 * newer version, which then takes its place. Returns false when no server has the release any more.
 */
export async function fetchPackages(
  directory: string,
  { suite, pinned, dateMs }: PinnedGroup,
  sources: PackageSources,
  progress: (detail: string) => void,
): Promise<boolean> {
  const complete = path.join(directory, '.complete');
  await mkdir(directory, { recursive: true });
  if (existsSync(complete) && (await readFile(complete, 'utf8')) === (await inventory(directory, pinned))) return true;
  await rm(complete, { force: true });
  const fetched = new Set<string>();
  const options = { ...sources, onRetry: progress };
  const request = { suite, architecture: hostArchitecture().debian, notBeforeMs: dateMs };
  const indexes = new Map<string, Promise<PackageIndex | undefined>>();
  /** Returns the file or its successor, or undefined when the server does not have the release. */
  const fetchFrom = async (base: string, file: DebianFile): Promise<DebianFile | undefined> => {
    if (await download(base, file, directory, options)) return file;
    if (!indexes.has(base)) indexes.set(base, fetchIndex(base, request, options));
    const index = await indexes.get(base);
    if (index === undefined) return undefined;
    const successor = index.packages.get(packageName(file)) ?? file;
    if (await download(base, successor, directory, options)) return successor;
    throw downloadError(`${base}/${successor.path}`, 'the server responded with 404');
  };
  let isPublished = true;
  await inParallel(pinned, 8, async (file) => {
    if (!isPublished) return;
    const found = (await fetchFrom(sources.mirror, file)) ?? (await fetchFrom(sources.archive, file));
    if (found === undefined) isPublished = false;
    else fetched.add(path.basename(found.path));
    progress(`downloaded ${fetched.size} of ${pinned.length} packages`);
  });
  if (!isPublished) return false;
  for (const name of await readdir(directory)) if (!fetched.has(name)) await rm(path.join(directory, name));
  await writeFile(complete, await inventory(directory, pinned));
  return true;
}
