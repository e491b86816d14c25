/** The process on the host that listens for builds, and runs the engine while they need it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import path from 'node:path';
import { finished } from 'node:stream/promises';
import { SystemClock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { canConnect } from '../../../base/http/can-connect.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { listen } from '../../../base/http/listen.ts';
import { aborted } from '../../../base/signals.ts';
import { logRotation } from '../../host/own-log.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { Toolbox } from '../../host/toolbox.ts';
import { imageName } from '../../images/oci/layout-index.ts';
import { imagePlaces, userImages } from '../../images/store/cluster-images.ts';
import { cacheOf, sandboxOf } from '../../model/state/layout.ts';
import { BuildCache, cacheParts } from '../build-cache.ts';
import { requireSandbox } from '../build-target.ts';
import { serviceRoutes, storeHeader } from '../engine-client.ts';
import { builderSockets, withShortPath } from '../socket-paths.ts';
import { startBuildEngine, type BuildEngine, type EngineCluster, type EngineSetup } from './build-engine.ts';
import { withUplinkSocket } from './cluster-uplink.ts';
import { sendDockerError, serveDockerRequest, serveDockerUpgrade, type DockerApiOptions } from './docker-api.ts';
import { OnDemand } from './on-demand.ts';
import { trimCache } from './trim-cache.ts';

const idleMs = 5 * 60_000;
/** A client sends several requests for one command, and the engine keeps its store between them. */
const requestGapMsMax = 3_000;

class EngineService {
  readonly #setup: EngineSetup;
  readonly #cache: BuildCache;
  readonly #engine: OnDemand<BuildEngine>;
  readonly #api: DockerApiOptions;
  /** The connections for which the host of the docker driver has vouched. */
  readonly #ownContextClients = new WeakSet<Socket>();
  #server: Server | undefined;
  #leases = 0;
  #lastRequestMs = -Infinity;
  #trimming: Promise<unknown> = Promise.resolve();
  constructor(setup: EngineSetup, onIdle: () => void) {
    this.#setup = setup;
    this.#cache = new BuildCache(setup.stateDirectory);
    const trim = (engine: BuildEngine): void => void this.#trim(engine, this.#cache.record.dockerEnv?.cacheBytesMax);
    const start = (): Promise<BuildEngine> =>
      startBuildEngine(setup, { onGarbage: trim, onStoreWanted: () => this.#handOverStore() });
    this.#engine = new OnDemand({ start, clock: new SystemClock(), idleMs, onIdle });
    this.#api = {
      useEngine: (work) =>
        this.#engine.use((engine) =>
          work(engine).finally(() => {
            this.#lastRequestMs = performance.now();
          }),
        ),
      clusterHas: (name) => userImages(imagePlaces(setup.stateDirectory)).some((row) => imageName(row) === name),
      deploysToCluster: ({ socket }) =>
        this.#ownContextClients.has(socket) ||
        setup.isClusterOfClients(this.#cache.pathOf(cacheParts.sockets, builderSockets.service)),
      afterChange: trim,
    };
  }

  #handOverStore(): void {
    if (performance.now() - this.#lastRequestMs > requestGapMsMax) {
      void this.#trimming.then(() => this.#engine.stopUnlessUsed());
    }
  }

  /** Resolves when the store is on the disk, so that it survives a reboot. */
  stop(): Promise<void> {
    // The next service can start meanwhile.
    this.#server?.close();
    return this.#engine.stop();
  }

