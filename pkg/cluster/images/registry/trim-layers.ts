/** Keeps the layer cache within its limit. Several clusters use it at once, so any file may vanish at any time. */
import { lstat, readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { ifMissing } from '../../../base/errors.ts';

/** A blob with all of its hard links. */
interface CachedBlob {
  readonly files: string[];
  readonly bytes: number;
  readonly usedMs: number;
}

/** A partial copy that has not grown for this long belongs to a process that was killed. */
const abandonedMs = 3_600_000;

async function listBlobs(directory: string): Promise<readonly CachedBlob[]> {
  const byInode = new Map<number, CachedBlob>();
  for (const name of await readdir(directory, { recursive: true }).catch(ifMissing([]))) {
    const file = path.join(directory, name);
    const stats = await lstat(file).catch(ifMissing(undefined));
    if (stats?.isFile() !== true || (name.endsWith('.part') && Date.now() - stats.mtimeMs < abandonedMs)) continue;
    byInode.getOrInsert(stats.ino, { files: [], bytes: stats.size, usedMs: stats.mtimeMs }).files.push(file);
  }
  return [...byInode.values()];
}

/** Removes the least recently used blobs until the others fit. A blob's modification time is that of its last use. */
export async function trimLayers(directory: string, bytesMax: number): Promise<void> {
  let freeBytes = bytesMax;
  for (const { files, bytes } of (await listBlobs(directory)).toSorted((a, b) => b.usedMs - a.usedMs)) {
    freeBytes -= bytes;
    for (const file of freeBytes < 0 ? files : []) await rm(file, { force: true });
  }
}
