import path from 'node:path';
import { parseCpuList } from './cpu-list.ts';
import type { LogicalCpu } from './cpu.ts';
import { namesIn, readSystemFile } from './system-files.ts';

/** Returns the lowest CPU that shares the last-level cache, or undefined if the kernel lists none. */
function cacheOf(directory: string): number | undefined {
  const caches = namesIn(path.join(directory, 'cache'), /^index\d+$/)
    .map((index) => path.join(directory, 'cache', index))
    .filter((cache) => readSystemFile(path.join(cache, 'level')) === '3');
  return caches[0] === undefined
    ? undefined
    : parseCpuList(readSystemFile(path.join(caches[0], 'shared_cpu_list')) ?? '')[0];
}

/** Reads the online CPUs from `/sys/devices/system`. A host without NUMA has a single node 0. */
export function hostCpus(systemDir = '/sys/devices/system'): readonly LogicalCpu[] {
  const cpus = path.join(systemDir, 'cpu');
  const nodes = path.join(systemDir, 'node');
  const numaNodes = new Map(
    namesIn(nodes, /^node\d+$/).flatMap((name) =>
      parseCpuList(readSystemFile(path.join(nodes, name, 'cpulist')) ?? '').map(
        (id) => [id, Number(name.slice(4))] as const,
      ),
    ),
  );
  return parseCpuList(readSystemFile(path.join(cpus, 'online')) ?? '').map((id) => {
    const directory = path.join(cpus, `cpu${id}`);
    const topology = path.join(directory, 'topology');
    const socket = Math.max(0, Number(readSystemFile(path.join(topology, 'physical_package_id')) ?? 0));
    return {
      id,
      core: parseCpuList(readSystemFile(path.join(topology, 'thread_siblings_list')) ?? '')[0] ?? id,
      socket,
      numaNode: numaNodes.get(id) ?? 0,
      cache: cacheOf(directory) ?? socket,
    };
  });
}
