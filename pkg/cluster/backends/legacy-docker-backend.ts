import { legacyClusterError, type DriverFeature } from '../contracts/driver-features.ts';
import type { DownOptions, ForwardedPort } from '../contracts/node.ts';
import type { EngineObjects } from '../drivers/docker/engine-objects.ts';
import { LegacyDriver } from '../drivers/docker/legacy-driver.ts';
import { loadIntoNodes } from '../drivers/docker/legacy-images.ts';
import { withoutGoneCas } from '../host/host-paths.ts';
import type { LoadedImage } from '../images/load-images.ts';
import { specOfNodes } from '../settings/cluster-spec.ts';
import { shutDown, type ShutdownResult } from '../shutdown/shut-down.ts';
import type { BackendContext, ClusterBackend, ClusterStatus, StartedCluster, StartRequest } from './backend.ts';
import { checkContainerSettings } from './docker-backend.ts';
import { bringUpOptions, moveToVersion, reportKeptWorkers, startNodes, stateOfNodes } from './start-nodes.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { BringUpOptions } from '../bootstrap/bring-up.ts';

/** Runs a Docker cluster of release 1.36.0 or 2.0.0, which has a container for each node. */
export class LegacyDockerBackend implements ClusterBackend {
  readonly #context: BackendContext;
  readonly #objects: EngineObjects;
  readonly #driver: LegacyDriver;
  readonly #options: BringUpOptions;
  constructor(context: BackendContext, objects: EngineObjects) {
    this.#context = context;
    this.#objects = objects;
    const { spec } = withoutGoneCas(context.spec);
    this.#driver = new LegacyDriver({ ...context.host, stateDirectory: context.stateDirectory, spec }, objects);
    // The containers have their images.
    this.#options = { ...bringUpOptions(context, this.#driver), hasImages: true };
  }

  async status(): Promise<ClusterStatus> {
    const nodes = await this.#driver.nodes();
    return { state: stateOfNodes(nodes), nodes, installed: { ...specOfNodes(nodes), apiPort: this.#objects.apiPort } };
  }

  publishedPorts(): readonly ForwardedPort[] {
    return this.#objects.forwarder.ports();
  }

  require(feature: DriverFeature): void {
    if (feature !== 'load' && feature !== 'upgrade --kubernetes-version') throw legacyClusterError(feature);
  }

  async check(): Promise<readonly string[]> {
    if (this.#context.spec.extraCniPlugins) throw legacyClusterError('--extra-cni-plugins');
    this.#driver.check();
    return checkContainerSettings(this.#context.spec);
  }

  async start({ changes }: StartRequest): Promise<StartedCluster> {
    const started = await startNodes(this.#options, this.#context);
    reportKeptWorkers(started.nodes, changes.workers, this.#context);
    return { ...started, actual: { ...specOfNodes(started.nodes), apiPort: this.#driver.hostPort } };
  }

  stop(force: boolean): Promise<ShutdownResult> {
    return shutDown(this.#options, this.#context.host, force);
  }

  delete(options: DownOptions): Promise<void> {
    return this.#objects.remove(options);
  }

  save(): Promise<never> {
    return Promise.reject(legacyClusterError('save'));
  }

  /** The nodes keep the release in their image, so only the Kubernetes version can change. */
  async upgrade(version: KubernetesVersion | undefined): Promise<void> {
    if (version === undefined) throw legacyClusterError('upgrade');
    await moveToVersion(this.#options, this.#context, await startNodes(this.#options, this.#context), version);
  }

  async load(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]> {
    const { architecture } = await this.#objects.facts();
    return loadIntoNodes(await this.#driver.nodes(), { sources, progress, architecture });
  }
}
