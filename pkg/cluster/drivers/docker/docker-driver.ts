import path from 'node:path';
import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { untilAborted } from '../../../base/signals.ts';
import { allRanges, rangesOf, type ClusterRanges } from '../../config/address-ranges.ts';
import { defaultSettings, type ClusterSettings } from '../../config/cluster-settings.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import type { DownOptions, ForwardedPort, NodeDriver } from '../../contracts/node.ts';
import { apiPort, isControlPlane, nodeImage, type NodeSpec } from '../../contracts/topology.ts';
import type { Progress } from '../../contracts/progress.ts';
import { withServer } from '../../host/admin-kubeconfig.ts';
import { hostRoutes } from '../../host/host-networks.ts';
import { invokingUser } from '../../host/host-user.ts';
import { engineFile } from '../../host/owned-files.ts';
import { removePath } from '../../host/removal.ts';
import { hostCaBundle } from '../../images/host-cas.ts';
import { hostDockerConfig } from '../../images/host-credentials.ts';
import { loadImages, type LoadedImage } from '../../images/load-images.ts';
import { buildImages } from '../../rootfs/build-images.ts';
import {
  buildPlace,
  hasImage,
  importedImage,
  importRootfs,
  officialImage,
  pullOfficialImage,
  type BuildPlace,
} from './base-image.ts';
import { ClusterContainer, containerCommand } from './cluster-container.ts';
import { clusterLabel, connectClusterEngine, labelFilter, recordEngine, type ClusterEngine } from './cluster-engine.ts';
import { createNetwork } from './cluster-network.ts';
import { removeBuild } from './container-build.ts';
import { configLabel, containerConfig, containerName, portLabel, withKernelModules } from './container-config.ts';
import { killContainer, waitForBoot } from './container-exec.ts';
import { archiveOf } from './container-files.ts';
import type { ContainerNode } from './container-node.ts';
import { remoteHostOf } from './engine-address.ts';
import { engineFacts, engineRefusalFix, isConflict, startContainer, type EngineFacts } from './engine.ts';
import { legacyNodes, nodeLabel, startLegacyNodes } from './legacy-cluster.ts';
import { loadIntoNodes } from './legacy-images.ts';
import { PortForwarder } from './port-forwarder.ts';
import { removeClusterData } from './remove-data.ts';

export interface DockerDriverOptions {
  /** Identifies the cluster. Its container has this path as a label. */
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  /** The port on 127.0.0.1 for the API server. A running cluster keeps its own. */
  readonly hostPort?: number | undefined;
  readonly nodes?: readonly NodeSpec[] | undefined;
  /** Where to build the root filesystem and the images if the engine lacks them. */
  readonly buildIn?: BuildPlace | undefined;
  readonly settings?: ClusterSettings | undefined;
  /** The engine's network for the cluster avoids these ranges, and `nodeNetwork`. */
  readonly ranges?: ClusterRanges | undefined;
  readonly nodeNetwork?: string | undefined;
}

export interface ContainerStart {
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
  /** Stops a running cluster whose container must be replaced. */
  readonly shutDown: () => Promise<void>;
}

/**
 * Runs a cluster in one Docker or Podman container, where the namespaces driver provides the nodes. The container has
 * no data of its own, so it is replaced when its settings change. lifecycle/in-container.ts drives the cluster in it.
 */
export class DockerDriver implements NodeDriver {
  readonly name = 'docker';
  readonly forwarder: PortForwarder;
  /** Valid once the nodes have been listed. */
  isHalted = false;
  readonly #options: DockerDriverOptions;
  #engine: ClusterEngine | undefined;
  #facts: EngineFacts | undefined;
  #hostCache: string | undefined;
  /** The containers at the last listing. */
  #rows: readonly Docker.ContainerInfo[] = [];
  constructor(options: DockerDriverOptions) {
    this.#options = options;
    this.forwarder = new PortForwarder(options.stateDirectory);
  }

