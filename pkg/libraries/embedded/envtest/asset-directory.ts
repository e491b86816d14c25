import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import { OptionError } from '../../../base/options.ts';

/** Returns the directory for these scripts in Coxswain's cache. */
export function assetDirectory(cache: string, scripts: Readonly<Record<string, string>>): string {
  // The digest gives each installation its own directory.
  const digest = createHash('sha256').update(JSON.stringify(scripts)).digest('hex').slice(0, 12);
  return path.join(cache, `envtest-${digest}`);
}

/** Writes each file atomically, because tests of several packages may start at the same time. */
export function writeScripts(directory: string, scripts: Readonly<Record<string, string>>): void {
  try {
    // Clusters do not trust a cache to which the umask lets others write.
    mkdirSync(directory, { recursive: true, mode: 0o755 });
    for (const [name, text] of Object.entries(scripts)) {
      const temporary = path.join(directory, `.${name}.${process.pid}`);
      writeFileSync(temporary, text);
      chmodSync(temporary, 0o755);
      renameSync(temporary, path.join(directory, name));
    }
  } catch (err) {
    throw new OptionError(`--directory: cannot write to ${directory}: ${errorMessage(err)}`);
  }
}
