import { access, readdir, rmdir } from 'node:fs/promises';
import { errorCode, ifMissing, isNotFound } from '../../base/errors.ts';

/**
 * Lists a directory, or returns nothing if it does not exist. Rejects on any other error, because callers clean up
 * whatever is missing from the result.
 */
export async function entriesIn(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(ifMissing([]));
}

/** Reports whether the path exists. Rejects if that cannot be determined. */
export async function exists(file: string): Promise<boolean> {
  try {
    await access(file);
    return true;
  } catch (err) {
    if (isNotFound(err) || errorCode(err) === 'ENOTDIR') return false;
    throw err;
  }
}

/** Removes a directory that several pods share, unless it still has entries. */
export async function removeIfEmpty(directory: string): Promise<void> {
  await rmdir(directory).catch((err: unknown) => {
    if (!['ENOENT', 'ENOTEMPTY', 'EEXIST', 'EBUSY'].includes(errorCode(err) ?? '')) throw err;
  });
}
