import { createHash } from 'node:crypto';
import { lstat, mkdir } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';

/** Returns the path of a socket, or a substitute if it is too long for macOS or cannot be a part of a URL. */
export function clientSocketPath(socket: string): string {
  if (/^[\w./-]{1,103}$/.test(socket)) {
    return socket;
  }
  const name = createHash('sha256').update(socket).digest('hex').slice(0, 16);
  return `/tmp/coxswain-sockets-${process.getuid?.()}/${name}.sock`;
}

/** Returns the same path, and creates the private directory of a substitute. */
export async function usableSocketPath(socket: string): Promise<string> {
  const usable = clientSocketPath(socket);
  if (usable === socket) {
    return socket;
  }
  const directory = path.dirname(usable);
  await mkdir(directory, { mode: 0o700 }).catch(ignoreErrno('EEXIST'));
  const stats = await lstat(directory);
  if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0) {
    throw new ClusterError('bad-file', `${directory} is not a private directory of this user`, 'remove it');
  }
  return usable;
}
