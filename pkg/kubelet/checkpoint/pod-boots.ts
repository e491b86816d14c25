import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { copyTree } from '../../base/archive/copy-tree.ts';
import type { Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';
import { type BootPlan, type FileSetId, type PendingBoot, PodFilesError } from '../contracts/rollback-calls.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import { type CreatedContainer, PodBoot, type PodBootDeps } from './pod-boot.ts';
import { savePod, takeInventory } from './save-pod.ts';
import { readSavedPod, type SavedPod } from './saved-pod.ts';

const pollMs = 30;
/** How long a pod may take to start when no rollback waits for it. */
const unattendedMsMax = 120_000;

export interface PodBootsDeps extends PodBootDeps {
  readonly cache: { get(uid: string): PodRuntimeState };
  readonly records: { get(uid: string): { readonly pod: Pod } | undefined };
}

/**
 * 'attended' during a checkpoint or a rollback, 'finished' after it, and 'abandoned' if it has failed or died. In that
 * case nothing finds out which files keep a container from starting, so one that exits gets its files late.
 */
type Stage = 'attended' | 'finished' | 'abandoned';

/** Saves the files of the pods that a checkpoint shuts down, and gives them to their next containers. */
export class PodBoots {
  readonly #deps: PodBootsDeps;
  /** The maps are by pod UID. */
  readonly #boots = new Map<string, PodBoot>();
  readonly #savers = new Map<string, () => Promise<void>>();
  readonly #errors = new Map<string, PodFilesError>();
  /** The containers that have started with saved files since the last rollback began. */
  readonly #restoredIds = new Set<string>();
  #startingPods: ReadonlySet<string> = new Set();
  #stage: Stage = 'finished';
  #awaitsAll = false;
  #expiresAtMs = Infinity;
  #timer: Timer | undefined;
  constructor(deps: PodBootsDeps) {
    this.#deps = deps;
  }

  /** Call this while the pod runs. Rejects if its files cannot be saved. */
  async prepareSave(pod: Pod, state: PodRuntimeState, parent: string): Promise<void> {
    const uid = podUid(pod);
    const directory = path.join(parent, uid);
    const boot = this.#boots.get(uid);
    this.#stage = 'attended';
    this.#errors.delete(uid);
    if (boot?.isComplete === false) {
      // The pod is still starting with the files of its last shutdown.
      await mkdir(parent, { recursive: true, mode: 0o700 });
      await this.#explain(pod, 'save', () => copyTree(boot.archives.directory, directory, {}));
      this.#savers.set(uid, () => this.#load(uid, parent, []));
      return;
    }
    const stoppedAtMs = this.#deps.clock.nowMs();
    const inventory = await this.#explain(pod, 'save', () =>
      takeInventory(this.#deps, pod, state, stoppedAtMs, this.#restoredIds),
    );
    this.#savers.set(uid, async () => {
      await savePod(inventory, directory);
      await this.#load(uid, parent, []);
    });
  }

  /** Call this when the containers have exited. If it rejects, keep them, and call it again. */
  async save(pod: Pod): Promise<void> {
    const uid = podUid(pod);
    await this.#explain(pod, 'save', async () => this.#savers.get(uid)?.());
    this.#savers.delete(uid);
    this.#errors.delete(uid);
  }

  /** Throws the reason why the pod's files could not be saved or restored. */
  throwIfFailed(uid: string): void {
    const error = this.#errors.get(uid);
    if (error !== undefined) throw error;
  }

  async #explain<T>(pod: Pod, verb: 'save' | 'restore', work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (cause) {
      const message = `cannot ${verb} the files of pod ${podNamespace(pod)}/${podName(pod)}: ${errorMessage(cause)}`;
      const error = new PodFilesError(message, { cause });
      this.#errors.set(podUid(pod), error);
      throw error;
    }
  }

  async #load(uid: string, parent: string, lateFiles: readonly FileSetId[]): Promise<void> {
    const directory = path.join(parent, uid);
    const saved = await readSavedPod(directory);
    if (saved !== undefined) this.#boots.set(uid, new PodBoot(this.#deps, uid, { directory, saved }, lateFiles));
  }

  /** Call this before the pods of a rollback start. */
  async begin({ directory, startingPods, lateFiles }: BootPlan): Promise<void> {
    this.#stage = 'attended';
    this.#awaitsAll = false;
    this.#startingPods = new Set(startingPods);
    for (const each of [this.#boots, this.#savers, this.#errors, this.#restoredIds]) each.clear();
    await Promise.all(startingPods.map((uid) => this.#load(uid, directory, lateFiles)));
    this.#pollSoon();
  }

  /** Call this when a pod has been emptied between two trials. It needs its files again if no other trial follows. */
  rewind(uid: string): void {
    const boot = this.#boots.get(uid);
    if (boot !== undefined) this.#boots.set(uid, new PodBoot(this.#deps, uid, boot.archives, []));
  }

  /** Only the first call after a checkpoint or a rollback counts. */
  end(stage: Exclude<Stage, 'attended'>): void {
    if (this.#stage !== 'attended') return;
    this.#stage = stage;
    this.#startingPods = new Set();
    this.#expiresAtMs = this.#deps.clock.monotonicMs() + unattendedMsMax;
    this.#forgetEnded();
    this.#pollSoon();
  }

  stop(): void {
    this.#boots.clear();
    this.#timer?.cancel();
  }

  /** Returns undefined if the pull policy applies. A container that was running at the checkpoint has an `id`. */
  bootImage(pod: Pod, container: string): { readonly id: string | undefined } | undefined {
    const uid = podUid(pod);
    const boot = this.#bootOf(uid, container);
    if (boot === undefined && !this.#startingPods.has(uid)) return undefined;
    return { id: boot?.archives.saved.images[container] };
  }

  /** Returns the record of the pod's shutdown, while the pod is starting again. */
  savedPod(uid: string): SavedPod | undefined {
    return this.#boots.get(uid)?.archives.saved;
  }

  /** After a rollback, a restart of a container is an ordinary one. */
  #bootOf(uid: string, container: string): PodBoot | undefined {
    const boot = this.#boots.get(uid);
    return this.#stage === 'finished' && boot?.wasCreated(container) === true ? undefined : boot;
  }

  async beforeCreate(pod: Pod, sandboxId: string): Promise<void> {
    const boot = this.#boots.get(podUid(pod));
    if (boot !== undefined) await this.#explain(pod, 'restore', () => boot.beforeCreate(pod, sandboxId));
  }

  async beforeStart(pod: Pod, container: CreatedContainer): Promise<void> {
    const boot = this.#bootOf(podUid(pod), container.name);
    if (boot === undefined) return;
    if (this.#stage === 'abandoned' && boot.wasCreated(container.name)) boot.postponeFiles(container.name);
    this.#restoredIds.add(container.id);
    await this.#explain(pod, 'restore', () => boot.beforeStart(pod, container));
  }

  listPending(awaitsAll: boolean): readonly PendingBoot[] {
    for (const uid of this.#startingPods) this.throwIfFailed(uid);
    this.#awaitsAll = awaitsAll;
    this.#pollSoon();
    return [...this.#boots].flatMap(([uid, boot]) => {
      const pod = this.#findPod(uid);
      if (pod === undefined || !this.#isWatched(boot)) return [];
      return [boot.describe(pod, this.#deps.cache.get(uid))];
    });
  }

  #findPod(uid: string): Pod | undefined {
    const pod = this.#deps.records.get(uid)?.pod;
    return pod?.metadata.deletionTimestamp === undefined ? pod : undefined;
  }

  #isWatched(boot: PodBoot): boolean {
    return boot.hasLateFiles || this.#awaitsAll || this.#stage !== 'attended';
  }

  #pollSoon(): void {
    if (this.#timer !== undefined || !this.#boots.values().some((boot) => this.#isWatched(boot))) return;
    this.#timer = this.#deps.clock.after(pollMs, () => void this.#poll());
  }

  async #poll(): Promise<void> {
    const { cache } = this.#deps;
    for (const [uid, boot] of new Map(this.#boots)) {
      const pod = this.#findPod(uid);
      if (pod === undefined || !this.#isWatched(boot) || this.#errors.has(uid)) continue;
      // The next call of `listPending` reports the error.
      await this.#explain(pod, 'restore', () => boot.advance(pod, cache.get(uid))).catch(() => undefined);
    }
    this.#forgetEnded();
    this.#timer = undefined;
    this.#pollSoon();
  }

  #forgetEnded(): void {
    if (this.#stage === 'attended') return;
    const hasExpired = this.#deps.clock.monotonicMs() > this.#expiresAtMs;
    for (const [uid, boot] of this.#boots) {
      const hasAllFiles = this.#stage === 'finished' && boot.isEachCreated && !boot.hasLateFiles;
      if (hasAllFiles || boot.isComplete || hasExpired || this.#errors.has(uid)) this.#boots.delete(uid);
    }
  }
}
