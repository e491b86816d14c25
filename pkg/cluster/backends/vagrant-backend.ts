import path from 'node:path';
import { missingFeatureError, type DriverFeature } from '../contracts/driver-features.ts';
import type { DownOptions, ForwardedPort } from '../contracts/node.ts';
import { VagrantDriver } from '../drivers/vagrant/vagrant-driver.ts';
import { shutDown, type ShutdownResult } from '../shutdown/shut-down.ts';
import type { BackendContext, ClusterBackend, ClusterStatus, StartedCluster, StartRequest } from './backend.ts';
import { bringUpOptions, reportKeptWorkers, startNodes, stateOfNodes } from './start-nodes.ts';

/** Runs a cluster on Vagrant's virtual machines. */
export class VagrantBackend implements ClusterBackend {
  readonly driver: VagrantDriver;
  readonly #context: BackendContext;
  constructor(context: BackendContext) {
    const { stateDirectory, spec, host } = context;
    const directory = path.join(host.deployDirectory, '..', 'vagrant');
    this.#context = context;
    this.driver = new VagrantDriver({ ...host, stateDirectory, directory, spec });
  }

  async status(): Promise<ClusterStatus> {
    const nodes = this.driver.nodes();
    return { state: stateOfNodes(nodes), nodes, installed: {} };
  }

  /** The host reaches the nodes directly. */
  publishedPorts(): readonly ForwardedPort[] {
    return [];
  }

  require(feature: DriverFeature): void {
    throw this.#lacks(feature);
  }

  #lacks(feature: DriverFeature): Error {
    return missingFeatureError(this.#context.spec.driver, feature);
  }

  /** The Vagrantfile checks the provider, the memory and the network. */
  check(): Promise<readonly string[]> {
    return Promise.resolve([]);
  }

  async start({ changes, hasImages = false }: StartRequest): Promise<StartedCluster> {
    const started = await startNodes({ ...bringUpOptions(this.#context, this.driver), hasImages }, this.#context);
    reportKeptWorkers(started.nodes, changes.workers, this.#context);
    return { ...started, actual: {} };
  }

  stop(force: boolean): Promise<ShutdownResult> {
    return shutDown(bringUpOptions(this.#context, this.driver), this.#context.host, force);
  }

  delete(options: DownOptions): Promise<void> {
    return this.driver.down(options);
  }

  save(): Promise<never> {
    return Promise.reject(this.#lacks('save'));
  }

  upgrade(): Promise<never> {
    return Promise.reject(this.#lacks('upgrade'));
  }

  load(): Promise<never> {
    return Promise.reject(this.#lacks('load'));
  }
}
