import type { Logger } from '../../../base/log.ts';
import type { SeLinuxLabels } from '../selinux-labels.ts';
import type { CsiSource } from './csi-source.ts';
import { readStagings, stagingDirectory } from './staging.ts';
import { podUids, type PublishPaths, readVolumes } from './volume-records.ts';

/**
 * What the kubelet knows about the staging of a volume, or about one of its publications. Every state but `unmounted`
 * has a record on disk, and needs the reverse call.
 *
 *   unmounted    the call was never made, ended with a final error, or has been reversed
 *   uncertain    the call is running, or ended with an error after which it may still take effect
 *   mounted      the call succeeded
 *   unconfirmed  a previous kubelet made the call, or the reverse call failed; even a final error leaves this state
 */
type MountState = 'unmounted' | 'uncertain' | 'mounted' | 'unconfirmed';

export interface VolumeId {
  readonly driver: string;
  readonly handle: string;
  readonly isInline: boolean;
}

/** A volume that a pod needs, or that may still be staged. */
export interface NodeVolume extends VolumeId {
  /** The name in the status of Nodes. */
  readonly key: string;
  readonly stagingPath: string;
  state: MountState;
  /** Whether the volume has to stay attached. This is assumed of a volume that a previous kubelet left. */
  isAttachable: boolean;
  /** The SELinux label that the volume is staged with, or '' for none. */
  label: string;
  /** The name of the PersistentVolume, which a staging record does not have. */
  name?: string;
  /** The known size on this node, as a quantity. */
  size?: string | undefined;
}

/** One pod's use of a volume, from the first attempt to set it up until it is unpublished. */
export interface Publication {
  readonly volume: NodeVolume;
  readonly paths: PublishPaths;
  state: MountState;
  /** Whether NodePublishVolume is running. */
  isPublishing: boolean;
  /** Undefined until this kubelet has set the volume up for the pod. */
  source?: CsiSource;
}

export interface VolumeStatesDeps {
  readonly rootDir: string;
  readonly logger: Logger;
  /** Undefined if the node has no SELinux. */
  readonly seLinux?: SeLinuxLabels | undefined;
}

export function volumeKey({ driver, handle }: Pick<VolumeId, 'driver' | 'handle'>): string {
  return `kubernetes.io/csi/${driver}^${handle}`;
}

/** The state of the CSI volumes on this node. */
export class VolumeStates {
  readonly #deps: VolumeStatesDeps;
  readonly volumes = new Map<string, NodeVolume>();
  /** By target path. */
  readonly publications = new Map<string, Publication>();
  /** The publications with corrupt records, whose volumes are not known yet, by target path. */
  readonly unidentified = new Map<string, PublishPaths>();
  /** The staging directories of a previous kubelet that are not assigned to a volume yet. */
  readonly #formerStagings = new Set<string>();
  constructor(deps: VolumeStatesDeps) {
    this.#deps = deps;
  }

  /** Reads the records of a previous kubelet. Rejects if one is unreadable, since its volume would count as unused. */
  async reconstruct(): Promise<void> {
    const { rootDir, logger, seLinux } = this.#deps;
    for (const [directory, record] of await readStagings(rootDir)) {
      this.#formerStagings.add(directory);
      if (record === undefined) {
        logger.warn({ directory }, 'found a staged CSI volume with a corrupt record');
        continue;
      }
      const volume = this.#ensureVolume({ driver: record.driverName, handle: record.volumeHandle, isInline: false });
      volume.label = record.seLinuxMountContext ?? '';
    }
    for (const uid of await podUids(rootDir)) {
      for (const { record, paths } of await readVolumes(rootDir, uid)) {
        this.unidentified.set(paths.target, paths);
        if (record === undefined) {
          logger.warn({ file: paths.file }, 'found a published CSI volume with a corrupt record');
          continue;
        }
        const isInline = record.volumeLifecycleMode === 'Ephemeral';
        const { volume } = this.ensurePublication(
          { driver: record.driverName, handle: record.volumeHandle, isInline },
          paths,
        );
        // The staging records of release 2.3.0 have no label.
        volume.label = record.seLinuxMountContext ?? '';
        if (!isInline) seLinux?.restore(uid, volume.key, volume.label);
      }
    }
  }

  #ensureVolume({ driver, handle, isInline }: VolumeId): NodeVolume {
    const key = volumeKey({ driver, handle });
    const existing = this.volumes.get(key);
    if (existing !== undefined) return existing;
    const stagingPath = stagingDirectory(this.#deps.rootDir, driver, handle);
    const mayBeStaged = this.#formerStagings.delete(stagingPath);
    const state = mayBeStaged ? 'unconfirmed' : 'unmounted';
    const volume: NodeVolume = {
      key,
      driver,
      handle,
      isInline,
      stagingPath,
      state,
      isAttachable: mayBeStaged,
      label: '',
    };
    this.volumes.set(key, volume);
    return volume;
  }

  ensurePublication(id: VolumeId, paths: PublishPaths): Publication {
    const existing = this.publications.get(paths.target);
    if (existing !== undefined) return existing;
    const volume = this.#ensureVolume(id);
    volume.name = paths.name;
    const mayBePublished = this.unidentified.delete(paths.target);
    if (mayBePublished && !id.isInline) volume.isAttachable = true;
    const state = mayBePublished ? 'unconfirmed' : 'unmounted';
    const publication: Publication = { volume, paths, state, isPublishing: false };
    this.publications.set(paths.target, publication);
    return publication;
  }

  /** Returns false once the pod has given the volume up. */
  has(publication: Publication): boolean {
    return this.publications.get(publication.paths.target) === publication;
  }

  podPublications(uid: string): readonly Publication[] {
    return [...this.publications.values()].filter(({ paths }) => paths.uid === uid);
  }

  /** Returns the publications of the volume that may be mounted. */
  mounts(volume: NodeVolume): readonly Publication[] {
    return [...this.publications.values()].filter((each) => each.volume === volume && each.state !== 'unmounted');
  }

  /** Whether a pod uses the volume or waits for it. A publication with a corrupt record may do so too. */
  isNeeded(volume: NodeVolume): boolean {
    if ([...this.publications.values()].some((publication) => publication.volume === volume)) return true;
    return [...this.unidentified.values()].some(({ name }) => volume.name === undefined || volume.name === name);
  }
}
