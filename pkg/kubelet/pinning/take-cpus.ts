import { type CpuList, cpuList } from './cpu-list.ts';
import { countGroups, type LogicalCpu, type CpuGroup, threadsPerCore } from './cpu.ts';

/**
 * Returns the groups of the last kind, sorted within the preceding kinds. At each level, groups with the fewest free
 * CPUs come first, so that partly used groups fill up before whole ones are split.
 */
function groupsOf(
  free: readonly LogicalCpu[],
  [kind, ...inner]: readonly CpuGroup[],
): readonly (readonly LogicalCpu[])[] {
  if (kind === undefined) return [free];
  const groups = Map.groupBy(free, (cpu) => cpu[kind]);
  return [...groups]
    .sort(([a, left], [b, right]) => left.length - right.length || a - b)
    .flatMap(([, group]) => groupsOf(group, inner));
}

/**
 * Chooses CPUs that are close together: whole sockets and NUMA nodes if the request is large enough, then whole cores,
 * then single threads. `preferCache` minimizes the number of last-level caches. Throws if too few are available.
 */
export function takeCpus(
  topology: readonly LogicalCpu[],
  available: CpuList,
  count: number,
  { preferCache = false }: { readonly preferCache?: boolean } = {},
): CpuList {
  if (available.length < count)
    throw new Error(`not enough cpus available to satisfy request: requested=${count}, available=${available.length}`);
  // A socket can have several NUMA nodes, or a NUMA node several sockets.
  const areas: readonly CpuGroup[] =
    countGroups(topology, 'socket') >= countGroups(topology, 'numaNode')
      ? ['numaNode', 'socket']
      : ['socket', 'numaNode'];
  const isAvailable = new Set(available);
  let free = topology.filter(({ id }) => isAvailable.has(id));
  const taken = new Set<number>();
  const take = (group: readonly LogicalCpu[]): void => {
    for (const { id } of group) taken.add(id);
    free = free.filter(({ id }) => !taken.has(id));
  };
  const takeWhole = (...kinds: readonly CpuGroup[]): void => {
    const kind = kinds.at(-1) as CpuGroup;
    for (const group of groupsOf(free, kinds)) {
      const size = topology.filter((cpu) => cpu[kind] === group[0]?.[kind]).length;
      if (group.length === size && taken.size + size <= count) take(group);
    }
  };
  takeWhole(...areas.slice(0, 1));
  takeWhole(...areas);
  if (preferCache) {
    const caches: readonly CpuGroup[] = [...areas.slice(0, areas.indexOf('numaNode') + 1), 'cache'];
    takeWhole(...caches);
    const missing = count - taken.size;
    const fitting = groupsOf(free, caches)
      .map((group) => inWholeCores(group, missing, threadsPerCore(topology)))
      .find((part) => part.length === missing);
    take(fitting ?? []);
  }
  takeWhole(...areas, 'core');
  take(
    groupsOf(free, [...areas, 'core'])
      .flat()
      .slice(0, count - taken.size),
  );
  return cpuList(taken);
}

/**
 * Returns the threads of the fewest cores that can hold `count`. The result is smaller if those cores are partly in
 * use.
 */
function inWholeCores(free: readonly LogicalCpu[], count: number, threads: number): readonly LogicalCpu[] {
  const cores = new Set(cpuList(free.map(({ core }) => core)).slice(0, Math.ceil(count / threads)));
  return free.filter(({ core }) => cores.has(core)).slice(0, count);
}
