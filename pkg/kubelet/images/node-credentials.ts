import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { AuthConfig } from '../../cri/client/messages.ts';
import { dockerConfigEntries, lookUp } from './docker-config.ts';

/**
 * Returns the credentials for an image, by its full name, that an administrator has put on the node, the most specific
 * first. They are in the first of these directories that has a valid config.json, or else a .dockercfg. The file is read
 * for each pull, so that a new password needs no restart.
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
