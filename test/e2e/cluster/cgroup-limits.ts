/** The limits that the kernel enforces for a cgroup, in the same form for cgroup v1 and v2. */
export interface CgroupLimits {
  readonly memoryBytes: number;
  /** Microseconds of CPU time per 100 ms, or -1 for no limit. */
  readonly cpuQuota: number;
  readonly usedBytes: number;
  /** Whether the cgroup's weight corresponds to these cgroup v1 CPU shares. */
  readonly weighs: (shares: number) => boolean;
}

/** Returns a script that prints the limits of a cgroup, by default that of the container that runs it. */
export function limitsScript(folder = '.'): string {
  return `cd /sys/fs/cgroup; if [ -e cgroup.controllers ]; then cd ${folder}; echo 2; cat memory.max; cut -d' ' -f1 cpu.max; cat cpu.weight memory.current
else echo 1; cat memory/${folder}/memory.limit_in_bytes cpu/${folder}/cpu.cfs_quota_us cpu/${folder}/cpu.shares memory/${folder}/memory.usage_in_bytes; fi`;
}

export function readLimits(printed: string): CgroupLimits {
  const [version, memory, quota, weight, used] = printed.trim().split('\n');
  const weighs = (shares: number): boolean => (version === '1' ? [shares] : weightsOf(shares)).includes(Number(weight));
  return {
    memoryBytes: memory === 'max' ? Infinity : Number(memory),
    cpuQuota: quota === 'max' ? -1 : Number(quota),
    usedBytes: Number(used),
    weighs,
  };
}

/** Runtimes convert shares to cgroup v2 weights with one of two formulas. runc changed its formula in 1.3.2. */
function weightsOf(shares: number): readonly number[] {
  const power = Math.log2(shares);
  return [
    1 + Math.floor(((shares - 2) * 9999) / 262_142),
    Math.ceil(10 ** ((power * power + 125 * power) / 612 - 7 / 34)),
  ];
}
