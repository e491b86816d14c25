import { existsSync } from 'node:fs';
import { must } from '../../base/assert.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { connectAdmin, ensureImages } from '../bootstrap/bring-up.ts';
import { untaintControlPlanes } from '../bootstrap/control-planes.ts';
import { removeWorkers } from '../bootstrap/remove-workers.ts';
import { buildInCluster } from '../builder/build-image.ts';
import type { BuildRequest, BuiltImage, LoadLayout } from '../builder/build-request.ts';
import { ClusterError, notRunningError } from '../contracts/cluster-error.ts';
import type { DriverFeature } from '../contracts/driver-features.ts';
import type { ClusterNode, DownOptions, ForwardedPort } from '../contracts/node.ts';
import { hostnameOfNode, isControlPlane } from '../contracts/topology.ts';
import { checkedMounts } from '../drivers/namespaces/host-mounts.ts';
import { NamespaceDriver, type NamespaceDriverOptions } from '../drivers/namespaces/namespace-driver.ts';
import { checkNetworkSettings } from '../drivers/namespaces/registry-node-files.ts';
import { copyFlagFiles, withoutGonePaths, type UsableSettings } from '../host/host-paths.ts';
import { missingBridgeFilter } from '../host/namespace-checks.ts';
import { removeLeftovers } from '../host/removal.ts';
import { Toolbox } from '../host/toolbox.ts';
import type { ImageManager, RemovedImage } from '../images/image-manager.ts';
import type { ImageSource } from '../images/image-source.ts';
import type { ListedImage } from '../images/list-images.ts';
import type { LoadedImage } from '../images/load-images.ts';
import { unreachableHubWarning } from '../images/reachability.ts';
import { flushState, type NamespacesOptions } from '../quick/quick-cluster.ts';
import { clusterSettingsOf, withChanges, type CompleteSpec } from '../settings/cluster-spec.ts';
import { checkConflicts } from '../settings/setting-conflicts.ts';
import { shutDown, type ShutdownResult } from '../shutdown/shut-down.ts';
import { stopWorkloads } from '../shutdown/stop-workloads.ts';
import { checkSavedVersion, finishReset, resetDisks } from '../snapshot/open-cluster.ts';
import { binOf, cacheOf, sandboxFiles, sandboxOf, stateFiles } from '../state/layout.ts';
import { runsOtherRelease, upgradeNodes } from '../upgrade/upgrade.ts';
import {
  writesToHost,
  type BackendContext,
  type ClusterBackend,
  type ClusterStatus,
  type SaveResult,
  type StartedCluster,
  type StartRequest,
} from './backend.ts';
import { namespacesImages } from './namespaces-images.ts';
import { forkCluster, restoreCluster, saveCluster } from './snapshots.ts';
import { bringUpOptions, moveToVersion, startNodes } from './start-nodes.ts';

type ContainerOptions = Pick<NamespaceDriverOptions, 'listenAddress' | 'engineHost'>;

const snapshotFeatures: readonly DriverFeature[] = ['--from', 'save', 'fork', 'reset'];

/** Runs a cluster in Linux namespaces, with all of its files in the state directory. */
export class NamespacesBackend implements ClusterBackend {
  readonly driver: NamespaceDriver;
  readonly #context: BackendContext;
  readonly #usable: UsableSettings<CompleteSpec>;
  readonly #options: NamespacesOptions;
  /** Set once this command has started the cluster. */
  #started: Omit<StartedCluster, 'actual'> | undefined;

  /** `container` is set for the cluster in the container of the docker back end. */
  static async open(context: BackendContext, container: ContainerOptions = {}): Promise<NamespacesBackend> {
    const backend = new NamespacesBackend(context, container);
    // Another user may look at the cluster, and a full disk must not keep it from being deleted.
    await backend.driver.replaceFormerScripts().catch(() => undefined);
    return backend;
  }

  constructor(context: BackendContext, container: ContainerOptions = {}) {
    const { stateDirectory, host } = context;
    this.#usable = withoutGonePaths(context.spec, stateDirectory);
    const { spec } = this.#usable;
    this.#context = { ...context, spec };
    this.driver = new NamespaceDriver({ ...host, ...container, stateDirectory, spec });
    this.#options = bringUpOptions(this.#context, this.driver);
  }

  async status(): Promise<ClusterStatus> {
    const { driver } = this;
    const nodes = driver.nodes();
    const state = nodes.some(({ isUp }) => isUp) ? 'running' : driver.exists ? 'stopped' : 'none';
    const exited = state === 'running' ? await driver.network.exitedProcesses() : [];
    return { state, nodes, installed: driver.installed, dashboardUrl: driver.network.dashboardUrl, exited };
  }

