/** The directories whose files need not survive a power cut. This process does not sync what it writes there. */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../errors.ts';

/** Maps each directory to its path without symbolic links. */
const directories = new Map<string, string>();

export function setDisposable(directory: string, isDisposable: boolean): void {
  const resolved = path.resolve(directory);
  if (isDisposable) directories.set(resolved, attempt(() => realpathSync(resolved)) ?? resolved);
  else directories.delete(resolved);
}

export function isDisposable(file: string): boolean {
  if (directories.size === 0) return false;
  const resolved = `${path.resolve(file)}${path.sep}`;
  return [...directories].flat().some((directory) => resolved.startsWith(`${directory}${path.sep}`));
}
