import { existsSync } from 'node:fs';
import path from 'node:path';

/** Returns the paths of all executables with this name, in the order of PATH. */
export function findExecutables(name: string, searchPath = process.env['PATH'] ?? ''): readonly string[] {
  return searchPath
    .split(path.delimiter)
    .filter((directory) => path.isAbsolute(directory))
    .map((directory) => path.join(directory, name))
    .filter((file) => existsSync(file));
}

/** Returns the path of an executable on the host, or undefined if it is not on PATH. */
export function findExecutable(name: string): string | undefined {
  return findExecutables(name)[0];
}
