import { OptionError } from '../base/options.ts';
import { shellArgument } from '../base/shell/quote.ts';
import { SnapshotError } from './snapshot/member-state.ts';
import { WalError } from './wal/errors.ts';

/** Turns errors of the operating system into messages that name the flag to change. */

const portReasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use; stop the other process, or choose another port',
  EACCES: 'permission denied; ports below 1024 require privileges',
  EADDRNOTAVAIL: 'no interface on this host has that address',
  ENOTFOUND: 'the host name does not resolve',
};

const fileReasons: Readonly<Record<string, string>> = {
  EACCES: 'permission denied; change its owner or mode, or start the member as its owner',
  EPERM: 'the operation is not permitted for this user',
  ENOTDIR: 'a file exists where a directory is expected; move it away',
  ELOOP: 'its symbolic links form a loop',
  EROFS: 'its file system is read-only; remount it read-write',
  EIO: 'I/O error; check the disk, or replace this member',
};

export function isDamagedData(cause: unknown): cause is WalError | SnapshotError {
  return (cause instanceof WalError || cause instanceof SnapshotError) && cause.code === 'corrupt';
}

/**
 * Runs `open`, which reads a member's files. Throws OptionError with the path and reason on a system error, so that
 * unreadable files are never mistaken for missing ones.
 */
export async function openMemberFiles<T>(dataDirectory: string, open: () => Promise<T>): Promise<T> {
  try {
    return await open();
  } catch (cause) {
    if (isDamagedData(cause)) {
      cause.message += `; restore this member from the others, or run "coxswain etcdutl recover --data-dir=${shellArgument(dataDirectory)}", which needs the directories of all members`;
    }
    const reason = fileReasons[codeOf(cause)];
    const { path: file } = cause as NodeJS.ErrnoException;
    if (reason === undefined || file === undefined) throw cause;
    throw new OptionError(`--data-dir=${dataDirectory}: ${file}: ${reason}`, { cause });
  }
}

/** Runs `listen`. Throws OptionError with the flag and the reason when the system does not allow listening at `url`. */
export async function listenAt(flag: string, url: URL, listen: () => Promise<unknown>): Promise<void> {
  try {
    await listen();
  } catch (cause) {
    const reason = portReasons[codeOf(cause)];
    if (reason === undefined) throw cause;
    throw new OptionError(`--${flag}=${url.origin}: ${reason}`, { cause });
  }
}

function codeOf(cause: unknown): string {
  return (cause as NodeJS.ErrnoException).code ?? '';
}