  /** Returns false if the cluster has a service already. */
  listen(): Promise<boolean> {
    const { sockets, logger } = this.#setup;
    const socket = path.join(sockets, builderSockets.service);
    // A lease and an upload can take any time.
    const server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (request, response) => {
      this.#handle(request, response).catch((err: unknown) => sendDockerError(response, 500, errorMessage(err)));
    });
    serveInOrder(server).on('upgrade', (request, client) => {
      client.on('error', () => undefined);
      serveDockerUpgrade(request, client, this.#api).catch((err: unknown) => {
        logger.warn({ cause: errorMessage(err) }, 'cannot connect a client to BuildKit');
        client.destroy();
      });
    });
    return this.#cache.locked(async () => {
      if (await canConnect({ path: socket })) {
        return false;
      }
      await rm(socket, { force: true });
      await listen(server, { path: socket });
      this.#server = server;
      await chmod(socket, 0o600);
      return true;
    });
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? '/', 'http://service');
    if (pathname === serviceRoutes.lease) {
      await this.#lease(request, response, Number(searchParams.get('cacheBytesMax')));
    } else if (pathname === serviceRoutes.stop) {
      response.writeHead((await this.#engine.stopUnlessUsed()) ? 200 : 409).end();
    } else if (pathname === serviceRoutes.ownContext) {
      this.#ownContextClients.add(request.socket);
      response.writeHead(204).end();
    } else {
      await serveDockerRequest(request, response, this.#api);
    }
  }

  async #lease(request: IncomingMessage, response: ServerResponse, cacheBytesMax: number): Promise<void> {
    const released = finished(request.resume()).catch(() => undefined);
    const problem = await this.#engine.use(async (engine) => {
      this.#leases++;
      try {
        await this.#trimming;
        // BuildKit then finds the blobs of the cluster's base images, and does not copy them.
        await engine.names.followCluster();
        response.setHeader(storeHeader, encodeURIComponent(engine.store.directory)).flushHeaders();
        await released;
      } finally {
        this.#leases--;
      }
      return this.#trim(engine, cacheBytesMax);
    });
    response.end(problem);
  }

  /** Returns why it has failed. Only the cache keeps the layers of a lease's build, so the last lease trims it. */
  async #trim(engine: BuildEngine, bytesMax: number | undefined): Promise<string | undefined> {
    if (this.#leases > 0 || bytesMax === undefined || !engine.isUsable()) {
      return undefined;
    }
    const trimming = this.#trimming
      .then(() => engine.names.followCluster())
      .then(() => engine.names.unlessClaimed(() => trimCache(this.#cache, engine, bytesMax)))
      .then(() => undefined, errorMessage);
    this.#trimming = trimming;
    return trimming;
  }
}

/** The service needs the host's PID namespace for the cluster's lock. So a child waits in that of the sandbox. */
async function waitForSandboxExit(stateDirectory: string, pid: number): Promise<void> {
  const busybox = path.join(currentRootfs(cacheOf(stateDirectory)), 'usr/bin/busybox');
  const [program, ...args] = new Toolbox(stateDirectory).enter(pid, ['pid'], [busybox, 'cat']);
  await once(spawn(program, args, { stdio: ['pipe', 'ignore', 'inherit'] }), 'exit');
}

/**
 * Resolves when the cluster has stopped, or when the engine is idle and no shell may need its socket. The process must
 * then exit.
 */
export async function runEngineService(cluster: EngineCluster, signal: AbortSignal): Promise<void> {
  const { stateDirectory, env, logger } = cluster;
  const { pid, config } = requireSandbox(stateDirectory);
  const cache = new BuildCache(stateDirectory);
  const unneeded = new AbortController();
  const onIdle = (): void => {
    if (cache.record.dockerEnv === undefined) {
      unneeded.abort();
    }
  };
  const serve = async (sockets: string, uplinkSocket: string): Promise<void> => {
    const service = new EngineService({ ...cluster, config, sockets, uplinkSocket }, onIdle);
    if (await service.listen()) {
      await Promise.race([
        waitForSandboxExit(stateDirectory, pid),
        aborted(unneeded.signal),
        logRotation(cache.pathOf(cacheParts.log), new SystemClock(), logger).run(signal),
      ]);
      await service.stop();
    }
  };
  await withUplinkSocket(pid, { root: sandboxOf(stateDirectory), config, env }, (uplinkSocket) =>
    withShortPath(cache.pathOf(cacheParts.sockets), (sockets) => serve(sockets, uplinkSocket)),
  );
}
