/** The node's part of api/shared-directories.ts. */
import { statSync } from 'node:fs';
import { chmod, mkdir } from 'node:fs/promises';
import path from 'node:path';
import { sharedDirectoriesRoot, type SharingRole } from '../../api/shared-directories.ts';
import { attempt, errorCode } from '../../base/errors.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

export function readSharingRole(ownRoot: string, sharedRoot: string): SharingRole | undefined {
  const shared = attempt(() => statSync(sharedRoot));
  if (shared === undefined) return undefined;
  const own = attempt(() => statSync(ownRoot));
  return own?.dev === shared.dev && own.ino === shared.ino ? 'home' : 'guest';
}

/**
 * Returns the directory of a shared volume, and creates it for its first pod. Other nodes may do so at the same time, so
 * it is never renamed into place, which could replace one that a pod has mounted.
 */
export async function provideSharedDirectory(name: string, root = sharedDirectoriesRoot): Promise<string> {
  const directory = path.join(root, name);
  try {
    await mkdir(directory);
    await chmod(directory, 0o777);
  } catch (err) {
    if (errorCode(err) === 'ENOENT') throw new KubeletError('volume', `this node does not share the disk of ${name}`);
    if (errorCode(err) !== 'EEXIST') throw err;
  }
  return directory;
}
