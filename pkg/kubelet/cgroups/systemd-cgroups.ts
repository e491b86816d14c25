import { type Clock, sleep } from '../../base/clock.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { CgroupLimits, CgroupTree, ContainerCgroup, ReadableLimits } from './cgroup-tree.ts';
import type { CgroupDetails } from './cgroup-details.ts';
import type { CgroupUsage } from './cgroup-usage.ts';
import type { Cgroups } from './pod-cgroups.ts';
import { nameInSlice, sliceName, slicePath } from './systemd-names.ts';
import type { SliceUnits } from './systemd-units.ts';
import type { Pressures } from '../host/pressure.ts';
import type { SwapUsage } from './swap-usage.ts';

const checkMs = 2;
/** How long systemd may take to start a slice. */
const startMsMax = 10_000;

/** Kernel cgroups under the slices that systemd creates. */
export type ManagedCgroups = Cgroups & Pick<CgroupTree, 'isManaged'>;

/**
 * Manages pod cgroups as systemd slices, since only systemd may create cgroups on a host that it manages. Limits are
 * also written to the kernel directly, because systemd rounds some of them.
 */
export class SystemdCgroups implements Cgroups {
  readonly #tree: ManagedCgroups;
  readonly #units: SliceUnits;
  readonly #clock: Clock;
  constructor(tree: ManagedCgroups, units: SliceUnits, clock: Clock) {
    this.#tree = tree;
    this.#units = units;
    this.#clock = clock;
  }

  get present(): boolean {
    return this.#tree.present;
  }
  get version(): 1 | 2 {
    return this.#tree.version;
  }
  kernelName(name: string): string {
    return slicePath(name);
  }
  exists(name: string): boolean {
    return this.#tree.exists(slicePath(name));
  }

  async ensure(name: string, limits: CgroupLimits): Promise<void> {
    const slice = sliceName(name);
    const start = async (): Promise<void> => this.#units.start(slice, limits, this.version);
    // A slice from a previous kubelet is still active. If another process stopped it, only the directory may remain.
    await (this.#tree.isManaged(slicePath(name))
      ? this.#units.change(slice, limits, this.version).catch(start)
      : start());
    for (let waitedMs = 0; !this.#tree.isManaged(slicePath(name)); waitedMs += checkMs) {
      if (waitedMs >= startMsMax)
        throw new KubeletError('timeout', `systemd did not start ${slice} within ${startMsMax / 1000} s`);
      await sleep(this.#clock, checkMs);
    }
    await this.#tree.ensure(slicePath(name), limits);
  }

  async set(name: string, limits: CgroupLimits): Promise<void> {
    await this.#tree.set(slicePath(name), limits);
    await this.#units.change(sliceName(name), limits, this.version);
  }
  kept(limits: ReadableLimits): ReadableLimits {
    return this.#tree.kept(limits);
  }
  async read(name: string): Promise<ReadableLimits> {
    return this.#tree.read(slicePath(name));
  }
  async usage(name: string, containerId?: string): Promise<CgroupUsage> {
    return this.#tree.usage(slicePath(name), containerId);
  }
  limitsSwap(name: string): boolean {
    return this.#tree.limitsSwap(slicePath(name));
  }
  async swap(name: string, containerId?: string): Promise<SwapUsage> {
    return this.#tree.swap(slicePath(name), containerId);
  }
  async details(name: string, containerId?: string): Promise<CgroupDetails> {
    return this.#tree.details(slicePath(name), containerId);
  }
  async pressures(name: string, containerId?: string): Promise<Pressures> {
    return this.#tree.pressures(slicePath(name), containerId);
  }
  async container(name: string, id: string): Promise<ContainerCgroup | undefined> {
    return this.#tree.container(slicePath(name), id);
  }
  async processes(name: string): Promise<readonly number[]> {
    return this.#tree.processes(slicePath(name));
  }
  async processCount(name: string): Promise<number> {
    return this.#tree.processCount(slicePath(name));
  }

  async remove(name: string): Promise<boolean> {
    // Stopping the slice would kill the remaining processes.
    if ((await this.processes(name)).length > 0) return false;
    if (this.#tree.isManaged(slicePath(name))) await this.#units.stop(sliceName(name));
    return this.#tree.remove(slicePath(name));
  }
  async children(name: string): Promise<readonly string[]> {
    return (await this.#tree.children(slicePath(name))).map(nameInSlice).filter((child) => child !== undefined);
  }
}
