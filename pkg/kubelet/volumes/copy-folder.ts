import { execFile } from 'node:child_process';
import { chmod, mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { errorMessage } from '../../base/errors.ts';
import { extractTar, outputOf, tarCreateFlags, tarEnvironment } from '../../base/extract-tar.ts';
import { removeTree } from '../../base/file-tree.ts';
import { syncDirectory } from '../../base/replace-file.ts';
import { exists } from '../contracts/directory-entries.ts';

const execute = promisify(execFile);

/** Rejects with the first line that the program wrote about its failure: `cp` may write one for each file. */
async function run(command: string, args: readonly string[], signal: AbortSignal): Promise<void> {
  await execute(command, args, { signal, env: tarEnvironment() }).catch((err: unknown) => {
    const { stderr = '' } = err as { readonly stderr?: string };
    throw stderr === '' ? err : new Error(stderr.split('\n', 1)[0]);
  });
}

/**
 * The folder of a claim is made for its first pod; any user can write to it, as to an emptyDir. It exists only with this
 * mode: later ones are its users' own. Call it once at a time for each folder.
 */
export async function makeClaimFolder(directory: string): Promise<void> {
  if (await exists(directory)) return;
  const fresh = path.join(path.dirname(directory), `.${path.basename(directory)}.new`);
  await mkdir(fresh, { recursive: true, mode: 0o755 });
  await chmod(fresh, 0o777);
  await rename(fresh, directory);
}

/** Returns where a copy lies until it is complete. */
export const partOf = (target: string): string => path.join(path.dirname(target), `.${path.basename(target)}.part`);

/**
 * Copies a folder with owners, modes, times and links. The target exists only once everything in it is on the disk. File
 * systems that can share blocks do (btrfs, XFS), which takes no time and no space. What is written to the source
 * meanwhile may be in the copy or not.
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
  // cp builds whole paths, which end at PATH_MAX.
  await removeTree(part);
  await mkdir(part);
  const name = path.basename(source);
  await extractTar(outputOf(['tar', '-C', path.dirname(source), ...tarCreateFlags, '--file=-', name]), part, {
    signal,
  });
  return path.join(part, name);
}
