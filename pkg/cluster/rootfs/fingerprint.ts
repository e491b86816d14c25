import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';

/**
 * Hashes the names, sizes, modification times and inodes of files and directory trees, which is much faster than
 * reading them. The ctime and the directory are left out, so that a new cluster's hard links to the shared cache have
 * the same fingerprint.
 */
export function fingerprint(paths: readonly string[]): string {
  const hash = createHash('sha256');
  const visit = (file: string): void => {
    const stats = statSync(file, { throwIfNoEntry: false, bigint: true });
    if (stats?.isDirectory() === true) for (const name of readdirSync(file).sort()) visit(path.join(file, name));
    else hash.update(`${path.basename(file)} ${stats?.size} ${stats?.mtimeNs} ${stats?.ino}\n`);
  };
  paths.forEach(visit);
  return hash.digest('hex');
}
