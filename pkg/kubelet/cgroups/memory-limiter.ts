import { readFileSync } from 'node:fs';
import { type Clock, sleep, type Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { podUid } from '../contracts/labels.ts';
import { amountsOfContainer, type PodAmounts, podAmountsOf } from '../pod/allocated-resources.ts';
import { isOwnPod } from '../pod/own-pods.ts';
import { memoryBytes } from '../pod/resources.ts';
import { sigkill } from './pod-cgroups.ts';
import { type ContainerProcesses, containerProcesses, type ProcessPaths } from './process-groups.ts';
import { proportionalBytes, residentBytes } from './process-memory.ts';

const intervalMs = 100;
/** A check that takes long, as for a large database, is followed by a pause of this many times its duration. */
const restFactor = 10;
const intervalMsMax = 1000;
/** Every cluster's DNS server has a limit, which must not keep an idle kubelet awake. */
const ownPodsIntervalMs = 10_000;
/** The time between the two measurements that must both exceed a limit. */
const confirmationMs = 10;
/** A process can enter a container without a new PID. */
const listingMsMax = 1000;

export interface MemoryLimiterDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly processPaths: ProcessPaths;
  readonly records: { active(): readonly Pod[]; onChange(listener: (uid: string) => void): () => void };
  /** `held` returns the limits that are in effect, which differ from the spec's during a resize. */
  readonly allocations: { held(uid: string): PodAmounts };
  readonly sendSignal: (pid: number, signal: number) => void;
  /** Whether to kill only the largest process, instead of its whole container. */
  readonly killsSingleProcess: boolean;
  readonly onKilled: (container: ContainerProcesses) => Promise<void>;
}

/** Containers that have a limit together: one container, or all of a pod with its own limit. */
interface LimitedGroup {
  readonly containers: readonly ContainerProcesses[];
  readonly limitBytes: number;
}

interface Listing {
  readonly atMs: number;
  readonly lastPid: string | undefined;
  readonly containers: readonly ContainerProcesses[];
}

function hasMemoryLimit(pod: Pod): boolean {
  const amounts = podAmountsOf(pod);
  return [amounts.pod, ...Object.values(amounts.containers)].some((each) => each?.limits?.['memory'] !== undefined);
}

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, number) => total + number, 0);
}

function largest<T>(items: readonly T[], size: (item: T) => number): T | undefined {
  return items.toSorted((left, right) => size(right) - size(left))[0];
}

/**
 * Enforces memory limits on a node without cgroups. It measures the processes of pods with limits, and kills a container
 * that exceeds its own limit, or the largest container of a pod that exceeds the pod's. Without such pods, it sleeps.
 */
export class MemoryLimiter implements Runnable {
  readonly name = 'memory limiter';
  readonly #deps: MemoryLimiterDeps;
  #listing: Listing | undefined;
  #next: { readonly timer: Timer; readonly isSlow: boolean } | undefined;
  #checking: Promise<void> | undefined;
  constructor(deps: MemoryLimiterDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const unsubscribe = this.#deps.records.onChange(() => this.#schedule(intervalMs, signal));
    this.#schedule(intervalMs, signal);
    await aborted(signal);
    unsubscribe();
    this.#next?.timer.cancel();
    await this.#checking;
  }

