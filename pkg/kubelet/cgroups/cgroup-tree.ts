import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, rmdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { parseMountinfo } from '../../base/mountinfo.ts';
import { attempt, errorCode, isNotFound } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { type CgroupDetails, containerDirectory, readDetails } from './cgroup-details.ts';
import { type CgroupUsage, readUsage } from './cgroup-usage.ts';
import { type Pressures, readCgroupPressures } from '../host/pressure.ts';
import { cgroupMountPath } from './limit-files.ts';
import { readHostSwap, readSwap, type SwapUsage } from './swap-usage.ts';

/** Limits of one cgroup. Absent limits are not changed. */
export interface CgroupLimits {
  readonly cpuShares?: number;
  /** 0: no quota. */
  readonly cpuQuotaUs?: number;
  readonly cpuPeriodUs?: number;
  /** 0: no limit. */
  readonly memoryBytes?: number;
  /** Memory that is never reclaimed; v2 only. */
  readonly memoryMinBytes?: number;
  /** Memory that is reclaimed last; v2 only. */
  readonly memoryLowBytes?: number;
  /** The usage at which processes are throttled, or 0 for none; v2 only. */
  readonly memoryHighBytes?: number;
  readonly pidsMax?: number;
  /** Disables swap for the cgroup and its future children. `false` re-enables it, which requires v2. */
  readonly noSwap?: boolean;
}

/** The cgroup settings that the runtime applied to a container. */
export interface ContainerCgroup {
  readonly limits: ReadableLimits;
  readonly processes: readonly number[];
}

/** The limits that can change at runtime; 0 for no limit. */
export type ReadableLimits = Required<Pick<CgroupLimits, 'cpuShares' | 'cpuQuotaUs' | 'memoryBytes'>>;

export interface CgroupMount {
  readonly path: string;
  /** cpu, memory ...; empty for the v1 named hierarchy and for v2. */
  readonly controllers: readonly string[];
  readonly version: 1 | 2;
}

/** Returns the cgroup mounts in /proc/self/mountinfo. */
export function parseCgroupMounts(mountinfo: string): readonly CgroupMount[] {
  const known = new Set([
    'cpu',
    'cpuacct',
    'cpuset',
    'memory',
    'devices',
    'freezer',
    'blkio',
    'pids',
    'hugetlb',
    'net_cls',
    'net_prio',
    'perf_event',
    'rdma',
  ]);
  const mounts = new Map<string, CgroupMount>();
  for (const { path: mountPath, type, fileSystemOptions } of parseMountinfo(mountinfo)) {
    if (type === 'cgroup2') mounts.set(mountPath, { path: mountPath, controllers: [], version: 2 });
    if (type === 'cgroup')
      mounts.set(mountPath, {
        path: mountPath,
        controllers: fileSystemOptions.filter((word) => known.has(word)),
        version: 1,
      });
  }
  // A mount of the host's root, such as /host, brings a second set of hierarchies that are not the node's.
  const all = [...mounts.values()];
  const standard = all.filter((mount) => mount.path.startsWith(cgroupMountPath));
  return standard.length > 0 ? standard : all;
}

/**
 * Converts CPU shares (2..262144) to cgroup v2 cpu.weight (1..10000), like runc since 1.3.2. One CPU maps to 100, the
 * weight of systemd's own slices. The older linear formula gave 40, which let other processes starve the control plane
 * on a small host.
 */
export function cpuWeight(shares: number): number {
  const bits = Math.log2(shares);
  return Math.ceil(10 ** ((bits * bits + 125 * bits) / 612 - 7 / 34) - 1e-9);
}

/** Returns the smallest number of shares with this weight, so that converting back and forth is stable. */
export function sharesOfWeight(weight: number): number {
  const exponent = Math.log10(Math.max(1, weight - 1)) + 7 / 34;
  const bits = (Math.sqrt(125 * 125 + 4 * 612 * exponent) - 125) / 2;
  let shares = Math.max(2, Math.floor(2 ** bits));
  while (cpuWeight(shares) < weight) shares++;
  return shares;
}

/** The value that v1 shows for a memory cgroup without a limit: the largest number of whole pages. */
const unlimitedBytes = 2 ** 62;

/** The kernel's page size, which is 16 or 64 KiB on some arm64 systems. `smaps` is the text of /proc/self/smaps. */
export function pageBytesIn(smaps: string): number {
  return Number(/^KernelPageSize:\s+(\d+) kB/m.exec(smaps)?.[1] ?? 4) * 1024;
}

