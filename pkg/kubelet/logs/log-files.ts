import { rm } from 'node:fs/promises';
import path from 'node:path';
import { entriesIn } from '../contracts/directory-entries.ts';

/** Removes the log of a container instance, including rotated files, because the runtime does not. */
export async function removeLog(file: string): Promise<void> {
  const [directory, own] = [path.dirname(file), path.basename(file)];
  for (const name of await entriesIn(directory))
    if (name === own || name.startsWith(`${own}.`)) await rm(path.join(directory, name), { force: true });
}

/** Returns the next restart count according to the files in a container's log directory, or 0 if it is empty. */
export async function nextInstance(directory: string): Promise<number> {
  const counts = (await entriesIn(directory)).map((name) => Number(/^(\d+)\.log/.exec(name)?.[1] ?? -1));
  return counts.reduce((highest, count) => Math.max(highest, count), -1) + 1;
}
