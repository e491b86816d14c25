import { scriptCommand } from './shell-script.ts';

/**
 * Returns the command that writes directory trees to the disk, and no other program's files. With `sinceMs`, it skips
 * the files that have not changed since that time.
 */
export function syncTreesCommand(directories: readonly string[], sinceMs = 0): readonly [string, ...string[]] {
  // Some file systems round their times.
  const seconds = Math.max(0, Math.floor(sinceMs / 1000) - 2);
  return scriptCommand('sync-trees.sh', [`${seconds}`, ...directories]);
}
