/**
 * Dynamically provisioned local volumes: one directory per PVC, on the node of its first pod. The controller manager
 * creates the PersistentVolume; that node's kubelet creates and removes the directory.
 */
import type { PersistentVolume, PersistentVolumeClaim } from '../generated/types/core-v1.ts';

/** The provisioner of the class `standard`. */
export const directoryProvisioner = 'coxswain.local/folder';
/** The parent directory of all provisioned volumes on a node. To use another disk, mount it here. */
export const claimDirectoriesRoot = '/var/lib/coxswain/volumes';
/** The PersistentVolume annotation that names the provisioner responsible for deleting it. */
export const provisionedBy = 'pv.kubernetes.io/provisioned-by';
/** Keeps a volume's object until its directory is removed. */
export const directoryFinalizer = directoryProvisioner;

const removalPrefix = 'remove.coxswain.local/';

/**
 * The Node annotation that requests removal of a volume's directory. The kubelet replaces its value with the result.
 */
export const removalAnnotation = (volume: string): string => `${removalPrefix}${volume}`;

export type Removal =
  { readonly kind: 'requested' } | { readonly kind: 'done' } | { readonly kind: 'failed'; readonly message: string };

/** Encodes a removal as the value of its annotation: `requested`, `done` or `failed: MESSAGE`. */
export function removalText(removal: Removal): string {
  return removal.kind === 'failed' ? `failed: ${removal.message}` : removal.kind;
}

function parseRemoval(text: string): Removal {
  return text === 'requested' || text === 'done'
    ? { kind: text }
    : { kind: 'failed', message: text.replace(/^failed: /, '') };
}

/** Returns the state of all removals on a node, by the volume's name. */
export function removalsOf(annotations: Readonly<Record<string, string>> | undefined): ReadonlyMap<string, Removal> {
  return new Map(
    Object.entries(annotations ?? {}).flatMap(([key, value]) =>
      key.startsWith(removalPrefix) ? [[key.slice(removalPrefix.length), parseRemoval(value)]] : [],
    ),
  );
}

export function directoryVolumeName(claim: PersistentVolumeClaim): string {
  return `pvc-${claim.metadata.uid ?? ''}`;
}

/** Reports whether the name matches `directoryVolumeName`. Nothing else under the root may be removed. */
export function isDirectoryVolumeName(name: string): boolean {
  return /^pvc-[0-9a-zA-Z][0-9a-zA-Z-]{0,62}$/.test(name);
}

/** Reports whether `directoryProvisioner` created the volume, in which case the kubelet creates its directory. */
export function isDirectoryVolume({ metadata, spec }: PersistentVolume): boolean {
  return (
    metadata.annotations?.[provisionedBy] === directoryProvisioner &&
    spec.local?.path === `${claimDirectoriesRoot}/${metadata.name ?? ''}` &&
    isDirectoryVolumeName(metadata.name ?? '')
  );
}
