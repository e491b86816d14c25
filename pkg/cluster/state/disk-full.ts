import { statfs } from 'node:fs/promises';
import { errorMessage } from '../../base/errors.ts';
import { ClusterError } from '../contracts/cluster-error.ts';

/**
 * Matches the disk full errors of Node.js, most commands, and GNU tar after a short write. No exit code identifies
 * them.
 */
const fullDisk = /ENOSPC|EDQUOT|No space left on device|Disk quota exceeded|Wrote only \d+ of \d+ bytes/i;

const freeSpaceHint = (directory: string): string => `free up disk space; "df -h ${directory}" shows the usage`;

/** Reports a failure of `work` that a full disk caused as a `disk-full` error. */
export async function reportFullDisk<T>(directory: string, work: Promise<T>): Promise<T> {
  return work.catch((cause: unknown) => {
    if (cause instanceof ClusterError && cause.code === 'disk-full') throw cause;
    if (!fullDisk.test(errorMessage(cause))) throw cause;
    throw new ClusterError('disk-full', `the disk that contains ${directory} is full`, freeSpaceHint(directory), {
      cause,
    });
  });
}

/** Throws unless the file system of `directory` has `bytes` free. */
export async function requireSpace(directory: string, bytes: number): Promise<void> {
  const { bavail, bfree, bsize } = await statfs(directory);
  const free = (process.getuid?.() === 0 ? bfree : bavail) * bsize;
  if (bytes <= free) return;
  const mib = (count: number): string => `${Math.ceil(count / 2 ** 20)} MiB`;
  const message = `the snapshot needs ${mib(bytes)}, but the disk that contains ${directory} has only ${mib(free)} free`;
  throw new ClusterError('disk-full', message, freeSpaceHint(directory));
}
