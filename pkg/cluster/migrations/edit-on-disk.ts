import { lstatSync, realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';

/** Returns the host's path to a file of a stopped node, unless it is missing or a symbolic link leads to it. */
export function plainPathOnDisk(disk: string, nodePath: string): string | undefined {
  const file = pathOnDisk(realpathSync(disk), nodePath);
  return attempt(() => realpathSync(file), 'ENOENT', 'ENOTDIR', 'ELOOP') === file ? file : undefined;
}

/** Changes a text file of a stopped node. With `target`, a changed text goes to that file of the same directory. */
export async function editOnDisk(
  disk: string,
  nodePath: string,
  edit: (text: string) => string,
  target = path.basename(nodePath),
): Promise<void> {
  const file = plainPathOnDisk(disk, nodePath);
  if (file === undefined) return;
  const stats = lstatSync(file);
  if (!stats.isFile()) return;
  const text = await readFile(file, 'utf8');
  const edited = edit(text);
  if (edited !== text) await replaceFile(path.join(path.dirname(file), target), edited, { mode: stats.mode & 0o777 });
}
