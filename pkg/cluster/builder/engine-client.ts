/** Starts and calls the service that keeps a cluster's build engine. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { request as httpRequest, type ClientRequest, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import path from 'node:path';
import { json, text } from 'node:stream/consumers';
import { advice, coxswain } from '../../base/advice.ts';
import { errorCode, errorMessage, ignoreErrno } from '../../base/errors.ts';
import { canConnect } from '../../base/http/can-connect.ts';
import { responseTo } from '../../base/http/client-response.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { builtInCommand } from '../host/built-in-kubectl.ts';
import { cacheDirectory } from '../host/host-user.ts';
import { lastingCommand } from '../host/lingering.ts';
import { poll } from '../host/poll.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
import type { BuildTarget } from './build-target.ts';
import { builderSockets, withShortPath } from './socket-paths.ts';
import { EngineStore } from './store/engine-store.ts';
import { canShareStores } from './store/store-pool.ts';
import { hostServiceEnvironment } from '../host/cluster-environment.ts';

/** What the service has in addition to Docker's API. */
export const serviceRoutes = {
  /**
   * Sends its headers when the engine is ready, and keeps that running until the request ends. It then trims the cache
   * to the parameter `cacheBytesMax`. The body of the response says why that has failed.
   */
  lease: '/coxswain/lease',
  /** Stops the engine, or responds with 409 if it is in use. */
  stop: '/coxswain/stop',
  /** Says that the client of this connection has the cluster's context. The response has only headers. */
  ownContext: '/coxswain/own-context',
} as const;

/** In the response to a lease: the directory of the engine's store, percent-encoded. */
export const storeHeader = 'coxswain-store';

const startMsMax = 60_000;
const silentMsMax = 3_000;

function withServiceSocket<T>(cache: BuildCache, work: (socketPath: string) => Promise<T>): Promise<T> {
  return withShortPath(cache.pathOf(cacheParts.sockets), (sockets) => work(path.join(sockets, builderSockets.service)));
}

/** Opens a connection for a client on the host of the docker driver, which the service cannot see. */
export function connectToService(cache: BuildCache, hasOwnContext: boolean): Promise<Socket> {
  return withServiceSocket(cache, async (socketPath) => {
    const socket = connect(socketPath);
    await once(socket, 'connect');
    if (hasOwnContext) {
      socket.write(`POST ${serviceRoutes.ownContext} HTTP/1.1\r\nhost: service\r\ncontent-length: 0\r\n\r\n`);
      await once(socket, 'readable');
      socket.read();
    }
    return socket;
  });
}

function startError(cache: BuildCache, reason: string): ClusterError {
  const fix = advice`see ${cache.pathOf(cacheParts.log)}; if the build cache is damaged, ${coxswain('prune')} removes it`;
  return new ClusterError('boot-failed', `cannot start the builder: ${reason}`, fix);
}

/** The process exits at once if the cluster has a service already. */
function spawnEngineService({ stateDirectory, bundle, env }: BuildTarget): ChildProcess {
  const log = openSync(new BuildCache(stateDirectory).pathOf(cacheParts.log), 'a');
  const flag = `--state-dir=${path.resolve(stateDirectory)}`;
  const [program, ...args] = lastingCommand(builtInCommand(bundle, ['internal', 'build-engine', flag]));
  const child = spawn(program, args, {
    cwd: '/',
    env: hostServiceEnvironment(env),
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  child.unref();
  return child;
}

function warnOfOwnStore({ env, progress }: BuildTarget, cache: BuildCache): void {
  if (canShareStores(env, cache.directory)) {
    return;
  }
  const problem = `this cluster cannot share its build cache in ${cacheDirectory(env)}`;
  const fix = 'set XDG_CACHE_HOME to a directory on ext4, XFS or Btrfs to which only you can write';
  progress.note(`Warning: ${problem}; ${fix}`);
}

/** Resolves when the service is listening. The engine itself starts with the first request. */
export function startEngineService(target: BuildTarget): Promise<void> {
  const cache = new BuildCache(target.stateDirectory);
  return withServiceSocket(cache, async (socketPath) => {
    const isListening = (): Promise<boolean> => canConnect({ path: socketPath });
    if (await isListening()) {
      return;
    }
    warnOfOwnStore(target, cache);
    const child = spawnEngineService(target);
    await poll(() => target.signal?.aborted === true || child.exitCode !== null || isListening(), startMsMax);
    target.signal?.throwIfAborted();
    if (!(await isListening())) {
      throw startError(cache, 'its service does not respond');
    }
  });
}

export interface EngineLease {
  readonly store: EngineStore;
  /** Ends the lease before the work has ended. */
  readonly release: () => void;
}

interface LeaseCall {
  readonly request: ClientRequest;
  readonly response: IncomingMessage;
}

async function takeLease(target: BuildTarget, cacheBytesMax: number): Promise<LeaseCall> {
  const cache = new BuildCache(target.stateDirectory);
  await startEngineService(target);
  return withServiceSocket(cache, async (socketPath) => {
    const route = `${serviceRoutes.lease}?cacheBytesMax=${cacheBytesMax}`;
    const request = httpRequest({ socketPath, path: route, method: 'POST', agent: false, signal: target.signal });
    request.on('error', () => undefined).flushHeaders();
    const notice = setTimeout(() => target.progress.note('Waiting for the builder and its cache'), silentMsMax);
    const [response] = (await once(request, 'response').finally(() => clearTimeout(notice))) as [IncomingMessage];
    if (response.statusCode !== 200) {
      const { message } = (await json(response).finally(() => request.destroy())) as { readonly message: string };
      throw startError(cache, message);
    }
    return { request, response };
  });
}

/** Runs `work` while the engine is running, and then brings the cache within its limit. */
export async function withEngine<T>(
  target: BuildTarget,
  cacheBytesMax: number,
  work: (lease: EngineLease) => Promise<T>,
): Promise<T> {
  const { request, response } = await takeLease(target, cacheBytesMax).catch((err: unknown) => {
    target.signal?.throwIfAborted();
    // An idle service may have exited just now.
    if (!['ECONNRESET', 'ECONNREFUSED', 'EPIPE'].includes(errorCode(err) ?? '')) {
      throw err;
    }
    return takeLease(target, cacheBytesMax);
  });
  const trimming = text(response).catch(errorMessage);
  const directory = decodeURIComponent(String(response.headers[storeHeader]));
  const release = (): void => void request.end();
  const result = await work({ store: new EngineStore(directory), release }).finally(() => {
    release();
    return trimming;
  });
  const problem = await trimming;
  if (problem !== '') {
    target.progress.note(`Warning: cannot trim the build cache: ${problem}`);
  }
  return result;
}

/** Stops the engine if it is running. Returns false if it is in use. */
export async function stopIdleEngine(cache: BuildCache): Promise<boolean> {
  const response = await withServiceSocket(cache, (socketPath) =>
    responseTo(httpRequest({ socketPath, path: serviceRoutes.stop, method: 'POST', agent: false })),
  ).catch(ignoreErrno('ENOENT', 'ECONNREFUSED', 'ECONNRESET'));
  return response === undefined || response.resume().statusCode === 200;
}
