/** The host's side of each command on a Docker cluster. pkg/cluster/container-agent.ts does the work. */
import type { Advice } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { withServer } from '../../host/admin-kubeconfig.ts';
import { saveConnection } from '../../host/connection.ts';
import { requireMountSources, withoutGoneCas } from '../../host/host-paths.ts';
import { outliveLogout } from '../../host/lingering.ts';
import { notRunningError } from '../../model/contracts/cluster-error.ts';
import { allClusters } from '../../model/contracts/internal-server.ts';
import type { DownOptions, ForwardedPort } from '../../model/contracts/node.ts';
import {
  type ClusterSpec,
  clusterSettingsOf,
  type CompleteSpec,
  settingsWith,
  specOfNodes,
} from '../../model/settings/cluster-spec.ts';
import { type ShutdownResult, throwIfInterrupted } from '../../modes/shutdown/shut-down.ts';
import type { Caller } from '../../service/call-protocol.ts';
import type { ClusterService } from '../../service/cluster-service.ts';
import { remoteService } from '../../service/remote-service.ts';
import { sendCall } from '../../service/send-call.ts';
import type { BackendContext, ClusterBackend, ClusterStatus, StartedCluster, StartRequest } from '../backend.ts';
import { checkNetworkSettings } from '../namespaces/registry-node-files.ts';
import type { AgentStart, StartedState } from './agent-methods.ts';
import { requireBuildSocket } from './build-relay.ts';
import type { ClusterContainer } from './cluster-container.ts';
import { mountsInContainer } from './container-config.ts';
import { uploadFile } from './container-files.ts';
import { DockerDriver } from './docker-driver.ts';
import type { EngineObjects } from './engine-objects.ts';
import { isUserService } from './host-checks.ts';
import { withUploadedContexts } from './upload-contexts.ts';

/** The settings that the host and the container's configuration implement. */
const ofHost: ClusterSpec = {
  apiPort: undefined,
  ports: undefined,
  caFiles: undefined,
  build: undefined,
  links: [allClusters],
};

/** Returns the settings for the cluster in the container: all of them, and those that an existing cluster gets. */
export function specsInContainer(
  { offline, mounts }: CompleteSpec,
  { recorded, changes }: Pick<StartRequest, 'recorded' | 'changes'>,
): Pick<AgentStart, 'spec' | 'changes'> {
  const { workers, controlPlanes, kubernetesVersion } = changes;
  const all: ClusterSpec = {
    ...recorded,
    ...ofHost,
    driver: 'namespaces',
    offline,
    mounts: mountsInContainer(mounts),
  };
  return { spec: all, changes: { ...settingsWith(all, 'isChangeable'), workers, controlPlanes, kubernetesVersion } };
}

/** Runs a cluster in one container, in which the namespaces back end runs the nodes. */
export class DockerBackend implements ClusterBackend {
  readonly #context: BackendContext;
  readonly objects: EngineObjects;
  readonly #driver: DockerDriver;

  constructor(context: BackendContext, objects: EngineObjects) {
    this.#context = context;
    this.objects = objects;
    const { spec } = withoutGoneCas(context.spec);
    this.#driver = new DockerDriver({ ...context.host, stateDirectory: context.stateDirectory, spec }, objects);
  }

