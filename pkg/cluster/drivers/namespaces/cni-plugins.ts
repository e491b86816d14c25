/** The CNI plugins that Debian has and kind's nodes lack. */
import path from 'node:path';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { removePath } from '../../host/removal.ts';
import { linkOrCopy } from '../../images/oci/oci-layout.ts';
import { addPackages, type RootfsBuild } from '../../rootfs/build-rootfs.ts';
import { extraCniPlugins } from '../../rootfs/unpack-packages.ts';
import { binFiles } from '../../model/state/layout.ts';
import { isIntact, recordContents } from '../../model/state/tree-contents.ts';
import type { SandboxConfig } from './sandbox-config.ts';

const inPackage = 'usr/lib/cni';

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
    await addPackages('rootfs', unpacked, build, 'containernetworking-plugins');
    makeReadableDirectory(directory);
    for (const name of extraCniPlugins)
      await linkOrCopy(path.join(unpacked, inPackage, name), path.join(directory, name));
    await recordContents(directory);
    await removePath(unpacked);
  }
  return extraCniPlugins.map((name) => path.join(directory, name));
}
