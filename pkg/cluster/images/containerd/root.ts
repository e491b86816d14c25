import { lstatSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { referencedLayerId } from '../../model/state/tree-reference.ts';
import { sharedLayerId, snapshotsInRoot } from '../shared-layers/layer-store.ts';
import type { ContainerdClient, TemporarySnapshot } from './client.ts';

/** A running containerd whose files are on the cluster's disk. */
export interface ContainerdRoot {
  readonly client: ContainerdClient;
  /** Its root directory, as this process sees it. */
  readonly directory: string;
  /** The cluster's layer store, if containerd sees it. */
  readonly layerStore?: string | undefined;
  /** The user's tree store, if containerd sees it. */
  readonly treeStore?: string | undefined;
}

function symbolicLinkError(file: string): ClusterError {
  const problem = `${file} leads through a symbolic link, which the host will not write through`;
  return new ClusterError('bad-file', problem, 'replace the link with a directory');
}

/** Returns a path below the root. Throws for a symbolic link, with which a pod could lead the host to its own files. */
export function pathBelowRoot({ directory }: ContainerdRoot, relative: string): string {
  const wanted = path.join(realpathSync(directory), relative);
  if (realpathSync(wanted) === wanted) return wanted;
  throw symbolicLinkError(wanted);
}

/** The topmost layer of a snapshot. */
export interface LayerLocation {
  /** Its entry among containerd's snapshots, which is a symbolic link if the layer is shared. */
  readonly entry: string;
  /** The directory behind that entry. */
  readonly directory: string;
}

export function layerLocation(root: ContainerdRoot, { mounts: [mount] }: TemporarySnapshot): LayerLocation {
  const option = (name: string): string | undefined => mount?.options?.find((each) => each.startsWith(`${name}=`));
  const directories = option('upperdir') ?? option('lowerdir') ?? mount?.source;
  const number = directories?.match(`${snapshotsInRoot}/(\\d+)/fs`)?.[1];
  if (number === undefined) throw new Error(`containerd returned an unexpected mount: ${JSON.stringify(mount)}`);
  const entry = path.join(pathBelowRoot(root, snapshotsInRoot), number);
  if (lstatSync(entry).isDirectory()) return { entry, directory: entry };
  const treeId = referencedLayerId(entry);
  if (treeId !== undefined && root.treeStore !== undefined)
    return { entry, directory: path.join(root.treeStore, treeId) };
  const id = sharedLayerId(entry);
  if (id === undefined || root.layerStore === undefined) throw symbolicLinkError(entry);
  return { entry, directory: path.join(root.layerStore, id) };
}
