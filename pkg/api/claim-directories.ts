/**
 * Volumes made on demand: one folder for each claim, on the node of its first pod. The controller manager makes the
 * PersistentVolume; that node's kubelet makes and removes the folder.
 */
import type { PersistentVolume, PersistentVolumeClaim } from '../generated/types/core-v1.ts';

/** The provisioner of the class `standard`. */
export const folderProvisioner = 'coxswain.local/folder';
/** The folder on each node that holds those of the claims. To use another disk, mount it here. */
export const claimFoldersRoot = '/var/lib/coxswain/volumes';
/** On a volume: the provisioner that made it and has to delete it. */
export const provisionedBy = 'pv.kubernetes.io/provisioned-by';
/** Keeps a volume's object until its folder is removed. */
export const folderFinalizer = folderProvisioner;

const removalPrefix = 'remove.coxswain.local/';

/** The annotation of a Node that asks its kubelet to remove a volume's folder, and then has the result. */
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

export function folderVolumeName(claim: PersistentVolumeClaim): string {
  return `pvc-${claim.metadata.uid ?? ''}`;
}

/** Whether the name is one of `folderVolumeName`: nothing else below the root may be removed. */
export function isFolderVolumeName(name: string): boolean {
  return /^pvc-[0-9a-zA-Z][0-9a-zA-Z-]{0,62}$/.test(name);
}

/** Whether the volume was made by `folderProvisioner`, so that its folder is the kubelet's to make. */
export function isFolderVolume({ metadata, spec }: PersistentVolume): boolean {
  return (
    metadata.annotations?.[provisionedBy] === folderProvisioner &&
    spec.local?.path === `${claimFoldersRoot}/${metadata.name ?? ''}` &&
    isFolderVolumeName(metadata.name ?? '')
  );
}
