import type { Stats } from 'node:fs';
import { mkdir, open, stat } from 'node:fs/promises';
import type { Features } from '../../api/features/features.ts';
import { ifMissing, isNotFound } from '../../base/errors.ts';
import type { HostPathVolumeSource } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

const checks: Readonly<Record<string, { readonly fits: (found: Stats) => boolean; readonly what: string }>> = {
  Directory: { fits: (found) => found.isDirectory(), what: 'a directory' },
  DirectoryOrCreate: { fits: (found) => found.isDirectory(), what: 'a directory' },
  File: { fits: (found) => found.isFile(), what: 'a file' },
  FileOrCreate: { fits: (found) => found.isFile(), what: 'a file' },
  Socket: { fits: (found) => found.isSocket(), what: 'a socket file' },
  CharDevice: { fits: (found) => found.isCharacterDevice(), what: 'a character device' },
  BlockDevice: { fits: (found) => found.isBlockDevice(), what: 'a block device' },
};

/** Checks that the path has the requested type; creates it if the type allows that. */
export async function prepareHostPath(source: HostPathVolumeSource, features: Features): Promise<string> {
  const type = source.type ?? '';
  const check = checks[type];
  if (type === '') return source.path;
  if (check === undefined) throw new KubeletError('volume', `hostPath type check failed: unknown type ${type}`);
  if (type === 'DirectoryOrCreate' || type === 'FileOrCreate') await create(source.path, type);
  const found = await stat(source.path).catch(ifMissing(undefined));
  if (found !== undefined && check.fits(found)) return source.path;
  const problem = `${source.path} is not ${check.what}`;
  if (!features.atLeast('1.37')) throw new KubeletError('volume', `hostPath type check failed: ${problem}`);
  const [actual] = Object.entries(checks).find(([, { fits }]) => found !== undefined && fits(found)) ?? [];
  if (actual !== undefined)
    throw new KubeletError('volume', `hostPath type check failed: ${problem}, it's a ${actual}`);
  const cause =
    found === undefined
      ? `path "${source.path}" does not exist`
      : 'only recognise file, directory, socket, block device and character device';
  throw new KubeletError('volume', `hostPath type check failed, ${problem}, unable to determine its type: ${cause}`);
}

async function create(target: string, type: 'DirectoryOrCreate' | 'FileOrCreate'): Promise<void> {
  try {
    await stat(target);
  } catch (err) {
    if (!isNotFound(err)) throw err;
    if (type === 'DirectoryOrCreate') await mkdir(target, { recursive: true, mode: 0o755 });
    else await (await open(target, 'a', 0o644)).close();
  }
}
