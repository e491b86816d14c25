/**
 * The kubelet notes each path of the node, and each URL of remote storage, that it lets a pod write to. A rollback needs
 * that list, because a test may have deleted the pod and its PersistentVolume by then. Each path has a file, whose time
 * is that of the latest mount.
 */
import { hash } from 'node:crypto';
import { readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { checkpointsRoot } from './checkpoint-images.ts';
import { entriesIn } from './directory-entries.ts';

/** A node's first checkpoint creates this directory. Until then, nothing is noted. */
export const writtenPathsDirectory = `${checkpointsRoot}/written-paths`;

export interface WrittenPath {
  readonly path: string;
  readonly mountedAtMs: number;
}

export async function noteWrittenPath(nodePath: string, directory = writtenPathsDirectory): Promise<void> {
  await writeFile(path.join(directory, hash('sha256', nodePath)), nodePath).catch(ignoreErrno('ENOENT', 'EACCES'));
}

export async function listWrittenPaths(directory = writtenPathsDirectory): Promise<readonly WrittenPath[]> {
  const paths: WrittenPath[] = [];
  for (const name of await entriesIn(directory)) {
    const file = path.join(directory, name);
    const nodePath = await readFile(file, 'utf8');
    // The kubelet may be writing the file right now.
    if (nodePath !== '') paths.push({ path: nodePath, mountedAtMs: (await stat(file)).mtimeMs });
  }
  return paths;
}
