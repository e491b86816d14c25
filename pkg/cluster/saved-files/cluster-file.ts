/** The `coxswain-cluster` format, which `coxswain save` and `saveTo()` write: a tar archive of a manifest, images and node disks. */
import type { JsonObject } from '../../base/json.ts';
import { unrecordedVersion } from '../../base/kubernetes-version.ts';
import type { Member } from './archive.ts';
import { isStringList, readManifestArchive, type ManifestHeader, type ManifestSchema } from './manifest.ts';

/** Increment this when the manifest or the disks change their layout, and extend `upgradeManifest`. */
export const formatVersion = 8;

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
  /** Identifies this save. */
  readonly id: string;
  readonly savedAt: string;
  readonly compression: Compression;
  readonly nodes: readonly SavedNode[];
  /** The flags of `coxswain single-node`, for a quick cluster. */
  readonly quick?: readonly string[];
  readonly fastTimers?: boolean;
  /** Set if the node was a container. Its disk then has only the cluster's state and its volumes. */
  readonly isContainer?: boolean;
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

/** Up to version 6, the nodes were called machines. Versions 1 and 2 may omit their Kubernetes version, 1.36. */
function upgradeManifest({ machines, ...stored }: JsonObject): JsonObject {
  return { kubernetesVersion: unrecordedVersion, nodes: machines, ...stored };
}

export const clusterSchema: ManifestSchema<ClusterManifest> = {
  format: 'coxswain-cluster',
  version: formatVersion,
  upgrade: upgradeManifest,
  fields: {
    id: (value) => typeof value === 'string' && /^[\w-]+$/.test(value),
    compression: (value) => value === 'zstd' || value === 'gzip',
    nodes: (value) => Array.isArray(value) && value.every(isNode),
    quick: (value) => value === undefined || isStringList(value),
    fastTimers: (value) => value === undefined || typeof value === 'boolean',
    isContainer: (value) => value === undefined || typeof value === 'boolean',
    settings: (value) => value === undefined || (typeof value === 'object' && value !== null),
    diskBytes: (value) => Number.isSafeInteger(value) && Number(value) >= 0,
    builtImages: isStringList,
    ownImages: (value) => typeof value === 'object' && value !== null && Object.values(value).every(isStringList),
  },
};

export async function readClusterFile(file: string): Promise<ClusterFile> {
  return { format: 'cluster', ...(await readManifestArchive(file, clusterSchema, ['disks'])) };
}
