import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { Server } from 'node:net';
import path from 'node:path';
import type { Advice } from '../../../base/advice.ts';
import { must } from '../../../base/assert.ts';
import { SystemClock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import { notRunningError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { openPortsThrough } from '../../network/forwarding/forward-listen.ts';
import { atimeSpecEdits } from '../../host/atime-options.ts';
import { readValue } from '../../host/proc.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { hostPidOfNode, nodePids } from '../../host/sandbox-process.ts';
import { Toolbox } from '../../host/toolbox.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { resolveTag } from '../../images/outbound/registry-digest.ts';
import { LayerCache } from '../../images/registry/layer-cache.ts';
import { cacheOf, sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { BuildCache, cacheParts } from '../build-cache.ts';
import type { LoadLayout } from '../build-request.ts';
import type { BuildTarget, RunningSandbox } from '../build-target.ts';
import { writeDockerCommand } from '../docker-command.ts';
import { FrontendServer } from '../frontend/frontend-server.ts';
import { prepareBuilder } from '../install-buildkit.ts';
import { builderSockets } from '../socket-paths.ts';
import type { EngineStore } from '../store/engine-store.ts';
import { canShareStores, StorePool, userStoresDirectory } from '../store/store-pool.ts';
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
  /** Writes advice for Docker's clients. */
  readonly format: (text: Advice) => string;
  /** Whether the clients of a socket deploy to this cluster. */
  readonly isClusterOfClients: (socket: string) => boolean;
  /** Whether a step that asks for another user runs as root on a host with a single ID, as containers then do. */
  readonly substitutesRoot: boolean;
  readonly logger: Logger;
}

export interface EngineSetup extends EngineCluster, Pick<RunningSandbox, 'config'> {
  /** A short path of the directory of the sockets. */
  readonly sockets: string;
  readonly uplinkSocket: string;
}

/** A running dockerd that is connected to its cluster. */
export interface BuildEngine extends Stoppable, Pick<EngineCluster, 'pruneAdvice' | 'format'> {
  readonly socket: string;
  readonly containerdSocket: string;
  readonly store: EngineStore;
  readonly pool: StorePool;
  readonly untagged: UntaggedResults;
  readonly names: EngineNames;
  readonly gateway: Pick<RegistryGateway, 'admitRegistry' | 'admitRegistriesOf' | 'preferRegistry'>;
  readonly completeImage: ContainerdImageTransfer['completeImage'];
}

export interface EngineEvents {
  /** The cache can drop more than when it was last trimmed. */
  readonly onGarbage: (engine: BuildEngine) => void;
  /** Another process is waiting for the engine's store. */
  readonly onStoreWanted: () => void;
}

const resolveMsMax = 30_000;

async function collectFiles(
  setup: EngineSetup,
  node: ClusterNode,
  networkNotice: string | undefined,
): Promise<BuilderFiles> {
  const { config, deployDirectory, env, substitutesRoot } = setup;
  return engineFiles({
    mirrors: config.network.mirrors,
    cas: await hostCaBundle(env, config.network.caFiles),
    resolvConf: await node.readFile('/etc/resolv.conf'),
    hosts: await node.readFile('/etc/hosts'),
    networkNotice,
    specEdits: atimeSpecEdits(),
    stepScript: await readFile(path.join(deployDirectory, 'images/build-step.sh'), 'utf8'),
    substitutesRoot,
  });
}

/** Listens in the network namespace of a process. */
async function openPortBeside(stateDirectory: string, pid: number, address: string, port: number): Promise<Server> {
  const enter = new Toolbox(stateDirectory).enter(pid, ['net'], []);
  const [listener] = await openPortsThrough(enter, [{ protocol: 'TCP', candidates: [port], address }]);
  if (listener === undefined) {
    throw new Error(`cannot open port ${port} of ${address} for the builder`);
  }
  return listener.server as Server;
}

function createFrontend(
  { stateDirectory, sockets, logger }: EngineSetup,
  { pids, store }: EngineLaunch,
): FrontendServer {
  return new FrontendServer({
    directory: path.join(store.data, 'frontend'),
    sockets,
    busybox: path.join(currentRootfs(cacheOf(stateDirectory)), 'usr/bin/busybox'),
    openPort: () => openPortBeside(stateDirectory, must(hostPidOfNode(pids), 'the node is running'), '127.0.0.1', 0),
    logger,
  });
}

type ConnectedDaemons = Pick<
  BuildEngine,
  'socket' | 'containerdSocket' | 'names' | 'gateway' | 'completeImage' | keyof Stoppable
>;

/** Starts the daemons, and connects them to the cluster's images and network. */
async function startDaemons(setup: EngineSetup, launch: EngineLaunch): Promise<ConnectedDaemons> {
  const { stateDirectory, config, sockets, load } = setup;
  const daemons = await startEngineProcess(launch);
  const frontend = createFrontend(setup, launch);
  const registries = { network: config.network, env: setup.env };
  const socket = path.join(sockets, builderSockets.containerd);
  const transfer = new ContainerdImageTransfer({ stateDirectory, store: launch.store, socket, registries, load });
  const names = new EngineNames(transfer, new BuildCache(stateDirectory).directory);
  const gateway = new RegistryGateway({
    uplinkSocket: setup.uplinkSocket,
    key: config.key,
    network: config.network,
    openPort: (address, port) => openPortBeside(stateDirectory, daemons.pid, address, port),
    frontend,
    layers: LayerCache.ofUser(setup.env, setup.logger),
    resolveHiddenTag: async (name, login) =>
      transfer.hidesRegistry(name) ? resolveTag(name, { ...registries, login }, resolveMsMax) : undefined,
  });
  const stop = async (): Promise<void> => {
    transfer.close();
    await gateway.close();
    await frontend.close();
    await daemons.stop();
  };
  try {
    await gateway.start();
    if (!config.network.offline) {
      names.forgetBuiltInImages();
    }
    await names.untagForeignImages();
  } catch (err) {
    await stop();
    throw err;
  }
  return {
    socket: path.join(sockets, builderSockets.dockerd),
    containerdSocket: socket,
    names,
    gateway,
    completeImage: (digest, logins) => transfer.completeImage(digest, logins),
    isUsable: () => daemons.isRunning(),
    stop,
  };
}

/** Returns the directory of the programs, and removes their other versions. */
async function preparePrograms(setup: EngineSetup, cache: BuildCache): Promise<string> {
  const programs = await prepareBuilder(cache, { ...setup, caFiles: setup.config.network.caFiles });
  // The command may name another version of the programs, which no engine needs now.
  await writeDockerCommand(setup, programs);
  const otherPrograms = cache.entries(cacheParts.programs).filter((name) => cache.pathOf(name) !== programs);
  await cache.remove(otherPrograms);
  return programs;
}

/** A store has the databases of one version of Docker, and its files have the owners of one mapping of IDs. */
function storeKind(programs: string, sandboxPid: number): string {
  const idMaps = ['uid_map', 'gid_map'].map((name) => readValue(`/proc/${sandboxPid}/${name}`));
  return hash('sha256', [path.basename(programs), ...idMaps].join()).slice(0, 12);
}

export async function startBuildEngine(setup: EngineSetup, events: EngineEvents): Promise<BuildEngine> {
  const { stateDirectory, env, logger } = setup;
  const root = sandboxOf(stateDirectory);
  const cache = new BuildCache(stateDirectory);
  const node = (await setup.nodes()).find(({ isUp }) => isUp);
  const pids = node && nodePids(root, node.name);
  if (node === undefined || pids === undefined) {
    throw notRunningError();
  }
  const programs = await preparePrograms(setup, cache);
  const networkNotice = sandboxFiles.networkNotice.read(root);
  const files = await collectFiles(setup, node, networkNotice);
  // A node that has restarted has another network namespace.
  const hasSameNetwork = (): boolean =>
    nodePids(root, node.name)?.[1] === pids[1] && sandboxFiles.networkNotice.read(root) === networkNotice;
  const isShared = canShareStores(env, cache.directory);
  const pool = new StorePool(isShared ? userStoresDirectory(env) : cache.pathOf(cacheParts.stores));
  const { store, unlock } = await pool.borrow(storeKind(programs, pids[0]), events.onStoreWanted);
  try {
    const syncedMs = store.isSynced ? Date.now() : 0;
    const markSynced = await store.open();
    const daemons = await startDaemons(setup, { ...setup, programs, store, pids, files });
    const engine: BuildEngine = {
      ...daemons,
      store,
      pool,
      untagged: new UntaggedResults(new SystemClock(), () => events.onGarbage(engine)),
      pruneAdvice: setup.pruneAdvice,
      format: setup.format,
      isUsable: () => daemons.isUsable() && hasSameNetwork(),
      async stop() {
        await daemons.stop();
        await unlock();
        const syncing = new Toolbox(stateDirectory).sync(store.directory, syncedMs).then(markSynced);
        await syncing.catch((err: unknown) => logger.warn({ cause: errorMessage(err) }, 'cannot sync the cache'));
      },
    };
    return engine;
  } catch (err) {
    await unlock();
    throw err;
  }
}
