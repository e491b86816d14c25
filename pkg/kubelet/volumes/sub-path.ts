import { constants } from 'node:fs';
import {
  chmod,
  type FileHandle,
  mkdir,
  open,
  readFile,
  realpath,
  rmdir,
  stat,
  unlink,
  writeFile,
} from 'node:fs/promises';
import path from 'node:path';
import { errorCode, isNotFound } from '../../base/errors.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { Mounter } from './mounts.ts';

export type BindMounter = Pick<Mounter, 'below' | 'bind' | 'unmount'>;

/**
 * Bind-mounts `subPath` of a volume to `target`. The path is resolved once, must be inside the volume, and is then
 * opened one component at a time without following links. The mount uses the open descriptor, so that a container
 * cannot escape by replacing a link meanwhile. Every error names the subPath.
 */
export async function bindSubPath(
  volume: string,
  subPath: string,
  target: string,
  mounter: BindMounter,
): Promise<void> {
  await bindInside(volume, subPath, target, mounter).catch((err: unknown) => {
    throw new KubeletError('volume', `failed to prepare subPath "${subPath}"`, { cause: err });
  });
}

/** The volume can be the hostPath `/`. */
const isInside = (base: string, file: string): boolean => file === base || file.startsWith(path.join(base, '/'));

function ifMissing(err: unknown): undefined {
  if (!isNotFound(err) && errorCode(err) !== 'ENOTDIR') throw err;
}

async function bindInside(volume: string, subPath: string, target: string, mounter: BindMounter): Promise<void> {
  const base = await realpath(volume);
  // Unlike `join`, this drops a trailing slash, which is allowed after the name of a file.
  const wantedPath = path.resolve(base, subPath);
  if (path.isAbsolute(subPath) || subPath.split('/').includes('..'))
    throw new KubeletError('volume', 'it must be relative and must not contain ".."');
  await makeMissing(base, wantedPath, (await stat(base)).mode & 0o7777);
  const resolved = await realpath(wantedPath);
  if (!isInside(base, resolved)) throw new KubeletError('volume', 'it is outside of its volume');
  const handle = await openInside(base, path.relative(base, resolved));
  try {
    const wanted = await handle.stat();
    if ((await mounter.below(target)).includes(target)) {
      // An earlier container mounted this, and the path may have been replaced in the volume since.
      const mounted = await stat(target);
      if (mounted.dev === wanted.dev && mounted.ino === wanted.ino) return;
      await mounter.unmount(target);
    }
    await makeTarget(target, wanted.isDirectory());
    await mounter.bind(`/proc/${process.pid}/fd/${handle.fd}`, target);
  } finally {
    await handle.close();
  }
}

/** Creates the file or directory to mount on, replacing an old one of the wrong type. */
async function makeTarget(target: string, directory: boolean): Promise<void> {
  const found = await stat(target).catch(ifMissing);
  if (found !== undefined && found.isDirectory() !== directory)
    await (found.isDirectory() ? rmdir(target) : unlink(target));
  await mkdir(directory ? target : path.dirname(target), { recursive: true });
  if (!directory) await writeFile(target, '', { flag: 'a' });
}

/**
 * Creates missing directories inside the volume, with the volume's mode so that the same users can write there. Each is
 * created through its parent's descriptor, because a container that shares the volume may replace any path component
 * with a link.
 */
async function makeMissing(base: string, wanted: string, mode: number): Promise<void> {
  try {
    // With fs.protected_symlinks, even root cannot stat through another user's link in a sticky directory.
    await realpath(wanted);
  } catch (err) {
    if (!isNotFound(err)) throw err;
    const parent = path.dirname(wanted);
    if (wanted === base || parent === wanted) return;
    await makeMissing(base, parent, mode);
    const real = await realpath(parent);
    if (!isInside(base, real)) throw new KubeletError('volume', `"${wanted}" is outside of its volume`);
    const name = path.basename(wanted);
    const handle = await openInside(base, path.relative(base, real));
    try {
      await mkdir(`/proc/self/fd/${handle.fd}/${name}`);
      const made = await openInside(`/proc/self/fd/${handle.fd}`, name);
      await chmod(`/proc/self/fd/${made.fd}`, mode).finally(async () => made.close());
    } catch (cause) {
      if (errorCode(cause) !== 'EEXIST') throw cause;
    } finally {
      await handle.close();
    }
  }
}

/**
 * Reads a file from a volume that containers may modify concurrently. Links that leave the volume are not followed.
 * Returns undefined if the file does not exist.
 */
export async function readVolumeFile(volume: string, name: string, bytesMax: number): Promise<string | undefined> {
  const base = await realpath(volume);
  const resolved = await realpath(path.join(base, name)).catch(ifMissing);
  if (resolved === undefined || !isInside(base, resolved)) return undefined;
  const handle = await openInside(base, path.relative(base, resolved));
  try {
    const found = await handle.stat();
    if (!found.isFile()) return undefined;
    if (found.size > bytesMax)
      throw new KubeletError('volume', `"${name}" has ${found.size} bytes, and ${bytesMax} are allowed`);
    return await readFile(`/proc/self/fd/${handle.fd}`, 'utf8');
  } finally {
    await handle.close();
  }
}

async function openInside(base: string, relative: string): Promise<FileHandle> {
  // O_PATH on Linux: opens files, directories and devices without reading or blocking.
  const pathOnly = 0o10000000;
  let handle = await open(base, constants.O_DIRECTORY | pathOnly);
  for (const part of relative.split('/').filter((each) => each !== '')) {
    const parent = handle;
    const next = await open(`/proc/self/fd/${parent.fd}/${part}`, constants.O_NOFOLLOW | pathOnly).finally(async () =>
      parent.close(),
    );
    if ((await next.stat()).isSymbolicLink()) {
      await next.close();
      throw new KubeletError('volume', `"${part}" became a symbolic link while it was being mounted`);
    }
    handle = next;
  }
  return handle;
}
