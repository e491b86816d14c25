/** Opens a cluster's build engine to Docker's clients. */
import { symlink } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage, ignoreErrno } from '../../base/errors.ts';
import { clientSocketPath, usableSocketPath } from '../host/usable-socket-path.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
import { buildCacheLimit } from './build-options.ts';
import { requireSandbox, type BuildTarget } from './build-target.ts';
import { writeDockerCommand } from './docker-command.ts';
import { startEngineService } from './engine-client.ts';
import { prepareBuilder } from './install-buildkit.ts';
import { builderSockets } from './socket-paths.ts';

export interface DockerEndpoint {
  readonly socket: string;
  /** Has a `docker` command. With the docker driver, the host has only its own. */
  readonly clientDirectory?: string;
}

function serviceSocketPath(stateDirectory: string): string {
  return new BuildCache(path.resolve(stateDirectory)).pathOf(cacheParts.sockets, builderSockets.service);
}

/** From now on, the socket is open whenever the cluster is running. */
export async function openDockerEndpoint(target: BuildTarget, cacheBytesMax: number): Promise<DockerEndpoint> {
  const { stateDirectory, signal } = target;
  const { caFiles } = requireSandbox(stateDirectory).config.network;
  const cache = new BuildCache(path.resolve(stateDirectory));
  await writeDockerCommand(target, await prepareBuilder(cache, { ...target, caFiles }));
  await cache.locked(() => cache.updateRecord({ dockerEnv: { cacheBytesMax } }), signal);
  await startEngineService(target);
  const serviceSocket = serviceSocketPath(stateDirectory);
  const socket = await usableSocketPath(serviceSocket);
  if (socket !== serviceSocket) {
    await symlink(serviceSocket, socket).catch(ignoreErrno('EEXIST'));
  }
  return { socket, clientDirectory: cache.pathOf(cacheParts.bin) };
}

async function reopen(target: BuildTarget): Promise<void> {
  const { stateDirectory, env } = target;
  if (new BuildCache(stateDirectory).record.dockerEnv !== undefined) return startEngineService(target);
  // The shell has the variables of a deleted cluster with the same directory.
  if (env['DOCKER_HOST'] === `unix://${clientSocketPath(serviceSocketPath(stateDirectory))}`) {
    await openDockerEndpoint(target, buildCacheLimit(env));
  }
}

/** Opens the socket again after a start, if a shell may still have its path. The cluster also works without it. */
export async function reopenDockerEndpoint(target: BuildTarget): Promise<void> {
  await reopen(target).catch((err: unknown) => target.progress.note(`Warning: ${errorMessage(err)}`));
}
