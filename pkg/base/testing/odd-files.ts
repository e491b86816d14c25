import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Returns the path of a file in `directory` whose name is Latin-1, and so not valid UTF-8. */
export const latin1File = (directory: string): Buffer =>
  Buffer.concat([Buffer.from(`${directory}/caf`), Buffer.of(0xe9)]);

/**
 * Creates `directory/deep` with `levels` nested directories with 100-character names, and the file `bottom` in the last
 * one.
 */
export function makeDeepTree(directory: string, levels = 45): void {
  const [deep, outer] = [path.join(directory, 'deep'), path.join(directory, 'outer')];
  mkdirSync(deep, { recursive: true });
  writeFileSync(path.join(deep, 'bottom'), 'at the bottom');
  for (let level = 0; level < levels; level++) {
    mkdirSync(outer);
    renameSync(deep, path.join(outer, 'd'.repeat(100)));
    renameSync(outer, deep);
  }
}
