import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { stateDirectory } from '../../e2e/cluster/cluster.ts';

const sandboxRoot = path.join(stateDirectory, 'sandbox');
const read = (...parts: readonly string[]): string => readFileSync(path.join(...parts), 'utf8').trim();

/** Returns the path through which this process can reach a node's root directory. */
export function nodeRoot(name: string): string {
  return `/proc/${read(sandboxRoot, 'pid')}/root/proc/${read(sandboxRoot, 'nodes', name, 'pid')}/root`;
}

/** Returns the CPU time of a node, from its cgroup. */
export function nodeCpuMs(name: string): number {
  return Number(read('/sys/fs/cgroup/cpuacct', read(sandboxRoot, 'cgroup'), name, 'cpuacct.usage')) / 1e6;
}

export interface ProcessUse {
  readonly cpuMs: number;
  readonly residentMb: number;
}

/** Returns a function that reads the resource usage of the node's kubelet. */
export function kubeletUse(name: string): () => ProcessUse {
  const proc = path.join(nodeRoot(name), 'proc');
  const pid = readdirSync(proc).find((entry) => /^\d+$/.test(entry) && isKubelet(path.join(proc, entry)));
  if (pid === undefined) throw new Error(`no kubelet is running on ${name}`);
  return () => {
    const resident = /^VmRSS:\s+(\d+)/m.exec(read(proc, pid, 'status'))?.[1];
    // Thread times are in nanoseconds, whereas process times are in ticks of 10 ms.
    const threads = readdirSync(path.join(proc, pid, 'task')).map((thread) =>
      Number(read(proc, pid, 'task', thread, 'schedstat').split(' ')[0]),
    );
    return { cpuMs: threads.reduce((sum, each) => sum + each, 0) / 1e6, residentMb: Number(resident) / 1024 };
  };
}

function isKubelet(folder: string): boolean {
  try {
    const words = read(folder, 'cmdline').split('\0');
    return words.includes('kubelet') && words.some((word) => word.endsWith('.cjs'));
  } catch {
    // The process exited after the directory was listed.
    return false;
  }
}
