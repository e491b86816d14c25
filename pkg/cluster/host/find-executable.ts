import { existsSync } from 'node:fs';
import path from 'node:path';

/** Returns the path of an executable on the host, or undefined if it is not on PATH. */
export function findExecutable(name: string): string | undefined {
  return (process.env['PATH'] ?? '')
    .split(path.delimiter)
    .filter((directory) => path.isAbsolute(directory))
    .map((directory) => path.join(directory, name))
    .find((file) => existsSync(file));
}
