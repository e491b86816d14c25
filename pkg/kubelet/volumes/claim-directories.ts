import { stat } from 'node:fs/promises';
import path from 'node:path';
import {
  claimDirectoriesRoot,
  isDirectoryVolumeName,
  type Removal,
  removalAnnotation,
  removalsOf,
  removalText,
} from '../../api/claim-directories.ts';
import {
  copiesOf,
  copyAnnotation,
  type CopyState,
  type DirectoryCopy,
  copyText,
  isSnapshotDirectoryName,
} from '../../api/directory-copies.ts';
import { sharedDirectoriesRoot, sharingAnnotation, sharingRole } from '../../api/shared-directories.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import type { Logger } from '../../base/log.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { nodes } from '../../client/resources.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { copyDirectory, makeClaimDirectory, partOf } from './copy-directory.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';
import { mountPointsBelow } from './mounts.ts';
import { readSharingRole } from './shared-claims.ts';

interface RunningCopy {
  readonly stop: AbortController;
  readonly done: Promise<void>;
}

const isDirectoryName = (name: string): boolean => isDirectoryVolumeName(name) || isSnapshotDirectoryName(name);

/**
 * Copies and removes the directories of PVCs and snapshots when a Node annotation requests it, and responds in the same
 * annotation. Failures are retried on each Node update. One directory is copied at a time.
 */
export class ClaimDirectories {
  readonly #logger: Logger;
  readonly #root: string;
  readonly #sharedRoot: string;
  readonly #removing = new Map<string, Promise<void>>();
  readonly #copying = new Map<string, RunningCopy>();
  readonly #turns = new KeyedMutex();
  readonly #mountsBelow: (directory: string) => Promise<readonly string[]>;
  constructor(
    logger: Logger,
    root = claimDirectoriesRoot,
    mountsBelow = async (at: string) => mountPointsBelow(at),
    sharedRoot = sharedDirectoriesRoot,
  ) {
    this.#sharedRoot = sharedRoot;
    this.#mountsBelow = mountsBelow;
    this.#logger = logger;
    this.#root = root;
  }

  observe(client: ApiClient, node: Node): void {
    const removals = removalsOf(node.metadata.annotations);
    const respond = async (annotation: string, text: string | null): Promise<void> => {
      const body = { metadata: { annotations: { [annotation]: text } } };
      await client.patch(nodes, { name: node.metadata.name ?? '' }, { type: 'merge', body }).catch((err: unknown) => {
        this.#logger.debug(
          { annotation, cause: errorMessage(err) },
          'failed to report the result of a claim directory request',
        );
      });
    };
    const role = readSharingRole(this.#root, this.#sharedRoot);
    if (role !== sharingRole(node)) void respond(sharingAnnotation, role ?? null);
    for (const [name, state] of removals)
      if (state.kind !== 'done' && !this.#removing.has(name))
        this.#removing.set(
          name,
          this.#remove(name, (text) => respond(removalAnnotation(name), text)),
        );
    for (const [name, copy] of copiesOf(node.metadata.annotations)) {
      if (copy.state.kind === 'done' || removals.has(name) || this.#copying.has(name)) continue;
      const stop = new AbortController();
      const done = this.#copy(copy, name, stop.signal, (text) => respond(copyAnnotation(name), text));
      this.#copying.set(name, { stop, done });
    }
  }

  /** Resolves when the copies and removals that are under way have ended. */
  async settled(): Promise<void> {
    const copies = [...this.#copying.values()].map(({ done }) => done);
    await Promise.all([...copies, ...this.#removing.values()]);
  }

  async #remove(name: string, respond: (text: string) => Promise<void>): Promise<void> {
    const copying = this.#copying.get(name);
    copying?.stop.abort(new Error('the directory is no longer needed'));
    await copying?.done;
    await respond(removalText(await this.#tryRemove(name)));
    this.#removing.delete(name);
  }

  async #tryRemove(name: string): Promise<Removal> {
    if (!isDirectoryName(name)) return { kind: 'failed', message: `"${name}" is not a valid claim directory name` };
    try {
      const directory = path.join(this.#root, name);
      // A privileged pod with bidirectional propagation can leave a mount here. Its files are not the claim's.
      const [mount] = await this.#mountsBelow(directory);
      if (mount !== undefined) return { kind: 'failed', message: `${mount} is a mount point; unmount it on the node` };
      // A copy for a claim that was deleted before it was bound can be among the shared volumes.
      for (const each of [directory, path.join(this.#sharedRoot, name)]) {
        await removeTree(partOf(each));
        await removeTree(each);
      }
      return { kind: 'done' };
    } catch (err) {
      return { kind: 'failed', message: errorMessage(err) };
    }
  }

  async #copy(
    copy: DirectoryCopy,
    name: string,
    signal: AbortSignal,
    respond: (text: string) => Promise<void>,
  ): Promise<void> {
    const state = await this.#turns.take('copy', () => this.#tryCopy(copy, name, signal));
    if (!signal.aborted) await respond(copyText({ ...copy, state }));
    this.#copying.delete(name);
  }

  async #tryCopy({ source, isShared }: DirectoryCopy, name: string, signal: AbortSignal): Promise<CopyState> {
    const wrong = [source, name].find((each) => !isDirectoryName(each));
    if (wrong !== undefined) return { kind: 'failed', message: `"${wrong}" is not a valid claim directory name` };
    const from = path.join(this.#root, source);
    const to = path.join(isShared ? this.#sharedRoot : this.#root, name);
    try {
      const found = await stat(to).catch(ifMissing);
      if (found !== undefined) return { kind: 'done', atMs: found.ctimeMs };
      // A claim's directory is created by its first pod. Before that, the volume is empty.
      if (isDirectoryVolumeName(source)) await makeClaimDirectory(from);
      await copyDirectory(from, to, signal);
      return { kind: 'done', atMs: (await stat(to)).ctimeMs };
    } catch (err) {
      // The error can have a line for each file.
      return { kind: 'failed', message: errorMessage(err).replace(/\n.*/s, '') };
    }
  }
}

function ifMissing(err: unknown): undefined {
  if (!isNotFound(err)) throw err;
}
