/**
 * Volumes that pods on several nodes can mount. Such a volume is an ordinary directory of one node, its home, so copies
 * of the cluster include it. The nodes of one host also have the home's volumes at `sharedDirectoriesRoot`.
 */
import type { Node, PersistentVolumeClaim } from '../generated/types/core-v1.ts';

export const sharedDirectoriesRoot = '/run/coxswain-volumes';

/** A kubelet sets it on its Node while it has `sharedDirectoriesRoot`. */
export const sharingAnnotation = 'coxswain.local/shared-volumes';
export type SharingRole = 'home' | 'guest';

/** Marks a shared PersistentVolume, and has the hostname label of its home. */
export const homeAnnotation = 'coxswain.local/home';

export function sharingRole({ metadata }: Node): string | undefined {
  return metadata.annotations?.[sharingAnnotation];
}

/** Returns the access mode for which the claim needs a shared volume, if it does. */
export function sharedAccessMode({ spec }: PersistentVolumeClaim): string | undefined {
  return spec.accessModes?.find((mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany');
}

/** Returns the node whose volumes `node` can mount, if there is one. */
export function findHome(node: Node, nodes: readonly Node[]): Node | undefined {
  return sharingRole(node) === undefined ? undefined : nodes.find((other) => sharingRole(other) === 'home');
}

export function unsharedReason(mode: string): string {
  return `access mode ${mode} needs a disk that the nodes share, and these share none; use ReadWriteOnce, or a CSI driver`;
}
