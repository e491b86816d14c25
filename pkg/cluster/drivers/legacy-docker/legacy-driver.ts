/** Clusters of releases 1.36.0 and 2.0.0 have a container for each node. They keep working, but no new ones are created. */
import { rangesOf } from '../../../cluster-model/config/address-ranges.ts';
import type { ClusterSettings } from '../../../cluster-model/config/cluster-settings.ts';
import { ClusterError } from '../../../cluster-model/contracts/cluster-error.ts';
import { legacyClusterError } from '../../../cluster-model/contracts/driver-features.ts';
import { isControlPlane, addressOfNode } from '../../../cluster-model/contracts/topology.ts';
import { listedImages } from '../../../images/ctr-tables.ts';
import { decodeIndex, encodeIndex, imageName, markLoaded, type LayoutImage } from '../../../images/oci/layout-index.ts';
import type { LoadedImage } from '../../../images/load-images.ts';
import { loadIntoContainers } from './legacy-load.ts';
import { subnetOf } from '../docker/cluster-network.ts';
import { execCommand, isContainerRunning, killContainer, waitForBoot } from '../docker/container-exec.ts';
import { archiveOf } from '../docker/container-files.ts';
import { ContainerNode } from '../docker/container-node.ts';
import { engineRefusalFix, startContainer } from '../docker/engine.ts';
import { bootSettingsFile, nodeSetup } from '../docker/node-files.ts';
import { clusterSettingsOf, differingSettings, settingsWith } from '../../../cluster-model/settings/cluster-spec.ts';
import { plannedNodes } from '../../../cluster-model/settings/resolve.ts';
import { nodeLabel, type EngineObjects } from '../docker/engine-objects.ts';
import type { NodeDriver } from '../../../cluster-model/contracts/node.ts';
import type { DockerDriverOptions } from '../docker/docker-driver.ts';
import { withServer } from '../../../host/admin-kubeconfig.ts';
import { must } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/errors.ts';

const addressLabel = 'io.coxswain.ip';
/** The cluster's settings as JSON. The containers of release 1.36.0 lack it. */
const settingsLabel = 'io.coxswain.settings';
const noSettings: ClusterSettings = { network: { offline: false, mirrors: [], caFiles: [] }, mounts: [] };
/** The changeable settings that this driver applies or checks. It rejects all others, including future ones. */
const known =
  /^(kubernetesVersion|workers|mounts|ports|offline|registryPort|mirrors|registryLogins|caFiles|apiPort|build)$/;

/** A node that is a container of its own. */
class LegacyNode extends ContainerNode {
  #warnings: readonly string[] = [];

  warn(...warnings: readonly string[]): void {
    this.#warnings = [...new Set([...this.#warnings, ...warnings])];
    if (this.#warnings.length > 0) this.notice = `has a warning: ${this.#warnings.join('; ')}`;
  }

  async powerOff(): Promise<void> {
    await killContainer(this.container);
    this.isUp = false;
  }

  async powerOn(): Promise<void> {
    if (!(await isContainerRunning(this.container)))
      await startContainer(this.container, `the container of ${this.name}`);
    this.warn(...(await waitForBoot(this.container, this.name)));
    this.isUp = true;
  }
}

/** The index of the control plane's registry, which serves blobs from that node's containerd. */
const servedIndex = '/var/lib/coxswain/served/index.json';

/** Adds the images to the cluster's registry, for pods whose pull policy is Always and for nodes that join later. */
async function serve(control: LegacyNode, loaded: readonly LoadedImage[]): Promise<void> {
  const { code, stdout } = await control.exec(['cat', servedIndex]);
  // A node of release 1.36.0 has no such registry.
  if (code !== 0) return;
  const isLoaded = (image: LayoutImage): boolean => loaded.some(({ name }) => name === imageName(image));
  const before = decodeIndex(stdout);
  const present = listedImages(await control.mustExec(['ctr', '--namespace', 'k8s.io', 'images', 'ls']));
  const manifests = [...present.filter(isLoaded).map(markLoaded), ...before.filter((image) => !isLoaded(image))];
  await control.writeFile(servedIndex, encodeIndex(manifests));
}

export class LegacyDriver implements NodeDriver {
  readonly sharedAddress = undefined;
  readonly #options: DockerDriverOptions;
  readonly #objects: EngineObjects;
  constructor(options: DockerDriverOptions, objects: EngineObjects) {
    this.#options = options;
    this.#objects = objects;
  }

  get hostPort(): number {
    return this.#objects.apiPort ?? this.#options.spec.apiPort;
  }

  get apiServer(): string {
    return `https://127.0.0.1:${this.hostPort}`;
  }

  /** Undefined for the containers of release 1.36.0. */
  get createdSettings(): ClusterSettings | undefined {
    const label = this.#objects.rows[0]?.Labels[settingsLabel];
    return label === undefined ? undefined : (JSON.parse(label) as ClusterSettings);
  }

