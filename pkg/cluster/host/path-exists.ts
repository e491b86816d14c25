import { statSync } from 'node:fs';

/** Unlike `existsSync`, throws on a permission or I/O error, so that a failure is not mistaken for a missing file. */
export function pathExists(file: string): boolean {
  return statSync(file, { throwIfNoEntry: false }) !== undefined;
}
