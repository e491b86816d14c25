import { lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';

/** Whether a tree has a directory that only root can empty: it belongs to a subordinate ID, or its mode forbids it. */
export function hasLockedDirectory(tree: string): boolean {
  const pending = [tree];
  for (const entry of pending) {
    const stats = lstatSync(entry, { throwIfNoEntry: false });
    if (stats?.isDirectory() !== true) continue;
    if (stats.uid !== process.getuid?.() || (stats.mode & 0o700) !== 0o700) return true;
    const subdirectories = readdirSync(entry, { withFileTypes: true }).filter((child) => child.isDirectory());
    pending.push(...subdirectories.map(({ name }) => path.join(entry, name)));
  }
  return false;
}
