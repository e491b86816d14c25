import type { LogicalCpu } from '../pinning/cpu.ts';

/**
 * A uniform CPU topology with one socket per `nodesPerSocket` NUMA nodes and one cache per node. As on most hosts,
 * sibling threads are numbered after the first threads of all cores.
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
