import { existsSync } from 'node:fs';
import { must } from '../../base/assert.ts';
import { connectAdmin } from '../bootstrap/bring-up.ts';
import { untaintControlPlanes } from '../bootstrap/control-planes.ts';
import { removeWorkers } from '../bootstrap/remove-workers.ts';
import { reopenDockerEndpoint } from '../builder/docker-endpoint.ts';
import type { ClusterNode } from '../contracts/node.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { copyFlagFiles } from '../host/host-paths.ts';
import { missingBridgeFilter } from '../host/namespace-checks.ts';
import { unreachableHubWarning } from '../images/outbound/reachability.ts';
import { specOfNodes, specOfRanges, withChanges, type ClusterSpec } from '../settings/cluster-spec.ts';
import { checkConflicts } from '../settings/setting-conflicts.ts';
import { stopWorkloads } from '../shutdown/stop-workloads.ts';
import { openedManifest, resetDisks } from '../snapshot/open-cluster.ts';
import { sandboxOf } from '../state/layout.ts';
import type { NamespacesOptions } from './cluster-mode.ts';
import { writesToHost, type BackendContext, type StartedCluster, type StartRequest } from './backend.ts';
import { namespacesImages } from './namespaces-images.ts';
import { separateBuildEngine } from './repair-forks.ts';
import { repairFiles, syncFiles } from './sandbox-files.ts';
import { forkCluster, restoreCluster } from './snapshots.ts';
import { NodeStart } from './start-nodes.ts';

/** What a start needs from its back end. */
export interface StartOwner {
  readonly options: NamespacesOptions;
  readonly context: BackendContext;
  /** Makes the source of a fork ready to be copied, and returns it. */
  readonly openSource: () => Promise<NamespacesOptions>;
  readonly onStarted: (started: StartedCluster) => void;
}

/** One start of a cluster in Linux namespaces. */
export class NamespacesStart extends NodeStart {
  readonly #owner: StartOwner;
  readonly #cluster: NamespacesOptions;
  readonly #request: StartRequest;
  readonly #wasRunning: boolean;
  /** The settings that only the disks of a snapshot have. */
  #restored: ClusterSpec = {};

  constructor(owner: StartOwner, request: StartRequest) {
    super(owner.options, owner.context);
    this.#owner = owner;
    this.#cluster = owner.options;
    this.#request = request;
    this.#wasRunning = request.plan === 'start' && owner.options.driver.hasSandbox;
  }

  async provideDisks(): Promise<void> {
    await copyFlagFiles(this.#request.recorded, this.context.stateDirectory);
    if (this.#cluster.driver.exists) await repairFiles(this.#cluster);
    const hasImages = (await this.#replaceDisks()) || this.#request.hasImages === true;
    this.options = { ...this.#cluster, hasImages };
  }

  /** Returns whether the disks refer to images that the state directory has, which must then stay as they are. */
  async #replaceDisks(): Promise<boolean> {
    switch (this.#request.plan) {
      case 'create':
      case 'start':
        return false;
      case 'restore':
        await this.#restore(must(this.#request.from, 'a restore has a file'));
        return false;
      case 'fork':
        await forkCluster(await this.#owner.openSource(), this.#cluster);
        return true;
      case 'reset':
        return this.#reset();
    }
  }

  async #restore(file: string): Promise<void> {
    const { stateDirectory, spec, host } = this.context;
    if (!(await restoreCluster(this.#cluster, file))) {
      host.print(`The cluster was already restored from ${file}; keeping its changes`);
    }
    this.#restored = specOfRanges(this.#cluster.driver.ranges);
    // The snapshot's pod range, which its manifest lacks, may be too small for more workers.
    const { machines } = must(await openedManifest(sandboxOf(stateDirectory)), 'the cluster has been restored');
    const restored = withChanges(spec, this.#restored);
    checkConflicts(restored, { ...restored, workers: specOfNodes(machines).workers });
  }

  async #reset(): Promise<boolean> {
    const { stateDirectory, spec, host, versions } = this.context;
    const halt = (): Promise<void> => host.progress.phase('nodes stopped', () => this.#cluster.driver.halt());
    const stop = writesToHost(spec) && this.#request.force !== true ? this.#cluster.shutDown : halt;
    const isRestored = await resetDisks(sandboxOf(stateDirectory), stop, host.progress);
    await versions.write({ kubernetesVersion: spec.kubernetesVersion, upgradingTo: undefined });
    return isRestored;
  }

  /** Drains and removes the workers that the user no longer wants. */
  async removeWorkers(): Promise<void> {
    const cluster = this.#cluster;
    const { driver } = cluster;
    const { progress, print } = this.context.host;
    const control = must(this.bootstrap.nodes.find(isControlPlane), 'a cluster that has started has a control plane');
    const powerOff = async (node: ClusterNode): Promise<void> => {
      // A drain leaves the pods of DaemonSets and static pods.
      if (node.isUp) await stopWorkloads([node], { ...cluster, print });
      await node.powerOff();
    };
    const remove = async (node: ClusterNode): Promise<void> => {
      // Otherwise a power cut could bring its Node object back.
      await cluster.mode.objectsInMemory?.flush();
      await driver.remove(node);
    };
    const untaint = (): Promise<void> => {
      const client = connectAdmin(cluster);
      return untaintControlPlanes(client).finally(() => client.close());
    };
    const left = this.context.spec.workers;
    await removeWorkers({ control, workers: driver.surplus, left, untaint, powerOff, remove, progress });
  }

  override async finish(): Promise<StartedCluster> {
    const { driver } = this.#cluster;
    const started = await super.finish();
    await driver.finishSharing();
    await namespacesImages(this.context, driver).settle();
    const buildTarget = { ...this.context.host, stateDirectory: this.context.stateDirectory };
    await separateBuildEngine(buildTarget);
    await reopenDockerEndpoint(buildTarget);
    await this.#printNotices(started.nodes);
    await syncFiles(this.context.stateDirectory);
    const { dashboardUrl, notice } = driver.network;
    const result = { ...started, nodes: driver.nodes(), actual: this.#restored, dashboardUrl, notice };
    this.#owner.onStarted(result);
    return result;
  }

  async #printNotices(nodes: readonly ClusterNode[]): Promise<void> {
    const { driver, mode } = this.#cluster;
    const { plan, changes } = this.#request;
    const { print } = this.context.host;
    const mayBeOlder = this.#wasRunning && changes.kubernetesVersion === undefined;
    if (mayBeOlder && (await mode.needsLiveUpgrade(nodes))) {
      print('The cluster runs another release of Coxswain. Run "coxswain upgrade" to upgrade it.');
    }
    // The host is checked only for a new cluster, but a reboot unloads the module.
    if (plan === 'start' && !existsSync('/proc/sys/net/bridge')) {
      print(`Warning: ${missingBridgeFilter.name}: ${missingBridgeFilter.detail}; ${missingBridgeFilter.fix}`);
    }
    if (await driver.network.isHubUnreachable()) print(`Warning: ${unreachableHubWarning}`);
  }

  override async close(): Promise<void> {
    await super.close();
    await this.#cluster.driver.finishSharing();
  }
}
