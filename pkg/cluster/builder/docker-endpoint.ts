/** Opens a cluster's build engine to Docker's clients. */
import { createHash } from 'node:crypto';
import { lstat, mkdir, symlink } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage, ignoreErrno } from '../../base/errors.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
import { buildCacheLimit } from './build-options.ts';
import { requireSandbox, type BuildTarget } from './build-target.ts';
import { writeDockerCommand } from './docker-command.ts';
import { startEngineService } from './engine-client.ts';
import { prepareBuilder } from './install-buildkit.ts';
import { builderSockets } from './socket-paths.ts';

export interface DockerEndpoint {
  readonly socket: string;
  /** Has a `docker` command. */
  readonly clientDirectory: string;
}

/** Returns the path of a socket, or that of a link to it if it is too long or cannot be a part of a URL. */
async function usableSocketPath(socket: string): Promise<string> {
  if (/^[\w./-]{1,107}$/.test(socket)) {
    return socket;
  }
  const directory = `/tmp/coxswain-sockets-${process.getuid?.()}`;
  await mkdir(directory, { mode: 0o700 }).catch(ignoreErrno('EEXIST'));
  const stats = await lstat(directory);
  if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0) {
    throw new ClusterError('bad-file', `${directory} is not a private directory of this user`, 'remove it');
  }
  const link = path.join(directory, `${createHash('sha256').update(socket).digest('hex').slice(0, 16)}.sock`);
  await symlink(socket, link).catch(ignoreErrno('EEXIST'));
  return link;
}

/** From now on, the socket is open whenever the cluster is running. */
export async function openDockerEndpoint(target: BuildTarget): Promise<DockerEndpoint> {
  const { stateDirectory, env, signal } = target;
  const cacheBytesMax = buildCacheLimit(env);
  const { caFiles } = requireSandbox(stateDirectory).config.network;
  const cache = new BuildCache(path.resolve(stateDirectory));
  await writeDockerCommand(stateDirectory, await prepareBuilder(cache, { ...target, caFiles }));
  await cache.locked(() => cache.updateRecord({ dockerEnv: { cacheBytesMax } }), signal);
  await startEngineService(target);
  const socket = await usableSocketPath(cache.pathOf(cacheParts.sockets, builderSockets.service));
  return { socket, clientDirectory: cache.pathOf(cacheParts.bin) };
}

/** Opens the socket again after a start, if a shell may still have its path. The cluster also works without it. */
export async function reopenDockerEndpoint(target: BuildTarget): Promise<void> {
  if (new BuildCache(target.stateDirectory).record.dockerEnv !== undefined) {
    await startEngineService(target).catch((err: unknown) => target.progress.note(`Warning: ${errorMessage(err)}`));
  }
}
