/** The root filesystem of release 2.0.0 had the extra CNI plugins. The cluster keeps them without a download. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { binFiles, binOf, cacheOf } from '../model/state/layout.ts';
import { isIntact, recordContents } from '../model/state/tree-contents.ts';
import { listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { linkOrCopy } from '../images/oci/oci-layout.ts';
import { extraCniPlugins } from '../rootfs/unpack-packages.ts';
import type { Migration } from './migration.ts';

/** Returns the directory of those plugins, if the cache still has such a root filesystem. */
export function formerCniPlugins(stateDirectory: string): string | undefined {
  const cache = cacheOf(stateDirectory);
  return listDirectory(cache)
    .map((name) => path.join(cache, name, 'usr/lib/cni'))
    .find((directory) => extraCniPlugins.every((name) => existsSync(path.join(directory, name))));
}

export const keepCniPlugins: Migration = {
  async migrate({ stateDirectory, spec }) {
    const source = spec?.extraCniPlugins === true ? formerCniPlugins(stateDirectory) : undefined;
    const target = binFiles.cniPlugins.pathIn(binOf(stateDirectory));
    if (source === undefined || (await isIntact(target))) return;
    await removePath(target);
    makeReadableDirectory(target);
    for (const name of extraCniPlugins) await linkOrCopy(path.join(source, name), path.join(target, name));
    await recordContents(target);
  },
};
