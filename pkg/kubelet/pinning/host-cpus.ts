import path from 'node:path';
import { parseCpuList } from './cpu-list.ts';
import type { Processor } from './cpu.ts';
import { namesIn, readSystemFile } from './system-files.ts';

/** Returns the lowest processor that shares the last-level cache; undefined if the kernel lists none. */
function cacheOf(folder: string): number | undefined {
  const caches = namesIn(path.join(folder, 'cache'), /^index\d+$/)
    .map((index) => path.join(folder, 'cache', index))
    .filter((cache) => readSystemFile(path.join(cache, 'level')) === '3');
  return caches[0] === undefined
    ? undefined
    : parseCpuList(readSystemFile(path.join(caches[0], 'shared_cpu_list')) ?? '')[0];
}

/** Reads the processors that are online from `/sys/devices/system`. A machine without NUMA has one node, 0. */
export function machineProcessors(systemFolder = '/sys/devices/system'): readonly Processor[] {
  const cpus = path.join(systemFolder, 'cpu');
  const nodes = path.join(systemFolder, 'node');
  const numaNodes = new Map(
    namesIn(nodes, /^node\d+$/).flatMap((name) =>
      parseCpuList(readSystemFile(path.join(nodes, name, 'cpulist')) ?? '').map(
        (id) => [id, Number(name.slice(4))] as const,
      ),
    ),
  );
  return parseCpuList(readSystemFile(path.join(cpus, 'online')) ?? '').map((id) => {
    const folder = path.join(cpus, `cpu${id}`);
    const topology = path.join(folder, 'topology');
    const socket = Math.max(0, Number(readSystemFile(path.join(topology, 'physical_package_id')) ?? 0));
    return {
      id,
      core: parseCpuList(readSystemFile(path.join(topology, 'thread_siblings_list')) ?? '')[0] ?? id,
      socket,
      numaNode: numaNodes.get(id) ?? 0,
      cache: cacheOf(folder) ?? socket,
    };
  });
}
