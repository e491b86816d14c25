/** What the two halves of a conversion share: copy-nodes.ts on the host, and adopt-nodes.ts in the container. */
import path from 'node:path';
import type { NodeSpec } from '../../model/contracts/topology.ts';
import type { ClusterSpec } from '../../model/settings/cluster-spec.ts';

export interface Conversion {
  /** The settings of the cluster in the container. */
  readonly spec: ClusterSpec;
  readonly nodes: readonly NodeSpec[];
  readonly containerIds: readonly string[];
}

interface ConversionPaths {
  readonly state: string;
  /** Has a directory for each node, with the files of its container that were copied, at their paths there. */
  readonly copies: string;
  /** Lists the containers whose data the state directory has. It is written last. */
  readonly copiedIds: string;
}

/** `directory` is the cluster's directory in the engine's volume. */
export function conversionPaths(directory: string): ConversionPaths {
  return {
    state: path.posix.join(directory, 'state'),
    copies: path.posix.join(directory, 'node-containers'),
    copiedIds: path.posix.join(directory, 'converted-containers'),
  };
}

/** The paths in a node's container that do not become part of its disk as they are. */
export const formerPaths = {
  containerd: '/var/lib/containerd',
  /** The blobs of the built-in images, to which containerd has symbolic links. Other images can share them. */
  builtInContainerd: '/usr/lib/coxswain/containerd',
  builtInIndex: '/usr/lib/coxswain/index.json',
  /** Has the index of the built-in and loaded images, on the control plane. */
  served: '/var/lib/coxswain/served',
  /** The images of `--registry`. */
  pushed: '/var/lib/coxswain/pushed',
} as const;