  /** Throws for settings that only new containers could have. */
  check(): void {
    const { spec } = this.#options;
    const created = this.createdSettings ?? noSettings;
    const mountsOf = ({ mounts }: Pick<ClusterSettings, 'mounts'>): string =>
      JSON.stringify(mounts.map(({ hostPath, nodePath, readOnly }) => [hostPath, nodePath, readOnly]));
    const [other] = differingSettings(settingsWith(spec, 'isChangeable')).filter(({ name }) => !known.test(name));
    if (other !== undefined) throw legacyClusterError(other.label);
    if (mountsOf(spec) !== mountsOf(created)) throw legacyClusterError('changing --mount');
    if (spec.registryPort !== created.network.localRegistryPort) throw legacyClusterError('changing --registry');
    if (spec.offline && spec.mirrors.length > 0)
      throw new ClusterError('boot-failed', 'offline nodes cannot reach a mirror', 'leave out --mirror or --offline');
  }

  async nodes(): Promise<readonly LegacyNode[]> {
    const nodes = (await this.#objects.list()).map(({ Id, State, Labels }) => {
      const state = { name: Labels[nodeLabel] ?? '', ip: Labels[addressLabel] ?? '', isUp: State === 'running' };
      return new LegacyNode(state, this.#objects.engine.docker.getContainer(Id));
    });
    return nodes.sort((a, b) => a.name.localeCompare(b.name));
  }

  /** Creates the missing workers, gives all nodes the host's settings, and boots them. */
  async up(
    _: string,
    progress: (detail: string) => void,
    shutDown: () => Promise<void>,
  ): Promise<readonly LegacyNode[]> {
    const { forwarder } = this.#objects;
    await this.#objects.record();
    await this.#addWorkers();
    const nodes = await this.nodes();
    const control = nodes.find(isControlPlane);
    progress('booting');
    if (control?.isUp !== true) await forwarder.cleanUp();
    await this.#configure(nodes, shutDown);
    await Promise.all(nodes.map((node) => node.powerOn()));
    const kubeconfig = await control?.exec(['cat', '/etc/kubernetes/admin.conf']);
    if (kubeconfig?.code !== 0) return nodes;
    forwarder.start(this.#options.bundle);
    await forwarder.publish(withServer(kubeconfig.stdout, this.apiServer), nodes);
    return nodes;
  }

  /** A new worker gets the image and the configuration of the control plane's container, but none of its ports. */
  async #addWorkers(): Promise<void> {
    const nodes = await this.nodes();
    const control = must(nodes.find(isControlPlane) ?? nodes[0], 'a cluster with this driver has a container');
    const missing = plannedNodes(this.#options.spec).filter(({ name }) => !nodes.some((node) => node.name === name));
    if (missing.length === 0) return;
    const { Image, Config, HostConfig } = await control.container.inspect();
    const network = HostConfig.NetworkMode ?? '';
    for (const { name } of missing.filter((node) => !isControlPlane(node))) {
      const ip = addressOfNode(name, control.ip);
      await this.#objects.engine.docker
        .createContainer({
          name: `${network}-${name}`,
          Image,
          Cmd: Config.Cmd,
          Hostname: name,
          Labels: { ...Config.Labels, [nodeLabel]: name, [addressLabel]: ip },
          HostConfig: { ...HostConfig, PortBindings: {} },
          NetworkingConfig: { EndpointsConfig: { [network]: { Aliases: [name], IPAMConfig: { IPv4Address: ip } } } },
        })
        .catch((cause: unknown) => {
          const message = `cannot create the container of ${name}: ${errorMessage(cause)}`;
          throw new ClusterError('boot-failed', message, engineRefusalFix, { cause });
        });
    }
  }

  async #configure(nodes: readonly LegacyNode[], shutDown: () => Promise<void>): Promise<void> {
    const control = nodes.find(isControlPlane);
    if (this.createdSettings === undefined)
      return control?.warn(
        'release 1.36.0 created these nodes: create the cluster again for registry settings, --offline and ports at localhost',
      );
    const { spec } = this.#options;
    const { engine, rows } = this.#objects;
    const { files, warnings } = await nodeSetup({
      network: clusterSettingsOf(spec).network,
      engine: await this.#objects.facts(),
      env: process.env,
      registryAddress: control?.ip ?? '',
      noProxy: [await subnetOf(engine.docker, rows[0]?.HostConfig.NetworkMode ?? '')],
      ranges: rangesOf(spec),
    });
    control?.warn(...warnings);
    const wanted = files.find(({ target }) => target === bootSettingsFile)?.content;
    const runsOtherSettings = async ({ isUp, container }: LegacyNode): Promise<boolean> =>
      isUp && (await execCommand(container, ['cat', bootSettingsFile])).stdout !== wanted;
    if ((await Promise.all(nodes.map(runsOtherSettings))).includes(true)) await shutDown();
    await Promise.all(nodes.map(({ container }) => container.putArchive(archiveOf(files), { path: '/' })));
  }

  /** Imports images into each node. */
  async load(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]> {
    const { architecture } = await this.#objects.facts();
    const nodes = await this.nodes();
    const loaded = await loadIntoContainers(sources, nodes, { architecture, env: process.env, progress });
    for (const control of nodes.filter(isControlPlane)) await serve(control, loaded);
    return loaded;
  }

  halt(): Promise<void> {
    return this.#objects.halt();
  }
}
