import { closeSync, fchmodSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { threadId } from 'node:worker_threads';
import { errorCode } from '../errors.ts';
import { isDisposable } from './disposable-files.ts';

export interface ReplaceOptions {
  /** The exact mode of the new file, regardless of the umask. Defaults to 0666 with the umask applied. */
  readonly mode?: number;
}

let temporaries = 0;

/** Hidden, so that readers of the directory (static pods, CNI configuration) skip it. */
export function temporaryName(file: string): string {
  const name = `.${path.basename(file).slice(0, 48)}.${process.pid}-${threadId}-${temporaries++}.tmp`;
  return path.join(path.dirname(file), name);
}

/** Whether `name` is a temporary file of `replaceFile`, which a killed process can leave behind. */
export function isTemporaryName(name: string): boolean {
  return /^\..*\.\d+-\d+-\d+\.tmp$/s.test(name);
}

/** Some file systems (FUSE, CIFS) cannot sync a directory, and a directory can be writable without being readable. */
const cannotSyncDirectory = new Set(['EINVAL', 'ENOTSUP', 'EACCES', 'EPERM', 'EISDIR']);

export async function syncDirectory(directory: string): Promise<void> {
  if (isDisposable(directory)) return;
  try {
    const handle = await open(directory, 'r');
    await handle.sync().finally(() => handle.close());
  } catch (error) {
    if (!cannotSyncDirectory.has(errorCode(error) ?? '')) throw error;
  }
}

async function createTemporary(temporary: string, mode: number | undefined): Promise<FileHandle> {
  try {
    return await open(temporary, 'wx', mode);
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error;
    // An earlier process with the same pid has left this name.
    await rm(temporary, { force: true });
    return open(temporary, 'wx', mode);
  }
}

/**
 * Replaces `file` by write, sync, rename and directory sync: after a crash or a power loss it has either its old or its
 * new content. A failure leaves no temporary file. A symbolic link at `file` is replaced, not followed. The directory
 * must exist. `content` can be a function that writes to the open temporary file, and must not close it.
 */
export async function replaceFile(
  file: string,
  content: string | Uint8Array | ((handle: FileHandle) => Promise<void>),
  { mode }: ReplaceOptions = {},
): Promise<void> {
  const temporary = temporaryName(file);
  try {
    const handle = await createTemporary(temporary, mode);
    try {
      if (mode !== undefined) await handle.chmod(mode);
      await (typeof content === 'function' ? content(handle) : handle.writeFile(content));
      if (!isDisposable(file)) await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
  await syncDirectory(path.dirname(file));
}

/** Synchronous `replaceFile`. It blocks the event loop until the file is on disk. */
export function replaceFileSync(file: string, content: string | Uint8Array, { mode }: ReplaceOptions = {}): void {
  const temporary = temporaryName(file);
  rmSync(temporary, { force: true });
  const descriptor = openSync(temporary, 'wx', mode);
  try {
    try {
      if (mode !== undefined) fchmodSync(descriptor, mode);
      writeFileSync(descriptor, content);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  let directory: number | undefined;
  try {
    directory = openSync(path.dirname(file), 'r');
    fsyncSync(directory);
  } catch (error) {
    if (!cannotSyncDirectory.has(errorCode(error) ?? '')) throw error;
  } finally {
    if (directory !== undefined) closeSync(directory);
  }
}
