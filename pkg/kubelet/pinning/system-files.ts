import { readdirSync, readFileSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';

/** Returns undefined if the kernel has no such file. */
export function readSystemFile(file: string): string | undefined {
  return attempt(() => readFileSync(file, 'utf8').trim(), 'ENOENT');
}

/** Returns the matching names in a directory, or none if it does not exist. */
export function namesIn(directory: string, pattern: RegExp): readonly string[] {
  return attempt(() => readdirSync(directory).filter((name) => pattern.test(name)), 'ENOENT') ?? [];
}