function limitOf(text: string): number {
  const value = text === 'max' ? Infinity : Number(text);
  return value < 0 || value >= unlimitedBytes ? 0 : value;
}

/** The settings of a new cgroup that most pods leave as they are. */
const initialValues: Readonly<Record<string, string>> = {
  'cpu.cfs_period_us': '100000',
  'cpu.cfs_quota_us': '-1',
  'memory.limit_in_bytes': '-1',
  'cpu.max': 'max 100000',
  'memory.max': 'max',
};

const noCpuLimits = { cpuShares: 2, cpuQuotaUs: 0 };

const v2Controllers = ['cpuset', 'cpu', 'io', 'memory', 'pids', 'hugetlb'];

/**
 * The pods' part of the cgroup file system. A cgroup is identified by its path below the root, such as
 * /kubepods/burstable/podUID; with v1 it exists once in each hierarchy, with v2 once. The runtime creates the
 * containers' cgroups below the pod's; the pod's cgroup is created and removed here.
 */
export class CgroupTree {
  readonly #logger: Logger;
  readonly #hierarchies: readonly CgroupMount[];
  /** All mounts where runtimes create cgroups: besides v1 controllers also a cgroup2 tree without controllers. */
  readonly #everywhere: readonly CgroupMount[];
  readonly #meminfo: string;
  /** systemd before 252 delegates no `cpu` controller to users. CPU settings are then ignored. */
  readonly #lacksCpu: boolean;
  #lastDelegation = Promise.resolve();
  #pageBytes: number | undefined;
  readonly version: 1 | 2;
  constructor(deps: {
    readonly logger: Logger;
    readonly mountinfo?: string;
    readonly meminfoFile?: string;
    readonly pageBytes?: number;
  }) {
    this.#pageBytes = deps.pageBytes;
    this.#logger = deps.logger;
    this.#meminfo = deps.meminfoFile ?? '/proc/meminfo';
    const mounts = parseCgroupMounts(deps.mountinfo ?? readFileSync('/proc/self/mountinfo', 'utf8'));
    const v1 = mounts.filter(({ version, controllers }) => version === 1 && controllers.length > 0);
    this.version = v1.length > 0 ? 1 : 2;
    this.#hierarchies =
      this.version === 1
        ? mounts.filter(({ version }) => version === 1)
        : mounts.filter(({ version }) => version === 2).slice(0, 1);
    this.#everywhere = this.version === 1 ? mounts : this.#hierarchies;
    const controllers = (mount: CgroupMount): readonly string[] | undefined =>
      attempt(() => readWords(path.join(mount.path, 'cgroup.controllers')), 'ENOENT');
    this.#lacksCpu = this.#hierarchies.some((mount) => controllers(mount)?.includes('cpu') === false);
  }

  get present(): boolean {
    return this.#hierarchies.length > 0;
  }

  /** Whether the cgroup exists in every hierarchy that has controllers. */
  exists(name: string): boolean {
    return this.#hierarchies.every((mount) => existsSync(path.join(mount.path, name)));
  }

  /** Whether the cgroup exists in systemd's hierarchy, which under v1 is the named one without controllers. */
  isManaged(name: string): boolean {
    const kept = this.#hierarchies.find(({ controllers }) => controllers.length === 0) ?? this.#hierarchies[0];
    return kept !== undefined && existsSync(path.join(kept.path, name));
  }
  /** Returns the path below the root, as runtimes and metrics name the cgroup. */
  kernelName(name: string): string {
    return name;
  }