  get #isLegacy(): boolean {
    return this.#rows.some(({ Labels }) => nodeLabel in Labels);
  }

  get #hostPort(): number {
    const [row] = this.#rows;
    const own = Number(row?.Labels[portLabel]) || undefined;
    return (this.#isLegacy || row?.State === 'running' ? own : undefined) ?? this.#options.hostPort ?? own ?? apiPort;
  }

  get apiServer(): string {
    return `https://127.0.0.1:${this.#hostPort}`;
  }

  /** Connects to the engine, and lists the cluster's containers. */
  async #list(): Promise<ClusterEngine & { readonly rows: readonly Docker.ContainerInfo[] }> {
    const engine = (this.#engine ??= await connectClusterEngine(this.#options.stateDirectory, process.env));
    this.#rows = await engine.docker.listContainers({ all: true, filters: labelFilter(engine.label) });
    return { ...engine, rows: this.#rows };
  }

  /** Whether an earlier release created the cluster, with a container for each node. */
  async isLegacy(): Promise<boolean> {
    await this.#list();
    return this.#isLegacy;
  }

  async engineFacts(): Promise<EngineFacts> {
    return (this.#facts ??= await engineFacts((await this.#list()).docker));
  }

  async runningContainer(): Promise<ClusterContainer | undefined> {
    const { docker, label, rows } = await this.#list();
    const [row] = rows;
    return this.#isLegacy || row?.State !== 'running'
      ? undefined
      : new ClusterContainer(docker.getContainer(row.Id), label);
  }

  /** The API server's port, if the engine publishes it on another computer. Valid once the containers are listed. */
  get remoteApiPort(): number | undefined {
    return this.#engine && remoteHostOf(this.#engine.address) !== undefined ? this.#hostPort : undefined;
  }

  hostPorts(): readonly ForwardedPort[] {
    return this.forwarder.ports();
  }

  async nodes(): Promise<readonly ContainerNode[]> {
    const container = await this.runningContainer();
    if (this.#isLegacy) return legacyNodes((await this.#list()).docker, this.#rows);
    const nodes = (await container?.nodes()) ?? [];
    this.isHalted = nodes.length === 0 && (this.#rows.length > 0 || this.#engine?.image !== undefined);
    return nodes;
  }

  hasImages(): Promise<boolean> {
    return Promise.resolve(true);
  }

  /** Boots the nodes of a legacy cluster. Other clusters start with `startContainer`. */
  async up(
    _: string,
    progress: (detail: string) => void,
    shutDown = (): Promise<void> => this.halt(),
  ): Promise<readonly ContainerNode[]> {
    const { docker, rows, ...engine } = await this.#list();
    await recordEngine(this.#options.stateDirectory, { ...engine, docker });
    progress('booting');
    if (rows.some(({ State }) => State !== 'running')) await this.forwarder.cleanUp();
    const nodes = await startLegacyNodes(docker, rows, { ...this.#options, ranges: this.#ranges, shutDown });
    const kubeconfig = await nodes.find(isControlPlane)?.exec(['cat', '/etc/kubernetes/admin.conf']);
    if (kubeconfig?.code !== 0) return nodes;
    this.forwarder.start(this.#options.bundle);
    await this.forwarder.publish(withServer(kubeconfig.stdout, this.apiServer), nodes);
    return nodes;
  }

  get #ranges(): ClusterRanges {
    return this.#options.ranges ?? rangesOf({});
  }

  /** Starts the cluster's container with this installation and the host's current settings, but not its nodes. */
  async startContainer(start: ContainerStart): Promise<ClusterContainer> {
    const { docker, label, rows } = await this.#list();
    const { settings = defaultSettings(process.env), nodes = [] } = this.#options;
    const [engine, cas] = await Promise.all([this.engineFacts(), hostCaBundle(process.env, settings.network.caFiles)]);
    const aliases = ['m-k8s', ...nodes.slice(0, 1).flatMap(({ hostname }) => hostname ?? [])];
    const config = containerConfig({
      label,
      settings,
      engine,
      env: process.env,
      cas,
      hostPort: this.#hostPort,
      aliases,
    });
    const [row] = rows;
    const fits =
      row !== undefined && [configLabel, portLabel].every((name) => row.Labels[name] === config.Labels?.[name]);
    if (row?.State === 'running' && !fits) await start.shutDown();
    const container = fits ? docker.getContainer(row.Id) : await this.#replaceContainer(config, start);
    const cluster = new ClusterContainer(container, label);
    const hostBuild =
      buildPlace(this.#options.buildIn) === 'host' && !(await cluster.hasImages())
        ? await this.#buildOnHost(start)
        : undefined;
    await start.progress.phase('container started', async (detail) => {
      detail('copying Coxswain');
      await cluster.install(this.#options);
      if (hostBuild !== undefined) await cluster.seedImages(hostBuild);
      const { offline, mirrors } = settings.network;
      const logins = offline && mirrors.length === 0 ? '{}' : await hostDockerConfig(invokingUser(process.env));
      const files = [
        { target: '/etc/ssl/certs/ca-certificates.crt', content: cas, mode: 0o644 },
        { target: '/root/.docker/config.json', content: logins, mode: 0o600 },
      ];
      await container.putArchive(archiveOf(files), { path: '/' });
      if (!fits || row.State !== 'running') {
        await this.forwarder.cleanUp();
        await startContainer(container, "the cluster's container");
      }
      await waitForBoot(container, "the cluster's container");
    });
    await this.#list();
    this.forwarder.start(this.#options.bundle);
    return cluster;
  }

  /** Returns the host's cache. */
  async #buildOnHost({ progress, signal }: ContainerStart): Promise<string> {
    const caFiles = this.#options.settings?.network.caFiles;
    return (this.#hostCache ??= path.dirname(await buildImages({ ...this.#options, progress, signal, caFiles })));
  }

  async #ensureImage(docker: Docker, start: ContainerStart): Promise<string> {
    const image = buildPlace(this.#options.buildIn) === 'host' ? importedImage : officialImage;
    if (await hasImage(docker, image)) return image;
    const cache = image === importedImage ? await this.#buildOnHost(start) : undefined;
    await start.progress.phase(`image ${image}`, (detail) =>
      untilAborted(cache === undefined ? pullOfficialImage(docker, detail) : importRootfs(docker, cache), start.signal),
    );
    return image;
  }

  async #replaceContainer(config: Docker.ContainerCreateOptions, start: ContainerStart): Promise<Docker.Container> {
    const { rows, ...engine } = await this.#list();
    const { docker, label } = engine;
    const image = await this.#ensureImage(docker, start);
    await recordEngine(this.#options.stateDirectory, (this.#engine = { ...engine, image }));
    for (const { Id } of rows) await docker.getContainer(Id).remove({ force: true });
    const name = containerName(label);
    if (!(await docker.listNetworks({ filters: labelFilter(label) })).some(({ Name }) => Name === name)) {
      const reserved = [...allRanges(this.#ranges), ...[this.#options.nodeNetwork ?? []].flat()];
      await createNetwork(docker, { name, labels: { [clusterLabel]: label }, reserved, hostRoutes: hostRoutes() });
    }
    const command = { Image: image, Entrypoint: containerCommand(label), Cmd: ['boot'] };
    const created = docker.createContainer({ ...withKernelModules(config), ...command }).catch((err: unknown) => {
      // Only the engine knows whether its host has that directory.
      if (isConflict(err, 'mount')) return docker.createContainer({ ...config, ...command });
      throw err;
    });
    return created.catch((cause: unknown) => {
      const message = `cannot create the cluster's container: ${errorMessage(cause)}`;
      const fix = isConflict(cause, 'mount')
        ? "share that path with the engine's virtual machine, or omit --mount; a remote engine has none of your files"
        : engineRefusalFix;
      throw new ClusterError('boot-failed', message, fix, { cause });
    });
  }

  /** Puts images on all nodes. `sources` are archives, OCI layouts, and names of images in Docker or Podman. */
  async loadImages(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]> {
    const [{ docker, rows }, cluster] = [await this.#list(), await this.runningContainer()];
    const options = { sources, progress, architecture: (await this.engineFacts()).architecture };
    if (this.#isLegacy) return loadIntoNodes(legacyNodes(docker, rows), options);
    if (cluster === undefined)
      throw new ClusterError('not-up', 'there is no cluster to load images into', 'run "coxswain create" first');
    return loadImages({ ...options, nodes: [], delivery: { loadArchive: (file) => cluster.loadArchive(file) } });
  }

  async halt(): Promise<void> {
    const { docker, rows } = await this.#list();
    await Promise.all(rows.map(({ Id }) => killContainer(docker.getContainer(Id))));
    await this.forwarder.cleanUp();
  }

  async down({ purge, keepsSharedImages = false }: DownOptions): Promise<void> {
    const { docker, label, rows, image } = await this.#list();
    await Promise.all(rows.map(({ Id }) => docker.getContainer(Id).remove({ force: true, v: true })));
    for (const { Id } of await docker.listNetworks({ filters: labelFilter(label) }))
      await docker.getNetwork(Id).remove();
    await this.forwarder.cleanUp();
    const used = this.#isLegacy ? undefined : (rows[0]?.ImageID ?? image);
    if (used !== undefined) await removeClusterData(docker, label, used, purge && !keepsSharedImages);
    // Earlier releases and the Testcontainers module build the node image.
    if (purge) await removeBuild(docker, path.join(this.#options.stateDirectory, 'cache'));
    if (purge && !keepsSharedImages)
      await docker
        .getImage(nodeImage)
        .remove({ force: true })
        .catch(() => undefined);
    await removePath(path.join(this.#options.stateDirectory, engineFile));
    [this.#engine, this.#facts] = [undefined, undefined];
  }
}
