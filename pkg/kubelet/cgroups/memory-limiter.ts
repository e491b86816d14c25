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
import type { LimitFiles } from './limit-files.ts';
import { MemoryFiles, type MemoryFileUsage, sum } from './memory-files.ts';
import { type PodCgroups, sigkill } from './pod-cgroups.ts';
import { type ContainerProcesses, containerProcesses, type ProcessPaths } from './process-groups.ts';
import { anonymousBytes, proportionalBytes, residentBytes } from './process-memory.ts';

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
/** The usage that containers can read needs more work than the check of a limit. */
const usageIntervalMs = 1000;

export interface MemoryLimiterDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly processPaths: ProcessPaths;
  readonly records: { active(): readonly Pod[]; onChange(listener: (uid: string) => void): () => void };
  /** `held` returns the limits that are in effect, which differ from the spec's during a resize. */
  readonly allocations: { held(uid: string): PodAmounts };
  readonly cgroups: Pick<PodCgroups, 'read' | 'usage'>;
  readonly limitFiles: Pick<LimitFiles, 'showUsage'>;
  readonly sendSignal: (pid: number, signal: number) => void;
  /** Whether to kill only the largest process, instead of its whole container. */
  readonly killsSingleProcess: boolean;
  readonly onKilled: (container: ContainerProcesses) => Promise<void>;
}

/** Containers that have a limit together: one container, or all of a pod. */
interface LimitedGroup {
  readonly containers: readonly ContainerProcesses[];
  readonly limitBytes: number;
  /** The files in memory that count against this limit. */
  readonly fileBytes: number;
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

function largest<T>(items: readonly T[], size: (item: T) => number): T | undefined {
  return items.toSorted((left, right) => size(right) - size(left))[0];
}

/**
 * Enforces memory limits on a node without cgroups. It measures the processes and the files in memory of pods with
 * limits. It kills a container that exceeds its own limit, or the largest container of a pod that exceeds the pod's.
 * Without such pods, it sleeps.
 */
export class MemoryLimiter implements Runnable {
  readonly name = 'memory limiter';
  readonly #deps: MemoryLimiterDeps;
  readonly #files: MemoryFiles;
  #listing: Listing | undefined;
  #usageShownAtMs = -Infinity;
  #next: { readonly timer: Timer; readonly isSlow: boolean } | undefined;
  #checking: Promise<void> | undefined;
  constructor(deps: MemoryLimiterDeps) {
    this.#deps = deps;
    this.#files = new MemoryFiles(deps.processPaths);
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
    const containersOf = (pod: Pod): readonly ContainerProcesses[] =>
      containers.filter((container) => container.podUid === podUid(pod));
    const pods = this.#limitedPods();
    await Promise.all(pods.map((pod) => this.#checkPod(pod, containersOf(pod))));
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - this.#usageShownAtMs < usageIntervalMs) return;
    this.#usageShownAtMs = nowMs;
    for (const pod of pods) await this.#showUsage(pod, containersOf(pod));
  }

  async #checkPod(pod: Pod, withSandbox: readonly ContainerProcesses[]): Promise<void> {
    const { allocations, cgroups } = this.#deps;
    const podLimits = await cgroups.read(pod);
    const held = allocations.held(podUid(pod));
    const files = this.#files.measure(podUid(pod), withSandbox);
    const containers = withSandbox.filter(({ name }) => name !== '');
    const groups = containers.map((container) => ({
      containers: [container],
      limitBytes: memoryBytes(amountsOfContainer(held, container.name)?.limits),
      fileBytes: files.chargedBytes.get(container.id) ?? 0,
    }));
    const kills = await Promise.all(groups.map((group) => this.#enforce(group, files)));
    // The memory of a killed container takes a moment to be freed, and must not cost another one its life.
    if (kills.includes(true)) return;
    await this.#enforce({ containers, limitBytes: podLimits.memoryBytes, fileBytes: files.totalBytes }, files);
  }

  async #showUsage(pod: Pod, withSandbox: readonly ContainerProcesses[]): Promise<void> {
    const { cgroups, limitFiles } = this.#deps;
    for (const container of withSandbox.filter(({ name }) => name !== '')) {
      // The container may have just exited.
      const usage = await cgroups.usage(pod, container.id).catch(() => undefined);
      if (usage !== undefined) limitFiles.showUsage(container, usage.memoryBytes);
    }
  }

  /** Lists the processes again only if the kernel has assigned a new PID, which the end of /proc/loadavg shows. */
  #containers(): readonly ContainerProcesses[] {
    const { clock, processPaths } = this.#deps;
    const atMs = clock.monotonicMs();
    const lastPid = readFileSync(`${processPaths.proc}/loadavg`, 'utf8').split(' ').at(-1);
    if (this.#listing === undefined || this.#listing.lastPid !== lastPid || atMs - this.#listing.atMs >= listingMsMax) {
      this.#listing = { atMs, lastPid, containers: containerProcesses(processPaths) };
      this.#files.keepOnly(this.#listing.containers);
    }
    return this.#listing.containers;
  }

  /** Returns whether the group has exceeded its limit. */
  async #enforce(group: LimitedGroup, files: MemoryFileUsage): Promise<boolean> {
    if (group.limitBytes === 0) return false;
    const { processPaths, sendSignal, killsSingleProcess, onKilled } = this.#deps;
    const usage = await this.#usageAbove(group, files);
    if (usage === undefined) return false;
    const bytesOf = (pid: number): number => usage.get(pid) ?? 0;
    const sizeOf = ({ id, pids }: ContainerProcesses): number =>
      sum(pids.map(bytesOf)) + (files.chargedBytes.get(id) ?? 0);
    const victimId = largest(group.containers, sizeOf)?.id;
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
  async #usageAbove(
    { containers, limitBytes, fileBytes }: LimitedGroup,
    files: MemoryFileUsage,
  ): Promise<ReadonlyMap<number, number> | undefined> {
    const { proc } = this.#deps.processPaths;
    const pids = containers.flatMap((container) => container.pids);
    const usage = new Map(pids.map((pid) => [pid, residentBytes(proc, pid)]));
    const exceeds = (): boolean => sum(usage.values()) + fileBytes > limitBytes;
    if (!exceeds()) return undefined;
    if (pids.some((pid) => anonymousBytes(proc, pid) + fileBytes > limitBytes)) return usage;
    const refine = async (): Promise<void> => {
      for (const [pid, bytes] of usage) {
        usage.set(pid, Math.min(bytes, await proportionalBytes(proc, pid, files.devices)));
      }
    };
    await refine();
    if (!exceeds()) return undefined;
    // When a process exits during a measurement, its share moves to the others, and can be counted twice.
    await sleep(this.#deps.clock, confirmationMs);
    await refine();
    return exceeds() ? usage : undefined;
  }
}
