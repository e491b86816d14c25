import { advice, type Advice, coxswain, setting } from '../../../../base/advice.ts';
import { assert, must } from '../../../../base/assert.ts';
import type { KubernetesVersion } from '../../../../base/kubernetes-version.ts';
import { bootNodes, rerunBootstrap, type Bootstrap } from '../../../modes/bootstrap.ts';
import { buildInCluster } from '../../../builder/build-image.ts';
import type { BuildRequest, BuiltImage, LoadLayout } from '../../../builder/build-request.ts';
import { openDockerEndpoint, type DockerEndpoint } from '../../../builder/docker-endpoint.ts';
import { removeFromEngine } from '../../../builder/prune-cache.ts';
import type { Progress } from '../../../model/contracts/progress.ts';
import type { CheckpointAction } from '../../../checkpoint/contracts.ts';
import { ClusterError, notRunningError } from '../../../model/contracts/cluster-error.ts';
import type { DriverFeature } from '../../../model/contracts/driver-features.ts';
import type { DownOptions, ForwardedPort, ClusterNode } from '../../../model/contracts/node.ts';
import { hostnameOfNode, isControlPlane } from '../../../model/contracts/topology.ts';
import { checkedMounts } from '../host-mounts.ts';
import { NamespaceDriver, type NamespaceDriverOptions } from '../namespace-driver.ts';
import { checkNetworkSettings } from '../registry-node-files.ts';
import { requireMountSources, withoutGonePaths, type UsableSettings } from '../../../host/host-paths.ts';
import type { ImageManager, RemovedImage } from '../../../images/image-manager.ts';
import type { ImageSource } from '../../../images/sources/image-source.ts';
import { CheckpointImages } from '../../../images/retention/checkpoint-images.ts';
import { imagePlaces } from '../../../images/store/cluster-images.ts';
import type { ListedImage } from '../../../images/list-images.ts';
import type { LoadedImage } from '../../../images/load-images.ts';
import type { PrunedImages } from '../../../images/retention/unused-images.ts';
import { clusterSettingsOf, type CompleteSpec } from '../../../model/settings/cluster-spec.ts';
import { shutDown, type ShutdownResult } from '../../../modes/shutdown/shut-down.ts';
import { checkSavedVersion } from '../../../saved/open-cluster.ts';
import { binOf, cacheOf, sandboxFiles, sandboxOf, stateFiles } from '../../../model/state/layout.ts';
import type { NamespacesOptions } from './options.ts';
import type {
  BackendContext,
  ClusterBackend,
  ClusterStatus,
  SaveResult,
  StartedCluster,
  StartRequest,
} from '../../backend.ts';
import { kubeadmMode } from '../../../modes/kubeadm/kubeadm-mode.ts';
import { finishClusterSetup } from '../../../modes/finish-setup.ts';
import { runCheckpointAction } from './namespaces-checkpoints.ts';
import { provideDisks, type ProvidedDisks } from './namespaces-disks.ts';
import { namespacesImages } from './namespaces-images.ts';
import { settleFiles, needsUpgrade, removeSurplusWorkers } from './namespaces-start.ts';
import { clusterPruneAdvice, listUsersForPrune } from './prune-images.ts';
import { quickMode } from '../../../modes/quick/quick-mode.ts';
import { repairFiles, syncFiles } from './sandbox-files.ts';
import { saveCluster } from './saved-clusters.ts';
import { bringUpOptions, finishInterruptedShutdown, moveToVersion, versionsOfNodes } from '../../start-nodes.ts';
import { KubeadmBootstrap, kubeadmKeyCount } from '../../../modes/kubeadm/kubeadm-bootstrap.ts';
import { QuickBootstrap } from '../../../modes/quick/quick-cluster.ts';
import { requireServices } from '../require-services.ts';

type ContainerOptions = Pick<NamespaceDriverOptions, 'listenAddress' | 'engineHost'>;

type BootRequest = Pick<StartRequest, 'hasImages' | 'recoversEtcd'>;

const savingFeatures: readonly DriverFeature[] = ['--from', 'save', 'fork', 'reset'];

/** Runs a cluster in Linux namespaces, with all of its files in the state directory. */
export class NamespacesBackend implements ClusterBackend {
  readonly driver: NamespaceDriver;
  readonly #context: BackendContext;
  readonly #container: ContainerOptions;
  readonly #usable: UsableSettings<CompleteSpec>;
  readonly #options: NamespacesOptions;
  /** The results of the steps of a start, once this command has run them. */
  #prepared: (ProvidedDisks & { readonly wasRunning: boolean; readonly hasUpgraded: boolean }) | undefined;
  #boot: { readonly nodes: readonly ClusterNode[]; readonly bootstrap: Bootstrap } | undefined;
  #started: StartedCluster | undefined;

  /** `container` is set for the cluster in the container of the docker back end. */
  constructor(context: BackendContext, container: ContainerOptions = {}) {
    const { stateDirectory, host } = context;
    this.#container = container;
    this.#usable = withoutGonePaths(context.spec, stateDirectory);
    const { spec } = this.#usable;
    this.#context = { ...context, spec };
    this.driver = new NamespaceDriver({ ...host, ...container, stateDirectory, spec });
    const mode = spec.quick ? quickMode(this.driver) : kubeadmMode;
    this.#options = bringUpOptions(this.#context, this.driver, mode);
  }

