import path from 'node:path';
import { parseCpuList } from './cpu-list.ts';
import { hugePages } from '../host/host-info.ts';
import { readSystemFile } from './system-files.ts';

/** A NUMA node: a region of memory and the CPUs local to it. */
export interface NumaNode {
  readonly id: number;
  readonly memoryBytes: number;
  /** Huge page memory in bytes, by page size. */
  readonly hugePages: ReadonlyMap<number, number>;
  /** The distance to each node, including itself, in node order. */
  readonly distances: readonly number[];
}

/** Reads the NUMA nodes from `/sys/devices/system`. A host without NUMA has one node with all memory. */
export function numaNodes(memoryBytes: number, systemDir = '/sys/devices/system'): readonly NumaNode[] {
  const directory = path.join(systemDir, 'node');
  const ids = parseCpuList(readSystemFile(path.join(directory, 'online')) ?? '');
  if (ids.length === 0) return [{ id: 0, memoryBytes, hugePages: new Map(), distances: [10] }];
  return ids.map((id) => {
    const own = path.join(directory, `node${id}`);
    const [, total = '0'] = /MemTotal:\s+(\d+) kB/.exec(readSystemFile(path.join(own, 'meminfo')) ?? '') ?? [];
    return {
      id,
      memoryBytes: Number(total) * 1024,
      hugePages: hugePages(path.join(own, 'hugepages')),
      distances: (readSystemFile(path.join(own, 'distance')) ?? '').split(/\s+/).map(Number),
    };
  });
}
