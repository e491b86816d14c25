import { OptionError } from '../base/options.ts';

/** Turns errors of the operating system into messages that name the flag to change. */

const portReasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another process listens there; stop it, or choose another port',
  EACCES: 'this user may not listen there; ports below 1024 need more rights',
  EADDRNOTAVAIL: 'no interface of this machine has that address',
  ENOTFOUND: 'that host name has no address',
};

const fileReasons: Readonly<Record<string, string>> = {
  EACCES: 'this user may not use it; change its owner or mode, or start the member as its owner',
  EPERM: 'the system does not allow it to this user',
  ENOTDIR: 'a file is where a directory should be; move it away',
  ELOOP: 'its symbolic links lead in a circle',
  EROFS: 'its file system is mounted read-only; mount it for writing',
  EIO: 'the disk cannot read or write it; check the disk, or replace this member',
};

/**
 * Runs `open`, which reads the files of a member. Throws OptionError with the path and the reason when the system does not
 * let it: files that cannot be read are never taken for absent.
 */
export async function openMemberFiles<T>(dataDirectory: string, open: () => Promise<T>): Promise<T> {
  try {
    return await open();
  } catch (cause) {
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
