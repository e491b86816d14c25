/** The host's side of each command on a Docker cluster. pkg/cluster/container-agent.ts does the work. */
import path from 'node:path';
import { createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { Advice } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { onAbort } from '../../../base/signals.ts';
import { partialName } from '../../saved-files/cluster-directory.ts';
import type { CheckpointAction } from '../../checkpoint/contracts.ts';
import type { BuildRequest, BuiltImage } from '../../builder/build-request.ts';
import type { DockerEndpoint } from '../../builder/docker-endpoint.ts';
import { withUploadedContexts } from './upload-contexts.ts';
import { notRunningError } from '../../model/contracts/cluster-error.ts';
import type { ForwardedPort, DownOptions } from '../../model/contracts/node.ts';
import type { Progress } from '../../model/contracts/progress.ts';
import { type AgentCaller, type NodeState } from './agent-protocol.ts';
import { requireBuildSocket } from './build-relay.ts';
import type { ClusterContainer } from './cluster-container.ts';
import { mountsInContainer } from './container-config.ts';
import { downloadFile, uploadFile } from './container-files.ts';
import { ContainerImages } from './container-images.ts';
import { DockerDriver } from './docker-driver.ts';
import type { EngineFacts } from './engine.ts';
import { isUserService } from './host-checks.ts';
import { outliveLogout } from '../../host/lingering.ts';
import { withServer } from '../../host/admin-kubeconfig.ts';
import { saveConnection } from '../../host/connection.ts';
import {
  settingsWith,
  type ClusterSpec,
  type CompleteSpec,
  clusterSettingsOf,
  specOfNodes,
} from '../../model/settings/cluster-spec.ts';
import { allClusters } from '../../model/contracts/internal-server.ts';
import { throwIfInterrupted, type ShutdownResult } from '../../modes/shutdown/shut-down.ts';
import { reportFullDisk } from '../../model/state/disk-full.ts';
import type {
  BackendContext,
  ClusterBackend,
  ClusterStatus,
  SaveResult,
  StartedCluster,
  StartRequest,
  Versions,
} from '../backend.ts';
import type { EngineObjects } from './engine-objects.ts';
import { type DriverFeature, requireFeatures } from '../../model/contracts/driver-features.ts';
import type { RemovedImage } from '../../images/image-manager.ts';
import type { ListedImage } from '../../images/list-images.ts';
import type { LoadedImage } from '../../images/load-images.ts';
import type { PrunedImages } from '../../images/retention/unused-images.ts';
import { requireMountSources, withoutGoneCas } from '../../host/host-paths.ts';
import { checkNetworkSettings } from '../namespaces/registry-node-files.ts';
import { syncDirectory } from '../../../base/files/replace-file.ts';
import { must } from '../../../base/assert.ts';

/** A cluster that has started. */
export interface StartedState extends Versions, Pick<StartedCluster, 'notReady' | 'notice'> {
  readonly nodes: readonly NodeState[];
  readonly kubeconfig: string;
}

/** What a method that boots nodes must know about the engine. */
export type AgentEngine = Pick<EngineFacts, 'reachesHostLoopback'>;

interface AgentStart extends Pick<StartRequest, 'from' | 'recoversEtcd'>, AgentEngine {
  readonly isReset: boolean;
  /** The settings that a new cluster inherits. */
  readonly spec: ClusterSpec;
  /** The settings that also apply to an existing one. */
  readonly changes: ClusterSpec;
  readonly force: boolean;
}

/** Paths are those in the container. `ClusterContainer` and `ContainerImages` call further methods. */
export interface AgentMethods {
  start(params: AgentStart): Promise<StartedState>;
  upgrade(params: Pick<Versions, 'kubernetesVersion'> & AgentEngine): Promise<void>;
  setLoopbackPorts(params: { readonly ports: readonly number[] }): Promise<void>;
  version(params: object): Promise<Versions>;
  stop(params: { readonly force: boolean }): Promise<ShutdownResult>;
  save(params: { readonly file: string }): Promise<SaveResult>;
  checkpoint(params: { readonly action: CheckpointAction; readonly name: string }): Promise<void>;
  build(params: BuildRequest): Promise<BuiltImage>;
  openBuildEngine(params: { readonly cacheBytesMax: number }): Promise<unknown>;
  remove(params: { readonly file: string }): Promise<void>;
}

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

/** Runs a cluster in one container, and passes each operation to the namespaces back end there. */
export class DockerBackend implements ClusterBackend {
  readonly #context: BackendContext;
  readonly objects: EngineObjects;
  readonly #driver: DockerDriver;
  /** Set once this command has started the container. */
  #container: ClusterContainer | undefined;
  constructor(context: BackendContext, objects: EngineObjects) {
    this.#context = context;
    this.objects = objects;
    const { spec } = withoutGoneCas(context.spec);
    this.#driver = new DockerDriver({ ...context.host, stateDirectory: context.stateDirectory, spec }, objects);
  }

  /** By default, the host's signal interrupts the call. */
  #call<Name extends keyof AgentMethods>(
    container: ClusterContainer,
    name: Name,
    params: Parameters<AgentMethods[Name]>[0],
    onInterrupt?: AgentCaller['onInterrupt'],
  ): ReturnType<AgentMethods[Name]> {
    const { progress, print, signal } = this.#context.host;
    onInterrupt ??= signal && ((listener) => onAbort(signal, listener));
    return container.call(name, params, { progress, print, onInterrupt }) as ReturnType<AgentMethods[Name]>;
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

  require(feature: DriverFeature): void {
    requireFeatures(this.#context.spec.driver, feature);
  }

  check(): Promise<readonly Advice[]> {
    return checkContainerSettings(this.#context.spec);
  }

  async #outliveLogout(): Promise<void> {
    if (!isUserService(await this.objects.facts(), this.objects.engine.address)) return;
    const notice = await outliveLogout(this.#context.stateDirectory);
    if (notice !== undefined) this.#context.host.progress.note(notice);
  }

  /** Starts the container, and gives it the saved cluster. */
  async provideDisks({ from, source }: StartRequest): Promise<void> {
    const { host } = this.#context;
    const shutDown = async (): Promise<void> => throwIfInterrupted(await this.stop(false));
    await this.#outliveLogout();
    const container = await this.#driver.startContainer(shutDown);
    const { transferFile } = container;
    if (from !== undefined)
      await host.progress.phase('saved cluster copied', () => uploadFile(container.container, from, transferFile));
    if (source instanceof DockerBackend) await source.#saveInContainer(transferFile);
    this.#container = container;
  }

  /** The agent in the container runs the steps of start.ts, for the nodes there. */
  async finishStart(request: StartRequest): Promise<StartedCluster> {
    const { from, source, force = false } = request;
    const { stateDirectory, spec } = this.#context;
    const container = must(this.#container, 'the container starts first');
    const { transferFile } = container;
    const { reachesHostLoopback } = await this.objects.facts();
    const params = {
      ...specsInContainer(spec, request),
      isReset: request.plan === 'reset',
      from: (from ?? source) === undefined ? undefined : transferFile,
      force,
      recoversEtcd: request.recoversEtcd,
      reachesHostLoopback,
    };
    const state = await this.#call(container, 'start', params).catch(async (err: unknown) => {
      await this.#recordVersions(container).catch(() => undefined);
      throw err;
    });
    const { kubeconfig, nodes, kubernetesVersion, upgradingTo, notReady, notice } = state;
    const apiPort = this.#driver.hostPort;
    const apiServer = `https://127.0.0.1:${apiPort}`;
    const connection = withServer(kubeconfig, apiServer);
    await saveConnection(stateDirectory, connection, this.#context.host.print);
    await this.objects.forwarder.publish(connection, nodes);
    // A reset returns to the nodes of a saved cluster, which only the container has.
    const actual = { ...specOfNodes(nodes), apiPort };
    return { nodes: container.nodesOf(nodes), actual, versions: { kubernetesVersion, upgradingTo }, notReady, notice };
  }

  async #saveInContainer(file: string): Promise<SaveResult> {
    return this.#call(await this.#running(), 'save', { file });
  }

  /** A change of the version may have begun or finished, even if the command failed. */
  async #recordVersions(container: ClusterContainer): Promise<void> {
    await this.#context.versions.write(await this.#call(container, 'version', {}));
  }

  async applyLoopbackPorts(): Promise<void> {
    const container = await this.#running();
    await this.#driver.applyLoopbackPorts();
    await this.#call(container, 'setLoopbackPorts', { ports: this.#context.spec.hostLoopbackPorts });
  }

  async stop(force: boolean): Promise<ShutdownResult> {
    const { onInterrupt, print } = this.#context.host;
    const container = await this.#driver.runningContainer();
    const result =
      container &&
      (await this.#call(container, 'stop', { force }, onInterrupt).catch((err: unknown) => {
        if (!force) throw err;
        print(`Warning: ${errorMessage(err)}`);
      }));
    await this.objects.halt();
    return result ?? { isInterrupted: false, isForced: force };
  }

  delete(options: DownOptions): Promise<void> {
    return this.objects.remove(options);
  }

  async checkpoint(action: CheckpointAction, name: string): Promise<void> {
    await this.#call(await this.#running(), 'checkpoint', { action, name });
  }

  async save(file: string): Promise<SaveResult> {
    const container = await this.#running();
    const partial = partialName(file);
    const result = await this.#saveInContainer(container.transferFile);
    try {
      await rm(partial, { force: true });
      await this.#context.host.progress.phase('file copied to the host', async () => {
        const content = await downloadFile(container.container, container.transferFile);
        const copy = createWriteStream(partial, { flags: 'wx', mode: 0o600, flush: true });
        await reportFullDisk(file, pipeline(content, copy));
      });
      await rename(partial, file);
      await syncDirectory(path.dirname(file));
      return result;
    } finally {
      await rm(partial, { force: true });
      await this.#call(container, 'remove', { file: container.transferFile });
    }
  }

  async upgrade(kubernetesVersion: KubernetesVersion | undefined): Promise<void> {
    const container = await this.#running();
    await this.#driver.update(container);
    const { reachesHostLoopback } = await this.objects.facts();
    await this.#call(container, 'upgrade', { kubernetesVersion, reachesHostLoopback }).finally(() =>
      this.#recordVersions(container),
    );
  }

  async #images(progress?: (detail: string) => void): Promise<ContainerImages> {
    const { print, signal } = this.#context.host;
    const onInterrupt: AgentCaller['onInterrupt'] = signal && ((listener) => onAbort(signal, listener));
    return new ContainerImages(await this.#running(), { print, onInterrupt }, progress);
  }

  async build(request: BuildRequest): Promise<BuiltImage> {
    const container = await this.#running();
    const build = (uploaded: BuildRequest): Promise<BuiltImage> => this.#call(container, 'build', uploaded);
    return withUploadedContexts(container, request, this.#context.host, build);
  }

  async openBuildEngine(cacheBytesMax: number, progress: Progress): Promise<DockerEndpoint> {
    const container = await this.#running();
    const socket = await requireBuildSocket(this.#context.stateDirectory);
    const { print, signal } = this.#context.host;
    const onInterrupt: AgentCaller['onInterrupt'] = signal && ((listener) => onAbort(signal, listener));
    await container.call('openBuildEngine', { cacheBytesMax }, { progress, print, onInterrupt });
    return { socket };
  }

  async load(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]> {
    const { env, signal } = this.#context.host;
    const { architecture } = await this.objects.facts();
    return (await this.#images(progress)).load(sources, { architecture, env, signal, progress });
  }

  async listImages(): Promise<readonly ListedImage[]> {
    return (await this.#images()).list();
  }

  async tagImage(reference: string, newName: string, progress: (detail: string) => void): Promise<LoadedImage> {
    return (await this.#images(progress)).tag(reference, newName);
  }

  async removeImages(
    references: readonly string[],
    force: boolean,
    progress: (detail: string) => void,
  ): Promise<readonly RemovedImage[]> {
    return (await this.#images(progress)).remove(references, force);
  }

  async pruneImages(cacheBytesMax: number, progress: (detail: string) => void): Promise<PrunedImages> {
    return (await this.#images(progress)).prune(cacheBytesMax);
  }
}

/** Checks the settings that name the host's files, for a cluster in containers. Returns warnings. */
export async function checkContainerSettings(given: CompleteSpec): Promise<readonly Advice[]> {
  const { spec, warnings } = withoutGoneCas(given);
  await checkNetworkSettings(clusterSettingsOf(spec).network, spec.runtime);
  requireMountSources(spec);
  return warnings;
}
