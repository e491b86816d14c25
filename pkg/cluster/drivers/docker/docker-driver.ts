import type Docker from 'dockerode';
import { advice, setting } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import { allRanges, rangesOf } from '../../model/config/address-ranges.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { kindHostname } from '../../model/contracts/topology.ts';
import type { Progress } from '../../model/contracts/progress.ts';
import type { DriverOptions } from '../../host/driver-options.ts';
import { hostRoutes } from '../../host/host-networks.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { ClusterContainer, containerCommand } from './cluster-container.ts';
import { clusterLabel, labelFilter } from './cluster-engine.ts';
import { createNetwork } from './cluster-network.ts';
import { configLabel, containerConfig, containerName, portLabel, withKernelModules } from './container-config.ts';
import { waitForBoot } from './container-exec.ts';
import { archiveOf } from './container-files.ts';
import { engineRefusalFix, isConflict, startContainer, unlessMissing } from './engine.ts';
import { imageInputs, inputsLabel } from './image-names.ts';
import { imageScript } from './image-recipe.ts';
import { loginsFile } from './node-files.ts';
import { ensureNodeImage } from './node-image.ts';
import { runOnVolume } from './volume.ts';
import { clusterSettingsOf } from '../../model/settings/cluster-spec.ts';
import type { EngineObjects } from './engine-objects.ts';

export interface DockerDriverOptions extends DriverOptions {
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a cluster in one Docker or Podman container, where the namespaces driver provides the nodes. The container has
 * no data of its own, so it is replaced when its settings change. The docker back end drives the cluster in it.
 */
export class DockerDriver {
  readonly #options: DockerDriverOptions;
  readonly #objects: EngineObjects;
  constructor(options: DockerDriverOptions, objects: EngineObjects) {
    this.#options = options;
    this.#objects = objects;
  }

  /** A running cluster keeps its port. */
  get hostPort(): number {
    const { rows, apiPort } = this.#objects;
    return (rows[0]?.State === 'running' ? apiPort : undefined) ?? this.#options.spec.apiPort;
  }

  async runningContainer(): Promise<ClusterContainer | undefined> {
    const [row] = await this.#objects.list();
    const { docker, label } = this.#objects.engine;
    return row?.State === 'running' ? new ClusterContainer(docker.getContainer(row.Id), label) : undefined;
  }

