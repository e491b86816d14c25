import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Provided by test/support/runner/environment.cjs. */
declare const directoriesToRemove: string[];

/** Creates a directory in a Jest test or hook. It is removed after the last hook of the test file. */
export function temporaryDirectory(prefix: string): string {
  const directory = mkdtempSync(path.join(tmpdir(), prefix));
  directoriesToRemove.push(directory);
  return directory;
}
