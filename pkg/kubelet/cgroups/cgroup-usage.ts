import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';

export interface MemoryUsage {
  /** Includes the page cache, like the limit. */
  readonly memoryBytes: number;
  /** Without the page cache that the kernel can drop at once. */
  readonly workingSetBytes: number;
  /** What the processes have allocated: nothing of it comes from a file. */
  readonly rssBytes: number;
  readonly pageFaults: number;
  /** Those that waited for a disk. */
  readonly majorPageFaults: number;
}

/** What the processes of a cgroup and of all below it have used, including those that have ended. */
export interface CgroupUsage extends MemoryUsage {
  readonly cpuNs: number;
}

export interface UsagePaths {
  readonly version: 1 | 2;
  /** The cgroup's folder with the files of this controller; undefined if the kernel has none. */
  readonly cpu: string | undefined;
  readonly memory: string | undefined;
  readonly meminfo: string;
}

/** Reads a number from a file of lines like "name 12" or "Name:   12 kB"; 0 if it is not there. */
export function figure(text: string, name: string): number {
  return Number(new RegExp(`^${name}:?\\s+(\\d+)`, 'm').exec(text)?.[1] ?? 0);
}

/**
 * Throws ENOENT if the cgroup does not exist. Synchronous: the kernel makes these files of what it has in memory, in some
 * 20 us each, and to hand a read to a thread costs several times as much.
 */
export function readUsage(paths: UsagePaths): CgroupUsage {
  return { cpuNs: readCpu(paths), ...readMemory(paths) };
}

function readCpu({ version, cpu }: UsagePaths): number {
  if (cpu === undefined) return 0;
  if (version === 1) return Number(readFileSync(path.join(cpu, 'cpuacct.usage'), 'utf8'));
  return figure(readFileSync(path.join(cpu, 'cpu.stat'), 'utf8'), 'usage_usec') * 1000;
}

/** The names in memory.stat. With v1, those without `total_` leave out the cgroups below. */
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
    // The root of a cgroup v2 machine has memory.stat only.
    if (!isNotFound(err) || !file.endsWith('memory.current')) throw err;
    const hostInfo = readFileSync(meminfo, 'utf8');
    return (figure(hostInfo, 'MemTotal') - figure(hostInfo, 'MemFree')) * 1024;
  }
}
