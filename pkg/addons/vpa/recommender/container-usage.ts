import { formatTime, parseTime } from '../../../api/meta/time.ts';
import type { CheckpointStatus } from '../types.ts';
import { cpuScale, DecayingHistogram, memoryScale } from './histogram.ts';

export const checkpointVersion = 'v3';
const cpuSampleWeight = 0.1;

export interface MemoryRules {
  /** Each pod contributes one memory peak per interval. */
  readonly intervalMs: number;
  /** After this many intervals without a sample the history is forgotten. */
  readonly intervalCount: number;
  readonly bumpRatio: number;
  readonly bumpMinBytes: number;
}

interface PodWindow {
  cpuAtMs: number;
  memoryAtMs: number;
  oomAtMs: number;
  endMs: number;
  peakBytes: number;
  /** Whether the peak was added to the histogram for this window. A higher peak replaces it. */
  counted: boolean;
}

/**
 * The usage history of the containers with one name, across all pods of an autoscaler. CPU is weighted by duration.
 * Memory counts by its peak in each interval, since a container may need that much again.
 */
export class ContainerUsage {
  readonly cpu = new DecayingHistogram(cpuScale);
  readonly memory = new DecayingHistogram(memoryScale);
  readonly #pods = new Map<string, PodWindow>();
  readonly #createdMs: number;
  #restoredMs = 0;
  firstMs = 0;
  lastMs = 0;
  samples = 0;
  constructor(nowMs: number) {
    this.#createdMs = nowMs;
  }

  /** Restores a history. Throws when the checkpoint is damaged or of another version. */
  static restore(checkpoint: CheckpointStatus, nowMs: number): ContainerUsage {
    if (checkpoint.version !== checkpointVersion) throw new Error(`its version is ${checkpoint.version ?? 'missing'}`);
    const usage = new ContainerUsage(nowMs);
    usage.cpu.load(checkpoint.cpuHistogram ?? {});
    usage.memory.load(checkpoint.memoryHistogram ?? {});
    usage.samples = checkpoint.totalSamplesCount ?? 0;
    usage.firstMs = parseTime(checkpoint.firstSampleStart ?? undefined) ?? 0;
    usage.lastMs = parseTime(checkpoint.lastSampleStart ?? undefined) ?? 0;
    usage.#restoredMs = usage.lastMs;
    return usage;
  }

  /** `podStartMs` determines whether the restored history already includes the pod's memory. */
  addSample(
    pod: { readonly uid: string; readonly startMs: number },
    sample: { readonly atMs: number; readonly cores: number; readonly bytes: number },
    rules: MemoryRules,
  ): void {
    const window = this.#windowOf(pod, sample.atMs, rules);
    if (sample.atMs <= window.cpuAtMs) return;
    window.cpuAtMs = sample.atMs;
    this.cpu.add(sample.cores, cpuSampleWeight, sample.atMs);
    this.firstMs = this.firstMs === 0 ? sample.atMs : Math.min(this.firstMs, sample.atMs);
    this.lastMs = Math.max(this.lastMs, sample.atMs);
    this.samples++;
    this.#addPeak(window, sample.bytes, sample.atMs, rules);
  }

  /** Records an OOM kill as a sample above the container's memory at that time. */
  addOutOfMemory(
    pod: { readonly uid: string; readonly startMs: number },
    { atMs, requestedBytes }: { readonly atMs: number; readonly requestedBytes: number },
    rules: MemoryRules,
  ): void {
    const window = this.#windowOf(pod, atMs, rules);
    // The last state of a container is seen in every round, and again after a restart of this process.
    if (atMs <= Math.max(window.oomAtMs, this.#restoredMs) || atMs < window.memoryAtMs - rules.intervalMs) return;
    window.oomAtMs = atMs;
    const used = Math.max(requestedBytes, window.peakBytes);
    this.#addPeak(window, Math.max(used + rules.bumpMinBytes, used * rules.bumpRatio), atMs, rules);
  }

  /** Forgets the windows of pods that are gone; their peaks stay in the history. */
  keepPods(uids: ReadonlySet<string>): void {
    for (const uid of this.#pods.keys()) if (!uids.has(uid)) this.#pods.delete(uid);
  }

  isExpired(nowMs: number, { intervalMs, intervalCount }: MemoryRules): boolean {
    return nowMs - Math.max(this.lastMs, this.#createdMs) >= intervalMs * intervalCount;
  }

  save(nowMs: number): CheckpointStatus {
    return {
      version: checkpointVersion,
      lastUpdateTime: formatTime(nowMs),
      firstSampleStart: formatTime(this.firstMs),
      lastSampleStart: formatTime(this.lastMs),
      totalSamplesCount: this.samples,
      cpuHistogram: this.cpu.save(),
      memoryHistogram: this.memory.save(),
    };
  }

  #windowOf(
    { uid, startMs }: { readonly uid: string; readonly startMs: number },
    atMs: number,
    { intervalMs }: MemoryRules,
  ): PodWindow {
    const known = this.#pods.get(uid);
    if (known !== undefined) return known;
    // The restored history already has a peak for this pod, no higher than the overall maximum.
    const restored = startMs < this.#restoredMs;
    const window: PodWindow = {
      cpuAtMs: 0,
      memoryAtMs: 0,
      oomAtMs: 0,
      endMs: restored ? atMs + intervalMs : atMs,
      peakBytes: restored ? this.memory.percentile(1) : 0,
      counted: false,
    };
    this.#pods.set(uid, window);
    return window;
  }

  #addPeak(window: PodWindow, bytes: number, atMs: number, { intervalMs }: MemoryRules): void {
    window.memoryAtMs = Math.max(window.memoryAtMs, atMs);
    if (atMs >= window.endMs) {
      window.endMs += (Math.floor((atMs - window.endMs) / intervalMs) + 1) * intervalMs;
      window.peakBytes = 0;
      window.counted = false;
    }
    if (bytes <= window.peakBytes) return;
    if (window.counted) this.memory.subtract(window.peakBytes, 1, window.endMs);
    this.memory.add(bytes, 1, window.endMs);
    window.peakBytes = bytes;
    window.counted = true;
  }
}
