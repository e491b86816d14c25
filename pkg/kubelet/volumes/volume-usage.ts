import { stat, statfs } from 'node:fs/promises';
import { type Clock, endsWithin } from '../../base/clock.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { diskAmount } from '../observed/pod-meter.ts';

export interface MountedVolume {
  /** The pod's UID. */
  readonly uid: string;
  /** The volume's name in the pod. */
  readonly volume: string;
  readonly directory: string;
}

/** A PVC that a pod uses. The `directory` of a block volume is its device. */
export interface MountedClaim extends MountedVolume {
  readonly namespace: string;
  readonly claim: string;
}

/** A volume that the kubelet populates, or an emptyDir. */
export interface OwnVolume extends MountedVolume {
  /** Whether it counts as local ephemeral storage of the pod. */
  readonly isOnDisk: boolean;
}

export interface FileSystemUsage {
  readonly capacityBytes: number;
  readonly availableBytes: number;
  readonly usedBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
  readonly inodesUsed: number;
}

export type ClaimUsage = MountedClaim & FileSystemUsage;
export type OwnVolumeUsage = OwnVolume & FileSystemUsage;

/** How long the first response waits for measurements. A file system on an unreachable server may hang for hours. */
const timeoutMs = 1_000;

async function measureDirectory(directory: string): Promise<FileSystemUsage> {
  const { bsize, blocks, bavail, bfree, files, ffree } = await statfs(directory);
  return {
    capacityBytes: blocks * bsize,
    availableBytes: bavail * bsize,
    usedBytes: (blocks - bfree) * bsize,
    inodes: files,
    inodesFree: ffree,
    inodesUsed: files - ffree,
  };
}

/** Measures a PVC whose driver reports no usage. Rejects for a block volume, which has no file system of its own. */
export async function measureClaim(directory: string): Promise<FileSystemUsage> {
  if (!(await stat(directory)).isDirectory()) throw new KubeletError('volume', `${directory} is not a directory`);
  return measureDirectory(directory);
}

/** Measures the contents of a directory that shares its file system with others. */
export async function measureContents(directory: string): Promise<FileSystemUsage> {
  const { bytes, inodes } = await diskAmount(directory);
  return { ...(await measureDirectory(directory)), usedBytes: bytes, inodesUsed: inodes };
}

/**
 * Measures volumes sequentially, each at most once per period. A call to an unreachable server then blocks only one
 * thread, and the remaining volumes keep their last values.
 */
export class VolumeUsage {
  readonly #clock: Clock;
  readonly #periodMs: number;
  readonly #measure: (directory: string) => Promise<FileSystemUsage>;
  /** Undefined for a volume that could not be measured. */
  readonly #known = new UntilRollback(() => new Map<string, FileSystemUsage | undefined>());
  /** -Infinity: not measured yet. */
  #measuredAtMs = -Infinity;
  #running: Promise<void> | undefined;
  constructor(clock: Clock, periodMs: number, measure = measureClaim) {
    this.#clock = clock;
    this.#periodMs = periodMs;
    this.#measure = measure;
  }

  /** Returns the volumes whose usage is known. Never rejects. */
  async of<Volume extends MountedVolume>(volumes: readonly Volume[]): Promise<readonly (Volume & FileSystemUsage)[]> {
    const isDue = this.#clock.monotonicMs() - this.#measuredAtMs >= this.#periodMs;
    if (this.#running === undefined && (isDue || volumes.some(({ directory }) => !this.#known.value.has(directory))))
      this.#running = this.#measureAll([...new Set(volumes.map(({ directory }) => directory))]);
    if (this.#running !== undefined) await endsWithin(this.#clock, timeoutMs, this.#running);
    return volumes.flatMap((volume) => {
      const usage = this.#known.value.get(volume.directory);
      return usage === undefined ? [] : [{ ...volume, ...usage }];
    });
  }

  async #measureAll(directories: readonly string[]): Promise<void> {
    for (const directory of this.#known.value.keys())
      if (!directories.includes(directory)) this.#known.value.delete(directory);
    for (const directory of directories)
      this.#known.value.set(directory, await this.#measure(directory).catch(() => undefined));
    this.#measuredAtMs = this.#clock.monotonicMs();
    this.#running = undefined;
  }
}
