import { readdir, readlink } from 'node:fs/promises';
import path from 'node:path';

export interface OpenFiles {
  readonly descriptors: number;
  /** How many of them are sockets. */
  readonly sockets: number;
}

/** Counts the open files of these processes. Exited processes count as zero. */
export async function countOpenFiles(pids: readonly number[], procDir = '/proc'): Promise<OpenFiles> {
  let [descriptors, sockets] = [0, 0];
  for (const pid of pids) {
    const directory = path.join(procDir, String(pid), 'fd');
    const names = await readdir(directory).catch(() => []);
    descriptors += names.length;
    for (const name of names) {
      const target = await readlink(path.join(directory, name)).catch(() => '');
      if (target.startsWith('socket:')) sockets++;
    }
  }
  return { descriptors, sockets };
}
