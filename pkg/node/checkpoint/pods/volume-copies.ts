/**
 * A node keeps its part of a checkpoint in a directory named by the checkpoint's `volumesId`:
 *
 *   volumes.json    The paths of the volumes, and of the directories of pods. The copy of the first one is in "0", that
 *                   of the second in "1", and so on.
 *   rest            The node's other data, under its own paths, for the case that a test makes it a volume
 *   rest.json       The paths that were left out of that
 *   listings        The listings of those parts of "rest" that a rollback has restored
 *   pods            The containers' own files and the memory volumes. The kubelet writes and reads them.
 *   late-files.json Those of them that pods get only after their start. It is missing until a rollback has found out.
 *   image-ids       The node's images, for the kubelet
 *
 * Formats 1 and 2 have only the volumes, and format 3 also has the images.
 */
import { hash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../../base/errors.ts';
import { removeTree } from '../../../base/files/file-tree.ts';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { imageIdsFile } from '../../../kubelet/contracts/checkpoint-images.ts';
import { entriesIn, removeIfEmpty } from '../../../kubelet/contracts/directory-entries.ts';
import type { FileSetId } from '../../../kubelet/contracts/rollback-calls.ts';
import { inParallel } from '../../../cluster/host/in-parallel.ts';
import { mustRun } from '../../../cluster/host/run-command.ts';
import { syncTreesCommand } from '../../../cluster/host/sync-trees.ts';
import { cannotRollBack } from '../../../cluster/checkpoint/contracts.ts';
import { copyFiles } from './copy-files.ts';
import { findInnerMounts, removeAroundMounts } from './inner-mounts.ts';
import { type PathRoles, roleOf, splitByRole } from './node-paths.ts';
import { isRestorable, resolveLinks, type SavedPaths } from './own-volumes.ts';
import { isPresent, VolumeCopy } from './volume-copy.ts';

const parallelVolumes = 4;
const podsDirectory = 'pods';

async function onlyPresent(paths: readonly string[]): Promise<readonly string[]> {
  const distinct = [...new Set(paths)];
  const arePresent = await Promise.all(distinct.map(isPresent));
  return distinct.filter((_, index) => arePresent[index]);
}

async function readList(file: string): Promise<readonly string[] | undefined> {
  const text = await readFile(file, 'utf8').catch(ignoreErrno('ENOENT'));
  return text === undefined ? undefined : (JSON.parse(text) as readonly string[]);
}

/** The copies of one node's volumes, for all checkpoints. */
export class VolumeCopies {
  readonly #root: string;
  constructor(root: string) {
    this.#root = root;
  }

  #path(volumesId: string, ...names: readonly string[]): string {
    return path.join(this.#root, volumesId, ...names);
  }

  podsDirectory(volumesId: string): string {
    return this.#path(volumesId, podsDirectory);
  }

  async listSaved(volumesId: string): Promise<SavedPaths> {
    const volumes = await readList(this.#path(volumesId, 'volumes.json'));
    if (volumes === undefined) throw cannotRollBack('a node lacks its part of the checkpoint');
    const skipped = await readList(this.#path(volumesId, 'rest.json'));
    return { volumes, rest: skipped && { root: this.#path(volumesId, 'rest'), skipped } };
  }

  /** Returns the copies by the paths of their volumes. A volume that the checkpoint does not have has none. */
  async #open(volumesId: string, volumes: readonly string[]): Promise<ReadonlyMap<string, VolumeCopy | undefined>> {
    const saved = await this.listSaved(volumesId);
    const positions = new Map(saved.volumes.map((volume, position) => [volume, position]));
    const copies = new Map<string, VolumeCopy | undefined>();
    for (const volume of volumes) {
      const position = positions.get(volume);
      if (position !== undefined) {
        const copy = new VolumeCopy(volume, this.#path(volumesId, String(position)));
        if (!(await copy.exists())) throw cannotRollBack(`the checkpoint's copy of ${volume} is missing`);
        copies.set(volume, copy);
        continue;
      }
      const data = this.#path(volumesId, 'rest', volume);
      // A link in the copy leads to the node's own files.
      const isInRest = (await resolveLinks(path.dirname(data))) === path.dirname(data) && (await isPresent(data));
      const listings = this.#path(volumesId, 'listings', hash('sha256', volume));
      copies.set(volume, isInRest ? new VolumeCopy(volume, listings, data) : undefined);
    }
    return copies;
  }

  async save(volumesId: string, volumes: readonly string[], mappedInodes: readonly string[]): Promise<void> {
    await mkdir(this.#path(volumesId), { recursive: true, mode: 0o700 });
    const present = await onlyPresent(volumes);
    await replaceFile(this.#path(volumesId, 'volumes.json'), JSON.stringify(present));
    await inParallel([...present.entries()], parallelVolumes, ([position, volume]) =>
      new VolumeCopy(volume, this.#path(volumesId, String(position))).save(mappedInodes),
    );
  }

  /** Copies the node's data outside its volumes. Call `save` first. */
  async saveRest(volumesId: string, nodeRoles: PathRoles): Promise<void> {
    const skipped = [...nodeRoles].filter(([, role]) => !isRestorable(role)).map(([file]) => file);
    const roles = new Map(nodeRoles);
    for (const volume of (await this.listSaved(volumesId)).volumes) roles.set(volume, 'ignored');
    const parts = (await splitByRole(roles, '/')).filter((part) => isRestorable(roleOf(roles, part)));
    const namesFile = this.#path(volumesId, 'rest-names');
    await writeFile(namesFile, (await onlyPresent(parts)).map((part) => `.${part}\0`).join(''));
    // The node's own processes keep running.
    const selection = ['--ignore-failed-read', '--null', `--files-from=${namesFile}`];
    await copyFiles('/', this.#path(volumesId, 'rest'), [], selection);
    await replaceFile(this.#path(volumesId, 'rest.json'), JSON.stringify(skipped));
  }

  async protectImages(volumesId: string, imageIds: readonly string[]): Promise<void> {
    await writeFile(this.#path(volumesId, imageIdsFile), imageIds.join('\n'));
  }

  /** Returns undefined if pods have saved files, and no rollback has found out yet when they can have them. */
  async readLateFiles(volumesId: string): Promise<readonly FileSetId[] | undefined> {
    const lateFiles = await readList(this.#path(volumesId, 'late-files.json'));
    return lateFiles ?? ((await isPresent(this.podsDirectory(volumesId))) ? undefined : []);
  }

  async writeLateFiles(volumesId: string, lateFiles: readonly FileSetId[]): Promise<void> {
    await replaceFile(this.#path(volumesId, 'late-files.json'), JSON.stringify(lateFiles));
  }

  async sync(volumesId: string): Promise<void> {
    const [shell, ...args] = syncTreesCommand([this.#path(volumesId)]);
    await mustRun(shell, args);
    await syncDirectory(this.#root);
  }

  /** Frees the space of a checkpoint that has failed. Its pods have yet to start with their files. */
  async discard(volumesId: string): Promise<void> {
    for (const name of await entriesIn(this.#path(volumesId))) {
      if (name !== podsDirectory) await removeTree(this.#path(volumesId, name));
    }
  }

  async removeExcept(volumesIds: readonly string[]): Promise<void> {
    for (const name of await entriesIn(this.#root)) {
      if (!volumesIds.includes(name)) await removeTree(path.join(this.#root, name));
    }
  }

  /** Rejects if one of the volumes cannot be restored. */
  async requireCopies(volumesId: string, volumes: readonly string[]): Promise<void> {
    await this.#open(volumesId, volumes);
  }

  /** Returns those of the volumes that have changed or are new. */
  async findChanged(volumesId: string, volumes: readonly string[]): Promise<readonly string[]> {
    const changed: string[] = [];
    await inParallel([...(await this.#open(volumesId, volumes))], parallelVolumes, async ([volume, copy]) => {
      if (await (copy?.hasChanged() ?? isPresent(volume))) changed.push(volume);
    });
    return changed;
  }

  /** Removes a volume that the checkpoint does not have. */
  async restore(volumesId: string, volumes: readonly string[], confirmUnused?: () => Promise<unknown>): Promise<void> {
    await inParallel([...(await this.#open(volumesId, volumes))], parallelVolumes, async ([volume, copy]) => {
      if (copy !== undefined) return copy.restore(confirmUnused);
      if (!(await isPresent(volume))) return;
      await removeAroundMounts(volume, await findInnerMounts(volume));
      await this.#removeNewParents(volumesId, volume);
    });
  }

  /** Removes the empty directories that were created together with a volume. */
  async #removeNewParents(volumesId: string, volume: string): Promise<void> {
    const { volumes, rest } = await this.listSaved(volumesId);
    if (rest === undefined) return;
    const formerPaths = [...volumes, ...rest.skipped];
    for (let parent = path.dirname(volume); ; parent = path.dirname(parent)) {
      if (formerPaths.some((former) => isAtOrBelow(former, parent))) return;
      if (await isPresent(path.join(rest.root, parent))) return;
      await removeIfEmpty(parent);
    }
  }
}
