/** Converts between a saved cluster and a directory with its `manifest.json`, `images` and `disks`. */
import { createReadStream } from 'node:fs';
import { cp, type FileHandle, mkdir, open, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { paddedSize, paxHeader, tarBlockBytes, tarHeader, tarPadding } from '../../base/archive/tar-header.ts';
import { errorCode } from '../../base/errors.ts';
import { syncDirectory } from '../../base/files/replace-file.ts';
import { bufferMember, listArchive, memberStream, writeArchive, type NewMember } from './archive.ts';
import type { ClusterManifest } from './cluster-file.ts';
import { damaged } from './saved-file-error.ts';

/**
 * The manifest is the first member of the archive, but is known only after the disks have been written. So the file
 * `disks` starts with this much free space for it, and can then become the archive without being copied.
 */
export const manifestRoomBytes = 32 * 1024;

function fileMember(name: string, file: string, start: number, end: number): NewMember {
  return { name, bytes: end - start, content: () => createReadStream(file, { start, highWaterMark: 2 ** 20 }) };
}

async function imageMembers(folder: string): Promise<readonly NewMember[]> {
  const entries = (await readdir(path.join(folder, 'images'), { recursive: true })).sort();
  const members: NewMember[] = [];
  for (const name of ['images', ...entries.map((entry) => `images/${entry}`)]) {
    const source = path.join(folder, name);
    const stats = await stat(source);
    members.push(stats.isDirectory() ? bufferMember(`${name}/`) : fileMember(name, source, 0, stats.size));
  }
  return members;
}

/** Returns the bytes before the content of the disks, unless the manifest is too large. A comment fills the rest. */
function archiveHead(manifest: Buffer, disksBytes: number): Buffer | undefined {
  const commentBytes = manifestRoomBytes - paddedSize(manifest.length) - 3 * tarBlockBytes;
  if (commentBytes < tarBlockBytes) return undefined;
  return Buffer.concat([
    tarHeader({ name: 'manifest.json', type: '0', size: manifest.length }),
    manifest,
    tarPadding(manifest.length),
    // The key and the padding take the rest of the last block.
    paxHeader([['comment', ' '.repeat(commentBytes - tarBlockBytes / 2)]]),
    tarHeader({ name: 'disks', type: '0', size: disksBytes }),
  ]);
}

/** Returns false if the target is on another file system. */
function tryRename(source: string, target: string): Promise<boolean> {
  return rename(source, target).then(
    () => true,
    (err: Error) => (errorCode(err) === 'EXDEV' ? false : Promise.reject(err)),
  );
}

/** The file holds the cluster's keys, so only its owner can read it. */
async function writeTo(file: string, flags: string, write: (handle: FileHandle) => Promise<void>): Promise<void> {
  const handle = await open(file, flags, 0o600);
  await write(handle).finally(() => handle.close());
}

async function writePartial(folder: string, partial: string): Promise<void> {
  const manifest = await readFile(path.join(folder, 'manifest.json'));
  const images = await imageMembers(folder);
  const disksFile = path.join(folder, 'disks');
  const disks = fileMember('disks', disksFile, manifestRoomBytes, (await stat(disksFile)).size);
  const head = archiveHead(manifest, disks.bytes);
  if (head !== undefined && (await tryRename(disksFile, partial))) {
    await writeTo(partial, 'r+', (handle) => handle.writeFile(head));
    await writeTo(partial, 'a', async (handle) => {
      await handle.writeFile(tarPadding(disks.bytes));
      await writeArchive(handle, images);
      await handle.sync();
    });
    return;
  }
  await writeTo(partial, 'wx', async (handle) => {
    await writeArchive(handle, [bufferMember('manifest.json', manifest), disks, ...images]);
    await handle.sync();
  });
}

/** The folder's `disks` must start with `manifestRoomBytes` unused bytes, and may be gone afterwards. */
export function writeClusterFile(folder: string, file: string): Promise<void> {
  return replaceSavedFile(file, (partial) => writePartial(folder, partial));
}

/** Like `replaceFile`, but with a fixed temporary name that a signal handler can remove. `write` syncs that file. */
export async function replaceSavedFile(file: string, write: (partial: string) => Promise<void>): Promise<void> {
  const partial = partialName(file);
  await rm(partial, { force: true });
  try {
    await write(partial);
    await rename(partial, file);
  } catch (err) {
    await rm(partial, { force: true });
    throw err;
  }
  await syncDirectory(path.dirname(file));
}

/** Returns the temporary name of a file that is being saved. */
export function partialName(file: string): string {
  return path.join(path.dirname(file), `.${path.basename(file)}.partial`);
}

/** Extracts the members that `isWanted` selects, the last one first. The caller syncs the files. */
export async function extractMembers(file: string, folder: string, isWanted: (name: string) => boolean): Promise<void> {
  for (const member of (await listArchive(file)).toReversed()) {
    const { name } = member;
    if (name.startsWith('/') || name.split('/').includes('..'))
      throw damaged(file, `its path ${JSON.stringify(name)} leaves the target directory`);
    if (!isWanted(name)) continue;
    const target = path.join(folder, name);
    await mkdir(name.endsWith('/') ? target : path.dirname(target), { recursive: true });
    if (!name.endsWith('/')) await writeFile(target, memberStream(file, member));
  }
}

/** The manifest comes last, because it marks the directory as complete. */
export function extractClusterFile(file: string, folder: string): Promise<void> {
  return extractMembers(
    file,
    folder,
    (name) => ['manifest.json', 'disks'].includes(name) || name.startsWith('images/'),
  );
}

export function writeManifest(folder: string, manifest: ClusterManifest): Promise<void> {
  return writeFile(path.join(folder, 'manifest.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** Like `extractClusterFile`, but it takes the parts from another directory. */
export async function moveClusterDirectory(source: string, folder: string): Promise<void> {
  for (const name of ['disks', 'images', 'manifest.json']) {
    const from = path.join(source, name);
    const to = path.join(folder, name);
    if (!(await tryRename(from, to))) await cp(from, to, { recursive: true });
  }
}
