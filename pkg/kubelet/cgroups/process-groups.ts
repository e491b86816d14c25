import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import type { Pressures } from '../host/pressure.ts';
import type { CgroupDetails } from './cgroup-details.ts';
import type { CgroupLimits, ContainerCgroup, ReadableLimits } from './cgroup-tree.ts';
import { figure, type CgroupUsage } from './cgroup-usage.ts';
import { MemoryFiles } from './memory-files.ts';
import { proportionalBytes } from './process-memory.ts';
import { readHostSwap, type SwapUsage } from './swap-usage.ts';
import type { ManagedCgroups } from './systemd-cgroups.ts';

export interface ProcessPaths {
  readonly proc: string;
  /** containerd has a directory here for each container, with its OCI configuration and the ID of its first process. */
  readonly tasks: string;
  /** containerd has a directory here for each sandbox, with the pod's /dev/shm. */
  readonly sandboxes: string;
  /** The kubelet has a directory here for each pod. */
  readonly pods: string;
}

export function systemPaths(rootDir = '/var/lib/kubelet'): ProcessPaths {
  return {
    proc: '/proc',
    tasks: '/run/containerd/io.containerd.runtime.v2.task/k8s.io',
    sandboxes: '/run/containerd/io.containerd.grpc.v1.cri/sandboxes',
    pods: path.join(rootDir, 'pods'),
  };
}

export interface ContainerProcesses {
  readonly id: string;
  readonly podUid: string;
  /** Empty for a sandbox. */
  readonly name: string;
  readonly pids: readonly number[];
}

function processIds(proc: string): readonly number[] {
  return readdirSync(proc)
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** Finds each running container's processes by its unique mount namespace. */
export function containerProcesses({ proc, tasks }: ProcessPaths = systemPaths()): readonly ContainerProcesses[] {
  const namespaceOf = (pid: number): string | undefined => attempt(() => readlinkSync(`${proc}/${pid}/ns/mnt`));
  const members = new Map<string | undefined, number[]>();
  for (const pid of processIds(proc)) {
    const namespace = namespaceOf(pid);
    if (namespace !== undefined) members.set(namespace, [...(members.get(namespace) ?? []), pid]);
  }
  return (attempt(() => readdirSync(tasks)) ?? []).flatMap((id) => {
    const read = (name: string): string => attempt(() => readFileSync(path.join(tasks, id, name), 'utf8')) ?? '';
    const pids = members.get(namespaceOf(Number(read('init.pid'))));
    const config = read('config.json');
    const podUid = /"io\.kubernetes\.cri\.sandbox-uid": *"([^"]+)"/.exec(config)?.[1];
    const name = /"io\.kubernetes\.cri\.container-name": *"([^"]+)"/.exec(config)?.[1] ?? '';
    return pids === undefined || podUid === undefined ? [] : [{ id, podUid, name, pids }];
  });
}

/** The uid in a name such as /kubepods/burstable/podUID; undefined for the groups above pods. */
export function podUidOf(name: string): string | undefined {
  return /\/pod([^/]+)$/.exec(name)?.[1];
}

/** /proc counts CPU time in hundredths of a second on every architecture. */
const tickNs = 1e7;
/** Cached briefly, because one stats request looks up every container. */
const listingMs = 500;
const noLimits: ReadableLimits = { cpuShares: 2, cpuQuotaUs: 0, memoryBytes: 0 };

interface Figures extends CgroupUsage {
  readonly userNs: number;
  readonly swapBytes: number;
}

/**
 * Stands in for cgroups on a node that cannot create any (cgroupsPerQOS: false). It measures usage by adding up
 * processes and their files in memory, without the page cache. It enforces nothing, and leaves memory limits to
 * `MemoryLimiter`.
 */
export class ProcessGroups implements ManagedCgroups {
  readonly present = true;
  readonly version = 2;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #paths: ProcessPaths;
  readonly #files: MemoryFiles;
  /** Kept so that a resize finds the limits that it set. */
  readonly #limits = new Map<string, ReadableLimits>();
  /** A group's CPU time must not decrease when one of its processes exits. */
  readonly #cpuNs = new Map<string, { readonly last: number; readonly total: number }>();
  #listing: { readonly atMs: number; readonly containers: readonly ContainerProcesses[] } | undefined;
  constructor(clock: Pick<Clock, 'monotonicMs'>, paths: ProcessPaths) {
    this.#clock = clock;
    this.#paths = paths;
    this.#files = new MemoryFiles(paths);
  }

