/** Reads what the processes of a running container are doing. Paths are as the container sees them, in Latin-1. */
import { readFile, readlink } from 'node:fs/promises';
import { entriesIn } from '../contracts/directory-entries.ts';
import { parseMountinfo } from '../../base/mountinfo.ts';

/** A process can exit at any time, and the node may not be allowed to inspect it. */
function readOrEmpty(file: string): Promise<string> {
  return readFile(file, 'latin1').catch(() => '');
}

function linkOrEmpty(link: string): Promise<string> {
  return readlink(link, 'latin1').catch(() => '');
}

/** Returns the processes in the same containers as `pids`. */
export async function listProcesses(pids: readonly number[]): Promise<readonly number[]> {
  const mountNamespace = (pid: number): Promise<string> => linkOrEmpty(`/proc/${pid}/ns/mnt`);
  const wanted = new Set(await Promise.all(pids.map(mountNamespace)));
  wanted.delete('');
  const allPids = (await entriesIn('/proc')).map(Number).filter(Number.isInteger);
  const namespaces = await Promise.all(allPids.map(mountNamespace));
  return allPids.filter((_, index) => wanted.has(namespaces[index] ?? ''));
}

/** Returns a text that stays the same while the processes sleep, or undefined if one of them is at work. */
export async function describeSleepers(pids: readonly number[]): Promise<string | undefined> {
  const rows = await Promise.all(pids.map((pid) => readOrEmpty(`/proc/${pid}/stat`)));
  // The fields after the command's name begin with the state. The 12th and the 13th are the CPU times.
  const processes = rows.map((row) => row.slice(row.lastIndexOf(')') + 2).split(' '));
  if (processes.some(([state]) => state === 'R' || state === 'D')) return undefined;
  return JSON.stringify([pids, processes.map((fields) => fields.slice(11, 13))]);
}

export async function listOpenFiles(pids: readonly number[]): Promise<ReadonlySet<string>> {
  const files = new Set<string>();
  for (const pid of pids) {
    const descriptors = await entriesIn(`/proc/${pid}/fd`).catch(() => []);
    for (const name of descriptors) files.add(await linkOrEmpty(`/proc/${pid}/fd/${name}`));
    const sharedMappings = (await readOrEmpty(`/proc/${pid}/maps`)).matchAll(/^\S+ .w.s \S+ \S+ \d+ +(\/.*)/gm);
    for (const [, file = ''] of sharedMappings) files.add(file);
  }
  return files;
}

export async function listMountPoints(pid: number): Promise<ReadonlySet<string>> {
  const mounts = parseMountinfo(await readFile(`/proc/${pid}/mountinfo`, 'latin1'));
  return new Set(mounts.map(({ path }) => path));
}
