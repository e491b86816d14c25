/**
 * A node keeps the volumes of a checkpoint in a directory named by the checkpoint's `volumesId`. Its file
 * volumes.json lists their paths, and the copy of the first one is in "0", that of the second in "1", and so on. The
 * directories of pods are among them. Beside them is the list of the node's images for the kubelet.
 */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../../base/errors.ts';
import { removeTree } from '../../../base/files/file-tree.ts';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { imageIdsFile } from '../../../kubelet/contracts/checkpoint-images.ts';
import { exists } from '../../../kubelet/contracts/directory-entries.ts';
import { inParallel } from '../../../host/in-parallel.ts';
import { mustRun } from '../../../host/run-command.ts';
import { syncTreesCommand } from '../../../host/sync-trees.ts';
import { cannotRollBack } from '../contracts.ts';
import { findInnerMounts, removeAroundMounts } from './inner-mounts.ts';
import { overlaps, type OwnVolumes } from './own-volumes.ts';
import { VolumeCopy } from './volume-copy.ts';

const parallelVolumes = 4;

async function onlyExisting(volumes: readonly string[]): Promise<readonly string[]> {
  const distinct = [...new Set(volumes)];
  const doExist = await Promise.all(distinct.map((volume) => exists(volume)));
  return distinct.filter((_, index) => doExist[index]);
}

/** The copies of one node's volumes, for all checkpoints. */
export class VolumeCopies {
  readonly #root: string;
  constructor(root: string) {
    this.#root = root;
  }

  #indexFile(volumesId: string): string {
    return path.join(this.#root, volumesId, 'volumes.json');
  }

  /** Returns the copies by the paths of their volumes. */
  async #open(volumesId: string): Promise<ReadonlyMap<string, VolumeCopy>> {
    const index = await readFile(this.#indexFile(volumesId), 'utf8').catch(ignoreErrno('ENOENT'));
    if (index === undefined) throw cannotRollBack('a node lacks its part of the checkpoint');
    const copies = new Map<string, VolumeCopy>();
    for (const [position, volume] of (JSON.parse(index) as readonly string[]).entries()) {
      copies.set(volume, new VolumeCopy(volume, path.join(this.#root, volumesId, String(position))));
    }
    return copies;
  }

  async save(volumesId: string, volumes: readonly string[], mappedInodes: readonly string[]): Promise<void> {
    await mkdir(path.join(this.#root, volumesId), { recursive: true, mode: 0o700 });
    await replaceFile(this.#indexFile(volumesId), JSON.stringify(await onlyExisting(volumes)));
    const copies = await this.#open(volumesId);
    await inParallel([...copies.values()], parallelVolumes, (copy) => copy.save(mappedInodes));
  }

  async protectImages(volumesId: string, imageIds: readonly string[]): Promise<void> {
    await writeFile(path.join(this.#root, volumesId, imageIdsFile), imageIds.join('\n'));
  }

  async listSaved(volumesId: string): Promise<readonly string[]> {
    return [...(await this.#open(volumesId)).keys()];
  }

  async sync(volumesId: string): Promise<void> {
    if ((await this.#open(volumesId)).size === 0) return;
    const [shell, ...args] = syncTreesCommand([path.join(this.#root, volumesId)]);
    await mustRun(shell, args);
    await syncDirectory(this.#root);
  }

  async removeExcept(volumesIds: readonly string[]): Promise<void> {
    for (const name of (await readdir(this.#root).catch(ignoreErrno('ENOENT'))) ?? []) {
      if (!volumesIds.includes(name)) await removeTree(path.join(this.#root, name));
    }
  }

  /** Returns those of the node's own volumes that have changed or are new. */
  async findChanged(volumesId: string, volumes: OwnVolumes): Promise<readonly string[]> {
    const copies = await this.#open(volumesId);
    const isNew = (volume: string): boolean => ![...copies.keys()].some((saved) => overlaps(volume, saved));
    const changed = [...(await onlyExisting(volumes.paths.filter(isNew)))];
    await inParallel([...copies], parallelVolumes, async ([volume, copy]) => {
      if (!volumes.includes(volume)) return;
      if (!(await copy.exists())) throw cannotRollBack(`the checkpoint's copy of ${volume} is missing`);
      if (await copy.hasChanged()) changed.push(volume);
    });
    return changed;
  }

  /** Removes a volume that the checkpoint does not have. */
  async restore(volumesId: string, volumes: readonly string[], confirmUnused?: () => Promise<unknown>): Promise<void> {
    const copies = await this.#open(volumesId);
    await inParallel(volumes, parallelVolumes, async (volume) => {
      const copy = copies.get(volume);
      if (copy === undefined) await removeAroundMounts(volume, await findInnerMounts(volume));
      else await copy.restore(confirmUnused);
    });
  }
}