  exists(name: string): boolean {
    return this.#limits.has(name);
  }
  isManaged(name: string): boolean {
    return this.exists(name);
  }
  kernelName(name: string): string {
    return name;
  }
  kept(limits: ReadableLimits): ReadableLimits {
    return limits;
  }
  limitsSwap(): boolean {
    return false;
  }
  async ensure(name: string, limits: CgroupLimits): Promise<void> {
    const { cpuShares, cpuQuotaUs, memoryBytes } = { ...noLimits, ...this.#limits.get(name), ...limits };
    this.#limits.set(name, { cpuShares, cpuQuotaUs, memoryBytes });
  }
  async set(name: string, limits: CgroupLimits): Promise<void> {
    await this.ensure(name, limits);
  }
  async read(name: string): Promise<ReadableLimits> {
    return this.#limits.get(name) ?? noLimits;
  }
  async children(name: string): Promise<readonly string[]> {
    return [...this.#limits.keys()].filter((each) => path.dirname(each) === name).map((each) => path.basename(each));
  }
  async remove(name: string): Promise<boolean> {
    this.#limits.delete(name);
    return true;
  }
  async pressures(): Promise<Pressures> {
    return {};
  }

  async processes(name: string): Promise<readonly number[]> {
    return this.#members(name);
  }
  async processCount(name: string): Promise<number> {
    return this.#members(name).length;
  }
  async container(name: string, containerId: string): Promise<ContainerCgroup | undefined> {
    const processes = this.#members(name, containerId);
    return processes.length === 0 ? undefined : { limits: noLimits, processes };
  }

  async usage(name: string, containerId?: string): Promise<CgroupUsage> {
    const { userNs: _user, swapBytes: _swap, ...usage } = this.#measure(name, containerId);
    const key = containerId ?? podUidOf(name) ?? name;
    const { last, total } = this.#cpuNs.get(key) ?? { last: 0, total: 0 };
    const cpuNs = total + Math.max(0, usage.cpuNs - last);
    this.#cpuNs.set(key, { last: usage.cpuNs, total: cpuNs });
    const memoryBytes = await this.#chargedBytes(name, containerId, usage.memoryBytes);
    return {
      ...usage,
      cpuNs,
      memoryBytes,
      workingSetBytes: memoryBytes,
      rssBytes: Math.min(usage.rssBytes, memoryBytes),
    };
  }
  /**
   * Counts shared pages once, and adds files in memory. That is too expensive for the groups above pods, which an idle
   * kubelet reads.
   */
  async #chargedBytes(name: string, containerId: string | undefined, residentBytes: number): Promise<number> {
    const uid = podUidOf(name);
    if (uid === undefined) return residentBytes;
    const containers = this.#containers().filter(({ podUid }) => podUid === uid);
    const files = this.#files.measure(uid, containers);
    const hasForks = containers.some(({ id, pids }) => id === (containerId ?? id) && pids.length > 1);
    if (!hasForks && files.totalBytes === 0) return residentBytes;
    let processBytes = 0;
    for (const pid of this.#members(name, containerId)) {
      processBytes += await proportionalBytes(this.#paths.proc, pid, files.devices);
    }
    const fileBytes = containerId === undefined ? files.totalBytes : (files.chargedBytes.get(containerId) ?? 0);
    return Math.min(residentBytes, processBytes) + fileBytes;
  }
  async swap(name: string, containerId?: string): Promise<SwapUsage> {
    if (name === '/') return readHostSwap(`${this.#paths.proc}/meminfo`);
    return { usedBytes: this.#measure(name, containerId).swapBytes };
  }
  async details(name: string, containerId?: string): Promise<CgroupDetails> {
    const { cpuNs, userNs, rssBytes, memoryBytes, swapBytes } = this.#measure(name, containerId);
    return {
      userNs,
      systemNs: cpuNs - userNs,
      periods: 0,
      throttledPeriods: 0,
      throttledNs: 0,
      cacheBytes: 0,
      rssBytes,
      mappedFileBytes: memoryBytes - rssBytes,
      swapBytes,
      pressures: {},
      devices: [],
    };
  }

  #containers(): readonly ContainerProcesses[] {
    const atMs = this.#clock.monotonicMs();
    if (this.#listing !== undefined && atMs - this.#listing.atMs < listingMs) return this.#listing.containers;
    const containers = containerProcesses(this.#paths);
    this.#listing = { atMs, containers };
    this.#files.keepOnly(containers);
    const present = new Set(containers.flatMap(({ id, podUid }) => [id, podUid]));
    for (const key of this.#cpuNs.keys()) if (!key.startsWith('/') && !present.has(key)) this.#cpuNs.delete(key);
    return containers;
  }

  #members(name: string, containerId?: string): readonly number[] {
    if (name === '/') return processIds(this.#paths.proc);
    const uid = podUidOf(name);
    if (uid === undefined && name !== '/kubepods') return [];
    return this.#containers()
      .filter(({ id, podUid }) => podUid === (uid ?? podUid) && id === (containerId ?? id))
      .flatMap(({ pids }) => pids);
  }

  /** Throws when the group has no processes, as reading a cgroup that does not exist does. */
  #measure(name: string, containerId?: string): Figures {
    const pids = this.#members(name, containerId);
    if (pids.length === 0 && name !== '/kubepods') throw new Error(`${containerId ?? name} has no processes`);
    const sum = { cpuNs: 0, userNs: 0, memoryBytes: 0, rssBytes: 0, swapBytes: 0, pageFaults: 0, majorPageFaults: 0 };
    for (const pid of pids) {
      const read = (file: string): string =>
        attempt(() => readFileSync(`${this.#paths.proc}/${pid}/${file}`, 'utf8')) ?? '';
      const [stat, status] = [read('stat'), read('status')];
      const fields = stat.slice(stat.lastIndexOf(') ') + 2).split(' ');
      // Field numbers from proc(5). Each value is followed by the same value for reaped children.
      const add = (...numbers: readonly number[]): number =>
        numbers.reduce((total, number) => total + Number(fields[number - 3] ?? 0), 0);
      const anonymousBytes = figure(status, 'RssAnon') * 1024;
      sum.userNs += add(14, 16) * tickNs;
      sum.cpuNs += add(14, 15, 16, 17) * tickNs;
      sum.pageFaults += add(10, 11, 12, 13);
      sum.majorPageFaults += add(12, 13);
      sum.rssBytes += anonymousBytes;
      sum.memoryBytes += anonymousBytes + figure(status, 'RssShmem') * 1024;
      sum.swapBytes += figure(status, 'VmSwap') * 1024;
    }
    return { ...sum, workingSetBytes: sum.memoryBytes };
  }
}
