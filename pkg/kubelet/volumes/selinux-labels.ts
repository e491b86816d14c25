import type { Features } from '../../api/features/features.ts';
import type { PersistentVolume, Pod, SELinuxOptions } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { SeLinuxHost } from '../host/selinux.ts';

/**
 * Decides how volumes get their SELinux labels: with the mount option `context`, or else recursively by the runtime.
 * Only a node with SELinux has one.
 */
export class SeLinuxLabels {
  readonly #host: SeLinuxHost;
  readonly #features: Features;
  /** For each pod UID, the mount label of each CSI volume. It is empty for a volume that has none. */
  readonly #mounted = new Map<string, Map<string, string>>();
  /** For each pod UID, the paths that the runtime relabels. */
  readonly #relabeled = new Map<string, Set<string>>();
  constructor(host: SeLinuxHost, features: Features) {
    this.#host = host;
    this.#features = features;
  }

  /**
   * Returns the label for the mount option of a pod's volume, or '' if the pod has none or opts out. Returns undefined
   * if the volume's access modes rule the option out. Throws `volume` if the containers need different labels.
   */
  mountLabel({ spec }: Pod, name: string, volume: PersistentVolume): string | undefined {
    const { accessModes = [], volumeMode } = volume.spec;
    const isSinglePod = accessModes.length === 1 && accessModes[0] === 'ReadWriteOncePod';
    if (volumeMode === 'Block' || !(isSinglePod || this.#features.enabled('SELinuxMount'))) return undefined;
    const labels = new Set(
      [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])]
        .filter(({ volumeMounts = [] }) => volumeMounts.some((mount) => mount.name === name))
        .flatMap(({ securityContext }) => securityContext?.seLinuxOptions ?? spec.securityContext?.seLinuxOptions ?? [])
        .map((options) => this.#fileLabel(options)),
    );
    if (labels.size > 1) throw new KubeletError('volume', `multiple SELinux labels found: ${[...labels].join(',')}`);
    return spec.securityContext?.seLinuxChangePolicy === 'Recursive' ? '' : ([...labels][0] ?? '');
  }

  /** Without a level, the runtime picks one at random, so the label is not known yet. */
  #fileLabel({ user = '', level = '' }: SELinuxOptions): string {
    const [defaultUser, role, type] = this.#host.fileContext.split(':');
    return level === '' ? '' : `${user || defaultUser}:${role}:${type}:${level}`;
  }

  /**
   * Records that a pod uses a CSI volume, and returns the label to mount it with. A pod keeps the label that it has
   * mounted the volume with. Throws `volume` while other pods use the volume with another label.
   */
  take(uid: string, volume: { readonly key: string; readonly name: string }, label: string): string {
    const own = this.#mounted.get(uid)?.get(volume.key);
    if (own !== undefined) return own;
    for (const labels of this.#mounted.values()) {
      const other = labels.get(volume.key) ?? label;
      if (other !== label)
        throw new KubeletError(
          'volume',
          `conflicting SELinux labels of volume ${volume.name}: "${other}" and "${label}"`,
        );
    }
    this.restore(uid, volume.key, label);
    return label;
  }

  /** Records a volume that is already mounted. */
  restore(uid: string, key: string, label: string): void {
    this.#mounted.set(uid, (this.#mounted.get(uid) ?? new Map<string, string>()).set(key, label));
  }

  /** Makes the runtime relabel a volume of the pod. */
  relabel(uid: string, directory: string): void {
    this.#relabeled.set(uid, (this.#relabeled.get(uid) ?? new Set<string>()).add(directory));
  }
  /** Like `relabel`, for a volume whose file system may have no labels. */
  async relabelIfSupported(uid: string, directory: string): Promise<void> {
    if (await this.#host.hasLabels(directory)) this.relabel(uid, directory);
  }
  needsRelabel(uid: string, directory: string): boolean {
    return this.#relabeled.get(uid)?.has(directory) === true;
  }

  forget(uid: string): void {
    this.#mounted.delete(uid);
    this.#relabeled.delete(uid);
  }
}
