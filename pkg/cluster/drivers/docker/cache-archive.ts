import type { Readable } from 'node:stream';
import { readOutput } from '../../images/image-source.ts';

const isChangeWarning = (line: string): boolean => line.endsWith(': file changed as we read it');

/**
 * Passes a tar archive of a cache directory to `read`. Files in a cache keep their contents, but other clusters add and
 * remove hard links to them. GNU tar before 1.35 reports that as a change and exits with 1, with a complete archive.
 */
export function readCacheArchive<Result>(
  directory: string,
  tarArguments: readonly string[],
  read: (archive: Readable) => Promise<Result>,
): Promise<Result> {
  return readOutput(
    ['tar', '-C', directory, '-cf', '-', ...tarArguments],
    { ...process.env, LC_ALL: 'C' },
    read,
    (code, errors) => code === 0 || (code === 1 && errors.split('\n').every(isChangeWarning)),
  );
}
