import { realpathSync } from 'node:fs';
import path from 'node:path';
import { ClusterError } from '../../contracts/cluster-error.ts';
import type { ContainerdClient, TemporarySnapshot } from './client.ts';

/** A running containerd whose files are on the cluster's disk. */
export interface ContainerdRoot {
  readonly client: ContainerdClient;
  /** Its root directory, as this process sees it. */
  readonly directory: string;
}

/** Returns a path below the root. Throws for a symbolic link, with which a pod could lead the host to its own files. */
export function pathBelowRoot({ directory }: ContainerdRoot, relative: string): string {
  const wanted = path.join(realpathSync(directory), relative);
  if (realpathSync(wanted) === wanted) return wanted;
  const problem = `${wanted} leads through a symbolic link, which the host will not write through`;
  throw new ClusterError('bad-file', problem, 'replace the link with a directory');
}

/** Returns the directory that has the topmost layer of a snapshot. */
export function layerDirectory(root: ContainerdRoot, { mounts: [mount] }: TemporarySnapshot): string {
  const option = (name: string): string | undefined => mount?.options?.find((each) => each.startsWith(`${name}=`));
  const directories = option('upperdir') ?? option('lowerdir') ?? mount?.source ?? '';
  const [relative] = /io\.containerd\.snapshotter\.v1\.overlayfs\/snapshots\/\d+\/fs/.exec(directories) ?? [];
  if (relative === undefined) throw new Error(`containerd returned an unexpected mount: ${JSON.stringify(mount)}`);
  return pathBelowRoot(root, relative);
}