  publishedPorts(): readonly ForwardedPort[] {
    return this.driver.network.hostPorts();
  }

  require(feature: DriverFeature): void {
    if (this.driver.runtime === 'docker' && snapshotFeatures.includes(feature))
      throw new ClusterError(
        'command-failed',
        `${feature}: not supported with --runtime=docker, because Docker's images cannot be saved`,
        'create a cluster without --runtime=docker',
      );
  }

  async checkSnapshot(file: string, version: KubernetesVersion): Promise<void> {
    if (!this.driver.exists) await checkSavedVersion(file, version, this.#context.host.bundle);
  }

  async check(): Promise<readonly string[]> {
    const { spec, warnings, lost } = this.#usable;
    if (lost !== undefined) throw lost;
    await checkNetworkSettings(clusterSettingsOf(spec).network, spec.runtime);
    const { stateDirectory } = this.#context;
    checkedMounts(spec.mounts, binOf(stateDirectory));
    // Without these files, a start would install another cluster on the nodes' disks.
    const root = sandboxOf(stateDirectory);
    const record = stateFiles.record.read(stateDirectory);
    if (record?.isComplete === true && record.spec.driver === spec.driver && sandboxFiles.hostPort.existsIn(root)) {
      sandboxFiles.nodeList.require(root);
      if (record.spec.quick === true && !sandboxFiles.saved.existsIn(root)) sandboxFiles.quickFlags.require(root);
    }
    return warnings;
  }

  async start(request: StartRequest): Promise<StartedCluster> {
    const { driver } = this;
    const { stateDirectory, host } = this.#context;
    const wasRunning = request.plan === 'start' && driver.nodes().length > 0;
    await copyFlagFiles(request.recorded, stateDirectory);
    if (driver.exists) await this.#repairFiles();
    const hasImages = (await this.#provideDisks(request)) || request.hasImages === true;
    const started = (this.#started = await this.#startNodes(hasImages));
    await this.#removeWorkers(started.nodes);
    await this.images.settle();
    const mayBeOlder = wasRunning && driver.quick === undefined && request.changes.kubernetesVersion === undefined;
    if (mayBeOlder && (await runsOtherRelease(started.nodes)))
      host.print('The cluster runs another release of Coxswain. Run "coxswain upgrade" to upgrade it.');
    // The host is checked only for a new cluster, but a reboot unloads the module.
    if (request.plan === 'start' && !existsSync('/proc/sys/net/bridge'))
      host.print(`Warning: ${missingBridgeFilter.name}: ${missingBridgeFilter.detail}; ${missingBridgeFilter.fix}`);
    if (await driver.network.isHubUnreachable()) host.print(`Warning: ${unreachableHubWarning}`);
    await this.#sync();
    const { apiPort, nodeNetwork, extraCniPlugins } = driver.installed;
    const { dashboardUrl, notice } = driver.network;
    return {
      ...started,
      nodes: driver.nodes(),
      actual: { apiPort, nodeNetwork, extraCniPlugins },
      dashboardUrl,
      notice,
    };
  }

  #startNodes(hasImages: boolean): ReturnType<typeof startNodes> {
    return startNodes({ ...this.#options, hasImages }, this.#context).finally(() => this.driver.finishSharing());
  }

  /** Recovers from interrupted commands and from a damaged root filesystem, which running nodes would keep using. */
  async #repairFiles(): Promise<void> {
    const { stateDirectory } = this.#context;
    await finishReset(sandboxOf(stateDirectory));
    await removeLeftovers(stateDirectory);
    if (!(await this.driver.hasLostRootfs())) return;
    await ensureImages(this.#options);
    if (this.driver.nodes().length > 0) await this.#options.shutDown();
  }

  /** Commands that use the tools of the root filesystem would fail with obscure errors. */
  async #requireRootfs(): Promise<void> {
    if (!(await this.driver.hasLostRootfs())) return;
    const message = `the nodes' root filesystem in ${cacheOf(this.#context.stateDirectory)} is damaged`;
    throw new ClusterError('bad-file', message, 'run "coxswain start" to build it again');
  }

  /** Returns whether the disks refer to images that the state directory has, which must then stay as they are. */
  async #provideDisks({ plan, from, source, force = false }: StartRequest): Promise<boolean> {
    const { stateDirectory, spec, host, versions } = this.#context;
    switch (plan) {
      case 'create':
      case 'start':
        return false;
      case 'restore': {
        const file = must(from, 'a restore has a file');
        if (!(await restoreCluster(this.#options, file)))
          host.print(`The cluster was already restored from ${file}; keeping its changes`);
        // The snapshot's pod range, which its manifest lacks, may be too small for more workers.
        const restored = withChanges(this.driver.installed, { driver: spec.driver });
        checkConflicts(withChanges(restored, { workers: spec.workers }), restored);
        return false;
      }
      case 'fork':
        await (source as NamespacesBackend).#requireRootfs();
        await (source as NamespacesBackend).images.settle();
        await forkCluster((source as NamespacesBackend).#options, this.#options);
        return true;
      case 'reset': {
        const halt = (): Promise<void> => host.progress.phase('nodes stopped', () => this.driver.halt());
        const stop = writesToHost(spec) && !force ? this.#options.shutDown : halt;
        const isRestored = await resetDisks(sandboxOf(stateDirectory), stop, host.progress);
        await versions.write({ ...versions.read(), upgradingTo: undefined });
        return isRestored;
      }
    }
  }

  /** Drains and removes the workers that the user no longer wants. */
  async #removeWorkers(nodes: readonly ClusterNode[]): Promise<void> {
    const { progress, print } = this.#context.host;
    const workers = this.driver.surplus;
    const control = must(nodes.find(isControlPlane), 'a cluster that has started has a control plane');
    const powerOff = async (node: ClusterNode): Promise<void> => {
      // A drain leaves the pods of DaemonSets and static pods.
      if (node.isUp) await stopWorkloads([node], { ...this.#options, print });
      await node.powerOff();
    };
    const remove = async (node: ClusterNode): Promise<void> => {
      // Otherwise a power cut could bring its Node object back.
      if (this.driver.quick !== undefined) await flushState(this.#options);
      await this.driver.remove(node);
    };
    const untaint = (): Promise<void> => {
      const client = connectAdmin(this.#options);
      return untaintControlPlanes(client).finally(() => client.close());
    };
    await removeWorkers({ control, workers, left: this.#context.spec.workers, untaint, powerOff, remove, progress });
  }

  /** Runtimes and tools write the nodes' files without syncing them. */
  #sync(): Promise<void> {
    const { stateDirectory } = this.#context;
    return new Toolbox(stateDirectory).sync(sandboxOf(stateDirectory));
  }

  async stop(force: boolean): Promise<ShutdownResult> {
    const result = await shutDown(this.#options, this.#context.host, force);
    if (!result.isForced) await this.#sync();
    return result;
  }

  delete(options: DownOptions): Promise<void> {
    return this.driver.down(options);
  }

  async save(file: string): Promise<SaveResult> {
    await this.#requireRootfs();
    await this.images.settle();
    return saveCluster(this.#options, file);
  }

  async upgrade(version: KubernetesVersion | undefined): Promise<void> {
    const options = this.#options;
    if (version === undefined && this.driver.quick !== undefined)
      throw new ClusterError(
        'command-failed',
        'a quick cluster cannot be upgraded while it is running',
        'run "coxswain stop" and "coxswain start": the cluster then runs this release, and its pods restart',
      );
    if (this.#started === undefined) await this.#repairFiles();
    // The upgrade may be what repairs the workloads that are not ready.
    const started = this.#started ?? (await this.#startNodes(false));
    if (version !== undefined) await moveToVersion(options, this.#context, started, version);
    // A cluster that already had the version may still run another release.
    if (version === undefined || (this.driver.quick === undefined && (await runsOtherRelease(started.nodes))))
      await upgradeNodes(options, started.nodes);
    await this.#sync();
  }

  /** Stopped nodes would keep their old images, so a change needs all nodes. */
  async #imagesForChange(): Promise<ImageManager> {
    await this.#requireRootfs();
    const stopped = this.driver.nodes().find(({ isUp }) => !isUp);
    if (stopped !== undefined) throw notRunningError(hostnameOfNode(stopped));
    return this.images;
  }

  /** The image commands, for the nodes that are running now. */
  get images(): ImageManager {
    return namespacesImages(this.#context, this.driver);
  }

  async load(sources: readonly ImageSource[], progress: (detail: string) => void): Promise<readonly LoadedImage[]> {
    return (await this.#imagesForChange()).load(sources, progress);
  }

  async build(request: BuildRequest, load: LoadLayout): Promise<BuiltImage> {
    // What would fail the load is reported before the build.
    await this.#imagesForChange();
    const { stateDirectory, host } = this.#context;
    return buildInCluster(request, { ...host, stateDirectory, nodes: this.driver.nodes(), load });
  }

  listImages(): Promise<readonly ListedImage[]> {
    return this.images.list();
  }

  async tagImage(reference: string, newName: string, progress: (detail: string) => void): Promise<LoadedImage> {
    return (await this.#imagesForChange()).tag(reference, newName, progress);
  }

  async removeImages(
    references: readonly string[],
    force: boolean,
    progress: (detail: string) => void,
  ): Promise<readonly RemovedImage[]> {
    return (await this.#imagesForChange()).remove(references, force, progress);
  }
}
