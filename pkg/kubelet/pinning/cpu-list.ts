/** CPU or NUMA node IDs, sorted and without duplicates. */
export type CpuList = readonly number[];

export function cpuList(ids: Iterable<number>): CpuList {
  return [...new Set(ids)].sort((a, b) => a - b);
}
export function without(list: CpuList, removed: CpuList): CpuList {
  const gone = new Set(removed);
  return list.filter((id) => !gone.has(id));
}
export function commonCpus(left: CpuList, right: CpuList): CpuList {
  const other = new Set(right);
  return left.filter((id) => other.has(id));
}

/** Parses the kernel's CPU list format, such as `0-3,8`. Throws if it is invalid. */
export function parseCpuList(text: string): CpuList {
  if (text.trim() === '') return [];
  return cpuList(
    text
      .trim()
      .split(',')
      .flatMap((part) => {
        const [, first = '', last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? [];
        const length = Number(last) - Number(first) + 1;
        if (first === '' || length < 1)
          throw new Error(`${JSON.stringify(text)} is not a valid CPU list (for example, 0-3,8)`);
        return Array.from({ length }, (_, index) => Number(first) + index);
      }),
  );
}

export function formatCpuList(list: CpuList): string {
  const ranges: { first: number; last: number }[] = [];
  for (const id of list) {
    const range = ranges.at(-1);
    if (range?.last === id - 1) range.last = id;
    else ranges.push({ first: id, last: id });
  }
  return ranges.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`)).join(',');
}
