import path from 'node:path';
import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { isDualStack, rangesOf, type ClusterRanges } from '../../config/address-ranges.ts';
import { defaultSettings, type ClusterSettings } from '../../config/cluster-settings.ts';
import type { LoadedImage } from '../../images/load-images.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import type { DownOptions, ForwardedPort, ClusterNode, NodeDriver } from '../../contracts/node.ts';
import {
  addressOfNode,
  apiPort,
  ipv6AddressOf,
  isControlPlane,
  defaultNodeSpecs,
  hostnameOfNode,
  nodeSpecsOf,
  nodeImage,
  type NodeSpec,
} from '../../contracts/topology.ts';
import { hostRoutes } from '../../host/host-networks.ts';
import { createNetwork, subnetOf } from './cluster-network.ts';
import { removeBuilds } from './container-build.ts';
import { checkLoopbackPorts, checkSettings, mountsOf, publishedPorts } from './container-settings.ts';
import { DockerNode } from './docker-node.ts';
import { engineRefusalFix, isConflict, engineFacts, type EngineFacts } from './engine.ts';
import { loadIntoNodes } from './load-into-nodes.ts';
import { engineSettings, nodeContainer } from './node-container.ts';
import { nodeSetup } from './node-files.ts';
import { buildPlace, ensureNodeImage, hasNodeImage, type BuildPlace } from './node-image.ts';
import { PortForwarder } from './port-forwarder.ts';
import { must } from '../../../base/assert.ts';
import { engineFile } from '../../host/owned-files.ts';
import { removePath } from '../../host/removal.ts';
import { clusterLabel, connectClusterEngine, labelFilter, recordEngine, type ClusterEngine } from './cluster-engine.ts';

export interface DockerDriverOptions {
  /** Identifies the cluster. Its containers have this path as a label. */
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  /** The port on 127.0.0.1 for the API server of a new cluster. */
  readonly hostPort: number;
  /** Defaults to the nodes of the existing cluster, or to three nodes. */
  readonly nodes?: readonly NodeSpec[] | undefined;
  /** Where to build the node image if Docker lacks the one for this release. */
  readonly buildIn?: BuildPlace | undefined;
  /** Without them, a cluster keeps those it was created with, and a new cluster gets the defaults. */
  readonly settings?: ClusterSettings | undefined;
  /** The pod and Service ranges. Packets for them never leave the nodes' network. */
  readonly ranges?: ClusterRanges | undefined;
  /** The network of a new cluster's nodes. By default, the engine chooses it. */
  readonly nodeNetwork?: string | undefined;
}

const portLabel = 'io.coxswain.port';
const ipv6Label = 'io.coxswain.ipv6';
const workersLabel = 'io.coxswain.workers';
/** The cluster's settings as JSON. The containers of earlier releases lack it. */
const settingsLabel = 'io.coxswain.settings';

const earlierReleaseWarning =
  'an earlier release created these nodes: create the cluster again for registry settings, --offline and ports at localhost';

interface ContainerPlan {
  readonly settings: ClusterSettings;
  readonly engine: EngineFacts;
  readonly subnet: string;
}

/** Runs nodes as Docker or Podman containers on their own bridge network. */
export class DockerDriver implements NodeDriver {
  readonly name = 'docker';
  readonly #options: DockerDriverOptions;
  #engine: ClusterEngine | undefined;
  /** The API port of the existing containers. Set when they are listed. */
  #port: number | undefined;
  /** The number of workers that was requested when the newest node was created. */
  #workers: number | undefined;
  /** The settings of the existing containers. Set when they are listed. */
  #created: ClusterSettings | undefined;
  readonly #forwarder: PortForwarder;
  constructor(options: DockerDriverOptions) {
    this.#options = options;
    this.#forwarder = new PortForwarder(options.stateDirectory);
  }

