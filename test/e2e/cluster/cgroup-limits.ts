/** What the kernel holds a cgroup to, read the same way with both versions of cgroups. */
export interface CgroupLimits {
  readonly memoryBytes: number;
  /** Thousandths of a millisecond of processor time in 100 ms; -1: no limit. */
  readonly cpuQuota: number;
  readonly usedBytes: number;
  /** Whether the group has the weight that these CPU shares of version 1 stand for. */
  readonly weighs: (shares: number) => boolean;
}

/** A script that prints the limits of a folder below the mounted cgroups, by default of the container that runs it. */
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

/** Runtimes convert shares to the weights of version 2 by one of two formulas: runc changed its own with 1.3.2. */
function weightsOf(shares: number): readonly number[] {
  const power = Math.log2(shares);
  return [
    1 + Math.floor(((shares - 2) * 9999) / 262_142),
    Math.ceil(10 ** ((power * power + 125 * power) / 612 - 7 / 34)),
  ];
}