  /** Ctrl+C interrupts a call as it does any step: through the host's signal. */
  get #caller(): Caller {
    const { progress, print, signal } = this.#context.host;
    return { progress, print, signal };
  }

  async #running(): Promise<ClusterContainer> {
    const container = await this.#driver.runningContainer();
    if (container !== undefined) return container;
    throw notRunningError();
  }

  async status(): Promise<ClusterStatus> {
    const nodes = (await (await this.#driver.runningContainer())?.nodes()) ?? [];
    const { rows, engine } = this.objects;
    const exists = rows.length > 0 || engine.image !== undefined;
    const state = nodes.some(({ isUp }) => isUp) ? 'running' : exists ? 'stopped' : 'none';
    return { state, nodes, holdsApiPort: rows[0]?.State === 'running' };
  }

  publishedPorts(): readonly ForwardedPort[] {
    return this.objects.forwarder.ports();
  }

  /** Checks the settings that name the host's files. The back end in the container checks the others. */
  async check(): Promise<readonly Advice[]> {
    const { spec, warnings } = withoutGoneCas(this.#context.spec);
    await checkNetworkSettings(clusterSettingsOf(spec).network, spec.runtime);
    requireMountSources(spec);
    return warnings;
  }

  async #outliveLogout(): Promise<void> {
    if (!isUserService(await this.objects.facts(), this.objects.engine.address)) return;
    const notice = await outliveLogout(this.#context.stateDirectory);
    if (notice !== undefined) this.#context.host.progress.note(notice);
  }

  async start(request: StartRequest): Promise<StartedCluster> {
    await this.#outliveLogout();
    const container = await this.#driver.startContainer(async () => throwIfInterrupted(await this.stop(false)));
    const from = await this.#provideSavedCluster(container, request);
    const state = await this.#startNodes(container, { ...request, from });
    return this.#publish(container, state);
  }

  /** Returns the path in the container of the file to restore, if there is one. */
  async #provideSavedCluster(container: ClusterContainer, { from, source }: StartRequest): Promise<string | undefined> {
    const { progress, signal } = this.#context.host;
    const file = container.transferFile;
    signal?.throwIfAborted();
    if (source instanceof DockerBackend) {
      await sendCall((await source.#running()).connect, { method: 'save', params: { file } }, source.#caller);
    } else if (from !== undefined) {
      await progress.phase('saved cluster copied', () => uploadFile(container.container, from, file));
    } else {
      return undefined;
    }
    signal?.throwIfAborted();
    return file;
  }

  async #startNodes(container: ClusterContainer, request: StartRequest): Promise<StartedState> {
    const { plan, from, force = false, recoversEtcd } = request;
    const { reachesHostLoopback } = await this.objects.facts();
    const specs = specsInContainer(this.#context.spec, request);
    const params = { ...specs, isReset: plan === 'reset', from, force, recoversEtcd, reachesHostLoopback };
    try {
      return await container.agent(this.#caller).start(params);
    } catch (err) {
      await this.#recordVersions(container).catch(() => undefined);
      throw err;
    }
  }

  /** Connects the host to the nodes that have started in the container. */
  async #publish(container: ClusterContainer, state: StartedState): Promise<StartedCluster> {
    const { stateDirectory, host } = this.#context;
    const { kubeconfig, nodes, kubernetesVersion, upgradingTo, notReady, notice } = state;
    const apiPort = this.#driver.hostPort;
    const connection = withServer(kubeconfig, `https://127.0.0.1:${apiPort}`);
    await saveConnection(stateDirectory, connection, host.print);
    await this.objects.forwarder.publish(connection, nodes);
    // A reset returns to the nodes of a saved cluster, which only the container has.
    const actual = { ...specOfNodes(nodes), apiPort };
    return { nodes: container.nodesOf(nodes), actual, versions: { kubernetesVersion, upgradingTo }, notReady, notice };
  }

  /** A change of the version may have begun or finished, even if the command failed. */
  async #recordVersions(container: ClusterContainer): Promise<void> {
    await this.#context.versions.write(await container.agent().version({}));
  }

  async upgrade(kubernetesVersion: KubernetesVersion | undefined): Promise<void> {
    const container = await this.#running();
    const { reachesHostLoopback } = await this.objects.facts();
    try {
      await container.agent(this.#caller).upgrade({ kubernetesVersion, reachesHostLoopback });
    } finally {
      await this.#recordVersions(container);
    }
  }

  async stop(force: boolean): Promise<ShutdownResult> {
    const { host } = this.#context;
    const container = await this.#driver.runningContainer();
    // A shutdown counts each Ctrl+C.
    const stopping = container?.agent(host).stop({ force });
    const result = await stopping?.catch((err: unknown) => {
      if (!force) throw err;
      host.print(`Warning: ${errorMessage(err)}`);
    });
    await this.objects.halt();
    return result ?? { isInterrupted: false, isForced: force };
  }

  delete(options: DownOptions): Promise<void> {
    return this.objects.remove(options);
  }

  async applyLoopbackPorts(): Promise<void> {
    const container = await this.#running();
    await this.#driver.applyLoopbackPorts();
    await container.agent(this.#caller).setLoopbackPorts({ ports: this.#context.spec.hostLoopbackPorts });
  }

  /** The builder needs the host's files, and its clients need a socket on the host. */
  async connect(): Promise<ClusterService> {
    const { stateDirectory, host } = this.#context;
    const container = await this.#running();
    const architecture = async (): Promise<string> => (await this.objects.facts()).architecture;
    const service = remoteService({ connect: container.connect, architecture, env: host.env }, this.#caller);
    return {
      ...service,
      build: (request) => withUploadedContexts(container, request, host, service.build),
      async openBuilder(params) {
        const socket = await requireBuildSocket(stateDirectory);
        await service.openBuilder(params);
        return { socket };
      },
    };
  }
}
