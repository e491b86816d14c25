import { readFileSync } from 'node:fs';

/** Linux reports CPU time in hundredths of a second. */
const ticksPerSecond = 100;

/** Returns the resident memory of a process in MiB, as top shows it. */
export function residentMb(pid: number): number {
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}

/** Returns the CPU seconds of a process, and those of the children that it has waited for. */
export function cpuSecondsOf(pid: number): { readonly own: number; readonly waitedFor: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /s, '').split(' ');
  const [user = 0, system = 0, childUser = 0, childSystem = 0] = fields.slice(11, 15).map(Number);
  return { own: (user + system) / ticksPerSecond, waitedFor: (childUser + childSystem) / ticksPerSecond };
}
