import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { shellQuote } from '../../base/shell/quote.ts';
import { currentRootfs } from '../host/rootfs.ts';
import { cacheOf } from '../state/layout.ts';
import { hasText } from '../state/stored-file.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
import { clientLoader } from './client-loader.ts';
import { dockerClients } from './install-buildkit.ts';

/**
 * Writes a `docker` script that runs Debian's client with the nodes' libraries. The client would look for Buildx only
 * in the system's and the user's directories, so the script runs that itself.
 */
export async function writeDockerCommand(stateDirectory: string, programs: string): Promise<void> {
  const loader = clientLoader(currentRootfs(cacheOf(stateDirectory)), programs);
  const script = `#!/bin/sh
programs=${shellQuote(path.resolve(programs))}
program=${dockerClients.buildx}
case "$1 $2" in
  'build '*) ;;
  'buildx '* | 'builder '* | 'image build') shift ;;
  *) program=${dockerClients.docker} ;;
esac
exec ${loader.map(shellQuote).join(' ')} "$programs/$program" "$@"
`;
  const file = new BuildCache(stateDirectory).pathOf(cacheParts.bin, 'docker');
  if (!hasText(file, script)) {
    await mkdir(path.dirname(file), { recursive: true });
    await replaceFile(file, script, { mode: 0o755 });
  }
}
