import type { LogicalCpu } from '../pinning/cpu.ts';

/**
 * A machine with equal parts; one socket for each `nodesPerSocket` NUMA nodes, one cache for each node. The second
 * threads of all cores are counted after the first ones, as the kernel does on most machines.
 */
export function cpus({
  nodes = 1,
  cores = 2,
  threads = 1,
  nodesPerSocket = 1,
  cachesPerNode = 1,
}): readonly LogicalCpu[] {
  const all = nodes * cores;
  return Array.from({ length: all * threads }, (_, id) => {
    const core = id % all;
    const numaNode = Math.floor(core / cores);
    return {
      id,
      core,
      numaNode,
      socket: Math.floor(numaNode / nodesPerSocket),
      cache: Math.floor((core * cachesPerNode) / cores),
    };
  });
}
