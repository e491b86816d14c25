import { statfs } from 'node:fs/promises';
import { errorMessage } from '../../base/errors.ts';
import { ClusterError } from '../cluster-error.ts';

/** Node, most programs, and GNU tar after a short write. */
const fullDisk = /ENOSPC|EDQUOT|No space left on device|Disk quota exceeded|Wrote only \d+ of \d+ bytes/i;

const makeRoom = (folder: string): string => `free some space there ("df -h ${folder}")`;

/** Reports a failure of `work` for lack of space as such, and not by a program's last lines. */
export async function reportFullDisk<T>(folder: string, work: Promise<T>): Promise<T> {
  return work.catch((cause: unknown) => {
    if (cause instanceof ClusterError && cause.code === 'disk-full') throw cause;
    if (!fullDisk.test(errorMessage(cause))) throw cause;
    throw new ClusterError('disk-full', `the disk that has ${folder} is full`, makeRoom(folder), { cause });
  });
}

/** Throws unless the file system of `folder` has `bytes` free. */
export async function requireSpace(folder: string, bytes: number): Promise<void> {
  const { bavail, bfree, bsize } = await statfs(folder);
  const free = (process.getuid?.() === 0 ? bfree : bavail) * bsize;
  if (bytes <= free) return;
  const mib = (count: number): string => `${Math.ceil(count / 2 ** 20)} MiB`;
  const message = `the saved cluster needs ${mib(bytes)}, and the disk that has ${folder} has ${mib(free)} free`;
  throw new ClusterError('disk-full', message, makeRoom(folder));
}
