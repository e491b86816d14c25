import path from 'node:path';
import { sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { AllocationFiles } from '../placement/allocation-files.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { entriesIn } from '../contracts/directory-entries.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { KubeletSettings } from '../settings/config.ts';
import type { ImageCollector } from '../images/image-collector.ts';
import { linkRunning, removeDeadLinks } from '../logs/log-links.ts';
import { rotateLogs } from '../logs/log-rotation.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import type { PodRuntime } from '../runtime/pod-runtime.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import type { PodVolumes } from '../volumes/pod-volumes.ts';

const everyMs = 10_000;
/** The interval while orphaned pods are being removed, or not all sources have synced. */
const busyEveryMs = 2_000;
/** Timers may fire a fraction of a millisecond early, which would skip due work on every pass. */
const earlyMaxMs = 1;
/** Leftover pod directories are rare. They come from a killed kubelet or a busy volume. */
const leftoversEveryMs = 20_000;
/** Upstream's delay after a pod has failed to stop. */
const orphanRetryMs = 10_000;
const imagesEveryMs = 300_000;

export interface HousekeepingDeps extends ServiceDependencies {
  readonly settings: KubeletSettings;
  readonly logLinksDir: string;
  readonly cri: Pick<ContainerRuntime, 'reopenContainerLog'>;
  readonly cache: RuntimeCache;
  readonly runtime: PodRuntime;
  readonly volumes: PodVolumes;
  readonly cgroups: PodCgroups;
  readonly known: (uid: string) => boolean;
  readonly images: Pick<ImageCollector, 'begin' | 'collect'>;
  readonly allocationFiles: Pick<AllocationFiles, 'write'>;
  /** Whether all sources were read: unknown pods can be removed then. */
  readonly complete: () => boolean;
}

/** Removes containers, volumes and cgroups without a pod; rotates logs and collects unused images. */
export class Housekeeping implements Runnable {
  readonly name = 'housekeeping';
  readonly #deps: HousekeepingDeps;
  #imagesAtMs: number;
  #logsAtMs: number;
  /** -Infinity until this kubelet has removed leftovers for the first time. */
  #leftoversAtMs = -Infinity;
  #isBusy = true;
  /** Pods that are being stopped, each within its own grace period, or whose volumes are being removed. */
  readonly #leaving = new Map<string, Promise<void>>();
  constructor(deps: HousekeepingDeps) {
    this.#deps = deps;
    this.#imagesAtMs = deps.clock.monotonicMs();
    this.#logsAtMs = deps.clock.monotonicMs();
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#work(signal);
    await Promise.all(this.#leaving.values());
  }

  async #work(signal: AbortSignal): Promise<void> {
    await this.#guarded('image list', async () => this.#deps.images.begin());
    while (!signal.aborted) {
      await sleep(relaxed(this.#deps.clock), this.#pauseMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      this.#removeOrphans(signal);
      if (this.#knowsPods())
        await this.#guarded('allocation checkpoint', async () => this.#deps.allocationFiles.write());
      const nowMs = this.#deps.clock.monotonicMs() + earlyMaxMs;
      if (nowMs - this.#logsAtMs >= this.#deps.settings.containerLogCheckMs) {
        this.#logsAtMs = nowMs;
        for (const state of this.#deps.cache.all())
          await this.#guarded(`log rotation of pod ${state.uid}`, async () =>
            rotateLogs([state], this.#deps.settings, this.#deps),
          );
      }
      if (nowMs - this.#leftoversAtMs >= leftoversEveryMs && this.#knowsPods()) {
        const { cache, logLinksDir } = this.#deps;
        if (this.#leftoversAtMs === -Infinity)
          await this.#guarded('missing log links', async () => linkRunning(logLinksDir, cache.all()));
        this.#leftoversAtMs = nowMs;
        await this.#guarded('orphaned pod directories', async () => this.#leftovers());
        await this.#guarded('links to logs', async () => removeDeadLinks(logLinksDir));
      }
      if (nowMs - this.#imagesAtMs >= imagesEveryMs) {
        this.#imagesAtMs = nowMs;
        await this.#guarded('image garbage collection', async () => this.#deps.images.collect());
      }
    }
  }

  get #pauseMs(): number {
    return this.#isBusy ? busyEveryMs : Math.min(everyMs, this.#deps.settings.containerLogCheckMs);
  }

  async #guarded(what: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (err) {
      this.#deps.logger.debug({ what, cause: errorMessage(err) }, 'housekeeping failed and will be retried');
    }
  }

  #knowsPods(): boolean {
    return this.#deps.complete() && this.#deps.cache.reachable;
  }

  /** Runs concurrently, so that a pod that stops slowly does not block the others. */
  #removeOrphans(signal: AbortSignal): void {
    const { cache, known, logger } = this.#deps;
    const orphans = cache.all().filter(({ uid }) => !known(uid));
    this.#isBusy = !this.#knowsPods() || orphans.length > 0;
    if (!this.#knowsPods()) return;
    for (const state of orphans.filter(({ uid }) => !this.#leaving.has(uid))) {
      const { uid, namespace, name } = state;
      logger.info({ pod: `${namespace}/${name}`, uid }, 'removing a pod that no longer exists in any source');
      const removed = this.#guarded(`orphaned pod ${uid}`, async () =>
        this.#removeOrphan(state).catch(async (err: unknown) => {
          await sleep(this.#deps.clock, orphanRetryMs, { signal });
          throw err;
        }),
      );
      this.#leaving.set(
        uid,
        removed.finally(() => this.#leaving.delete(uid)),
      );
    }
  }

  async #removeOrphan(state: PodRuntimeState): Promise<void> {
    const { cache, runtime } = this.#deps;
    await runtime.stop(state.uid, state, { pod: undefined });
    await runtime.remove(await cache.refresh(state.uid), `${state.namespace}_${state.name}_${state.uid}`);
    await cache.refresh(state.uid);
  }

  /** Runs concurrently, so that a CSI driver that hangs blocks no other work. */
  #removeDirectory(uid: string): void {
    if (this.#leaving.has(uid)) return;
    const removed = this.#guarded(`directory of pod ${uid}`, async () => this.#deps.volumes.tearDown(uid));
    this.#leaving.set(
      uid,
      removed.finally(() => this.#leaving.delete(uid)),
    );
  }

  async #leftovers(): Promise<void> {
    const { cache, volumes, cgroups, known } = this.#deps;
    const isLeft = (uid: string): boolean => !known(uid) && cache.lacks(uid);
    for (const uid of (await volumes.uids()).filter(isLeft)) this.#removeDirectory(uid);
    for (const uid of (await cgroups.uids()).filter(isLeft))
      await this.#guarded(`cgroup of pod ${uid}`, async () => void (await cgroups.remove(uid)));
    const { podLogsDir } = this.#deps.settings;
    for (const name of await entriesIn(podLogsDir)) {
      // NAMESPACE_NAME_UID
      const uid = /^[^_]+_[^_]+_([^_]+)$/.exec(name)?.[1];
      if (uid !== undefined && isLeft(uid))
        await this.#guarded(`logs of pod ${uid}`, async () => removeTree(path.join(podLogsDir, name)));
    }
  }
}
