import { execFile } from 'node:child_process';
import { chmod, mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { errorMessage } from '../../base/errors.ts';
import { extractTar, outputOf, tarCreateFlags, tarEnvironment } from '../../base/archive/extract-tar.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import { syncDirectory } from '../../base/files/replace-file.ts';
import { exists } from '../contracts/directory-entries.ts';

const execute = promisify(execFile);

/** Rejects with the first line of error output, because `cp` may print one per file. */
async function run(command: string, args: readonly string[], signal: AbortSignal): Promise<void> {
  await execute(command, args, { signal, env: tarEnvironment() }).catch((err: unknown) => {
    const { stderr = '' } = err as { readonly stderr?: string };
    throw stderr === '' ? err : new Error(stderr.split('\n', 1)[0]);
  });
}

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

/**
 * Copies a directory with owners, modes, times and links. The target appears only once it is fully on disk. File
 * systems with reflinks (btrfs, XFS) share blocks, which takes no time or space. Concurrent writes to the source may or
 * may not be included.
 */
export async function copyDirectory(source: string, target: string, signal: AbortSignal): Promise<void> {
  const part = partOf(target);
  await removeTree(part);
  try {
    const copy = await copyInto(part, source, signal);
    await run('sync', ['--file-system', copy], signal);
    await rename(copy, target);
    await removeTree(part);
  } catch (err) {
    await removeTree(part);
    throw err;
  }
  await syncDirectory(path.dirname(target));
}

/** Returns the path of the copy: `part`, or a directory in it. */
async function copyInto(part: string, source: string, signal: AbortSignal): Promise<string> {
  try {
    await run('cp', ['--archive', '--reflink=auto', '--no-target-directory', source, part], signal);
    return part;
  } catch (err) {
    if (!errorMessage(err).includes('File name too long')) throw err;
  }
  // cp builds full paths, which are limited to PATH_MAX.
  await removeTree(part);
  await mkdir(part);
  const name = path.basename(source);
  await extractTar(outputOf(['tar', '-C', path.dirname(source), ...tarCreateFlags, '--file=-', name]), part, {
    signal,
  });
  return path.join(part, name);
}
