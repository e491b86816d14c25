import { existsSync, readdirSync, readFileSync, readlinkSync, statfsSync, statSync } from 'node:fs';
import { arch, cpus, networkInterfaces, totalmem } from 'node:os';
import path from 'node:path';
import type { Features } from '../../api/features/features.ts';
import { attempt } from '../../base/errors.ts';
import { gitVersionOf } from '../../base/kubernetes-version.ts';
import type { NodeSystemInfo } from '../../generated/types/core-v1.ts';
import { type Pressures, readPressures } from './pressure.ts';
import type { NetworkCounters } from './network-counters.ts';
import { chooseAddresses } from './node-addresses.ts';
import type { OpenFiles } from './open-files.ts';
import type { SystemCgroupNames } from './system-cgroups.ts';

/** The properties and resources of the host. */
export interface HostInfo {
  readonly cpuMilli: number;
  readonly memoryBytes: number;
  /** Whether the user has chosen these two, so that the host does not enforce them. */
  readonly hasOwnCpus?: boolean;
  readonly hasOwnMemory?: boolean;
  readonly diskBytes: number;
  /** Huge page memory, by page size. */
  readonly hugePages?: ReadonlyMap<number, number>;
  readonly info: Omit<NodeSystemInfo, 'containerRuntimeVersion'>;
}

export interface HostOverrides {
  /** Overrides for a node in a container, which would otherwise see the resources of the whole host. */
  readonly cpuMilli?: number | undefined;
  readonly memoryBytes?: number | undefined;
  /** Distinguishes several nodes on one host. */
  readonly nodeName: string;
}

function firstLine(...files: readonly string[]): string {
  for (const file of files) {
    const text = attempt(() => readFileSync(file, 'utf8').trim()) ?? '';
    if (text !== '') return text;
  }
  return '';
}

const architectures: Readonly<Record<string, string>> = {
  x64: 'amd64',
  arm64: 'arm64',
  arm: 'arm',
  ppc64: 'ppc64le',
  s390x: 's390x',
  riscv64: 'riscv64',
};

export function nodeArchitecture(): string {
  return architectures[arch()] ?? arch();
}

/**
 * Reads the preallocated huge pages from directories such as hugepages-2048kB, which are absent without kernel support.
 */
export function hugePages(directory: string): ReadonlyMap<number, number> {
  const found = new Map<number, number>();
  for (const name of existsSync(directory) ? readdirSync(directory) : []) {
    const pageBytes = Number(/^hugepages-(\d+)kB$/.exec(name)?.[1] ?? 0) * 1024;
    const bytes = pageBytes * Number(firstLine(path.join(directory, name, 'nr_hugepages')));
    if (bytes > 0) found.set(pageBytes, bytes);
  }
  return found;
}

/** Returns the swap capacity, or 0 if swap is off. */
export function swapCapacityBytes({ info }: Pick<HostInfo, 'info'>): number {
  return info.swap?.capacity ?? 0;
}

export function readHostInfo(rootDir: string, overrides: HostOverrides, features: Features): HostInfo {
  const disk = statfsSync(rootDir);
  const osRelease = firstLine('/etc/os-release');
  const machineId = firstLine('/etc/machine-id', '/var/lib/dbus/machine-id');
  const memoryBytes = overrides.memoryBytes ?? totalmem();
  // A node with a fraction of the host's memory gets the same fraction of its swap.
  const swapBytes = Math.floor(meminfoBytes('SwapTotal') * Math.min(1, memoryBytes / totalmem()));
  return {
    cpuMilli: overrides.cpuMilli ?? cpus().length * 1000,
    memoryBytes,
    hasOwnCpus: overrides.cpuMilli !== undefined,
    hasOwnMemory: overrides.memoryBytes !== undefined,
    diskBytes: disk.blocks * disk.bsize,
    hugePages: hugePages('/sys/kernel/mm/hugepages'),
    info: {
      machineID: machineId,
      systemUUID: firstLine('/sys/class/dmi/id/product_uuid') || machineId,
      bootID: firstLine('/proc/sys/kernel/random/boot_id'),
      kernelVersion: firstLine('/proc/sys/kernel/osrelease'),
      osImage: /^PRETTY_NAME="?([^"\n]*)"?$/m.exec(osRelease)?.[1] ?? 'Linux',
      kubeletVersion: gitVersionOf(features.version),
      kubeProxyVersion: '',
      operatingSystem: 'linux',
      architecture: nodeArchitecture(),
      ...(swapBytes === 0 ? {} : { swap: { capacity: swapBytes } }),
      ...(features.atLeast('1.37') && features.enabled('KubeletInUserNamespace')
        ? { runningInUserNamespace: isInUserNamespace() }
        : {}),
    },
  };
}

