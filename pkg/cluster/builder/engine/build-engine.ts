import { readFile } from 'node:fs/promises';
import type { Server } from 'node:net';
import path from 'node:path';
import { must } from '../../../base/assert.ts';
import { SystemClock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import { notRunningError } from '../../contracts/cluster-error.ts';
import type { ClusterNode } from '../../contracts/node.ts';
import { openPortsThrough } from '../../forwarding/forward-listen.ts';
import { atimeSpecEdits } from '../../host/atime-options.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { hostPidOfNode, nodePids } from '../../host/sandbox-process.ts';
import { Toolbox } from '../../host/toolbox.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { resolveTag } from '../../images/outbound/registry-digest.ts';
import { cacheOf, sandboxOf } from '../../state/layout.ts';
import { BuildCache, cacheParts } from '../build-cache.ts';
import type { LoadLayout } from '../build-request.ts';
import type { BuildTarget, RunningSandbox } from '../build-target.ts';
import { writeDockerCommand } from '../docker-command.ts';
import { FrontendServer } from '../frontend/frontend-server.ts';
import { prepareBuilder } from '../install-buildkit.ts';
import { builderSockets } from '../socket-paths.ts';
import type { BuilderFiles } from '../toolbox-files.ts';
import { engineFiles } from './engine-config.ts';
import { startEngineProcess, type EngineLaunch } from './engine-process.ts';
import { EngineNames } from './engine-names.ts';
import { ContainerdImageTransfer } from './image-transfer.ts';
import type { Stoppable } from './on-demand.ts';
import { RegistryGateway } from './registry-gateway.ts';
import { UntaggedResults } from './untagged-results.ts';

export interface EngineCluster extends BuildTarget {
  readonly nodes: () => Promise<readonly ClusterNode[]>;
  readonly load: LoadLayout;
  /** Returns a sentence if `coxswain image prune` would free much space. Never rejects. */
  readonly pruneAdvice: () => Promise<string | undefined>;
  readonly logger: Logger;
}

export interface EngineSetup extends EngineCluster, Pick<RunningSandbox, 'config'> {
  /** A short path of the directory of the sockets. */
  readonly sockets: string;
  readonly uplinkSocket: string;
}

/** A running dockerd that is connected to its cluster. */
export interface BuildEngine extends Stoppable, Pick<EngineCluster, 'pruneAdvice'> {
  readonly socket: string;
  readonly containerdSocket: string;
  readonly untagged: UntaggedResults;
  readonly names: EngineNames;
  readonly gateway: Pick<RegistryGateway, 'admitRegistry' | 'preferRegistry'>;
}

export interface EngineEvents {
  /** The cache can drop more than when it was last trimmed. */
  readonly onGarbage: (engine: BuildEngine) => void;
}

const resolveMsMax = 30_000;

async function collectFiles({ config, deployDirectory, env }: EngineSetup, node: ClusterNode): Promise<BuilderFiles> {
  return engineFiles({
    mirrors: config.network.mirrors,
    cas: await hostCaBundle(env, config.network.caFiles),
    resolvConf: await node.readFile('/etc/resolv.conf'),
    hosts: await node.readFile('/etc/hosts'),
    specEdits: atimeSpecEdits(),
    stepScript: await readFile(path.join(deployDirectory, 'images/build-step.sh'), 'utf8'),
  });
}

/** Listens in the network namespace of a process. */
async function openPortBeside(stateDirectory: string, pid: number, address: string, port: number): Promise<Server> {
  const enter = new Toolbox(stateDirectory).enter(pid, ['net'], []);
  const [listener] = await openPortsThrough(enter, [{ protocol: 'TCP', candidates: [port], address }]);
  if (listener === undefined) {
    throw new Error(`cannot open port ${port} of ${address} for the build engine`);
  }
  return listener.server as Server;
}

function createFrontend({ stateDirectory, sockets, logger }: EngineSetup, pids: EngineLaunch['pids']): FrontendServer {
  return new FrontendServer({
    directory: new BuildCache(stateDirectory).pathOf(cacheParts.engine, 'frontend'),
    sockets,
    busybox: path.join(currentRootfs(cacheOf(stateDirectory)), 'usr/bin/busybox'),
    openPort: () => openPortBeside(stateDirectory, must(hostPidOfNode(pids), 'the node is running'), '127.0.0.1', 0),
    logger,
  });
}

export async function startBuildEngine(setup: EngineSetup, events: EngineEvents): Promise<BuildEngine> {
  const { stateDirectory, config, sockets, load, logger } = setup;
  const root = sandboxOf(stateDirectory);
  const cache = new BuildCache(stateDirectory);
  const node = (await setup.nodes()).find(({ isUp }) => isUp);
  const pids = node && nodePids(root, node.name);
  if (node === undefined || pids === undefined) {
    throw notRunningError();
  }
  const programs = await prepareBuilder(cache, { ...setup, caFiles: config.network.caFiles });
  // The command may name another version of the programs, which no engine needs now.
  await writeDockerCommand(stateDirectory, programs);
  await cache.remove(cache.entries(cacheParts.programs).filter((name) => cache.pathOf(name) !== programs));

  const daemons = await startEngineProcess({ ...setup, programs, pids, files: await collectFiles(setup, node) });
  const frontend = createFrontend(setup, pids);
  const registries = { network: config.network, env: setup.env };
  const socket = path.join(sockets, builderSockets.containerd);
  const transfer = new ContainerdImageTransfer({ stateDirectory, socket, registries, load });
  const names = new EngineNames(transfer, cache.directory);
  const gateway = new RegistryGateway({
    uplinkSocket: setup.uplinkSocket,
    key: config.key,
    network: config.network,
    openPort: (address, port) => openPortBeside(stateDirectory, daemons.pid, address, port),
    frontend,
    resolveHiddenTag: async (name, login) =>
      transfer.hidesRegistry(name) ? resolveTag(name, { ...registries, login }, resolveMsMax) : undefined,
  });
  const stop = async (): Promise<void> => {
    transfer.close();
    await gateway.close();
    await frontend.close();
    await daemons.stop().catch((err: unknown) => logger.warn({ cause: errorMessage(err) }, 'cannot sync the cache'));
  };
  try {
    await gateway.start();
    await names.untagForeignImages();
  } catch (err) {
    await stop();
    throw err;
  }
  const engine: BuildEngine = {
    socket: path.join(sockets, builderSockets.dockerd),
    containerdSocket: socket,
    names,
    untagged: new UntaggedResults(new SystemClock(), () => events.onGarbage(engine)),
    pruneAdvice: setup.pruneAdvice,
    gateway,
    // A node that has restarted has another network namespace.
    isUsable: () => daemons.isRunning() && nodePids(root, node.name)?.[1] === pids[1],
    stop,
  };
  return engine;
}
