/** The host's side of each command on a Docker cluster. container-agent.ts does the work. */
import { createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { onAbort } from '../../base/signals.ts';
import { partialName } from '../../snapshot/cluster-directory.ts';
import { writeKubeconfig, type BringUpOptions } from '../bootstrap/bring-up.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode } from '../contracts/node.ts';
import type { AgentCaller, NodeState } from '../drivers/docker/agent-protocol.ts';
import type { ClusterContainer } from '../drivers/docker/cluster-container.ts';
import { mountsInContainer } from '../drivers/docker/container-config.ts';
import { downloadFile, uploadFile } from '../drivers/docker/container-files.ts';
import { DockerDriver } from '../drivers/docker/docker-driver.ts';
import type { EngineFacts } from '../drivers/docker/engine.ts';
import { withServer } from '../host/admin-kubeconfig.ts';
import type { Environment } from '../host/host-user.ts';
import { settingsOf, settingsWith, withChanges, type ClusterSpec } from '../settings/cluster-spec.ts';
import { throwIfInterrupted, type ShutdownResult } from '../shutdown/shut-down.ts';
import { reportFullDisk } from '../snapshot/disk-full.ts';
import type { ClusterHost } from './cluster-host.ts';
import { readRecord, writeRecord } from './cluster-record.ts';
import type { ClusterRequest } from './plan.ts';
import { requireWritable, type SaveResult } from './snapshots.ts';

/** A cluster that has started. */
export interface StartedState extends Versions {
  readonly nodes: readonly NodeState[];
  readonly kubeconfig: string;
  readonly isQuick: boolean;
  /** The workloads that were ready before, and did not recover. */
  readonly notReady: readonly string[] | undefined;
  /** Why pods have no outbound access. */
  readonly notice: string | undefined;
}

/** What a method that boots nodes must know about the engine. */
export type AgentEngine = Pick<EngineFacts, 'reachesHostLoopback'>;

interface AgentStart extends Pick<ClusterRequest, 'action' | 'from'>, AgentEngine {
  /** The settings for a new cluster. */
  readonly spec: ClusterSpec;
  /** The settings for an existing one. */
  readonly changes: ClusterSpec;
  readonly force: boolean;
}

interface Versions {
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  readonly upgradingTo?: KubernetesVersion | undefined;
}

/** Paths are those in the container. The driver calls `load`, `nodes` and `node` itself. */
export interface AgentMethods {
  start(params: AgentStart): Promise<StartedState>;
  upgrade(params: Pick<Versions, 'kubernetesVersion'> & AgentEngine): Promise<StartedState>;
  version(params: object): Promise<Versions>;
  stop(params: { readonly force: boolean }): Promise<ShutdownResult>;
  save(params: { readonly file: string }): Promise<SaveResult>;
  remove(params: { readonly file: string }): Promise<void>;
}

/** The settings that the host and the container's configuration implement. */
const ofHost: ClusterSpec = { apiPort: undefined, ports: undefined, caFiles: undefined, build: undefined };

/** Returns the settings for the cluster in the container: all of them, and those that an existing cluster gets. */
export function specsInContainer(
  spec: ClusterSpec,
  requested: ClusterSpec,
  env: Environment,
): Pick<AgentStart, 'spec' | 'changes'> {
  const { network, mounts } = settingsOf(spec, env);
  const all: ClusterSpec = {
    ...spec,
    ...ofHost,
    driver: 'namespaces',
    offline: network.offline,
    mounts: mountsInContainer(mounts),
  };
  const { workers, controlPlanes, kubernetesVersion } = requested;
  return { spec: all, changes: { ...settingsWith(all, 'isChangeable'), workers, controlPlanes, kubernetesVersion } };
}

export class ContainerCluster {
  readonly #options: BringUpOptions;
  readonly #driver: DockerDriver;
  readonly #host: ClusterHost;
  private constructor(options: BringUpOptions, driver: DockerDriver, host: ClusterHost) {
    this.#options = options;
    this.#driver = driver;
    this.#host = host;
  }

  /** Returns undefined for the clusters of other drivers, and for those with a container for each node. */
  static async of(options: BringUpOptions, host: ClusterHost): Promise<ContainerCluster | undefined> {
    const { driver } = options;
    const isOwn = driver instanceof DockerDriver && !(await driver.isLegacy());
    return isOwn ? new ContainerCluster(options, driver, host) : undefined;
  }

  /** By default, the host's signal interrupts the call. */
  #call<Name extends keyof AgentMethods>(
    container: ClusterContainer,
    name: Name,
    params: Parameters<AgentMethods[Name]>[0],
    onInterrupt?: AgentCaller['onInterrupt'],
  ): ReturnType<AgentMethods[Name]> {
    const { progress, print, signal } = this.#host;
    onInterrupt ??= signal && ((listener) => onAbort(signal, listener));
    return container.call(name, params, { progress, print, onInterrupt }) as ReturnType<AgentMethods[Name]>;
  }

  async #running(): Promise<ClusterContainer> {
    const container = await this.#driver.runningContainer();
    if (container !== undefined) return container;
    throw new ClusterError('not-up', 'the cluster is not running', 'run "coxswain start"');
  }

  /** Creates, starts, restores or resets the cluster. `source` is the cluster that a fork copies. */
  async start(
    spec: ClusterSpec,
    { action, changes, from, force = false }: ClusterRequest,
    source: ContainerCluster | undefined,
  ): Promise<Omit<StartedState, 'nodes'> & { readonly nodes: readonly ClusterNode[] }> {
    const { progress, env, signal, print } = this.#host;
    const container = await this.#driver.startContainer({ progress, signal, shutDown: () => this.stopFirst() });
    const file = from === undefined && source === undefined ? undefined : container.transferFile;
    if (from !== undefined)
      await progress.phase('snapshot copied', () => uploadFile(container.container, from, container.transferFile));
    if (source !== undefined) await source.#call(await source.#running(), 'save', { file: container.transferFile });
    const { reachesHostLoopback } = await this.#driver.engineFacts();
    const params = { ...specsInContainer(spec, changes, env), action, from: file, force, reachesHostLoopback };
    const state = await this.#call(container, 'start', params).catch(async (err: unknown) => {
      await this.#recordVersions(container).catch(() => undefined);
      throw err;
    });
    await writeKubeconfig({ readFile: () => Promise.resolve(state.kubeconfig) }, this.#options);
    await this.#driver.forwarder.publish(withServer(state.kubeconfig, this.#driver.apiServer), state.nodes);
    if (state.notice !== undefined) print(`Warning: ${state.notice}`);
    return { ...state, nodes: container.nodesOf(state.nodes) };
  }

  /** A change of the version may have begun or finished, even if the command failed. */
  async #recordVersions(container: ClusterContainer): Promise<void> {
    const { stateDirectory } = this.#options;
    const record = readRecord(stateDirectory);
    if (record?.isComplete !== true || record.spec.driver !== 'docker') return;
    const { kubernetesVersion, upgradingTo } = await this.#call(container, 'version', {});
    await writeRecord(stateDirectory, {
      ...record,
      spec: withChanges(record.spec, { kubernetesVersion }),
      upgradingTo,
    });
  }

  async upgrade(kubernetesVersion: KubernetesVersion | undefined): Promise<void> {
    const container = await this.#running();
    await container.install(this.#options);
    const { reachesHostLoopback } = await this.#driver.engineFacts();
    await this.#call(container, 'upgrade', { kubernetesVersion, reachesHostLoopback }).finally(() =>
      this.#recordVersions(container),
    );
  }

  /** Stops the pods gracefully unless `force` is set, and then the container. */
  async stop(force: boolean): Promise<ShutdownResult> {
    const container = await this.#driver.runningContainer();
    const plain = { isInterrupted: false, isForced: force };
    const result =
      container &&
      (await this.#call(container, 'stop', { force }, this.#host.onInterrupt).catch((err: unknown) => {
        if (!force) throw err;
        this.#host.print(`Warning: ${errorMessage(err)}`);
      }));
    await this.#driver.halt();
    return result ?? plain;
  }

  /** Like `stop`, for a command that continues afterwards. */
  async stopFirst(): Promise<void> {
    throwIfInterrupted(await this.stop(false));
  }

  async save(file: string): Promise<SaveResult> {
    requireWritable(file);
    const [container, partial] = [await this.#running(), partialName(file)];
    const result = await this.#call(container, 'save', { file: container.transferFile });
    try {
      await rm(partial, { force: true });
      await this.#host.progress.phase('file copied to the host', async () => {
        const content = await downloadFile(container.container, container.transferFile);
        await reportFullDisk(file, pipeline(content, createWriteStream(partial, { flags: 'wx', mode: 0o600 })));
      });
      await rename(partial, file);
      return result;
    } finally {
      await rm(partial, { force: true });
      await this.#call(container, 'remove', { file: container.transferFile });
    }
  }
}
