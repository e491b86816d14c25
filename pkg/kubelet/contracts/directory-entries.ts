import { access, readdir, rmdir } from 'node:fs/promises';
import { ifMissing, ignoreErrno } from '../../base/errors.ts';

/**
 * Lists a directory, or returns nothing if it does not exist. Rejects on any other error, because callers clean up
 * whatever is missing from the result.
 */
export async function entriesIn(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(ifMissing([]));
}

/** Reports whether the path exists. Rejects if that cannot be determined. */
export async function exists(file: string): Promise<boolean> {
  return (await access(file).then(() => true, ignoreErrno('ENOENT', 'ENOTDIR'))) ?? false;
}

/** Removes a directory that several pods share, unless it still has entries. */
export async function removeIfEmpty(directory: string): Promise<void> {
  await rmdir(directory).catch(ignoreErrno('ENOENT', 'ENOTEMPTY', 'EEXIST', 'EBUSY'));
}
