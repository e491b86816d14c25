import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import { dockerConfigEntries, lookUp } from './docker-config.ts';

/**
 * Returns the node-level credentials for a fully qualified image, most specific first. They come from the first
 * directory with a valid config.json, or else a .dockercfg. The file is read on each pull, so a new password needs no
 * restart.
 */
export async function nodeCredentials(directories: readonly string[], image: string): Promise<readonly AuthConfig[]> {
  for (const name of ['config.json', '.dockercfg'])
    for (const directory of directories) {
      const text = await readFile(path.join(directory, name), 'utf8').catch(() => '');
      const entries = dockerConfigEntries(text, name === 'config.json');
      if (entries !== undefined) return lookUp(entries, image).map(({ auth }) => auth);
    }
  return [];
}
