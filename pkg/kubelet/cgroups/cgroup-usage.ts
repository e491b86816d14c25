import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';

export interface MemoryUsage {
  /** Includes the page cache, like the limit. */
  readonly memoryBytes: number;
  /** Excludes page cache that the kernel can reclaim immediately. */
  readonly workingSetBytes: number;
  /** Anonymous memory. */
  readonly rssBytes: number;
  readonly pageFaults: number;
  /** Page faults that required disk I/O. */
  readonly majorPageFaults: number;
}

/** The cumulative usage of a cgroup and its descendants, including exited processes. */
export interface CgroupUsage extends MemoryUsage {
  readonly cpuNs: number;
}

export interface UsagePaths {
  readonly version: 1 | 2;
  /** The cgroup's directory for this controller, or undefined if the kernel lacks it. */
  readonly cpu: string | undefined;
  readonly memory: string | undefined;
  readonly meminfo: string;
}

/** Reads a number from a file of lines like "name 12" or "Name:   12 kB"; 0 if it is not there. */
export function figure(text: string, name: string): number {
  return Number(new RegExp(`^${name}:?\\s+(\\d+)`, 'm').exec(text)?.[1] ?? 0);
}

/**
 * Throws ENOENT if the cgroup does not exist. Reads synchronously: the kernel generates each file in about 20 us, and
 * the thread pool costs several times as much.
 */
export function readUsage(paths: UsagePaths): CgroupUsage {
  return { cpuNs: readCpu(paths), ...readMemory(paths) };
}

function readCpu({ version, cpu }: UsagePaths): number {
  if (cpu === undefined) return 0;
  if (version === 1) return Number(readFileSync(path.join(cpu, 'cpuacct.usage'), 'utf8'));
  return figure(readFileSync(path.join(cpu, 'cpu.stat'), 'utf8'), 'usage_usec') * 1000;
}

/** The field names in memory.stat. With v1, names without `total_` exclude descendant cgroups. */
const memoryNames = {
  1: {
    inactive: 'total_inactive_file',
    rss: 'total_rss',
    faults: 'total_pgfault',
    majorFaults: 'total_pgmajfault',
  },
  2: { inactive: 'inactive_file', rss: 'anon', faults: 'pgfault', majorFaults: 'pgmajfault' },
} as const;

function readMemory({ version, memory, meminfo }: UsagePaths): MemoryUsage {
  if (memory === undefined)
    return { memoryBytes: 0, workingSetBytes: 0, rssBytes: 0, pageFaults: 0, majorPageFaults: 0 };
  const names = memoryNames[version];
  const stat = readFileSync(path.join(memory, 'memory.stat'), 'utf8');
  const memoryBytes = used(path.join(memory, version === 1 ? 'memory.usage_in_bytes' : 'memory.current'), meminfo);
  return {
    memoryBytes,
    workingSetBytes: Math.max(0, memoryBytes - figure(stat, names.inactive)),
    rssBytes: figure(stat, names.rss),
    pageFaults: figure(stat, names.faults),
    majorPageFaults: figure(stat, names.majorFaults),
  };
}

function used(file: string, meminfo: string): number {
  try {
    return Number(readFileSync(file, 'utf8'));
  } catch (err) {
    // The cgroup v2 root has only memory.stat.
    if (!isNotFound(err) || !file.endsWith('memory.current')) throw err;
    const hostInfo = readFileSync(meminfo, 'utf8');
    return (figure(hostInfo, 'MemTotal') - figure(hostInfo, 'MemFree')) * 1024;
  }
}
