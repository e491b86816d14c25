/** Converts between a saved cluster and a directory with its `manifest.json`, `images` and `disks`. */
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile, syncDirectory } from '../base/files/replace-file.ts';
import { listArchive, memberStream, writeArchive, type NewMember } from './archive.ts';
import { damaged } from './saved-file-error.ts';

/** Like `replaceFile`, but with a fixed temporary name that a signal handler can remove. */
export async function writeClusterFile(folder: string, file: string): Promise<void> {
  const images = (await readdir(path.join(folder, 'images'), { recursive: true })).sort();
  const members: NewMember[] = [];
  for (const name of ['manifest.json', 'images', ...images.map((each) => `images/${each}`), 'disks']) {
    const source = path.join(folder, name);
    const stats = await stat(source);
    members.push(
      stats.isDirectory()
        ? { name: `${name}/`, bytes: 0, content: () => [] }
        : { name, bytes: stats.size, content: () => createReadStream(source, { highWaterMark: 2 ** 20 }) },
    );
  }
  const partial = partialName(file);
  await rm(partial, { force: true });
  try {
    // It holds the cluster's keys.
    const handle = await open(partial, 'wx', 0o600);
    await writeArchive(handle, members)
      .then(() => handle.sync())
      .finally(() => handle.close());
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

/** The manifest comes last, because it marks the directory as complete. */
export async function extractClusterFile(file: string, folder: string): Promise<void> {
  for (const member of (await listArchive(file)).toReversed()) {
    const { name } = member;
    if (name.startsWith('/') || name.split('/').includes('..'))
      throw damaged(file, `its path ${JSON.stringify(name)} leaves the target directory`);
    if (!['manifest.json', 'disks'].includes(name) && !name.startsWith('images/')) continue;
    const target = path.join(folder, name);
    await mkdir(name.endsWith('/') ? target : path.dirname(target), { recursive: true });
    if (!name.endsWith('/'))
      await replaceFile(target, async (handle) => {
        for await (const chunk of memberStream(file, member)) await handle.writeFile(chunk as Buffer);
      });
  }
}
