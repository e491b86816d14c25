import { existsSync } from 'node:fs';
import path from 'node:path';

/** Returns the path of one of the host's programs, or undefined when it is not on PATH. */
export function findExecutable(name: string): string | undefined {
  return (process.env['PATH'] ?? '')
    .split(path.delimiter)
    .filter((directory) => path.isAbsolute(directory))
    .map((directory) => path.join(directory, name))
    .find((file) => existsSync(file));
}
