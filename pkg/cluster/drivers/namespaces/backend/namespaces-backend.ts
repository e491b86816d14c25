import type { Advice } from '../../../../base/advice.ts';
import { assert } from '../../../../base/assert.ts';
import type { KubernetesVersion } from '../../../../base/kubernetes-version.ts';
import { requireMountSources, withoutGonePaths, type UsableSettings } from '../../../host/host-paths.ts';
import type { DownOptions, ForwardedPort } from '../../../model/contracts/node.ts';
import { isControlPlane } from '../../../model/contracts/topology.ts';
import { clusterSettingsOf, type CompleteSpec } from '../../../model/settings/cluster-spec.ts';
import { binOf, sandboxFiles, sandboxOf, stateFiles } from '../../../model/state/layout.ts';
import { kubeadmMode } from '../../../modes/kubeadm/kubeadm-mode.ts';
import { quickMode } from '../../../modes/quick/quick-mode.ts';
import { shutDown, type ShutdownResult } from '../../../modes/shutdown/shut-down.ts';
import { checkSavedVersion } from '../../../saved/open-cluster.ts';
import { type ClusterService, localService } from '../../../service/cluster-service.ts';
import type { BackendContext, ClusterBackend, ClusterStatus, StartedCluster, StartRequest } from '../../backend.ts';
import { bringUpOptions, moveToVersion } from '../../start-nodes.ts';
import { checkedMounts } from '../host-mounts.ts';
import { NamespaceDriver, type NamespaceDriverOptions } from '../namespace-driver.ts';
import { checkNetworkSettings } from '../registry-node-files.ts';
import { namespacesParts, prepareCopy } from './namespaces-parts.ts';
import { startNodes } from './namespaces-start.ts';
import type { NamespacesOptions } from './options.ts';
import { syncFiles } from './sandbox-files.ts';

type ContainerOptions = Pick<NamespaceDriverOptions, 'listenAddress' | 'engineHost'>;

/** Runs a cluster in Linux namespaces, with all of its files in the state directory. */
export class NamespacesBackend implements ClusterBackend {
  readonly driver: NamespaceDriver;
  readonly #context: BackendContext;
  readonly #container: ContainerOptions;
  readonly #usable: UsableSettings<CompleteSpec>;
  readonly #options: NamespacesOptions;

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

  async check({ from, changes: { kubernetesVersion } }: StartRequest): Promise<readonly Advice[]> {
    const { spec, warnings } = this.#usable;
    const { stateDirectory, host } = this.#context;
    if (from !== undefined && kubernetesVersion !== undefined && !this.driver.exists) {
      await checkSavedVersion(from, kubernetesVersion, host.bundle);
    }
    requireMountSources(spec);
    await checkNetworkSettings(clusterSettingsOf(spec).network, spec.runtime);
    checkedMounts(spec.mounts, binOf(stateDirectory));
    // Without this file, a start would install another cluster on the nodes' disks.
    const root = sandboxOf(stateDirectory);
    const record = stateFiles.record.read(stateDirectory);
    if (record?.isComplete === true && record.spec.driver === spec.driver && sandboxFiles.hostPort.existsIn(root)) {
      sandboxFiles.nodeList.require(root);
    }
    return warnings;
  }

  async start(request: StartRequest): Promise<StartedCluster> {
    const context = this.#context;
    const workers = await this.#workersToUpgradeFirst(request);
    if (workers !== undefined) {
      const present = new NamespacesBackend({ ...context, spec: { ...context.spec, workers } }, this.#container);
      await present.start({ ...request, needsUpgrade: true });
    }
    return startNodes({
      cluster: this.#options,
      context,
      request: workers === undefined ? request : { ...request, needsUpgrade: false, recoversEtcd: false },
      openSource: () => this.#openSource(request),
    });
  }

  /**
   * A new worker has only this build's images, so it cannot run the add-ons of another. Returns the present number of
   * workers if the cluster has to be upgraded before it gets more.
   */
  async #workersToUpgradeFirst({ plan, needsUpgrade }: StartRequest): Promise<number | undefined> {
    const { stateDirectory, spec } = this.#context;
    if (plan !== 'start') return undefined;
    const present = sandboxFiles.nodeList.read(sandboxOf(stateDirectory)) ?? [];
    const workers = present.filter((node) => !isControlPlane(node)).length;
    if (spec.workers <= workers) return undefined;
    const running = this.driver.nodes().filter(({ isUp }) => isUp);
    const isOutdated = needsUpgrade === true || (await this.#options.mode.runsOtherBuild(this.#options, running));
    return isOutdated ? workers : undefined;
  }

  /** Makes the source of a fork ready to be copied, and returns it. */
  async #openSource({ source }: StartRequest): Promise<NamespacesOptions> {
    assert(source instanceof NamespacesBackend, 'a fork has the back end of its source');
    await prepareCopy(source.#options, source.#context);
    return source.#options;
  }

  async upgrade(version: KubernetesVersion | undefined): Promise<void> {
    const options = this.#options;
    const nodes = this.driver.nodes();
    try {
      if (version !== undefined) await moveToVersion(options, this.#context, nodes, version);
      // A cluster that already had the version may still run another build.
      if (version === undefined || (await options.mode.runsOtherBuild(options, nodes)))
        await options.mode.upgradeComponents(options, nodes);
      await syncFiles(this.#context.stateDirectory);
    } finally {
      // A quick cluster is brought up again for each version.
      await this.driver.finishSharing();
    }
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

  publishedPorts(): readonly ForwardedPort[] {
    return this.driver.network.hostPorts();
  }

  applyLoopbackPorts(): Promise<void> {
    return this.driver.network.applyLoopbackPorts();
  }

  async connect(): Promise<ClusterService> {
    return localService(namespacesParts(this.#options, this.#context), this.#context.host.progress);
  }
}
