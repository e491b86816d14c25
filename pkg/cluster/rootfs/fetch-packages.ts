import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { DebianArchives } from './debian-archives.ts';
import { downloadError } from './download.ts';
import { inParallel } from '../host/in-parallel.ts';
import { hostArchitecture } from '../host/architecture.ts';
import type { DebianFile, PinnedGroup } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';
import { resolveGroup } from './resolve-group.ts';
import { SnapshotArchive } from './snapshot-archive.ts';
import { hasText } from '../model/state/stored-file.ts';

const downloadsMax = 8;

const fileName = (file: DebianFile): string => path.basename(file.path);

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

/** Tries `download` for each file, and returns those that it did not get. */
async function downloadEach(
  files: readonly DebianFile[],
  download: (file: DebianFile) => Promise<boolean>,
  onFile: (file: DebianFile) => void,
): Promise<readonly DebianFile[]> {
  const missing = new Set(files);
  await inParallel(files, downloadsMax, async (file) => {
    if (!(await download(file))) return;
    missing.delete(file);
    onFile(file);
  });
  return [...missing];
}

/** Returns the group's files, or undefined when no server has the release any more. */
async function downloadGroup(
  directory: string,
  group: PinnedGroup,
  sources: PackageSources,
  progress: (detail: string) => void,
  onPinned: (file: DebianFile) => void,
): Promise<readonly DebianFile[] | undefined> {
  const { suite, pinned, publishedMs } = group;
  const request = { release: suite, architecture: hostArchitecture().debian, publishedMs };
  const snapshot = new SnapshotArchive(group, sources);
  let archives = new DebianArchives(request, sources);
  const fromArchives = (file: DebianFile): Promise<boolean> => archives.download(file, directory);
  let vanished = await downloadEach(pinned, fromArchives, onPinned);
  vanished = await downloadEach(vanished, (file) => snapshot.download(file, directory), onPinned);
  if (vanished.length > 0 && (await archives.index(suite)) === undefined) {
    archives = new DebianArchives(request, { ...sources, mirror: sources.archive });
    vanished = await downloadEach(vanished, fromArchives, onPinned);
  }
  if (vanished.length === 0) return pinned;
  if ((await archives.index(suite)) === undefined) return undefined;

  const reason = snapshot.failure?.message ?? 'Debian has replaced pinned ones';
  progress(`selecting current packages: ${reason}`);
  const files = await resolveGroup(group, vanished, archives, sources);
  const [missing] = await downloadEach(files, fromArchives, (file) => progress(`downloaded ${fileName(file)}`));
  if (missing !== undefined) throw downloadError(archives.urlOf(missing), 'the server responded with 404');
  return files;
}

/**
 * Makes `directory` hold exactly the packages of a group, and a file `.complete`. Debian removes a file when it publishes
 * a newer version. It then comes from the snapshot archive, or else the whole group is replaced with its current
 * versions. Returns false when no server has the release any more.
 *
 * `onPackage` gets the path of each pinned or cached package as soon as the file is verified. If the group is replaced
 * afterwards, those differ from `fetchedNames`.
 */
export async function fetchPackages(
  directory: string,
  group: PinnedGroup,
  sources: PackageSources,
  progress: (detail: string) => void,
  onPackage?: (file: string) => void,
): Promise<boolean> {
  const { pinned } = group;
  const complete = path.join(directory, '.complete');
  await mkdir(directory, { recursive: true });
  if (hasText(complete, await inventory(directory, pinned))) {
    for (const name of fetchedNames(directory)) onPackage?.(path.join(directory, name));
    return true;
  }
  await rm(complete, { force: true });
  let count = 0;
  const files = await downloadGroup(directory, group, { ...sources, onRetry: progress }, progress, (file) => {
    onPackage?.(path.join(directory, fileName(file)));
    progress(`downloaded ${++count} of ${pinned.length} packages`);
  });
  if (files === undefined) return false;
  const names = new Set(files.map(fileName));
  for (const name of await readdir(directory)) {
    if (!names.has(name)) await rm(path.join(directory, name));
  }
  await replaceFile(complete, await inventory(directory, pinned));
  return true;
}
