// The memory that a cgroup could not reclaim from a process: anonymous, shared and swapped pages.
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { attempt } from '../../base/errors.ts';
import { figure } from './cgroup-usage.ts';

function sumBytes(text: string, names: readonly string[]): number {
  return names.reduce((total, name) => total + figure(text, name) * 1024, 0);
}

function readStatus(proc: string, pid: number): string {
  return attempt(() => readFileSync(`${proc}/${pid}/status`, 'utf8')) ?? '';
}

/** Returns an upper bound that is cheap to read. It counts a shared page in full for each process. */
export function residentBytes(proc: string, pid: number): number {
  return sumBytes(readStatus(proc, pid), ['RssAnon', 'RssShmem', 'VmSwap']);
}

/** Between vfork and exec, a child shows its parent's memory as its own. A forked child maps fewer file pages. */
function borrowsMemory(proc: string, pid: number): boolean {
  const status = readStatus(proc, pid);
  const parent = readStatus(proc, figure(status, 'PPid'));
  // The thread that has called vfork waits in the state D, and the status shows only the first thread's state.
  const mayWait = figure(parent, 'Threads') > 1 || /^State:\s+D/m.test(parent);
  return mayWait && ['VmSize', 'RssFile'].every((name) => figure(status, name) === figure(parent, name));
}

/** Divides each shared page among its processes. The kernel walks the page tables for this. */
export async function proportionalBytes(proc: string, pid: number): Promise<number> {
  if (borrowsMemory(proc, pid)) return 0;
  const rollup = await readFile(`${proc}/${pid}/smaps_rollup`, 'utf8').catch(() => '');
  return sumBytes(rollup, ['Pss_Anon', 'Pss_Shmem', 'SwapPss']);
}
