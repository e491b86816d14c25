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

/** Returns a lower bound for the group of the process, which is cheap to read. */
export function anonymousBytes(proc: string, pid: number): number {
  return sumBytes(readStatus(proc, pid), ['RssAnon']);
}

/** Between vfork and exec, a child shows its parent's memory as its own. A forked child maps fewer file pages. */
function borrowsMemory(proc: string, pid: number): boolean {
  const status = readStatus(proc, pid);
  const parent = readStatus(proc, figure(status, 'PPid'));
  // The thread that has called vfork waits in the state D, and the status shows only the first thread's state.
  const mayWait = figure(parent, 'Threads') > 1 || /^State:\s+D/m.test(parent);
  return mayWait && ['VmSize', 'RssFile'].every((name) => figure(status, name) === figure(parent, name));
}

/** Returns how much the process and its reaped children may have added to files in memory, by writes or mappings. */
export function writtenBytes(proc: string, pid: number): number {
  const io = attempt(() => readFileSync(`${proc}/${pid}/io`, 'utf8')) ?? '';
  return figure(io, 'wchar') + sumBytes(readStatus(proc, pid), ['RssShmem']);
}

/** Returns the process's share of the pages that it maps from these devices. A tmpfs has the major number 0. */
function mappedFileBytes(smaps: string, devices: ReadonlySet<number>): number {
  let bytes = 0;
  for (const mapping of smaps.split(/^(?=[\da-f]+-[\da-f]+ )/m)) {
    const minor = Number.parseInt(/^(?:\S+ ){3}00:([\da-f]+) /.exec(mapping)?.[1] ?? '', 16);
    const device = (minor & 0xff) + (minor >> 8) * 2 ** 20;
    // A private mapping also has the process's own copies of pages.
    if (devices.has(device)) bytes += Math.max(0, sumBytes(mapping, ['Pss']) - sumBytes(mapping, ['Anonymous']));
  }
  return bytes;
}

/**
 * Divides each shared page among its processes. The kernel walks the page tables for this. Files on `countedDevices`
 * are left out, because the caller counts them whether or not they are mapped.
 */
export async function proportionalBytes(
  proc: string,
  pid: number,
  countedDevices: ReadonlySet<number>,
): Promise<number> {
  if (borrowsMemory(proc, pid)) return 0;
  const read = (name: string): Promise<string> => readFile(`${proc}/${pid}/${name}`, 'utf8').catch(() => '');
  const rollup = await read('smaps_rollup');
  const sharedBytes = sumBytes(rollup, ['Pss_Shmem']);
  const mayMapFiles = sharedBytes > 0 && countedDevices.size > 0;
  const fileBytes = mayMapFiles ? mappedFileBytes(await read('smaps'), countedDevices) : 0;
  return sumBytes(rollup, ['Pss_Anon', 'SwapPss']) + Math.max(0, sharedBytes - fileBytes);
}
