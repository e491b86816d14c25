/** The CNI plugins that Debian has and kind's nodes lack. Release 2.0.0 had them in its root filesystem. */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { listDirectory } from '../../host/proc.ts';
import { removePath } from '../../host/removal.ts';
import { linkOrCopy } from '../../images/oci-layout.ts';
import { addPackages, type RootfsBuild } from '../../rootfs/build-rootfs.ts';
import { extraCniPlugins } from '../../rootfs/unpack-packages.ts';
import { binFiles } from '../../state/layout.ts';
import { isIntact, recordContents } from '../../state/tree-contents.ts';
import type { SandboxConfig } from './sandbox-config.ts';

const inPackage = 'usr/lib/cni';

/** Returns the directory of the plugins in a root filesystem of release 2.0.0, if the cache still has one. */
function formerPlugins(cache: string): string | undefined {
  return listDirectory(cache)
    .map((name) => path.join(cache, name, inPackage))
    .find((directory) => extraCniPlugins.every((name) => existsSync(path.join(directory, name))));
}

/** Whether the nodes of an existing cluster have the plugins. */
export function hasExtraCniPlugins(bin: string, cache: string): boolean {
  return binFiles.cniPlugins.existsIn(bin) || formerPlugins(cache) !== undefined;
}

/** Returns the files to copy to each node's /opt/cni/bin. They are downloaded unless the cluster has them. */
export async function provideCniPlugins(
  config: SandboxConfig,
  bin: string,
  build: RootfsBuild,
): Promise<readonly string[]> {
  const directory = binFiles.cniPlugins.pathIn(bin);
  if (!config.extraCniPlugins) return removePath(directory).then(() => []);
  if (!(await isIntact(directory))) {
    const unpacked = `${directory}.new`;
    const former = formerPlugins(build.cache);
    if (former === undefined) await addPackages('rootfs', unpacked, build, 'containernetworking-plugins');
    await mkdir(directory, { recursive: true });
    for (const name of extraCniPlugins)
      await linkOrCopy(path.join(former ?? path.join(unpacked, inPackage), name), path.join(directory, name));
    await recordContents(directory);
    await removePath(unpacked);
  }
  return extraCniPlugins.map((name) => path.join(directory, name));
}
