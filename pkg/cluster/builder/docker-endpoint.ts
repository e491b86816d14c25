/** Opens a cluster's build engine to Docker's clients. */
import { symlink } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage, ignoreErrno } from '../../base/errors.ts';
import { usableSocketPath } from '../host/usable-socket-path.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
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

/** From now on, the socket is open whenever the cluster is running. */
export async function openDockerEndpoint(target: BuildTarget, cacheBytesMax: number): Promise<DockerEndpoint> {
  const { stateDirectory, signal } = target;
  const { caFiles } = requireSandbox(stateDirectory).config.network;
  const cache = new BuildCache(path.resolve(stateDirectory));
  await writeDockerCommand(target, await prepareBuilder(cache, { ...target, caFiles }));
  await cache.locked(() => cache.updateRecord({ dockerEnv: { cacheBytesMax } }), signal);
  await startEngineService(target);
  const serviceSocket = cache.pathOf(cacheParts.sockets, builderSockets.service);
  const socket = await usableSocketPath(serviceSocket);
  if (socket !== serviceSocket) {
    await symlink(serviceSocket, socket).catch(ignoreErrno('EEXIST'));
  }
  return { socket, clientDirectory: cache.pathOf(cacheParts.bin) };
}

/** Opens the socket again after a start, if a shell may still have its path. The cluster also works without it. */
export async function reopenDockerEndpoint(target: BuildTarget): Promise<void> {
  if (new BuildCache(target.stateDirectory).record.dockerEnv !== undefined) {
    await startEngineService(target).catch((err: unknown) => target.progress.note(`Warning: ${errorMessage(err)}`));
  }
}
