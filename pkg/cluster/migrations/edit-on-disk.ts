import { lstatSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { replaceFile } from '../../base/files/replace-file.ts';
import { pathOnDisk } from '../../cluster-model/state/node-disk.ts';

/**
 * Changes a text file of a stopped node, if that is a regular file. `isUsedAtBoot` must be true of its directory,
 * because a symbolic link there could lead to the host's files.
 */
export async function editOnDisk(disk: string, nodePath: string, edit: (text: string) => string): Promise<void> {
  const file = pathOnDisk(disk, nodePath);
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) return;
  const text = await readFile(file, 'utf8');
  const edited = edit(text);
  if (edited !== text) await replaceFile(file, edited, { mode: stats.mode & 0o777 });
}