/** Only the initial user namespace maps all IDs to themselves. A kernel without user namespaces has no map. */
export function isInUserNamespace(): boolean {
  const uidMap = firstLine('/proc/self/uid_map');
  return uidMap !== '' && !/^0\s+0\s+4294967295$/.test(uidMap);
}

/** Returns the node's addresses. */
export function nodeAddresses(requested: readonly string[]): readonly string[] {
  const routes = { IPv4: firstLine('/proc/net/route'), IPv6: firstLine('/proc/net/ipv6_route') };
  return chooseAddresses(requested, { interfaces: networkInterfaces(), routes });
}

/** The current resource usage of the host. */
export interface HostUsage {
  readonly availableMemoryBytes: () => number;
  readonly diskUse: (directory: string) => DiskUse;
  /** The processes and threads that can still be started, and the most that the kernel allows. */
  readonly processIds: () => { readonly available: number; readonly capacity: number };
  readonly networkCounters: (pid: number | 'self') => readonly NetworkCounters[];
  /** Pressure stall information for the whole host. */
  readonly pressures: () => Pressures;
  /** Returns the path of a block device by its major and minor number, such as 254:0. */
  readonly deviceName: (device: string) => string;
  readonly openFiles: (pids: readonly number[]) => Promise<OpenFiles>;
  readonly systemCgroups: () => SystemCgroupNames;
}

export interface DiskUse {
  /** The device ID, which differs between file systems. */
  readonly device: number;
  /** The inode capacity, or 0 if the file system allocates inodes dynamically. */
  readonly inodes: number;
  readonly freeInodes: number;
  readonly capacityBytes: number;
  readonly availableBytes: number;
}

/** Whether the kernel can enforce AppArmor profiles. */
export function hasAppArmor(): boolean {
  return firstLine('/sys/module/apparmor/parameters/enabled').startsWith('Y');
}

/** Available memory as used for eviction, in bytes. */
export function availableMemoryBytes(): number {
  return meminfoBytes('MemAvailable', Infinity);
}

function meminfoBytes(name: string, unknown = 0): number {
  const match = new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(firstLine('/proc/meminfo'));
  return match === null ? unknown : Number(match[1]) * 1024;
}

export function processIds(): { readonly available: number; readonly capacity: number } {
  const limits = ['/proc/sys/kernel/pid_max', '/proc/sys/kernel/threads-max'].map((file) => Number(firstLine(file)));
  const capacity = Math.min(...limits.filter((limit) => limit > 0));
  // The fourth column: running and all threads.
  const running = Number(/^\S+ \S+ \S+ \d+\/(\d+)/.exec(firstLine('/proc/loadavg'))?.[1] ?? 0);
  return { available: capacity - running, capacity };
}

/** Falls back to the device numbers if the device was removed. */
export function blockDeviceName(device: string): string {
  return attempt(() => `/dev/${path.basename(readlinkSync(`/sys/dev/block/${device}`))}`) ?? device;
}

export function hostPressures(): Pressures {
  return readPressures((resource) => `/proc/pressure/${resource}`);
}

/** Returns the usage of a file system, 0..1; 0 if it is unknown. */
export function diskUse(directory: string): DiskUse {
  try {
    const found = statfsSync(directory);
    const total = found.blocks * found.bsize;
    return {
      device: statSync(directory).dev,
      inodes: found.files,
      freeInodes: found.ffree,
      capacityBytes: total,
      availableBytes: found.bavail * found.bsize,
    };
  } catch {
    return { device: 0, inodes: 0, freeInodes: 0, capacityBytes: 0, availableBytes: 0 };
  }
}
