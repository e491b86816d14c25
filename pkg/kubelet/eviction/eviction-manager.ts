import { isCriticalPod } from '../../api/pod.ts';
import { sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { KubeletSettings } from '../settings/config.ts';
import type { PodTermination } from '../pod/termination.ts';
import { formatPod, podUid } from '../contracts/labels.ts';
import { exceededStorage, hasStorageLimits } from '../pod/storage-limits.ts';
import type { PodEvents } from '../contracts/events.ts';
import { evictionText } from './eviction-message.ts';
import type { PressureWatch } from './pressure-watch.ts';
import { addDisk, type DiskAmount, type PodMeter, type StorageUse } from '../observed/pod-meter.ts';
import { rankPods } from './rank.ts';
import { type Signal, signals, type Supplies, type Threshold } from '../node/thresholds.ts';

const everyMs = 10_000;
/** How long to wait for an evicted pod to terminate before considering the next one. */
const endMs = 30_000;
const endCheckMs = 1_000;
/** The grace period for hard evictions. */
const hardGraceSeconds = 1;

export interface EvictionManagerDeps extends ServiceDependencies {
  readonly events: PodEvents;
  readonly nodeName: string;
  readonly settings: Pick<KubeletSettings, 'evictionGraceSecondsMax' | 'localStorageLimits' | 'features'>;
  readonly pressures: PressureWatch;
  readonly meter: PodMeter;
  /** The pods that have running containers. */
  readonly pods: () => readonly Pod[];
  /** Returns false if the pod is already terminating. */
  readonly end: (uid: string, ending: PodTermination) => boolean;
  /** Whether the pod has terminated and released everything except its logs. */
  readonly hasEnded: (uid: string) => boolean;
  /** Removes dead containers and unused images. */
  readonly reclaimDisk: () => Promise<void>;
  readonly onPressure: () => void;
}

interface Measured {
  readonly used: number;
  readonly containers: ReadonlyMap<string, number>;
}

/**
 * Protects the node from running out of memory, disk space and PIDs. It reports node pressure, reclaims unused
 * resources, and then evicts pods one at a time. Pods that exceed their own ephemeral storage limits are evicted first,
 * all at once.
 */
export class EvictionManager implements Runnable {
  readonly name = 'evictions';
  readonly #deps: EvictionManagerDeps;
  /** Eviction counts, by signal or exceeded limit. */
  readonly counts = new Map<string, number>();
  constructor(deps: EvictionManagerDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    while (!signal.aborted) {
      const evicted = await this.#round().catch((err: unknown): readonly string[] => {
        logger.warn({ cause: errorMessage(err) }, 'eviction check failed');
        return [];
      });
      if (evicted.length > 0) await this.#waitForEnd(evicted, signal);
      else await sleep(relaxed(clock), everyMs, { signal }).catch(() => undefined);
    }
  }

  async #waitForEnd(uids: readonly string[], signal: AbortSignal): Promise<void> {
    const { clock, hasEnded } = this.#deps;
    const deadlineMs = clock.monotonicMs() + endMs;
    do await sleep(clock, endCheckMs, { signal }).catch(() => undefined);
    while (!signal.aborted && clock.monotonicMs() < deadlineMs && !uids.every(hasEnded));
  }

  /** Returns the uids of the pods that were evicted. */
  async #round(): Promise<readonly string[]> {
    const { pressures, onPressure, events, nodeName, settings, reclaimDisk, logger } = this.#deps;
    const { starved, supplies, isNews } = await pressures.look();
    if (isNews) onPressure();
    const overLimits = settings.localStorageLimits ? await this.#evictOverLimits() : [];
    if (overLimits.length > 0) return overLimits;
    const threshold = starved.find(({ signal }) => signals[signal].pressure === 'memory') ?? starved[0];
    if (threshold === undefined) return [];
    const { resource, pressure: kind } = signals[threshold.signal];
    events.node(nodeName, 'Warning', 'EvictionThresholdMet', `Attempting to reclaim ${resource}`);
    if (kind === 'disk' && (!pressures.supplies.hasImageDisk || !threshold.signal.startsWith('nodefs.'))) {
      await reclaimDisk().catch((err: unknown) => {
        logger.warn({ cause: errorMessage(err) }, 'failed to reclaim some node resources');
      });
      if (await pressures.isRelieved()) return [];
    }
    const evicted = await this.#evictOne(threshold, supplies);
    if (evicted === undefined)
      logger.warn({ signal: threshold.signal }, 'eviction thresholds are met, but no pod can be evicted');
    return evicted === undefined ? [] : [evicted];
  }

  async #evictOne(threshold: Threshold, supplies: Supplies): Promise<string | undefined> {
    const { pods, settings } = this.#deps;
    const { resource } = signals[threshold.signal];
    const measured = new Map<Pod, Measured | undefined>();
    for (const pod of pods().filter((each) => !isCriticalPod(each)))
      measured.set(pod, await this.#measure(pod, threshold.signal));
    const [first] = rankPods(
      resource,
      [...measured].map(([pod, use]) => ({ pod, used: use?.used })),
    );
    if (first === undefined) return undefined;
    const use = measured.get(first);
    const containers =
      resource === 'memory' ? await this.#deps.meter.containerMemory(first).catch(() => new Map()) : use?.containers;
    const cause = {
      threshold,
      supply: supplies[threshold.signal],
      containers: containers ?? new Map(),
      used: use?.used,
    };
    const { message, annotations } = evictionText(first, cause);
    const graceSecondsMax = threshold.graceMs === 0 ? hardGraceSeconds : settings.evictionGraceSecondsMax;
    return this.#evict(first, threshold.signal, { message, isDisruption: true, graceSecondsMax }, annotations);
  }

  #evict(
    pod: Pod,
    signal: string,
    ending: Omit<PodTermination, 'reason'>,
    annotations?: Readonly<Record<string, string>>,
  ): string {
    const { end, events, logger } = this.#deps;
    if (end(podUid(pod), { reason: 'Evicted', ...ending })) {
      logger.warn({ pod: formatPod(pod), why: ending.message }, 'evicting pod');
      events.pod(pod, 'Warning', 'Evicted', ending.message, annotations);
      this.counts.set(signal, (this.counts.get(signal) ?? 0) + 1);
    }
    return podUid(pod);
  }

  /** Returns the pod's usage of the signal's resource, or undefined if the pod has terminated. */
  async #measure(pod: Pod, signal: Signal): Promise<Measured | undefined> {
    const { meter, logger, pressures } = this.#deps;
    const { pressure, resource } = signals[signal];
    const none = new Map<string, number>();
    try {
      if (pressure === 'memory') return { used: await meter.memoryBytes(pod), containers: none };
      if (pressure === 'pid') return { used: await meter.processCount(pod), containers: none };
      const part = resource === 'inodes' ? 'inodes' : 'bytes';
      const disk = diskOf(signal, pressures.supplies.hasImageDisk);
      const { volumes, logs, layers } = await meter.storage(pod);
      const onDisk = addDisk(
        ...(disk === 'images' ? [] : [...volumes.values(), ...logs.values()]),
        ...(disk === 'node' ? [] : layers.values()),
      );
      const containers = resource === 'inodes' ? none : containerBytes({ logs, layers });
      return { used: onDisk[part], containers };
    } catch (err) {
      logger.debug({ pod: formatPod(pod), cause: errorMessage(err) }, 'failed to measure pod usage');
      return undefined;
    }
  }

  async #evictOverLimits(): Promise<readonly string[]> {
    const { pods, meter, logger, pressures } = this.#deps;
    const { features } = this.#deps.settings;
    const evicted: string[] = [];
    for (const pod of pods().filter((each) => hasStorageLimits(each, features) && !isCriticalPod(each))) {
      try {
        const use = await meter.storage(pod);
        const containers = containerBytes(use);
        const ofContainers = pressures.supplies.hasImageDisk ? bytesOf(use.logs) : containers;
        const exceeded = exceededStorage(pod, { volumes: bytesOf(use.volumes), containers, ofContainers }, features);
        if (exceeded === undefined) continue;
        // This is caused by the pod and is not a disruption, so a Job counts it as a failure.
        const ending = { message: exceeded.message, isDisruption: false, graceSecondsMax: hardGraceSeconds };
        evicted.push(this.#evict(pod, exceeded.signal, ending));
      } catch (err) {
        logger.debug({ pod: formatPod(pod), cause: errorMessage(err) }, 'cannot measure disk usage');
      }
    }
    return evicted;
  }
}

/** Returns the file system that a signal refers to. */
function diskOf(signal: Signal, hasImageDisk: boolean): 'node' | 'images' | 'both' {
  if (!hasImageDisk) return 'both';
  return signal.startsWith('nodefs.') ? 'node' : 'images';
}

function bytesOf(amounts: ReadonlyMap<string, DiskAmount>): ReadonlyMap<string, number> {
  return new Map([...amounts].map(([name, { bytes }]) => [name, bytes]));
}

/** Returns the bytes of each container's logs and writable layer. */
function containerBytes({ logs, layers }: Pick<StorageUse, 'logs' | 'layers'>): ReadonlyMap<string, number> {
  return new Map([...layers].map(([name, layer]) => [name, addDisk(layer, logs.get(name)).bytes]));
}
