/**
 * A mount can put the volumes of the default StorageClass into a directory of the host. A fork that had this mount too
 * would write to its source's volumes, and delete them. So it gets a copy on its nodes' disks instead, and so does
 * a snapshot, which would otherwise lack them.
 */
import { lstatSync } from 'node:fs';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../api/claim-directories.ts';
import { isAtOrBelow, mountsOfNode, type HostMount } from '../../cluster-model/config/cluster-settings.ts';
import { ClusterError } from '../../cluster-model/contracts/cluster-error.ts';
import { removePath } from '../../host/removal.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { kindVolumes, pathOnDisk } from '../../cluster-model/state/node-disk.ts';

export function holdsVolumes({ nodePath, readOnly }: HostMount): boolean {
  const mountPoint = path.posix.resolve('/', nodePath);
  return !readOnly && [claimDirectoriesRoot, kindVolumes.mountPoint].some((root) => isAtOrBelow(root, mountPoint));
}

/** Adds mounted volumes to `disks`, a copy of the disks of these nodes. */
export class MountedVolumes {
  readonly #disks: string;
  readonly #copies: readonly { readonly source: string; readonly target: string }[];
  constructor(mounts: readonly HostMount[], nodeNames: readonly string[], disks: string) {
    this.#disks = disks;
    this.#copies = nodeNames.flatMap((name) =>
      mountsOfNode(mounts.filter(holdsVolumes), name).map(({ hostPath, nodePath }) => ({
        source: hostPath,
        target: pathOnDisk(path.join(disks, name), nodePath === kindVolumes.mountPoint ? kindVolumes.source : nodePath),
      })),
    );
  }

  #stagedPath(index: number): string {
    return `${this.#disks}.mount-${index}`;
  }

  /** Call this while the cluster is paused. */
  async stage(): Promise<void> {
    for (const [index, { source }] of this.#copies.entries()) {
      const cp = ['cp', '--archive', '--sparse=always', '--reflink=auto', '-T'];
      const fix = `check that the disk has room for ${source}, and that you own its files`;
      await toolboxFor(this.#disks).mustRun([...cp, `/.host${source}`, this.#stagedPath(index)], { fix });
    }
  }

  /** Call this when `disks` is complete. The copies replace their mount points. */
  async install(): Promise<void> {
    const toolbox = toolboxFor(this.#disks);
    for (const [index, { target }] of this.#copies.entries()) {
      const parent = path.dirname(target);
      // On the host, a link of the node would lead to the host's files.
      if (lstatSync(parent, { throwIfNoEntry: false })?.isSymbolicLink() === true) {
        const problem = `cannot copy the volumes: ${path.relative(this.#disks, parent)} is a symbolic link`;
        throw new ClusterError('bad-file', problem, 'replace it with a directory on that node');
      }
      await removePath(target);
      await toolbox.mustRun(['mkdir', '-p', parent]);
      await toolbox.mustRun(['mv', '-T', this.#stagedPath(index), target]);
    }
  }
}
