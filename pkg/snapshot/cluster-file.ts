/** The `coxswain-cluster` format, which `coxswain save` writes: a tar archive of a manifest, images and node disks. */
import { unrecordedVersion, type KubernetesVersion } from '../base/kubernetes-version.ts';
import type { Member } from './archive.ts';
import { isStringList, readManifestArchive, type ManifestHeader, type ManifestSchema } from './manifest.ts';

/** Increment this when 2.3.0, the first release that reads version 5, could not restore the whole cluster. */
export const formatVersion = 6;

export interface SavedTraits {
  readonly kubernetesVersion: KubernetesVersion;
  readonly isQuick: boolean;
  readonly hasKindNames: boolean;
  /** A node network other than 192.168.1.0/24, a Service range other than the default, or IPv6. */
  readonly hasOwnAddresses: boolean;
  /** The components of 2.4.0 would reject the flag of this setting. */
  readonly fastTimers?: boolean;
}

/**
 * Returns the lowest version that describes a cluster, so that an earlier release opens the files that it can run, and
 * rejects the others. The static pods that kubeadm writes run programs that the images of 2.2.0 lack. 2.1.0 would
 * restore a kind cluster with empty volumes, and 1.36.0 would ignore `kubernetesVersion`.
 */
export function formatVersionFor(traits: SavedTraits): number {
  const { kubernetesVersion, isQuick, hasKindNames, hasOwnAddresses, fastTimers } = traits;
  if (fastTimers) return 6;
  if (!isQuick || hasKindNames) return 5;
  if (hasOwnAddresses) return 4;
  return kubernetesVersion === unrecordedVersion ? 2 : 3;
}

export type Compression = 'zstd' | 'gzip';

interface SavedNode {
  readonly name: string;
  /** The name of the Node object, if it is not `name`. */
  readonly hostname?: string | undefined;
  readonly ip: string;
  readonly role: 'control-plane' | 'worker';
}

export interface ClusterManifest extends ManifestHeader {
  readonly format: 'coxswain-cluster';
  /** Identifies this snapshot. */
  readonly id: string;
  readonly savedAt: string;
  readonly compression: Compression;
  /** The nodes. */
  readonly machines: readonly SavedNode[];
  /** The flags of `coxswain single-node`, for a quick cluster. Added in version 2. */
  readonly quick?: readonly string[];
  /** Added in version 6. */
  readonly fastTimers?: boolean;
  /** The settings that the cluster was created with. A restore only compares them with those of its request. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** The disk usage of the extracted disks. */
  readonly diskBytes: number;
  /** Images that the nodes have but the file omits, because every installation builds them. */
  readonly builtImages: readonly string[];
  /** The images that the file contains, by node name. */
  readonly ownImages: Readonly<Record<string, readonly string[]>>;
}

export interface ClusterFile {
  readonly format: 'cluster';
  readonly file: string;
  readonly manifest: ClusterManifest;
  readonly parts: ReadonlyMap<string, Member>;
}

const isNode = (node: Partial<SavedNode> | null): boolean =>
  node !== null &&
  /^[a-z0-9.-]+$/.test(node.hostname ?? 'none') &&
  /^[mw]\d*-k8s$/.test(node.name ?? '') &&
  /^\d{1,3}(\.\d{1,3}){3}$/.test(node.ip ?? '');

export const clusterSchema: ManifestSchema<ClusterManifest> = {
  format: 'coxswain-cluster',
  version: formatVersion,
  fields: {
    id: (value) => typeof value === 'string' && /^[\w-]+$/.test(value),
    compression: (value) => value === 'zstd' || value === 'gzip',
    machines: (value) => Array.isArray(value) && value.every(isNode),
    quick: (value) => value === undefined || isStringList(value),
    fastTimers: (value) => value === undefined || typeof value === 'boolean',
    settings: (value) => value === undefined || (typeof value === 'object' && value !== null),
    diskBytes: (value) => Number.isSafeInteger(value) && Number(value) >= 0,
    builtImages: isStringList,
    ownImages: (value) => typeof value === 'object' && value !== null && Object.values(value).every(isStringList),
  },
};

export async function readClusterFile(file: string): Promise<ClusterFile> {
  return { format: 'cluster', ...(await readManifestArchive(file, clusterSchema, ['disks'])) };
}
