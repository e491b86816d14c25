import { chmodSync, linkSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { copyFile, readlink, symlink } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { attempt } from '../../base/errors.ts';

export function tryLink(source: string, target: string): boolean {
  const link = (): boolean => {
    linkSync(source, target);
    return true;
  };
  return attempt(link, 'EXDEV', 'EMLINK') ?? false;
}

/**
 * Copies a tree as hard links, or as files where it crosses file systems. A link takes microseconds, and ten times as
 * long through the thread pool, so this yields only between directories.
 */
export async function linkTree(from: string, to: string, includes = (_name: string): boolean => true): Promise<void> {
  const { mode } = statSync(from);
  // An overlay leaves an empty work directory that only root can read, and creates it again when it is missing.
  if ((mode & 0o777) === 0) return;
  await setImmediate();
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true }).filter(({ name }) => includes(name))) {
    const source = `${from}/${entry.name}`;
    const target = `${to}/${entry.name}`;
    if (entry.isDirectory()) await linkTree(source, target);
    else if (!tryLink(source, target))
      await (entry.isSymbolicLink() ? symlink(await readlink(source), target) : copyFile(source, target));
  }
  chmodSync(to, mode);
}
