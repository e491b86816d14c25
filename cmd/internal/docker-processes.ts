import type { Duplex } from 'node:stream';
import { SystemClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { runMain } from '../../pkg/base/main.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { BuildCache } from '../../pkg/cluster/builder/build-cache.ts';
import { connectToService } from '../../pkg/cluster/builder/engine-client.ts';
import { forwardBuildEngine, serveBuildRelay } from '../../pkg/cluster/drivers/docker/build-relay.ts';
import { loopbackLabel } from '../../pkg/cluster/drivers/docker/container-config.ts';
import { offerHost } from '../../pkg/cluster/drivers/docker/offer-host.ts';
import { relayToHost } from '../../pkg/cluster/drivers/docker/relay-to-host.ts';
import { clustersDirectory } from '../../pkg/cluster/home-directories.ts';
import { apiSocketServer } from '../../pkg/cluster/network/forwarding/api-socket.ts';
import { serveRelay } from '../../pkg/cluster/drivers/docker/relay.ts';
import { EngineObjects } from '../../pkg/cluster/drivers/docker/engine-objects.ts';
import { ClusterContainer } from '../../pkg/cluster/drivers/docker/cluster-container.ts';
import { remoteHostOf } from '../../pkg/cluster/drivers/docker/engine-address.ts';
import { logRotation } from '../../pkg/cluster/host/own-log.ts';
import { TiltCluster } from '../../pkg/cluster/contexts/tilt-cluster.ts';
import { forwarderFiles } from '../../pkg/cluster/model/state/layout.ts';
import { isInContainer } from '../../pkg/cluster/host/user-namespace.ts';
import { joinStreams } from '../../pkg/base/join-streams.ts';

/** Runs in a cluster's container, started by `forward`, and connects the host to the nodes. */
export async function relay(): Promise<void> {
  await serveRelay(joinStreams(process.stdin, process.stdout));
  // Connections may still be open.
  process.exit(0);
}

/** Runs in a container, and connects it to the host. */
export async function connectToHost(): Promise<void> {
  const link = joinStreams(process.stdin, process.stdout);
  await relayToHost(link, clustersDirectory(process.env), createLogger('relay'));
  process.exit(0);
}

/** Runs in a cluster's container, started by `forward`, and connects the host to the build engine. */
export async function relayBuilds(stateDirectory: string): Promise<void> {
  const link = joinStreams(process.stdin, process.stdout);
  await serveBuildRelay(link, (hasOwnContext) => connectToService(new BuildCache(stateDirectory), hasOwnContext));
  process.exit(0);
}

/** Lets the user's other clusters reach this one. On macOS and Windows, they use its port. */
async function serveApiSocket(stateDirectory: string, port: number | undefined, signal: AbortSignal): Promise<void> {
  if (process.platform !== 'linux' || port === undefined) return;
  await apiSocketServer(forwarderFiles.apiSocket.pathIn(stateDirectory), { host: '127.0.0.1', port }).run(signal);
}

/** Runs on the host until the cluster's container stops, and connects the loopback interfaces of both. */
export function forward(stateDirectory: string): Promise<void> {
  const logger = createLogger('docker-forward');
  return runMain(logger, async (stop) => {
    const { engine, rows, apiPort, forwarder } = await EngineObjects.connect(stateDirectory);
    const [row] = rows;
    if (row?.State !== 'running') return;
    const container = engine.docker.getContainer(row.Id);
    const cluster = new ClusterContainer(container, engine.label);
    const stopped = new AbortController();
    const signal = AbortSignal.any([stop, stopped.signal]);
    const abort = (): void => stopped.abort();
    container.wait({ abortSignal: signal }).then(abort, abort);
    const ports = (await container.inspect()).Config.Labels[loopbackLabel]?.match(/\d+/g) ?? [];
    const startRelay = (): Promise<Duplex> => cluster.open('relay-to-nodes');
    const tilt = new TiltCluster(stateDirectory, process.env);
    await Promise.all([
      forwarder.run(
        startRelay,
        // The engine publishes the API server on its own host, which may be another computer or outside this container.
        remoteHostOf(engine.address) !== undefined || isInContainer() ? apiPort : undefined,
        clustersDirectory(process.env),
        { clock: new SystemClock(), random: new SystemRandom(), logger },
        signal,
      ),
      logRotation(forwarderFiles.log.pathIn(stateDirectory), new SystemClock(), logger).run(signal),
      offerHost(
        {
          stateDirectory,
          clustersDirectory: clustersDirectory(process.env),
          fixedPorts: ports.map(Number),
          start: () => cluster.open('internal', 'relay-to-host'),
        },
        { clock: new SystemClock(), logger },
        signal,
      ),
      serveApiSocket(stateDirectory, apiPort, signal).catch((err: unknown) => {
        logger.warn({ cause: errorMessage(err) }, 'cannot open the socket for other clusters');
      }),
      forwardBuildEngine(
        stateDirectory,
        () => cluster.openBuildRelay(),
        (socket) => tilt.isThisCluster(socket),
        signal,
      ).catch((err: unknown) => {
        logger.warn({ cause: errorMessage(err) }, 'cannot open the socket for docker-env');
      }),
    ]);
  });
}
