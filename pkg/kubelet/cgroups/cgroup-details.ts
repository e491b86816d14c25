import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type DeviceUsage, readDevices } from './device-usage.ts';
import { type Pressures, readCgroupPressures } from '../host/pressure.ts';

/** Detailed CPU and memory statistics of a cgroup. */
export interface CgroupDetails {
  readonly userNs: number;
  readonly systemNs: number;
  /** Elapsed CFS periods, or 0 without a CPU limit. */
  readonly periods: number;
  /** The number of throttled periods. */
  readonly throttledPeriods: number;
  readonly throttledNs: number;
  readonly cacheBytes: number;
  readonly rssBytes: number;
  readonly mappedFileBytes: number;
  readonly swapBytes: number;
  /** Processes that the OOM killer has killed. Undefined without the memory controller. */
  readonly oomKills?: number | undefined;
  readonly pressures: Pressures;
  readonly devices: readonly DeviceUsage[];
}

export interface DetailPaths {
  readonly version: 1 | 2;
  /** The cgroup's directories. Undefined for a controller that the kernel lacks. */
  readonly cpu: string | undefined;
  readonly cpuacct: string | undefined;
  readonly memory: string | undefined;
  readonly devices: string | undefined;
  /** The directory in the v2 hierarchy, which can coexist with v1 controllers. */
  readonly unified: string | undefined;
}

/** cgroup v1 reports CPU time in USER_HZ ticks. */
const tickNs = 1e7;

/**
 * Returns the directory of a container's cgroup. Runtimes name it after the ID, with a prefix and suffix under systemd.
 */
export function containerDirectory(pod: string, containerId: string): string | undefined {
  const name = readdirSync(pod).find((entry) => entry.includes(containerId));
  return name === undefined ? undefined : path.join(pod, name);
}

/** Throws ENOENT if the cgroup does not exist. Synchronous, since no disk is involved. */
export function readDetails({ version, cpu, cpuacct, memory, devices, unified }: DetailPaths): CgroupDetails {
  const [times, stat] = [figures(cpu, 'cpu.stat'), figures(memory, 'memory.stat')];
  const of = (lines: ReadonlyMap<string, number>, name: string): number => lines.get(name) ?? 0;
  const common = {
    periods: of(times, 'nr_periods'),
    throttledPeriods: of(times, 'nr_throttled'),
    oomKills: optionalFigures(memory, version === 2 ? 'memory.events' : 'memory.oom_control').get('oom_kill'),
    devices: readDevices(version, devices),
    pressures: readCgroupPressures(unified),
  };
  if (version === 2)
    return {
      ...common,
      userNs: of(times, 'user_usec') * 1000,
      systemNs: of(times, 'system_usec') * 1000,
      throttledNs: of(times, 'throttled_usec') * 1000,
      cacheBytes: of(stat, 'file'),
      rssBytes: of(stat, 'anon'),
      mappedFileBytes: of(stat, 'file_mapped'),
      swapBytes: memory === undefined ? 0 : swapOf(path.join(memory, 'memory.swap.current')),
    };
  const ticks = figures(cpuacct, 'cpuacct.stat');
  return {
    ...common,
    userNs: of(ticks, 'user') * tickNs,
    systemNs: of(ticks, 'system') * tickNs,
    throttledNs: of(times, 'throttled_time'),
    cacheBytes: of(stat, 'total_cache'),
    rssBytes: of(stat, 'total_rss'),
    mappedFileBytes: of(stat, 'total_mapped_file'),
    swapBytes: of(stat, 'total_swap'),
  };
}

/** A kernel without swap has no such file. */
function swapOf(file: string): number {
  return existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
}

function optionalFigures(directory: string | undefined, file: string): ReadonlyMap<string, number> {
  return directory !== undefined && existsSync(path.join(directory, file)) ? figures(directory, file) : new Map();
}

/** Reads a file of lines like "name 12". */
function figures(directory: string | undefined, file: string): ReadonlyMap<string, number> {
  if (directory === undefined) return new Map();
  const lines = readFileSync(path.join(directory, file), 'utf8').split('\n');
  return new Map(
    lines.map((line) => {
      const [name = '', value] = line.split(' ');
      return [name, Number(value)];
    }),
  );
}
