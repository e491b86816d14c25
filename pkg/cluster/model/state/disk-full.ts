import { statfs } from 'node:fs/promises';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError, isNodeFailure } from '../contracts/cluster-error.ts';

/**
 * Matches the disk full errors of Node.js, most commands, and GNU tar after a short write. No exit code identifies
 * them.
 */
const fullDisk = /ENOSPC|EDQUOT|No space left on device|Disk quota exceeded|Wrote only \d+ of \d+ bytes/i;

export const isFullDisk = (cause: unknown): boolean => fullDisk.test(errorMessage(cause));

/** A file system rejects writes shortly before it has no free blocks. */
const usableBytesMin = 4 * 2 ** 20;

async function freeBytes(directory: string): Promise<number> {
  const { bavail, bfree, bsize } = await statfs(directory);
  return (process.getuid?.() === 0 ? bfree : bavail) * bsize;
}

export const freeSpaceHint = (directory: string): string => `free up disk space; "df -h ${directory}" shows the usage`;

/** Reports a failure of `work` that a full disk caused as a `disk-full` error. */
export async function reportFullDisk<T>(directory: string, work: Promise<T>): Promise<T> {
  return work.catch(async (cause: unknown) => {
    if (cause instanceof ClusterError && cause.code === 'disk-full') throw cause;
    // On a full disk, processes exit without a log, and a recursive mkdir of Node.js reports ENOENT.
    const isVague = isNodeFailure(cause) || /^E[A-Z]+: |ENOENT: .*, mkdir /.test(errorMessage(cause));
    const isLikely = isVague && (await freeBytes(directory).catch(() => Infinity)) < usableBytesMin;
    if (!isFullDisk(cause) && !isLikely) throw cause;
    const message = `the disk that contains ${directory} is full${isFullDisk(cause) ? '' : `: ${errorMessage(cause)}`}`;
    throw new ClusterError('disk-full', message, freeSpaceHint(directory), { cause });
  });
}

/** Throws unless the file system of `directory` has `bytes` free. */
export async function requireSpace(directory: string, bytes: number): Promise<void> {
  const free = await freeBytes(directory);
  if (bytes <= free) return;
  const mib = (count: number): string => `${Math.ceil(count / 2 ** 20)} MiB`;
  const message = `the saved cluster needs ${mib(bytes)}, but the disk that contains ${directory} has only ${mib(free)} free`;
  throw new ClusterError('disk-full', message, freeSpaceHint(directory));
}
