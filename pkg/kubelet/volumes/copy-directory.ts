import { execFile } from 'node:child_process';
import { chmod, mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { copyTree } from '../../base/archive/copy-tree.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import { syncDirectory } from '../../base/files/replace-file.ts';
import { exists } from '../contracts/directory-entries.ts';

/**
 * Creates a claim's directory for its first pod, world-writable like an emptyDir. It appears atomically with this mode,
 * and later mode changes are preserved. Calls for one directory must not overlap.
 */
export async function makeClaimDirectory(directory: string): Promise<void> {
  if (await exists(directory)) return;
  const fresh = path.join(path.dirname(directory), `.${path.basename(directory)}.new`);
  await mkdir(fresh, { recursive: true, mode: 0o755 });
  await chmod(fresh, 0o777);
  await rename(fresh, directory);
}

/** Returns the temporary path of an incomplete copy. */
export const partOf = (target: string): string => path.join(path.dirname(target), `.${path.basename(target)}.part`);

async function syncTree(directory: string, signal: AbortSignal): Promise<void> {
  const filesAndDirectories = ['(', '-type', 'd', '-o', '-type', 'f', ')'];
  const sync = ['sync', '--', '{}', '+'];
  // A path beyond 4,096 bytes can be opened only from its parent, which takes a process for each directory.
  const longPaths = ['-path', `${'?'.repeat(1000)}*`, '-execdir', ...sync];
  const actions = ['(', ...longPaths, '-o', '-exec', ...sync, ')'];
  await promisify(execFile)('find', [directory, ...filesAndDirectories, ...actions], { signal });
}

/**
 * Copies a directory. The target appears only once it is fully on disk. Concurrent writes to the source may or may not
 * be included.
 */
export async function copyDirectory(source: string, target: string, signal: AbortSignal): Promise<void> {
  const part = partOf(target);
  await removeTree(part);
  try {
    await copyTree(source, part, { signal });
    await syncTree(part, signal);
    await rename(part, target);
  } catch (err) {
    await removeTree(part);
    throw err;
  }
  await syncDirectory(path.dirname(target));
}