  /**
   * Starts the cluster's container with this installation and the host's current settings, but not its nodes.
   * `shutDown` stops a running cluster whose container must be replaced.
   */
  async startContainer(shutDown: () => Promise<void>): Promise<ClusterContainer> {
    const rows = await this.#objects.list();
    const { docker, label } = this.#objects.engine;
    const { spec, progress } = this.#options;
    const settings = clusterSettingsOf(spec);
    const [engine, cas] = await Promise.all([this.#objects.facts(), hostCaBundle(process.env, spec.caFiles)]);
    const aliases = ['m-k8s', ...(spec.kindName === undefined ? [] : [kindHostname(spec.kindName, 'm-k8s')])];
    const config = containerConfig({
      label,
      settings,
      engine,
      env: process.env,
      cas,
      hostPort: this.hostPort,
      aliases,
    });
    const [row] = rows;
    const isRunning = row?.State === 'running';
    // A new image is no reason to restart the nodes.
    const hasUsableImage = isRunning || row?.Labels[inputsLabel] === (await imageInputs(this.#options));
    const hasSettings = [configLabel, portLabel].every((name) => row?.Labels[name] === config.Labels?.[name]);
    const fits = row !== undefined && hasUsableImage && hasSettings;
    if (isRunning && !fits) await shutDown();
    const container = fits ? docker.getContainer(row.Id) : await this.#replaceContainer(config);
    const keepsRunning = isRunning && fits;
    if (keepsRunning) await this.#update(new ClusterContainer(container, label));
    const cluster = await progress.phase('container started', (detail) => {
      detail('copying Coxswain');
      return this.#boot(container, cas, keepsRunning);
    });
    await this.#objects.list();
    this.#objects.forwarder.start(this.#options.bundle);
    await this.applyLoopbackPorts();
    return cluster;
  }

  /** Gives a container its files, and starts it unless it is running. */
  async #boot(container: Docker.Container, cas: string, isRunning: boolean): Promise<ClusterContainer> {
    const cluster = new ClusterContainer(container, this.#objects.engine.label);
    if (!(await cluster.has(this.#options))) await cluster.install(this.#options);
    const files = [
      { target: '/etc/ssl/certs/ca-certificates.crt', content: cas, mode: 0o644 },
      await loginsFile(clusterSettingsOf(this.#options.spec).network, process.env),
      // The next boot drops the copy that `#update` made, because the image is now this release's.
      ...(isRunning ? [] : [{ target: '/use-nodes-of-image', content: '', mode: 0o644 }]),
    ];
    await container.putArchive(archiveOf(files), { path: '/' });
    if (!isRunning) {
      await this.#objects.forwarder.cleanUp();
      await startContainer(container, "the cluster's container");
    }
    await waitForBoot(container, "the cluster's container");
    return cluster;
  }

  /** Connects the loopback interface of the running container to the ports that the user has allowed. */
  applyLoopbackPorts(): Promise<void> {
    const { hostLoopbackPorts = [], localRegistryPort } = clusterSettingsOf(this.#options.spec).network;
    // The cluster's own registry is in the container.
    return this.#objects.forwarder.allowPorts(hostLoopbackPorts.filter((port) => port !== localRegistryPort));
  }

  /** Gives a running container this installation, and the nodes from the image of this release. */
  async #update(cluster: ClusterContainer): Promise<void> {
    if (await cluster.has(this.#options)) return;
    const copy = [imageScript, 'copy-nodes', cluster.installationDirectory];
    if ((await runOnVolume(this.#objects.engine.docker, await this.#ensureImage(), copy)) !== 0)
      throw new ClusterError('command-failed', "cannot copy the nodes into the engine's volume", engineRefusalFix);
    await cluster.install(this.#options);
  }

  #ensureImage(): Promise<string> {
    const { caFiles, build } = this.#options.spec;
    return ensureNodeImage(this.#objects.engine.docker, { ...this.#options, caFiles }, build);
  }

  async #replaceContainer(config: Docker.ContainerCreateOptions): Promise<Docker.Container> {
    const rows = await this.#objects.list();
    const { docker, label } = this.#objects.engine;
    const image = await this.#ensureImage();
    await this.#objects.record(image);
    for (const { Id } of rows) await docker.getContainer(Id).remove({ force: true, v: true });
    const name = containerName(label);
    if (!(await docker.listNetworks({ filters: labelFilter(label) })).some(({ Name }) => Name === name)) {
      const reserved = [...allRanges(rangesOf(this.#options.spec)), this.#options.spec.nodeNetwork];
      await createNetwork(docker, { name, labels: { [clusterLabel]: label }, reserved, hostRoutes: hostRoutes() });
    }
    const command = { Image: image, Entrypoint: containerCommand(label), Cmd: ['boot'] };
    const created = docker.createContainer({ ...withKernelModules(config), ...command }).catch((err: unknown) => {
      // Only the engine knows whether its host has that directory.
      if (isConflict(err, 'mount')) return docker.createContainer({ ...config, ...command });
      throw err;
    });
    const container = await created.catch((cause: unknown) => {
      const message = `cannot create the cluster's container: ${errorMessage(cause)}`;
      const fix = isConflict(cause, 'mount')
        ? advice`share that path with the engine's virtual machine, or omit ${setting('mount')}; a remote engine has none of your files`
        : engineRefusalFix;
      throw new ClusterError('boot-failed', message, fix, { cause });
    });
    // The previous container may have joined other networks, such as kind's.
    const EndpointConfig = config.NetworkingConfig?.EndpointsConfig?.[name];
    for (const network of Object.keys(rows[0]?.NetworkSettings.Networks ?? {}).filter((each) => each !== name))
      await unlessMissing(docker.getNetwork(network).connect({ Container: container.id, EndpointConfig }));
    return container;
  }
}