  /** Creates the cgroup (its parents must exist) and sets the limits that the kernel accepts. */
  async ensure(name: string, limits: CgroupLimits): Promise<void> {
    const created = new Set<string>();
    await Promise.all(
      this.#hierarchies.map(async (mount) => {
        const directory = path.join(mount.path, name);
        if (!existsSync(directory)) {
          created.add(directory);
          await mkdir(directory, { recursive: true });
          if (mount.controllers.includes('cpuset')) await inheritCpuset(mount.path, name);
        }
        if (mount.version === 2) await this.#delegateInTurn(mount.path, name);
      }),
    );
    for (const [file, value] of this.#files(name, limits)) {
      const hasValue = created.has(path.dirname(file)) && initialValues[path.basename(file)] === value;
      if (!hasValue) await this.#write(file, value);
    }
  }

  /** The kernel lists a controller as enabled before it has created its files, so no call may read during a write. */
  #delegateInTurn(root: string, name: string): Promise<void> {
    const delegation = this.#lastDelegation.then(() => this.#delegate(root, name));
    this.#lastDelegation = delegation.catch(() => undefined);
    return delegation;
  }

  async #delegate(root: string, name: string): Promise<void> {
    const parts = name.split('/').filter((part) => part !== '');
    for (let depth = 0; depth < parts.length; depth++) {
      const parent = path.join(root, ...parts.slice(0, depth));
      const controlFile = path.join(parent, 'cgroup.subtree_control');
      const available = readWords(path.join(parent, 'cgroup.controllers'));
      const enabled = attempt(() => readWords(controlFile), 'ENOENT') ?? [];
      for (const controller of v2Controllers.filter((candidate) => available.includes(candidate))) {
        if (!enabled.includes(controller)) await this.#write(controlFile, `+${controller}`);
      }
    }
  }

  #files(name: string, limits: CgroupLimits): readonly (readonly [string, string])[] {
    return (this.version === 1 ? filesV1(limits) : filesV2(limits)).flatMap(([controller, file, value]) => {
      const directory = this.#directory(controller, name);
      if (directory === undefined || (this.#lacksCpu && file.startsWith('cpu.'))) return [];
      return [[path.join(directory, file), value] as const];
    });
  }

  #directory(controller: string, name: string): string | undefined {
    const mount = this.#hierarchies.find(
      ({ controllers, version }) => version === 2 || controllers.includes(controller),
    );
    return mount === undefined ? undefined : path.join(mount.path, name);
  }

  /**
   * Changes the limits of an existing cgroup. Rejects if the kernel does not accept one, for example a memory limit
   * below the memory that cannot be reclaimed.
   */
  async set(name: string, limits: CgroupLimits): Promise<void> {
    for (const [file, value] of this.#files(name, limits)) await writeFile(file, value);
  }

  /**
   * Returns the limits that `read` returns after setting these: weights are coarser than shares, memory is rounded to
   * whole pages.
   */
  kept(limits: ReadableLimits): ReadableLimits {
    this.#pageBytes ??= pageBytesIn(existsSync('/proc/self/smaps') ? readFileSync('/proc/self/smaps', 'utf8') : '');
    return {
      ...limits,
      cpuShares: this.version === 1 ? limits.cpuShares : sharesOfWeight(cpuWeight(limits.cpuShares)),
      memoryBytes: limits.memoryBytes - (limits.memoryBytes % this.#pageBytes),
      ...(this.#lacksCpu && noCpuLimits),
    };
  }

  /** Reads the CPU and memory limits from the kernel; 0 for none. Synchronous inside, since no disk is involved. */
  async read(name: string): Promise<ReadableLimits> {
    const of = (controller: string, file: string): string => {
      const directory = this.#directory(controller, name);
      return directory === undefined ? '0' : readFileSync(path.join(directory, file), 'utf8').trim();
    };
    if (this.#lacksCpu) return { ...noCpuLimits, memoryBytes: limitOf(of('memory', 'memory.max')) };
    const [weight, quota, memory] =
      this.version === 1
        ? ([of('cpu', 'cpu.shares'), of('cpu', 'cpu.cfs_quota_us'), of('memory', 'memory.limit_in_bytes')] as const)
        : ([of('cpu', 'cpu.weight'), of('cpu', 'cpu.max'), of('memory', 'memory.max')] as const);
    return {
      cpuShares: this.version === 1 ? Number(weight) : sharesOfWeight(Number(weight)),
      cpuQuotaUs: limitOf(quota.split(' ')[0] ?? ''),
      memoryBytes: limitOf(memory),
    };
  }

  /**
   * Returns the usage of a cgroup and its descendants, or of a container in it. '/' is the whole host. Rejects if it
   * does not exist.
   */
  async usage(name: string, containerId?: string): Promise<CgroupUsage> {
    const directory = (controller: string): string | undefined => {
      const own = this.#directory(controller, name);
      if (own === undefined || containerId === undefined) return own;
      return containerDirectory(own, containerId) ?? path.join(own, containerId);
    };
    return readUsage({
      version: this.version,
      cpu: directory('cpuacct'),
      memory: directory('memory'),
      meminfo: this.#meminfo,
    });
  }

  /** Whether the kernel supports swap limits for this cgroup, and so for others. v1 does not. */
  limitsSwap(name: string): boolean {
    const directory = this.#directory('memory', name);
    return this.version === 2 && directory !== undefined && existsSync(path.join(directory, 'memory.swap.max'));
  }

  /**
   * Returns the swap usage of a cgroup, or of a container in it. '/' is the whole host. Rejects if it does not exist.
   */
  async swap(name: string, containerId?: string): Promise<SwapUsage> {
    if (name === '/') return readHostSwap(this.#meminfo);
    const own = this.#directory('memory', name);
    return readSwap(
      this.version,
      own === undefined || containerId === undefined ? own : containerDirectory(own, containerId),
    );
  }

  /** Returns detailed statistics for a pod's cgroup, or for a container in it. Rejects if it does not exist. */
  async details(name: string, containerId?: string): Promise<CgroupDetails> {
    const below = (own: string | undefined): string | undefined =>
      own === undefined || containerId === undefined ? own : containerDirectory(own, containerId);
    const directory = (controller: string): string | undefined => below(this.#directory(controller, name));
    return readDetails({
      version: this.version,
      cpu: directory('cpu'),
      cpuacct: directory('cpuacct'),
      memory: directory('memory'),
      devices: directory('blkio'),
      unified: this.#unified(name, containerId),
    });
  }

  /** Returns pressure stall information for a cgroup, or for a container in it. Empty if it does not exist. */
  async pressures(name: string, containerId?: string): Promise<Pressures> {
    // It may have been removed meanwhile.
    return attempt(() => readCgroupPressures(this.#unified(name, containerId))) ?? {};
  }

  /** Returns the directory in the v2 hierarchy, which can coexist with v1 controllers. */
  #unified(name: string, containerId: string | undefined): string | undefined {
    const mount = this.#everywhere.find(({ version }) => version === 2);
    const directory = mount === undefined ? undefined : path.join(mount.path, name);
    if (directory === undefined || !existsSync(directory)) return undefined;
    return containerId === undefined ? directory : containerDirectory(directory, containerId);
  }

  /** Returns the limits and processes of a container in a pod's cgroup, or undefined if it has exited. */
  async container(name: string, containerId: string): Promise<ContainerCgroup | undefined> {
    const pod = this.#directory('memory', name) ?? this.#directory('cpu', name) ?? '';
    const directory = existsSync(pod) ? containerDirectory(pod, containerId) : undefined;
    if (directory === undefined) return undefined;
    const processes = new Set<number>();
    collectProcesses(directory, processes);
    return { limits: await this.read(path.join(name, path.basename(directory))), processes: [...processes] };
  }

  async #write(file: string, value: string): Promise<void> {
    try {
      await writeFile(file, value);
    } catch (err) {
      this.#logger.debug({ file, value, code: errorCode(err) }, 'the kernel rejected a cgroup setting');
    }
  }

  /** Returns the process ids in the cgroup and below it, in any hierarchy. */
  async processes(name: string): Promise<readonly number[]> {
    const found = new Set<number>();
    for (const mount of this.#everywhere) collectProcesses(path.join(mount.path, name), found);
    return [...found];
  }

  /** Counts the processes in the cgroup and its descendants. The runtime adds them to every hierarchy. */
  async processCount(name: string): Promise<number> {
    const found = new Set<number>();
    collectProcesses(this.#directory('memory', name) ?? this.#directory('cpu', name) ?? '', found);
    return found.size;
  }

  /**
   * Removes the cgroup and everything below it from every hierarchy, including the runtime's cgroups. Returns false if
   * processes still run there.
   */
  async remove(name: string): Promise<boolean> {
    const [last] = this.#hierarchies;
    const others = this.#everywhere.filter((mount) => mount !== last);
    const removed = await Promise.all(others.map((mount) => removeTree(path.join(mount.path, name))));
    return !removed.includes(false) && (last === undefined || removeTree(path.join(last.path, name)));
  }

  /**
   * Returns the names of the direct child cgroups. Only the first hierarchy is read, because cgroups are removed from
   * it last; it lacks only those that a runtime created elsewhere. Reading all v1 hierarchies would dominate the CPU
   * usage of an idle kubelet.
   */
  async children(name: string): Promise<readonly string[]> {
    const [first] = this.#hierarchies;
    const names = new Set<string>();
    for (const mount of this.#everywhere.filter((each) => each === first || !this.#hierarchies.includes(each))) {
      for (const entry of directoriesOf(path.join(mount.path, name))) names.add(entry);
    }
    return [...names];
  }
}

function filesV1(limits: CgroupLimits): readonly (readonly [string, string, string])[] {
  const files: [string, string, string][] = [];
  if (limits.cpuShares !== undefined) files.push(['cpu', 'cpu.shares', String(limits.cpuShares)]);
  if (limits.cpuPeriodUs !== undefined) files.push(['cpu', 'cpu.cfs_period_us', String(limits.cpuPeriodUs)]);
  if (limits.cpuQuotaUs !== undefined)
    files.push(['cpu', 'cpu.cfs_quota_us', limits.cpuQuotaUs === 0 ? '-1' : String(limits.cpuQuotaUs)]);
  if (limits.memoryBytes !== undefined)
    files.push(['memory', 'memory.limit_in_bytes', limits.memoryBytes === 0 ? '-1' : String(limits.memoryBytes)]);
  if (limits.pidsMax !== undefined) files.push(['pids', 'pids.max', String(limits.pidsMax)]);
  if (limits.noSwap === true) files.push(['memory', 'memory.swappiness', '0']);
  return files;
}

function filesV2(limits: CgroupLimits): readonly (readonly [string, string, string])[] {
  const files: [string, string, string][] = [];
  if (limits.cpuShares !== undefined) files.push(['', 'cpu.weight', String(cpuWeight(limits.cpuShares))]);
  if (limits.cpuQuotaUs !== undefined)
    files.push([
      '',
      'cpu.max',
      `${limits.cpuQuotaUs === 0 ? 'max' : limits.cpuQuotaUs} ${limits.cpuPeriodUs ?? 100_000}`,
    ]);
  if (limits.memoryBytes !== undefined)
    files.push(['', 'memory.max', limits.memoryBytes === 0 ? 'max' : String(limits.memoryBytes)]);
  if (limits.memoryMinBytes !== undefined) files.push(['', 'memory.min', String(limits.memoryMinBytes)]);
  if (limits.memoryLowBytes !== undefined) files.push(['', 'memory.low', String(limits.memoryLowBytes)]);
  if (limits.memoryHighBytes !== undefined) files.push(['', 'memory.high', String(limits.memoryHighBytes || 'max')]);
  if (limits.pidsMax !== undefined) files.push(['', 'pids.max', String(limits.pidsMax)]);
  if (limits.noSwap !== undefined) files.push(['', 'memory.swap.max', limits.noSwap ? '0' : 'max']);
  return files;
}

/**
 * Copies cpus and memory nodes from the parent at each level: a v1 cpuset starts empty and accepts no process without
 * them.
 */
async function inheritCpuset(root: string, name: string): Promise<void> {
  const parts = name.split('/').filter((part) => part !== '');
  for (let depth = 1; depth <= parts.length; depth++) {
    for (const file of ['cpuset.cpus', 'cpuset.mems']) {
      const own = path.join(root, ...parts.slice(0, depth), file);
      if (readFileSync(own, 'utf8').trim() !== '') continue;
      await writeFile(own, readFileSync(path.join(root, ...parts.slice(0, depth - 1), file), 'utf8'));
    }
  }
}

/** Synchronous, like all cgroup reads, since no disk is involved. */
function directoriesOf(directory: string): readonly string[] {
  const entries = attempt(() => readdirSync(directory, { withFileTypes: true }), 'ENOENT') ?? [];
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

function readWords(file: string): readonly string[] {
  return readFileSync(file, 'utf8').trim().split(' ');
}

function collectProcesses(directory: string, found: Set<number>): void {
  for (const child of directoriesOf(directory)) collectProcesses(path.join(directory, child), found);
  // ENODEV: it was removed between open and read.
  const text = attempt(() => readFileSync(path.join(directory, 'cgroup.procs'), 'utf8'), 'ENOENT', 'ENODEV');
  for (const line of text?.split('\n') ?? []) if (line !== '') found.add(Number(line));
}

async function removeTree(directory: string): Promise<boolean> {
  // A pod's cgroup is looked for in every QoS class, and a failed call costs much more than this check.
  if (!existsSync(directory)) return true;
  const removeIfUnused = (): Promise<boolean> => rmdir(directory).then(() => true, isNotFound);
  // The runtime has usually removed the children.
  if (await removeIfUnused()) return true;
  for (const child of directoriesOf(directory)) await removeTree(path.join(directory, child));
  return removeIfUnused();
}