  async status(): Promise<ClusterStatus> {
    const { driver } = this;
    const nodes = driver.nodes();
    const state = nodes.some(({ isUp }) => isUp) ? 'running' : driver.exists ? 'stopped' : 'none';
    const exited = state === 'running' ? await driver.network.exitedProcesses() : [];
    return { state, nodes, holdsApiPort: driver.hasSandbox, dashboardUrl: driver.network.dashboardUrl, exited };
  }

  publishedPorts(): readonly ForwardedPort[] {
    return this.driver.network.hostPorts();
  }

  require(feature: DriverFeature): void {
    if (this.driver.runtime === 'docker' && savingFeatures.includes(feature))
      throw new ClusterError(
        'command-failed',
        `${feature}: not supported with the Docker runtime, because Docker's images cannot be saved`,
        advice`create a cluster without ${setting('runtime', 'docker')}`,
      );
  }

  async checkSavedCluster(file: string, version: KubernetesVersion): Promise<void> {
    if (!this.driver.exists) await checkSavedVersion(file, version, this.#context.host.bundle);
  }

  async check(): Promise<readonly Advice[]> {
    const { spec, warnings } = this.#usable;
    requireMountSources(spec);
    await checkNetworkSettings(clusterSettingsOf(spec).network, spec.runtime);
    const { stateDirectory } = this.#context;
    checkedMounts(spec.mounts, binOf(stateDirectory));
    // Without this file, a start would install another cluster on the nodes' disks.
    const root = sandboxOf(stateDirectory);
    const record = stateFiles.record.read(stateDirectory);
    if (record?.isComplete === true && record.spec.driver === spec.driver && sandboxFiles.hostPort.existsIn(root)) {
      sandboxFiles.nodeList.require(root);
    }
    return warnings;
  }

  async provideDisks(request: StartRequest): Promise<void> {
    const wasRunning = request.plan === 'start' && this.driver.hasSandbox;
    const disks = await provideDisks(this.#options, this.#context, request, () => this.#openSource(request));
    const hasUpgraded = request.plan === 'start' && (await this.#upgradeBeforeAddingWorkers(request));
    this.#prepared = { ...disks, wasRunning, hasUpgraded };
  }

  /** A new worker has only this build's images, so it cannot run the add-ons of another. */
  async #upgradeBeforeAddingWorkers(request: StartRequest): Promise<boolean> {
    const { stateDirectory, spec } = this.#context;
    const present = sandboxFiles.nodeList.read(sandboxOf(stateDirectory)) ?? [];
    const workers = present.filter((node) => !isControlPlane(node)).length;
    if (spec.workers <= workers) return false;
    const running = this.driver.nodes().filter(({ isUp }) => isUp);
    if (request.needsUpgrade !== true && !(await this.#options.mode.runsOtherBuild(this.#options, running)))
      return false;
    const withoutNew = new NamespacesBackend({ ...this.#context, spec: { ...spec, workers } }, this.#container);
    const { nodes } = await withoutNew.#repair(request);
    await withoutNew.#options.mode.upgradeComponents(withoutNew.#options, nodes);
    return true;
  }

  async bootNodes({ hasImages, recoversEtcd }: BootRequest): Promise<Bootstrap> {
    const { driver } = this;
    const { spec, host } = this.#context;
    await finishInterruptedShutdown(this.#options);
    const options = {
      ...this.#options,
      hasImages: hasImages === true || this.#prepared?.hasImages === true,
      // Nodes that have disks, such as restored ones, have their keys too.
      earlyKeyCount: driver.exists || spec.quick ? 0 : kubeadmKeyCount,
      etcdRecovery: recoversEtcd === true ? host.print : undefined,
    };
    const startedMs = Date.now();
    const booted = await bootNodes(options, (images, detail) => driver.up(images, detail, options.shutDown));
    await requireServices(sandboxOf(options.stateDirectory), driver.network, startedMs);
    const bootstrap = spec.quick ? new QuickBootstrap(options, booted) : new KubeadmBootstrap(options, booted);
    this.#boot = { nodes: booted.nodes, bootstrap };
    return bootstrap;
  }

  async finishStart(request: StartRequest, notReady?: readonly string[]): Promise<StartedCluster> {
    const cluster = this.#options;
    const context = this.#context;
    const { driver, mode } = cluster;
    const { settings, wasRunning, hasUpgraded } = must(this.#prepared, 'the nodes get their disks first');
    const { nodes, bootstrap } = must(this.#boot, 'the nodes boot first');
    const start = { cluster, context, request, wasRunning };
    await removeSurplusWorkers(start, nodes);
    const upgrades = !hasUpgraded && (await needsUpgrade(start, nodes));
    if (upgrades) await mode.upgradeComponents(cluster, driver.nodes());
    // The upgrade may be what repairs the workloads.
    const repaired = upgrades && notReady !== undefined ? await this.#repair({ hasImages: true }) : { notReady };
    const versions = await versionsOfNodes(context, bootstrap);
    await settleFiles(start, nodes);

    const { dashboardUrl, notice } = driver.network;
    this.#started = {
      nodes: driver.nodes(),
      notReady: repaired.notReady,
      versions,
      actual: settings,
      dashboardUrl,
      notice,
    };
    return this.#started;
  }

  async hasDamagedBuild(): Promise<boolean> {
    await this.driver.verifyTrees('now');
    return this.driver.hasLostTrees;
  }

  close(): Promise<void> {
    return this.driver.finishSharing();
  }

  /** Brings the cluster up for an upgrade, or again after one. */
  async #repair(request: BootRequest = {}): Promise<Pick<StartedCluster, 'nodes' | 'versions' | 'notReady'>> {
    try {
      const bootstrap = await this.bootNodes(request);
      const notReady = await rerunBootstrap(bootstrap, this.#context.host.signal);
      const { nodes } = must(this.#boot, 'the nodes have booted');
      return { nodes, notReady, versions: await versionsOfNodes(this.#context, bootstrap) };
    } finally {
      await this.close();
    }
  }

  /** Makes the source of a fork ready to be copied, and returns it. */
  async #openSource({ source }: StartRequest): Promise<NamespacesOptions> {
    assert(source instanceof NamespacesBackend, 'a fork has the back end of its source');
    await source.#requireRootfs();
    await source.images.settle();
    return source.#options;
  }

  /** Commands that use the tools of the root filesystem would fail with obscure errors. */
  async #requireRootfs(): Promise<void> {
    if (!(await this.driver.hasLostRootfs())) return;
    const message = `the nodes' root filesystem in ${cacheOf(this.#context.stateDirectory)} is damaged`;
    throw new ClusterError('bad-file', message, advice`run ${coxswain('start')} to build it again`);
  }

  applyLoopbackPorts(): Promise<void> {
    return this.driver.network.applyLoopbackPorts();
  }

  async stop(force: boolean): Promise<ShutdownResult> {
    const result = await shutDown(this.#options, this.#context.host, force);
    if (!result.isForced) {
      await syncFiles(this.#context.stateDirectory);
    }
    return result;
  }

  async delete(options: DownOptions): Promise<void> {
    await this.driver.down(options);
  }

  async save(file: string): Promise<SaveResult> {
    await this.#requireRootfs();
    await this.images.settle();
    return saveCluster(this.#options, file);
  }

  async checkpoint(action: CheckpointAction, name: string): Promise<void> {
    const nodes = this.driver.nodes();
    if (action.startsWith('take') && !nodes.some((node) => node.isPaused)) await finishClusterSetup(this.#options);
    const places = imagePlaces(this.#context.stateDirectory);
    const images = new CheckpointImages(places, (restoration) => this.images.restoreNames(restoration));
    await runCheckpointAction({ nodes, images }, action, name, this.#context.host.progress);
  }

  async upgrade(version: KubernetesVersion | undefined): Promise<void> {
    const options = this.#options;
    if (this.#started === undefined) await repairFiles(options);
    const started = this.#started ?? (await this.#repair());
    try {
      if (version !== undefined) await moveToVersion(options, this.#context, started, version);
      // A cluster that already had the version may still run another build.
      if (version === undefined || (await options.mode.runsOtherBuild(options, started.nodes)))
        await options.mode.upgradeComponents(options, started.nodes);
      await syncFiles(this.#context.stateDirectory);
    } finally {
      // A quick cluster is brought up again for each version.
      await this.driver.finishSharing();
    }
  }

  /** Stopped nodes would keep their old images, so a change needs all nodes. */
  #requireAllNodes(): void {
    const stopped = this.driver.nodes().find(({ isUp }) => !isUp);
    if (stopped !== undefined) throw notRunningError(hostnameOfNode(stopped));
  }

  async #imagesForChange(): Promise<ImageManager> {
    await this.#requireRootfs();
    this.#requireAllNodes();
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
    this.#requireAllNodes();
    const { stateDirectory, host } = this.#context;
    const advising = clusterPruneAdvice(stateDirectory);
    const built = await buildInCluster(request, { ...host, stateDirectory, load }).catch(async (err: unknown) => {
      // This looks at every file, and the load of a successful build does that anyway.
      await this.#requireRootfs();
      throw err;
    });
    const advice = await advising;
    if (advice !== undefined) host.progress.note(advice);
    return built;
  }

  async openBuildEngine(cacheBytesMax: number, progress: Progress): Promise<DockerEndpoint> {
    const { stateDirectory, host } = this.#context;
    return openDockerEndpoint({ ...host, stateDirectory, progress }, cacheBytesMax);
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

  async pruneImages(cacheBytesMax: number, progress: (detail: string) => void): Promise<PrunedImages> {
    const { stateDirectory, host } = this.#context;
    const images = await this.#imagesForChange();
    const pruned = await images.prune(() => listUsersForPrune(stateDirectory), progress);
    progress('updating the builder');
    await removeFromEngine({ ...host, stateDirectory }, pruned.names, cacheBytesMax);
    return pruned;
  }
}