  #limitedPods(): readonly Pod[] {
    return this.#deps.records.active().filter(hasMemoryLimit);
  }

  #schedule(delayMs: number, signal: AbortSignal): void {
    if (signal.aborted || this.#checking !== undefined || this.#next?.isSlow === false) return;
    const pods = this.#limitedPods();
    const isSlow = pods.every(isOwnPod);
    if (pods.length === 0 || (isSlow && this.#next !== undefined)) return;
    this.#next?.timer.cancel();
    const timer = relaxed(this.#deps.clock).after(isSlow ? ownPodsIntervalMs : delayMs, () => this.#tick(signal));
    this.#next = { timer, isSlow };
  }

  #tick(signal: AbortSignal): void {
    const { clock, logger } = this.#deps;
    const startMs = clock.monotonicMs();
    this.#next = undefined;
    this.#checking = this.#check()
      .catch((err: unknown) => logger.warn({ cause: errorMessage(err) }, 'failed to enforce memory limits'))
      .then(() => {
        this.#checking = undefined;
        const restMs = (clock.monotonicMs() - startMs) * restFactor;
        this.#schedule(Math.min(intervalMsMax, Math.max(intervalMs, restMs)), signal);
      });
  }

  async #check(): Promise<void> {
    const containers = this.#containers();
    await Promise.all(this.#limitedPods().map((pod) => this.#checkPod(podUid(pod), containers)));
  }

  async #checkPod(uid: string, allContainers: readonly ContainerProcesses[]): Promise<void> {
    const held = this.#deps.allocations.held(uid);
    const containers = allContainers.filter((container) => container.podUid === uid && container.name !== '');
    const groups = containers.map((container) => ({
      containers: [container],
      limitBytes: memoryBytes(amountsOfContainer(held, container.name)?.limits),
    }));
    const kills = await Promise.all(groups.map((group) => this.#enforce(group)));
    // The memory of a killed container takes a moment to be freed, and must not cost another one its life.
    if (!kills.includes(true)) await this.#enforce({ containers, limitBytes: memoryBytes(held.pod?.limits) });
  }

  /** Lists the processes again only if the kernel has assigned a new PID, which the end of /proc/loadavg shows. */
  #containers(): readonly ContainerProcesses[] {
    const { clock, processPaths } = this.#deps;
    const atMs = clock.monotonicMs();
    const lastPid = readFileSync(`${processPaths.proc}/loadavg`, 'utf8').split(' ').at(-1);
    if (this.#listing === undefined || this.#listing.lastPid !== lastPid || atMs - this.#listing.atMs >= listingMsMax) {
      this.#listing = { atMs, lastPid, containers: containerProcesses(processPaths) };
    }
    return this.#listing.containers;
  }

  /** Returns whether the group has exceeded its limit. */
  async #enforce({ containers, limitBytes }: LimitedGroup): Promise<boolean> {
    if (limitBytes === 0) return false;
    const { processPaths, sendSignal, killsSingleProcess, onKilled } = this.#deps;
    const usage = await this.#usageAbove(
      containers.flatMap(({ pids }) => pids),
      limitBytes,
    );
    if (usage === undefined) return false;
    const bytesOf = (pid: number): number => usage.get(pid) ?? 0;
    const victimId = largest(containers, ({ pids }) => sum(pids.map(bytesOf)))?.id;
    // Since the listing, the container can have new processes, and a PID can have gone to another one.
    const victim = containerProcesses(processPaths).find(({ id }) => id === victimId);
    if (victim === undefined) return true;
    const doomed = killsSingleProcess
      ? victim.pids.filter((pid) => pid === largest(victim.pids, bytesOf))
      : victim.pids;
    for (const pid of doomed) attempt(() => sendSignal(pid, sigkill), 'ESRCH');
    await onKilled(victim);
    return true;
  }

  /** Returns the memory of each process if together they exceed the limit, with shared pages counted once. */
  async #usageAbove(pids: readonly number[], limitBytes: number): Promise<ReadonlyMap<number, number> | undefined> {
    const { proc } = this.#deps.processPaths;
    const usage = new Map(pids.map((pid) => [pid, residentBytes(proc, pid)]));
    const exceeds = (): boolean => sum(usage.values()) > limitBytes;
    if (!exceeds()) return undefined;
    if (Math.max(...usage.values()) > limitBytes) return usage;
    const refine = async (): Promise<void> => {
      for (const [pid, bytes] of usage) usage.set(pid, Math.min(bytes, await proportionalBytes(proc, pid)));
    };
    await refine();
    if (!exceeds()) return undefined;
    // When a process exits during a measurement, its share moves to the others, and can be counted twice.
    await sleep(this.#deps.clock, confirmationMs);
    await refine();
    return exceeds() ? usage : undefined;
  }
}
