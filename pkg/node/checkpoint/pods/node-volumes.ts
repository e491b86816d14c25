import path from 'node:path';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { isRemoteStorageUrl } from '../../../kubelet/contracts/remote-storage.ts';
import { listWrittenPaths } from '../../../kubelet/contracts/written-paths.ts';
import {
  cannotRollBack,
  type CheckpointSummary,
  type VolumeDirectory,
  type VolumeUse,
} from '../../../cluster/checkpoint/contracts.ts';
import { findForeignVolumes, findOwnVolumes, readDiskLayout, resolveLinks } from './own-volumes.ts';
import {
  beginWatching,
  noteUnrestorableWrites,
  readCheckedUntilMs,
  requireNoRemoteWriter,
  requireNoUnrestorableWrite,
} from './unrestorable-writes.ts';
import type { VolumeCopies } from './volume-copies.ts';

/** Returns the paths that the kubelet has let pods write to since some time. */
async function listMountedSince(sinceMs: number): Promise<readonly VolumeDirectory[]> {
  return (await listWrittenPaths())
    .filter((each) => each.mountedAtMs >= sinceMs && !isRemoteStorageUrl(each.path))
    .map((each) => ({ path: path.resolve('/', each.path), pods: [] }));
}

/** The volumes of one node, during one checkpoint or one rollback. */
export class NodeVolumes {
  readonly #nodeName: string;
  readonly #copies: VolumeCopies;
  /** The volumes that no pod uses while the pods are down. They are compared only once, when they are restored. */
  readonly #idleVolumes = new Set<string>();
  #hasCheckedWrites = false;
  constructor(nodeName: string, copies: VolumeCopies) {
    this.#nodeName = nodeName;
    this.#copies = copies;
  }

  #onThisNode(volumes: readonly VolumeDirectory[]): readonly VolumeDirectory[] {
    return volumes.filter(({ nodes }) => nodes?.includes(this.#nodeName) ?? true);
  }

  async findForeign(volumes: readonly VolumeDirectory[]): Promise<readonly VolumeDirectory[]> {
    return findForeignVolumes(await readDiskLayout(), this.#onThisNode(volumes));
  }

  async #checkWrites(volumes: readonly VolumeDirectory[]): Promise<void> {
    if (this.#hasCheckedWrites) return;
    const mounted = await listMountedSince((await readCheckedUntilMs()) ?? Infinity);
    const { unrestorable } = await findOwnVolumes(await readDiskLayout(), [...volumes, ...mounted]);
    await noteUnrestorableWrites(unrestorable, Date.now());
    this.#hasCheckedWrites = true;
  }

  /** Call this before the objects are read, because a write until now spoils only earlier checkpoints. */
  async prepareSave(volumes: readonly VolumeDirectory[]): Promise<void> {
    await this.#checkWrites(this.#onThisNode(volumes));
    await beginWatching();
  }

  async save(
    volumesId: string,
    volumes: readonly VolumeDirectory[],
    podDirectories: readonly string[],
    mappedInodes: readonly string[],
  ): Promise<void> {
    const { paths, roles } = await findOwnVolumes(await readDiskLayout(), this.#onThisNode(volumes));
    await this.#copies.save(volumesId, [...paths, ...podDirectories], mappedInodes);
    await this.#copies.saveRest(volumesId, roles);
  }

  /** Returns the changed volumes that pods which keep running use. Rejects if the node cannot be restored. */
  async inspect({ volumesId, takenAtMs }: CheckpointSummary, use: VolumeUse): Promise<readonly string[]> {
    const volumes = this.#onThisNode(use.volumes);
    const saved = await this.#copies.listSaved(volumesId);
    await this.#checkWrites(volumes);
    if (saved.rest !== undefined) {
      await requireNoUnrestorableWrite(this.#nodeName, takenAtMs);
      requireNoRemoteWriter(await listWrittenPaths(), takenAtMs, use.exemptStorage);
    }
    const { paths } = await findOwnVolumes(await readDiskLayout(), [...volumes, ...(await listMountedSince(0))], saved);
    for (const parent of new Set(paths.map((volume) => path.dirname(volume)))) {
      await this.#requireDirectory(parent, use);
    }
    await this.#copies.requireCopies(volumesId, paths);
    const keptMounts = await Promise.all(use.keptMounts.map(resolveLinks));
    const isInUse = (volume: string): boolean =>
      [...use.keptMounts, ...keptMounts].some((mount) => isAtOrBelow(mount, volume));
    for (const volume of paths) {
      if (!isInUse(volume)) this.#idleVolumes.add(volume);
    }
    return this.#copies.findChanged(volumesId, paths.filter(isInUse));
  }

  /** A rollback follows no link that a test may have created. The root of the default StorageClass can be one. */
  async #requireDirectory(directory: string, { volumes }: VolumeUse): Promise<void> {
    if ((await resolveLinks(directory)) === directory) return;
    if (volumes.some((each) => each.provisionedAtMs !== undefined && path.dirname(each.path) === directory)) return;
    throw cannotRollBack(`${directory} on ${this.#nodeName} has become a symbolic link`);
  }

  async restoreIdle(volumesId: string, confirmUnused: () => Promise<unknown>): Promise<void> {
    await this.#copies.restore(volumesId, [...this.#idleVolumes], confirmUnused);
    this.#idleVolumes.clear();
  }

  /** Call this when the pods have booted. */
  async end(): Promise<void> {
    if (this.#hasCheckedWrites) await beginWatching();
    this.#hasCheckedWrites = false;
  }
}
