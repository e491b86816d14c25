import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { attempt } from '../errors.ts';

export interface MemoryLimits {
  /** The limit of V8's old generation. The process crashes when its live objects exceed it. */
  readonly heapBytes: number;
  /** The host's memory, or the lowest limit of the process's cgroups. It also has to hold buffers and code. */
  readonly availableBytes: number;
}

const mebibyte = 2 ** 20;
/** The largest young generation of the supported Node.js versions. */
const youngBytesMax = 192 * mebibyte;

/** Reads the limits of this process. */
export function processMemoryLimits(): MemoryLimits {
  const flags = `${process.env['NODE_OPTIONS'] ?? ''} ${process.execArgv.join(' ')}`;
  return {
    heapBytes: oldGenerationBytes(flags, getHeapStatistics().heap_size_limit),
    availableBytes: Math.min(totalmem(), cgroupLimitBytes(readIfPresent)),
  };
}

/** V8 reports only the sum of both generations, so without a flag the young generation is estimated. */
export function oldGenerationBytes(flags: string, heapSizeLimit: number): number {
  const megabytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1] ?? 0);
  if (megabytes > 0) return Math.min(megabytes * mebibyte, heapSizeLimit);
  return Math.floor(heapSizeLimit - Math.min(heapSizeLimit / 5, youngBytesMax));
}

/**
 * Returns the lowest memory limit of the process's cgroup and its ancestors, or Infinity. Node.js reads only the
 * cgroup's own limit, which misses that of a pod, a node or a systemd slice. deploy/images/coxswain.sh does the same.
 */
export function cgroupLimitBytes(read: (file: string) => string): number {
  const cgroups = read('/proc/self/cgroup');
  const v1 = /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(cgroups)?.[1];
  const segments = (v1 ?? /^0::(.*)$/m.exec(cgroups)?.[1] ?? '').split('/').filter((segment) => segment !== '');
  let lowest = Infinity;
  // A container without a cgroup namespace has its own cgroup mounted at the root, so missing levels are skipped.
  for (let depth = 0; depth <= segments.length; depth++) {
    const directory = ['/sys/fs/cgroup', ...(v1 === undefined ? [] : ['memory']), ...segments.slice(0, depth)].join(
      '/',
    );
    const limit =
      v1 === undefined
        ? /^(\d+)$/m.exec(read(`${directory}/memory.max`))
        : /^hierarchical_memory_limit (\d+)$/m.exec(read(`${directory}/memory.stat`));
    lowest = Math.min(lowest, Number(limit?.[1] ?? Infinity));
  }
  return lowest;
}

function readIfPresent(file: string): string {
  return attempt(() => readFileSync(file, 'utf8')) ?? '';
}
