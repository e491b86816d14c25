import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { DiskUse, HostInfo, HostUsage } from '../host/host-info.ts';
import type { Supplies, Supply } from '../node/thresholds.ts';

export interface SignalObserverDeps {
  readonly hostInfo: Pick<HostInfo, 'memoryBytes'>;
  readonly usage: HostUsage;
  readonly rootDir: string;
  readonly cri: Pick<ContainerRuntime, 'imageFilesystems'>;
  readonly cgroups: Pick<PodCgroups, 'memory'>;
}

/** Reads what is left of the node's memory, disks and process ids. */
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

  /** What can be read without the runtime. */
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
      // The runtime keeps the writable layers beside the images.
      ...supply('containerfs.available', images.space),
      ...supply('containerfs.inodesFree', images.inodes),
    };
  }

  /** Never rejects: what cannot be read is left out. */
  async all(): Promise<Supplies> {
    const { cri, cgroups, rootDir } = this.#deps;
    if (this.#imageDirectory === undefined) {
      const found = await cri.imageFilesystems().catch(() => undefined);
      // Of a runtime that does not report the place, they are assumed to be beside the pods.
      if (found !== undefined) this.#imageDirectory = found[0]?.mountpoint ?? rootDir;
    }
    const pods = await cgroups.memory().catch(() => undefined);
    return { ...this.own(), ...supply('allocatableMemory.available', pods) };
  }
}

function supply(signal: keyof Supplies, amounts: Supply | undefined): Supplies {
  return amounts === undefined ? {} : { [signal]: amounts };
}

/** A file system that cannot be read has no capacity, and one that makes inodes as needed has none to count. */
function disk(use: DiskUse): { readonly space: Supply | undefined; readonly inodes: Supply | undefined } {
  return {
    space: use.capacityBytes === 0 ? undefined : { available: use.availableBytes, capacity: use.capacityBytes },
    inodes: use.inodes === 0 ? undefined : { available: use.freeInodes, capacity: use.inodes },
  };
}
