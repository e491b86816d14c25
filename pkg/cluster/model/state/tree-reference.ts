/**
 * Clusters refer to the immutable trees in the user's tree store, and do not copy them. Each entry of the store has:
 *
 *   ID/...                  the tree
 *   ID/.coxswain-contents   the list of its files, which is removed when the tree is found to be damaged
 *   ID/link                 a symbolic link to the tree
 *
 * A reference is a hard link to that symbolic link, so the file system counts the references.
 */
import { type BigIntStats, lstatSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { listFormat } from './formats.ts';
import { treeStore } from './layout.ts';
import { StoredFile, StoredPath } from './stored-file.ts';

/** Each line is a file's size, or a dash for other entries, and then its path. It is in the tree, so copies have it. */
export const contentsFile = new StoredFile('.coxswain-contents', listFormat<string>());
export const entryLink = new StoredPath('link');

/** Where each node mounts the store. The links of unpacked layers lead there, and all others to the host's path. */
export const treeStoreOnNode = '/run/shared-trees';

const linkTarget = (file: string): string | undefined => attempt(() => readlinkSync(file));
const statsOf = (file: string): BigIntStats | undefined => attempt(() => lstatSync(file, { bigint: true }));

/** Returns the entry that a file of a cache refers to, whether or not it still exists. */
export function referencedEntry(file: string): string | undefined {
  const entry = path.dirname(linkTarget(file) ?? '');
  return path.isAbsolute(entry) && path.basename(path.dirname(entry)) === treeStore.name ? entry : undefined;
}

/** Returns the ID of the entry that a snapshot of containerd refers to. */
export function referencedLayerId(file: string): string | undefined {
  return linkTarget(file)?.match(`^${treeStoreOnNode}/([\\w-]+)$`)?.[1];
}

/** Whether a reference keeps an entry that is not known to be damaged. A copy of a reference does not keep it. */
export function isLiveReference(file: string, entry = referencedEntry(file)): boolean {
  if (entry === undefined) return false;
  const reference = statsOf(file);
  const link = statsOf(entryLink.pathIn(entry));
  const isSameFile = reference !== undefined && reference.dev === link?.dev && reference.ino === link.ino;
  return isSameFile && statsOf(contentsFile.pathIn(entry)) !== undefined;
}
