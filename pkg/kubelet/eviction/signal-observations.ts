import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { DiskUse, HostInfo, HostUsage } from '../host/host-info.ts';
import type { Supplies, Supply } from '../node/thresholds.ts';

export interface SignalObserverDeps {
  readonly hostInfo: Pick<HostInfo, 'memoryBytes' | 'hasOwnMemory'>;
  readonly usage: HostUsage;
  readonly rootDir: string;
  readonly cri: Pick<ContainerRuntime, 'imageFilesystems'>;
  readonly cgroups: Pick<PodCgroups, 'memory' | 'nodeUsage'>;
}

/** Observes the node's available memory, disk space and PIDs. */
export class SignalObserver {
  readonly #deps: SignalObserverDeps;
  /** Where the runtime keeps images and containers; undefined until it has reported it. */
  #imageDirectory: string | undefined;
  constructor(deps: SignalObserverDeps) {
    this.#deps = deps;
  }

  /** Whether images and containers have a file system of their own. */
  get hasImageDisk(): boolean {
    const { usage, rootDir } = this.#deps;
    return usage.diskUse(this.#imageDirectory ?? rootDir).device !== usage.diskUse(rootDir).device;
  }

  /** Returns the signals that can be read without the runtime. */
  own(): Supplies {
    const { hostInfo, usage, rootDir } = this.#deps;
    const images = disk(usage.diskUse(this.#imageDirectory ?? rootDir));
    const node = disk(usage.diskUse(rootDir));
    return {
      'memory.available': { available: usage.availableMemoryBytes(), capacity: hostInfo.memoryBytes },
      'pid.available': usage.processIds(),
      ...supply('nodefs.available', node.space),
      ...supply('nodefs.inodesFree', node.inodes),
      ...supply('imagefs.available', images.space),
      ...supply('imagefs.inodesFree', images.inodes),
      // The runtime stores writable layers on the image file system.
      ...supply('containerfs.available', images.space),
      ...supply('containerfs.inodesFree', images.inodes),
    };
  }

  /** Never rejects. Signals that cannot be read are omitted. */
  async all(): Promise<Supplies> {
    const { cri, cgroups, rootDir } = this.#deps;
    if (this.#imageDirectory === undefined) {
      const found = await cri.imageFilesystems().catch(() => undefined);
      // If the runtime does not report an image file system, assume that it is the node's.
      if (found !== undefined) this.#imageDirectory = found[0]?.mountpoint ?? rootDir;
    }
    const pods = await cgroups.memory().catch(() => undefined);
    return {
      ...this.own(),
      ...supply('memory.available', await this.#sizedMemory()),
      ...supply('allocatableMemory.available', pods),
    };
  }

  /** A node with a size runs out of memory when it has used that, or when the host does. */
  async #sizedMemory(): Promise<Supply | undefined> {
    const { hostInfo, usage, cgroups } = this.#deps;
    const used = hostInfo.hasOwnMemory === true ? await cgroups.nodeUsage().catch(() => undefined) : undefined;
    if (used === undefined) return undefined;
    const unusedBytes = Math.max(0, hostInfo.memoryBytes - used.workingSetBytes);
    return { available: Math.min(unusedBytes, usage.availableMemoryBytes()), capacity: hostInfo.memoryBytes };
  }
}

function supply(signal: keyof Supplies, amounts: Supply | undefined): Supplies {
  return amounts === undefined ? {} : { [signal]: amounts };
}

/** An unreadable file system has no capacity, and one with dynamic inodes has no inode count. */
function disk(use: DiskUse): { readonly space: Supply | undefined; readonly inodes: Supply | undefined } {
  return {
    space: use.capacityBytes === 0 ? undefined : { available: use.availableBytes, capacity: use.capacityBytes },
    inodes: use.inodes === 0 ? undefined : { available: use.freeInodes, capacity: use.inodes },
  };
}
