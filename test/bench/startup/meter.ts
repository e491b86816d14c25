import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmdirSync } from 'node:fs';
import path from 'node:path';
import { parseCgroupMounts } from '../../../pkg/kubelet/cgroups/cgroup-tree.ts';

/** The processes of one program. */
export interface ProgramUsage {
  readonly name: string;
  readonly isNodeJs: boolean;
  readonly count: number;
  /** The proportional set size, which divides shared memory between processes. */
  readonly pssMb: number;
  readonly cpuSeconds: number;
}

const mounts = parseCgroupMounts(readFileSync('/proc/self/mountinfo', 'utf8'));
const version1 = mounts.find(({ controllers }) => controllers.includes('cpuacct'));
const root = (version1 ?? mounts[0])?.path ?? '/sys/fs/cgroup';
const ticksPerSecond = 100;

export interface Meter {
  /** Returns the CPU time since the command was started. */
  cpuSeconds(): number;
  /** Returns the running programs. Their CPU time omits the processes that have exited. */
  programs(): readonly ProgramUsage[];
}

/** Returns how many processes and threads the whole host has started since its boot. */
export function startedTasks(): number {
  return Number(/^processes (\d+)/m.exec(readFileSync('/proc/stat', 'utf8'))?.[1]);
}

/**
 * Measures every process that a command starts. The nodes are in the cluster's cgroup. The CLI, kubeadm and the port
 * forwarder are not, so the command runs in a second cgroup. The nodes of a user who may create no cgroups stay in it.
 */
export class StartupMeter implements Meter {
  readonly #own = path.join(root, `coxswain-bench-${randomUUID()}`);
  readonly #stateDirectory: string;
  #beforeSeconds = 0;
  constructor(stateDirectory: string) {
    this.#stateDirectory = stateDirectory;
    mkdirSync(this.#own);
  }

  /** Returns the arguments of `sh` that run the command under this meter, and restarts the count of CPU time. */
  measured(command: readonly string[]): readonly string[] {
    this.#beforeSeconds = cpuSecondsOf(this.#own);
    return ['-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', this.#own, ...command];
  }

  get #cluster(): string {
    // A checkout of release 2.5.0 or older has another name for this directory.
    const sandbox = existsSync(path.join(this.#stateDirectory, 'sandbox')) ? 'sandbox' : 'lab';
    return path.join(root, readFileSync(path.join(this.#stateDirectory, sandbox, 'cgroup'), 'utf8').trim());
  }

  cpuSeconds(): number {
    const nodeSeconds = existsSync(this.#cluster) ? cpuSecondsOf(this.#cluster) : 0;
    return nodeSeconds + cpuSecondsOf(this.#own) - this.#beforeSeconds;
  }

  programs(): readonly ProgramUsage[] {
    const byName = new Map<string, ProgramUsage>();
    for (const usage of [this.#cluster, this.#own].flatMap(pidsIn).flatMap(usageOf)) {
      const { count = 0, pssMb = 0, cpuSeconds = 0 } = byName.get(usage.name) ?? {};
      const sums = { count: count + 1, pssMb: pssMb + usage.pssMb, cpuSeconds: cpuSeconds + usage.cpuSeconds };
      byName.set(usage.name, { ...usage, ...sums });
    }
    return [...byName.values()];
  }

  /** Call after the cluster has been deleted. */
  close(): void {
    if (existsSync(this.#own)) rmdirSync(this.#own);
  }
}

function cpuSecondsOf(cgroup: string): number {
  return version1 === undefined
    ? Number(/usage_usec (\d+)/.exec(readFileSync(path.join(cgroup, 'cpu.stat'), 'utf8'))?.[1]) / 1e6
    : Number(readFileSync(path.join(cgroup, 'cpuacct.usage'), 'utf8')) / 1e9;
}

function pidsIn(cgroup: string): readonly string[] {
  try {
    const children = readdirSync(cgroup, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    const own = readFileSync(path.join(cgroup, 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [];
    return [...own, ...children.flatMap(({ name }) => pidsIn(path.join(cgroup, name)))];
  } catch {
    // Its container has ended.
    return [];
  }
}

function usageOf(pid: string): readonly ProgramUsage[] {
  const read = (file: string): string => readFileSync(`/proc/${pid}/${file}`, 'utf8');
  try {
    const program = path.basename(readlinkSync(`/proc/${pid}/exe`));
    const isNodeJs = program === 'node';
    const stat = read('stat').replace(/.*\) /s, '').split(' ');
    return [
      {
        name: isNodeJs ? read('comm').trim() : program,
        isNodeJs,
        count: 1,
        pssMb: Number(/^Pss: +(\d+)/m.exec(read('smaps_rollup'))?.[1] ?? 0) / 1024,
        cpuSeconds: (Number(stat[11]) + Number(stat[12])) / ticksPerSecond,
      },
    ];
  } catch {
    // The process has exited.
    return [];
  }
}
