import type { CgroupLimits, ContainerCgroup, ReadableLimits } from '../cgroups/cgroup-tree.ts';
import type { CgroupDetails } from '../cgroups/cgroup-details.ts';
import type { CgroupUsage } from '../cgroups/cgroup-usage.ts';
import type { Pressures } from '../host/pressure.ts';
import type { SwapUsage } from '../cgroups/swap-usage.ts';
import type { Cgroups } from '../cgroups/pod-cgroups.ts';

export const noUsage: CgroupUsage = {
  cpuNs: 0,
  memoryBytes: 0,
  workingSetBytes: 0,
  rssBytes: 0,
  pageFaults: 0,
  majorPageFaults: 0,
};

/** In-memory cgroup limits that count how often they are set. */
export class MemoryCgroups implements Cgroups {
  readonly present = true;
  readonly version = 2;
  readonly #limits = new Map<string, ReadableLimits>();
  writes = 0;
  /** Usage by cgroup name. */
  readonly used = new Map<string, CgroupUsage>();

  exists(name: string): boolean {
    return this.#limits.has(name);
  }
  isManaged(name: string): boolean {
    return this.exists(name);
  }
  kernelName(name: string): string {
    return name;
  }
  async ensure(name: string, limits: CgroupLimits): Promise<void> {
    return this.set(name, limits);
  }
  async set(name: string, limits: CgroupLimits): Promise<void> {
    this.writes++;
    this.#limits.set(name, { cpuShares: 2, cpuQuotaUs: 0, memoryBytes: 0, ...this.#limits.get(name), ...limits });
    return Promise.resolve();
  }
  async read(name: string): Promise<ReadableLimits> {
    const found = this.#limits.get(name);
    return found === undefined ? Promise.reject(new Error(`there is no cgroup ${name}`)) : Promise.resolve(found);
  }
  kept(limits: ReadableLimits): ReadableLimits {
    return limits;
  }
  async usage(name: string, containerId?: string): Promise<CgroupUsage> {
    const found = this.used.get(containerId ?? name);
    if (containerId !== undefined)
      return found === undefined ? Promise.reject(new Error(`${name} has no ${containerId}`)) : Promise.resolve(found);
    return name === '/' || this.exists(name)
      ? Promise.resolve(found ?? noUsage)
      : Promise.reject(new Error(`there is no cgroup ${name}`));
  }
  limitsSwap(): boolean {
    return true;
  }
  /** Keyed by cgroup name or container ID. */
  readonly swaps = new Map<string, SwapUsage>();
  async swap(name: string, containerId?: string): Promise<SwapUsage> {
    const found = this.swaps.get(containerId ?? name);
    return found === undefined ? Promise.reject(new Error(`there is no cgroup ${name}`)) : Promise.resolve(found);
  }
  /** Keyed by cgroup name or container ID. */
  readonly detailed = new Map<string, CgroupDetails>();
  async details(name: string, containerId?: string): Promise<CgroupDetails> {
    const found = this.detailed.get(containerId ?? name);
    return found === undefined ? Promise.reject(new Error(`there is no cgroup ${name}`)) : Promise.resolve(found);
  }
  /** Keyed by cgroup name or container ID. */
  readonly waited = new Map<string, Pressures>();
  async pressures(name: string, containerId?: string): Promise<Pressures> {
    return Promise.resolve(this.waited.get(containerId ?? name) ?? {});
  }
  /** Keyed by container ID. */
  readonly containers = new Map<string, ContainerCgroup>();
  async container(_name: string, id: string): Promise<ContainerCgroup | undefined> {
    return Promise.resolve(this.containers.get(id));
  }
  /** Process counts by cgroup name. */
  readonly running = new Map<string, number>();
  async processes(name: string): Promise<readonly number[]> {
    return Promise.resolve(Array.from({ length: this.running.get(name) ?? 1 }, (_, index) => index + 2));
  }
  async processCount(name: string): Promise<number> {
    return (await this.processes(name)).length;
  }
  async remove(name: string): Promise<boolean> {
    this.#limits.delete(name);
    return Promise.resolve(true);
  }
  async children(name: string): Promise<readonly string[]> {
    return Promise.resolve(
      [...this.#limits.keys()]
        .filter((other) => other.startsWith(`${name}/`))
        .map((other) => other.split('/').at(-1) ?? ''),
    );
  }
}