  get #hostPort(): number {
    return this.#port ?? this.#options.hostPort;
  }

  get apiServer(): string {
    return `https://127.0.0.1:${this.#hostPort}`;
  }

  /** Container and network names must be unique in the engine. */
  get #prefix(): string {
    return this.#hostPort === apiPort ? 'coxswain' : `coxswain-${this.#hostPort}`;
  }

  get #label(): string {
    return must(this.#engine, 'the engine is connected first').label;
  }

  get #labels(): Readonly<Record<string, string>> {
    return { [clusterLabel]: this.#label };
  }

  get #filters(): string {
    return labelFilter(this.#label);
  }

  get #ranges(): ClusterRanges {
    return this.#options.ranges ?? rangesOf({});
  }

  get #cacheDirectory(): string {
    return path.join(this.#options.stateDirectory, 'cache');
  }

  async #connect(): Promise<ClusterEngine> {
    this.#engine ??= await connectClusterEngine(this.#options.stateDirectory, process.env);
    return this.#engine;
  }

  async #docker(): Promise<Docker> {
    return (await this.#connect()).docker;
  }

  hostPorts(): readonly ForwardedPort[] {
    return this.#forwarder.ports();
  }

  async nodes(): Promise<readonly DockerNode[]> {
    const docker = await this.#docker();
    const rows = await docker.listContainers({ all: true, filters: this.#filters });
    const port = Number(rows.find(({ Labels }) => portLabel in Labels)?.Labels[portLabel]);
    this.#port = port > 0 ? port : undefined;
    const workers = rows.map(({ Labels }) => Labels[workersLabel]).filter((label) => label !== undefined);
    this.#workers = workers.length > 0 ? Math.max(...workers.map(Number)) : undefined;
    const settings = rows.map(({ Labels }) => Labels[settingsLabel]);
    this.#created =
      settings.every((text) => text !== undefined) && settings[0]
        ? (JSON.parse(settings[0]) as ClusterSettings)
        : undefined;
    const found = rows.map(({ Id, State, Labels }) => {
      const name = Labels['io.coxswain.machine'] ?? '';
      const ip = Labels['io.coxswain.ip'] ?? '';
      return new DockerNode(name, ip, State === 'running', docker.getContainer(Id), {
        hostname: Labels['io.coxswain.hostname'],
        ipv6: Labels[ipv6Label],
      });
    });
    return found.sort((a, b) => a.name.localeCompare(b.name));
  }

  /** The nodes that `up` creates if they are missing. Valid once the containers have been listed. */
  get wanted(): readonly NodeSpec[] {
    return this.#options.nodes ?? (this.#workers === undefined ? defaultNodeSpecs : nodeSpecsOf(1, this.#workers));
  }

  async hasImages(): Promise<boolean> {
    // A build in a container builds the images itself.
    return (
      (await hasNodeImage(await this.#docker(), this.#options)) || buildPlace(this.#options.buildIn) === 'container'
    );
  }

  async up(
    images: string,
    progress: (detail: string) => void,
    shutDown = (): Promise<void> => this.halt(),
    signal?: AbortSignal,
  ): Promise<readonly ClusterNode[]> {
    const docker = await this.#docker();
    const existing = await this.nodes();
    const isEarlierRelease = existing.length > 0 && this.#created === undefined;
    const settings = this.#options.settings ?? this.#created ?? defaultSettings(process.env);
    checkSettings(settings, isEarlierRelease ? defaultSettings({}) : this.#created);
    await recordEngine(this.#options.stateDirectory, await this.#connect());
    const engine = await engineFacts(docker);
    checkLoopbackPorts(settings, engine);
    const parts = { ...this.#options, cacheDirectory: this.#cacheDirectory, layout: () => Promise.resolve(images) };
    await ensureNodeImage(docker, { ...parts, signal }, progress);
    const plan = { settings, engine, subnet: await this.#ensureNetwork(docker, existing.length > 0) };
    for (const spec of this.wanted)
      if (!existing.some(({ name }) => name === spec.name)) await this.#create(docker, spec, plan);
    const warnings = isEarlierRelease ? [earlierReleaseWarning] : await this.#configure(plan, shutDown);
    const nodes = await this.nodes();
    const control = nodes.find(isControlPlane);
    control?.warn(...warnings);
    for (const node of nodes)
      if (!this.wanted.some(({ name }) => name === node.name))
        node.warn('the docker driver cannot remove workers; create the cluster again with fewer');
    progress('booting');
    const isBooting = control?.isUp === false;
    if (isBooting) await this.#forwarder.cleanUp();
    await Promise.all(nodes.map((node) => node.powerOn()));
    if (!isEarlierRelease && (isBooting || !this.#forwarder.isRunning)) this.#forwarder.start(this.#options.bundle);
    return nodes;
  }

  /** Returns the nodes' range. A network without nodes is replaced, because it may have been made for other ranges. */
  async #ensureNetwork(docker: Docker, hasNodes: boolean): Promise<string> {
    const [network] = await docker.listNetworks({ filters: this.#filters });
    if (network !== undefined && hasNodes) return subnetOf(docker, network.Id);
    if (network !== undefined) await docker.getNetwork(network.Id).remove();
    const request = { name: this.#prefix, labels: this.#labels, subnet: this.#options.nodeNetwork };
    return createNetwork(docker, { ...request, ranges: this.#ranges, hostRoutes: hostRoutes() });
  }

  /** Copies the settings into the nodes, after stopping them if they run with other ones. Returns warnings. */
  async #configure(
    { settings, engine, subnet }: ContainerPlan,
    shutDown: () => Promise<void>,
  ): Promise<readonly string[]> {
    const nodes = await this.nodes();
    const control = nodes.find(isControlPlane);
    const { files, warnings } = await nodeSetup({
      network: settings.network,
      engine,
      env: process.env,
      registryAddress: control?.ip ?? '',
      noProxy: [subnet],
      ranges: this.#ranges,
    });
    if ((await Promise.all(nodes.map((node) => node.needsRestart(files)))).includes(true)) await shutDown();
    await Promise.all(nodes.map((node) => node.configure(files)));
    return warnings;
  }

  async #create(docker: Docker, spec: NodeSpec, { settings, engine, subnet }: ContainerPlan): Promise<void> {
    const ip = addressOfNode(spec.name, subnet);
    const ipv6 = isDualStack(this.#ranges) ? ipv6AddressOf(ip) : undefined;
    const ports = spec.role === 'control-plane' ? publishedPorts(settings, this.#hostPort) : {};
    try {
      await docker.createContainer({
        name: `${this.#prefix}-${spec.name}`,
        Image: nodeImage,
        Cmd: ['machine'],
        Hostname: hostnameOfNode(spec),
        Labels: {
          ...this.#labels,
          'io.coxswain.machine': spec.name,
          ...(spec.hostname !== undefined && { 'io.coxswain.hostname': spec.hostname }),
          'io.coxswain.ip': ip,
          ...(ipv6 !== undefined && { [ipv6Label]: ipv6 }),
          [portLabel]: String(this.#hostPort),
          [workersLabel]: String(this.wanted.filter(({ role }) => role === 'worker').length),
          [settingsLabel]: JSON.stringify(settings),
        },
        ExposedPorts: Object.fromEntries(Object.keys(ports).map((port) => [port, {}])),
        HostConfig: {
          ...(nodeContainer.HostConfig as unknown as Docker.HostConfig),
          ...engineSettings(engine),
          NetworkMode: this.#prefix,
          RestartPolicy: { Name: 'no' },
          PortBindings: ports,
          Mounts: mountsOf(settings, spec.name),
        },
        NetworkingConfig: {
          EndpointsConfig: {
            [this.#prefix]: {
              Aliases: [...new Set([spec.name, hostnameOfNode(spec)])],
              IPAMConfig: { IPv4Address: ip, IPv6Address: ipv6 },
            },
          },
        },
      });
    } catch (cause) {
      throw new ClusterError(
        'boot-failed',
        `${engine.product} cannot create the container of ${spec.name}: ${errorMessage(cause)}`,
        isConflict(cause, 'name')
          ? 'another cluster uses this API port; choose a different one with --api-port'
          : engineRefusalFix,
        { cause },
      );
    }
  }

  /** Puts images on all nodes. `sources` are archives, OCI layouts, and names of images in Docker or Podman. */
  async loadImages(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]> {
    const nodes = await this.nodes();
    if (nodes.length === 0)
      throw new ClusterError('not-up', 'there is no cluster to load images into', 'run "coxswain create" first');
    const { architecture } = await engineFacts(await this.#docker());
    return loadIntoNodes(nodes, { sources, architecture, progress });
  }

  async halt(): Promise<void> {
    await Promise.all((await this.nodes()).map((node) => node.powerOff()));
    await this.#forwarder.cleanUp();
  }

  async down({ purge, keepsSharedImages = false }: DownOptions): Promise<void> {
    const docker = await this.#docker();
    const rows = await docker.listContainers({ all: true, filters: this.#filters });
    await Promise.all(rows.map(({ Id }) => docker.getContainer(Id).remove({ force: true, v: true })));
    for (const { Id } of await docker.listNetworks({ filters: this.#filters })) await docker.getNetwork(Id).remove();
    await this.#forwarder.cleanUp();
    if (purge) await removeBuilds(docker, this.#cacheDirectory, { keepsBuilderImage: keepsSharedImages });
    if (purge && !keepsSharedImages)
      await docker
        .getImage(nodeImage)
        .remove({ force: true })
        .catch(() => undefined);
    await removePath(path.join(this.#options.stateDirectory, engineFile));
  }
}
