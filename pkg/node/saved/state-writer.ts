import { readdir } from 'node:fs/promises';
import path from 'node:path';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { isTemporaryName, replaceFile } from '../../base/files/replace-file.ts';
import { bufferMember, memberStream, type NewMember, writeArchive } from '../../cluster/saved-files/archive.ts';
import {
  type NodeFile,
  savedFormat,
  type SavedKeys,
  type SavedManifest,
  savedVersion,
} from '../../cluster/saved-files/node-file.ts';
import { ObjectPacker } from '../../libraries/saved-state/packed-objects.ts';

/** Changes must be on disk within ten seconds. Half of that time is left for the write. */
const checkEveryMs = 5_000;

export interface StateParts {
  readonly node: string;
  readonly kubernetesVersion: KubernetesVersion;
  readonly keys: SavedKeys;
  readonly snapshot: () => MemorySnapshot;
  readonly currentRevision: () => Promise<number>;
  readonly images: { builtIn(): readonly string[] };
}

export async function stateManifest(parts: StateParts, leftOut: readonly string[]): Promise<SavedManifest> {
  const { node, kubernetesVersion, images, currentRevision } = parts;
  return {
    format: savedFormat,
    version: savedVersion,
    kubernetesVersion,
    savedAt: new Date().toISOString(),
    processor: process.arch,
    node,
    revision: await currentRevision(),
    builtImages: images.builtIn(),
    leftOut,
  };
}

function manifestMember(manifest: SavedManifest): NewMember {
  return bufferMember('manifest.json', Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`));
}

/** Returns the members of a state file, with these packed objects. */
export function stateMembers(
  manifest: SavedManifest,
  keys: SavedKeys,
  objects: readonly Buffer[],
): readonly NewMember[] {
  return [
    manifestMember(manifest),
    bufferMember('objects.json.gz', ...objects),
    bufferMember('keys.json', Buffer.from(JSON.stringify(keys))),
  ];
}

function writeStateFile(file: string, members: readonly NewMember[]): Promise<void> {
  return replaceFile(file, (handle) => writeArchive(handle, members), { mode: 0o600 });
}

/** Persists objects and keys for the next start. Volumes and images are already on the node's disk. */
export class StateWriter implements Runnable {
  readonly name = 'kept state';
  readonly #file: string;
  readonly #parts: StateParts;
  readonly #deps: ServiceDependencies;
  readonly #packer = new ObjectPacker();
  /** The revision up to which the file is current; undefined before the first write and after a failed one. */
  #revision: number | undefined;
  /** Serializes writes, because each one replaces the file. */
  #last: Promise<unknown> = Promise.resolve();
  constructor(file: string, parts: StateParts, deps: ServiceDependencies) {
    this.#file = file;
    this.#parts = parts;
    this.#deps = deps;
  }

  /** Resolves when the file has the current state. */
  write(): Promise<void> {
    return this.#enqueue(true);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    for (let tookMs = 0; ;) {
      await sleep(clock, Math.max(0, checkEveryMs - tookMs), { signal }).catch(() => undefined);
      if (signal.aborted) return;
      const startedMs = clock.monotonicMs();
      await this.#enqueue(false).catch((err: unknown) =>
        logger.warn({ file: this.#file, cause: errorMessage(err) }, 'cannot write the state to disk'),
      );
      tookMs = clock.monotonicMs() - startedMs;
    }
  }

  #enqueue(isForced: boolean): Promise<void> {
    const turn = this.#last.then(() => this.#replace(isForced));
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  async #replace(isForced: boolean): Promise<void> {
    const revision = await this.#parts.currentRevision();
    if (!isForced && revision === this.#revision) return;
    const snapshot = this.#parts.snapshot();
    if (isForced || this.#revision === undefined || this.#packer.hasChanged(snapshot)) {
      this.#revision = undefined;
      const objects = await this.#packer.pack(snapshot);
      await writeStateFile(this.#file, stateMembers(await stateManifest(this.#parts, []), this.#parts.keys, objects));
    }
    this.#revision = revision;
  }
}

/** An upper bound on the revisions between a cluster's last write to disk and its exit. */
const unseenRevisions = 1_000_000;
/** An upper bound on the revisions per millisecond, counted from `epochMs`. */
const revisionsPerMs = 200;
const epochMs = Date.UTC(2026, 0, 1);

/**
 * Returns the revision after which a restored cluster continues, so that no client sees a revision twice. It is written
 * to the state file before the API server starts, in case this process is killed before its first write. The clock term
 * covers a file that is rolled back, as in a reset.
 */
export async function reserveRevisions(
  saved: NodeFile,
  stateFile: string | undefined,
  { clock, logger }: ServiceDependencies,
): Promise<number> {
  const { file, manifest, parts } = saved;
  const revision = Math.max(manifest.revision + unseenRevisions, Math.floor(clock.nowMs() - epochMs) * revisionsPerMs);
  if (stateFile !== file) return revision;
  const others = [...parts.values()]
    .filter(({ name }) => name !== 'manifest.json')
    .map((member): NewMember => ({ ...member, content: () => memberStream(file, member) }));
  try {
    await removeLeftovers(file);
    await writeStateFile(file, [manifestMember({ ...manifest, revision }), ...others]);
  } catch (err) {
    // A cluster on a full disk must start, so that its user can delete something.
    logger.warn({ file, cause: errorMessage(err) }, 'cannot write the state to disk');
  }
  return revision;
}

/** Removes the temporary files of processes that were killed while they wrote. */
async function removeLeftovers(file: string): Promise<void> {
  const folder = path.dirname(file);
  for (const name of await readdir(folder))
    if (isTemporaryName(name) && name.startsWith(`.${path.basename(file)}.`)) await removeTree(path.join(folder, name));
}
