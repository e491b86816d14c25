import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { shellQuote } from '../../base/shell/quote.ts';
import { currentRootfs } from '../host/rootfs.ts';
import { cacheOf } from '../model/state/layout.ts';
import { hasText } from '../model/state/stored-file.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
import type { BuildTarget } from './build-target.ts';
import { clientLoader } from './client-loader.ts';
import { dockerClients } from './install-buildkit.ts';

async function writeScript(file: string, script: string): Promise<void> {
  if (!hasText(file, script)) {
    await mkdir(path.dirname(file), { recursive: true });
    await replaceFile(file, script, { mode: 0o755 });
  }
}

/** Writes a `docker` command that runs Debian's client and its Buildx plugin with the nodes' libraries. */
export async function writeDockerCommand(target: BuildTarget, programs: string): Promise<void> {
  const cache = new BuildCache(path.resolve(target.stateDirectory));
  const loader = clientLoader(currentRootfs(cacheOf(target.stateDirectory)), programs);
  for (const client of Object.values(dockerClients)) {
    const file = cache.pathOf(cacheParts.clients, path.basename(client));
    // A plugin reaches the engine by running the command that the client believes itself to be.
    const command = [...loader, '--argv0', file, path.resolve(programs, client)];
    await writeScript(file, `#!/bin/sh\nexec ${command.map(shellQuote).join(' ')} "$@"\n`);
  }
  const script = await readFile(path.join(target.deployDirectory, 'images/docker-client.sh'), 'utf8');
  await writeScript(cache.pathOf(cacheParts.bin, 'docker'), script);
}
