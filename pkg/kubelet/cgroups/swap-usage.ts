import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { figure } from './cgroup-usage.ts';

export interface SwapUsage {
  readonly usedBytes: number;
  /** Absent without a limit. */
  readonly limitBytes?: number;
}

/** Returns the host's swap capacity and usage. */
export function readHostSwap(meminfo: string): SwapUsage {
  const text = readFileSync(meminfo, 'utf8');
  const bytes = (name: string): number => figure(text, name) * 1024;
  return { usedBytes: bytes('SwapTotal') - bytes('SwapFree'), limitBytes: bytes('SwapTotal') };
}

/**
 * Reads a cgroup's memory controller. Throws ENOENT if it does not exist. v1 has no swap-only limit. Synchronous, since
 * no disk is involved.
 */
export function readSwap(version: 1 | 2, directory: string | undefined): SwapUsage {
  if (directory === undefined) return { usedBytes: 0, limitBytes: 0 };
  const read = (file: string): string => readFileSync(path.join(directory, file), 'utf8').trim();
  if (version === 1) return { usedBytes: figure(read('memory.stat'), 'total_swap') };
  // These files are absent without swap accounting.
  if (existsSync(directory) && !existsSync(path.join(directory, 'memory.swap.max')))
    return { usedBytes: 0, limitBytes: 0 };
  const [used, limit] = [Number(read('memory.swap.current')), read('memory.swap.max')];
  return limit === 'max' ? { usedBytes: used } : { usedBytes: used, limitBytes: Number(limit) };
}
