import { readdirSync, readFileSync } from 'node:fs';
import { isNotFound } from '../../base/errors.ts';

/** Returns undefined if the kernel has no such file. */
export function readSystemFile(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (err) {
    if (isNotFound(err)) return undefined;
    throw err;
  }
}

/** Returns the matching names in a directory, or none if it does not exist. */
export function namesIn(directory: string, pattern: RegExp): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => pattern.test(name));
  } catch (err) {
    if (isNotFound(err)) return [];
    throw err;
  }
}
