import { createHash } from 'node:crypto';
import { lstat, mkdir } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';

/** Returns the path of a socket, or a private substitute if it is too long for macOS or cannot be a part of a URL. */
export async function usableSocketPath(socket: string): Promise<string> {
  if (/^[\w./-]{1,103}$/.test(socket)) {
    return socket;
  }
  const directory = `/tmp/coxswain-sockets-${process.getuid?.()}`;
  await mkdir(directory, { mode: 0o700 }).catch(ignoreErrno('EEXIST'));
  const stats = await lstat(directory);
  if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0) {
    throw new ClusterError('bad-file', `${directory} is not a private directory of this user`, 'remove it');
  }
  return path.join(directory, `${createHash('sha256').update(socket).digest('hex').slice(0, 16)}.sock`);
}
