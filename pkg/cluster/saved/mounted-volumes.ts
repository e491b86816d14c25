/**
 * A mount can put the volumes of the default StorageClass into a directory of the host. A fork that had this mount too
 * would write to its source's volumes, and delete them. So it gets a copy on its nodes' disks instead, and so does
 * a saved cluster, which would otherwise lack them.
 */
import { lstatSync } from 'node:fs';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../api/claim-directories.ts';
import { isAtOrBelow, mountsOfNode, type HostMount } from '../model/config/cluster-settings.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { removePath } from '../host/removal.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { nodeDirectory } from '../model/state/layout.ts';
import { kindVolumes, pathOnDisk } from '../model/state/node-disk.ts';

export function holdsVolumes({ nodePath, readOnly }: HostMount): boolean {
  const mountPoint = path.posix.resolve('/', nodePath);
  return !readOnly && [claimDirectoriesRoot, kindVolumes.mountPoint].some((root) => isAtOrBelow(root, mountPoint));
}

/** On the host, a link of the node would lead to the host's files. */
function requirePlainParent(root: string, entry: string): void {
  const parent = path.dirname(entry);
  if (lstatSync(path.join(root, parent), { throwIfNoEntry: false })?.isSymbolicLink() !== true) return;
  const problem = `cannot copy the volumes: ${parent.slice(parent.indexOf('/') + 1)} is a symbolic link`;
  throw new ClusterError('bad-file', problem, 'replace it with a directory on that node');
}

/**
 * Copies the mounted volumes to the place below `directory` that their mount points have below `root`. Returns those
 * relative paths, without any that are inside another. Call this while the cluster is paused.
 */
export async function copyMountedVolumes(
  mounts: readonly HostMount[],
  nodeNames: readonly string[],
  root: string,
  directory: string,
): Promise<readonly string[]> {
  const toolbox = toolboxFor(root);
  const entries = new Set<string>();
  for (const name of nodeNames) {
    for (const { hostPath, nodePath } of mountsOfNode(mounts.filter(holdsVolumes), name)) {
      const mountPoint = nodePath === kindVolumes.mountPoint ? kindVolumes.source : nodePath;
      const target = path.resolve(pathOnDisk(nodeDirectory(directory, name), mountPoint));
      const entry = path.relative(directory, target);
      requirePlainParent(root, entry);
      requirePlainParent(directory, entry);
      await removePath(target);
      await toolbox.mustRun(['mkdir', '-p', path.dirname(target)]);
      const cp = ['cp', '--archive', '--sparse=always', '--reflink=auto', '-T', `/.host${hostPath}`, target];
      await toolbox.mustRun(cp, { fix: `check that the disk has room for ${hostPath}, and that you own its files` });
      entries.add(entry);
    }
  }
  return [...entries].filter((entry) => ![...entries].some((other) => other !== entry && isAtOrBelow(entry, other)));
}
