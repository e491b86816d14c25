import { existsSync } from 'node:fs';
import path from 'node:path';
import { listDirectory } from '../../host/proc.ts';
import { extraCniPlugins } from '../../rootfs/unpack-packages.ts';

/** Returns the directory of the extra CNI plugins in a root filesystem of release 2.0.0, if the cache still has one. */
export function formerCniPlugins(cache: string): string | undefined {
  return listDirectory(cache)
    .map((name) => path.join(cache, name, 'usr/lib/cni'))
    .find((directory) => extraCniPlugins.every((name) => existsSync(path.join(directory, name))));
}
