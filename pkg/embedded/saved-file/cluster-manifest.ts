import { ClusterError } from '../../cluster/cluster-error.ts';
import type { NodeSpec } from '../../cluster/topology.ts';
import { checkManifest, architectureMismatch, type Format, type Heading } from './manifest.ts';

/** Raised when a program that knows the present one could no longer read the file. Later programs read every earlier one. */
export const formatVersion = 2;

/** What a file with a cluster says of itself: its first part, as JSON. */
export interface Manifest extends Heading {
  readonly format: 'coxswain-cluster';
  /** Tells this state of this cluster from all others. */
  readonly id: string;
  readonly savedAt: string;
  readonly compression: Compression;
  readonly machines: readonly NodeSpec[];
  /** Flags of `coxswain single-node`, when the cluster is that one process. Programs that read version 1 only don't know it. */
  readonly quick?: readonly string[];
  /** What the disks take when they are unpacked. */
  readonly diskBytes: number;
  /** Names of images that the machines have and the file has not: each installation builds them. */
  readonly builtImages: readonly string[];
  /** For each machine, the names of the images that the file holds for it. */
  readonly ownImages: Readonly<Record<string, readonly string[]>>;
}

export type Compression = 'zstd' | 'gzip';

const isList = (value: unknown): boolean => Array.isArray(value);
const isTexts = (value: unknown): boolean =>
  isList(value) && (value as readonly unknown[]).every((row) => typeof row === 'string');
const format: Format<Manifest> = {
  format: 'coxswain-cluster',
  version: formatVersion,
  shapes: {
    id: (value) => typeof value === 'string' && /^[\w-]+$/.test(value),
    compression: (value) => value === 'zstd' || value === 'gzip',
    machines: (value) =>
      isList(value) &&
      (value as readonly Partial<NodeSpec>[]).every(
        (row) => row !== null && /^[mw]\d*-k8s$/.test(row.name ?? '') && /^192\.168\.1\.\d+$/.test(row.ip ?? ''),
      ),
    quick: (value) => value === undefined || isTexts(value),
    diskBytes: (value) => Number.isSafeInteger(value) && Number(value) >= 0,
    builtImages: isTexts,
    ownImages: (value) => typeof value === 'object' && value !== null && Object.values(value).every(isTexts),
  },
};

/** Reads the manifest of a file; throws when this program cannot open what it describes. */
export function parseManifest(text: string, file: string): Manifest {
  const refuse = (cause: string, fix: string): never => {
    throw new ClusterError('bad-file', `${file} ${cause}`, fix);
  };
  const checked = checkManifest(text, format);
  if ('manifest' in checked) {
    const refusal = architectureMismatch(checked.manifest);
    return refusal === undefined ? checked.manifest : refuse(refusal.cause, refusal.fix);
  }
  const { fault } = checked;
  if (fault.kind === 'refused') return refuse(fault.cause, fault.fix);
  if (fault.format === 'coxswain-node')
    return refuse('has the cluster of a container', 'open it by "withSavedCluster" of a CoxswainContainer');
  return refuse('has no saved cluster', 'name a file that "coxswain cluster save FILE" has written');
}
