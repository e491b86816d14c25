import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { removeEmpty } from '../host/state-directory.ts';

/**
 * Empties the user's cache, and returns the names of the removed entries. Clusters keep hard links to the files that
 * they need. A read-only installation unpacks itself into the cache; the running one is kept unless `withInstallation`
 * is set.
 */
export async function pruneCache(cache: string, bundle: string, withInstallation: boolean): Promise<readonly string[]> {
  const isKept = (name: string): boolean =>
    !withInstallation && (name === 'lock' || bundle.startsWith(path.join(cache, name, path.sep)));
  const names = existsSync(cache) ? (await readdir(cache)).filter((name) => !isKept(name)) : [];
  for (const name of names) await rm(path.join(cache, name), { recursive: true, force: true });
  await removeEmpty(cache);
  return names.filter((name) => name !== 'lock').sort();
}
