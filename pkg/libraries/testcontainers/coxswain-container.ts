import { randomBytes } from 'node:crypto';
import path from 'node:path';
import type Docker from 'dockerode';
import { text } from 'node:stream/consumers';
import {
  AbstractStartedContainer,
  GenericContainer,
  getContainerRuntimeClient,
  ImageName,
  log,
  type StartedTestContainer,
} from 'testcontainers';
import { formatAdvice } from '../../base/advice.ts';
import { ClusterError } from '../../base/cluster-error.ts';
import { methodsWithClusterErrors, withClusterErrors } from '../../base/library-errors.ts';
import { parseKubernetesVersion } from '../../base/parse-kubernetes-version.ts';
import { openCommand } from '../../cluster/drivers/docker/container-exec.ts';
import { fileOfArchive } from '../../cluster/drivers/docker/container-files.ts';
import { localImage } from '../../cluster/drivers/docker/image-names.ts';
import { ensureNodeImage } from '../../cluster/drivers/docker/node-image.ts';
import { officialImage } from '../../cluster/drivers/docker/pull-image.ts';
import { rangesOf } from '../../cluster/model/config/address-ranges.ts';
import { isFastTimersEnvironment, isOfflineEnvironment } from '../../cluster/model/config/cluster-settings.ts';
import { engineFacts, type EngineFacts } from '../../cluster/drivers/docker/engine.ts';
import { engineSettings, nodeContainer } from '../../cluster/drivers/docker/node-container.ts';
import { nodeSetup } from '../../cluster/drivers/docker/node-files.ts';
import { Progress } from '../../cluster/model/contracts/progress.ts';
import {
  type BuildImageOptions,
  type ClusterState,
  requireSnapshotOptions,
  type SnapshotOptions,
  type WorkloadCluster,
} from '../../cluster/model/contracts/workload-cluster.ts';
import { ignoreStateInGit } from '../../cluster/host/git-ignore.ts';
import { ownInstallation } from '../../cluster/host/package-directory.ts';
import { defaultStateDirectory } from '../../cluster/model/state/layout.ts';
import {
  noteCluster,
  readClusterSecrets,
  recordCluster,
  type RecordOptions,
} from '../../tools/recording/record-on-failure.ts';
import { withServer } from '../../cluster/host/admin-kubeconfig.ts';
import type { ControlClient } from '../../cluster/host/control-client.ts';
import { adminFile } from '../../cluster/model/config/quick-node.ts';
import { hostnameOfNode } from '../../cluster/model/contracts/topology.ts';
import type { ClusterService } from '../../cluster/service/cluster-service.ts';
import { type RemoteCluster, remoteService } from '../../cluster/service/remote-service.ts';
import { connectControl, connectService, controlPort } from './container-service.ts';
import { lastFlagValue } from './container-flags.ts';
import { exportContainerLogs } from './container-logs.ts';
import { startFailure, warningsIn } from './container-output.ts';
import { connectContainerClient, containerServiceUrl } from './container-url.ts';
import { buildWithEngine } from './engine-build.ts';
import { ImageLoader } from './image-loader.ts';
import { RelayedPorts } from './relayed-ports.ts';
import { clusterWaitStrategy } from './wait-for-cluster.ts';
import {
  openSavedCluster,
  requireOneQuickNode,
  type SavedCluster,
} from '../../cluster/saved-files/container/saved-cluster.ts';
import { describeFailure } from '../../cluster/saved-files/saved-file-error.ts';
import { registryName } from '../../cluster/model/settings/spec-values.ts';
import type { SaveImage } from './save-image.ts';

const apiPort = 6443;
const savedFile = '/var/lib/coxswain/saved.tar';
/** The node's entry point removes it. */
const keepStateFile = '/var/lib/coxswain/keep-state';
const startupMs = 120_000;
/** The checkpoint to which `reset` returns. */
const initialCheckpoint = 'initial';

/** A single-node Kubernetes cluster in one container, which runs real pods. */
export class CoxswainContainer extends GenericContainer {
  readonly #hasOwnImage: boolean;
  #flags: readonly string[] = [];
  #fastTimers: boolean | undefined;
  #saved: string | undefined;
  #registryLogins: readonly string[] = [];
  #versionFlags: readonly string[] = [];
  /** By default, uses the node image of this release, which the first start pulls or builds. */
  constructor(image?: string) {
    super(image ?? localImage);
    this.#hasOwnImage = image !== undefined;
    const { CapAdd, ...hostConfig } = nodeContainer.HostConfig;
    Object.assign(this.hostConfig, hostConfig);
    this.withAddedCapabilities(...CapAdd)
      .withExposedPorts(apiPort, controlPort)
      .withWaitStrategy(clusterWaitStrategy())
      .withStartupTimeout(startupMs);
  }

  /** Sets extra flags for `coxswain single-node`. */
  override withCommand(flags: string[]): this {
    this.#flags = flags;
    return this;
  }

  /**
   * Selects the Kubernetes version: `1.34` to `1.38`. Default: the version of the saved cluster, or else 1.38. `start`
   * rejects if the saved cluster has a later version and would lose data.
   */
  withKubernetesVersion(version: string): this {
    const parsed = withClusterErrors(parseKubernetesVersion)('withKubernetesVersion', version);
    this.#versionFlags = parsed === undefined ? [] : [`--kubernetes-version=${parsed}`];
    return this;
  }

  /** Shortens back-offs, the delays of probes, and unused grace periods. Default: `$COXSWAIN_FAST_TIMERS`. */
  withFastTimers(isEnabled = true): this {
    this.#fastTimers = isEnabled;
    return this;
  }

  /** Lets the node pull from these registries with your "docker login". The logins are copied into the container. */
  withRegistryLogins(...registries: readonly string[]): this {
    this.#registryLogins = registries.map(withClusterErrors(registryName));
    // withReuse() compares labels but not files.
    return this.withLabels({ 'io.coxswain.registry-logins': this.#registryLogins.join() });
  }

  /**
   * Restores a saved cluster of one quick node, from `saveTo` or `coxswain save`, with its objects, keys, images and
   * volumes. `start` then waits for the pods that were ready, and `reset` returns to this state. The file is not modified.
   */
  withSavedCluster(file: string): this {
    this.#saved = withClusterErrors(() => path.resolve(file))();
    return this;
  }

  /** Starts the container, and resolves when pods can run and resolve Service names. */
  override async start(): Promise<StartedCoxswainContainer> {
    return methodsWithClusterErrors(await withClusterErrors(() => this.#start())());
  }

  async #start(): Promise<StartedCoxswainContainer> {
    // Validate the file first, so that a bad one fails immediately.
    const savedFlags = this.#saved === undefined ? [] : await this.#copySavedCluster(this.#saved);
    const runtime = await getContainerRuntimeClient();
    const dockerode = await connectEngine();
    if (!this.#hasOwnImage) {
      const image = await ensureNodeImage(dockerode, {
        ...ownInstallation(),
        stateDirectory: path.resolve(defaultStateDirectory),
        progress: new Progress((line) => log.info(formatAdvice(line).trim())),
        // This honors TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX.
        baseImage: ImageName.fromString(officialImage).string,
      }).finally(() => ignoreStateInGit(defaultStateDirectory));
      // The engine has the image now, so neither that prefix nor a pull policy may lead to a registry.
      Object.assign(this.imageName, { string: image });
      this.createOpts.Image = image;
      this.withPullPolicy({ shouldPull: () => false });
    }
    await this.#applyHostSettings(await engineFacts(dockerode), [...savedFlags, ...this.#flags]);
    const names = [runtime.info.containerRuntime.host, ...this.networkAliases];
    const hasFastTimers = this.#fastTimers ?? isFastTimersEnvironment({ ...process.env, ...this.environment });
    this.createOpts.Cmd = [
      `--tls-san=${names.join(',')}`,
      ...savedFlags,
      ...this.#versionFlags,
      ...(hasFastTimers ? ['--fast-timers'] : []),
      ...this.#flags,
    ];
    // A reused container that has stopped must not start with the objects of the last run.
    if (this.reuse) this.withEnvironment({ COXSWAIN_KEEP_STATE_IF: keepStateFile });
    const output: string[] = [];
    const { logConsumer } = this;
    this.logConsumer = (stream) => {
      stream.on('data', (chunk: Buffer | string) => {
        output.push(chunk.toString());
        for (const warning of warningsIn(chunk.toString())) process.emitWarning(warning, 'CoxswainWarning');
      });
      logConsumer?.(stream);
    };
    const started = await super.start().catch((cause: unknown) => {
      throw startFailure(output.join(''), cause);
    });
    const save: SaveImage = (image) => dockerode.getImage(image).get();
    const isOffline = isOfflineEnvironment({ ...process.env, ...this.environment });
    try {
      const kubeConfig = await readKubeconfig(started);
      const initialError = await takeInitialCheckpoint(connectControl(started, kubeConfig));
      return new StartedCoxswainContainer(started, kubeConfig, save, { isOffline, initialError });
    } catch (err) {
      // The caller gets nothing to stop. Other processes may be using a reused container.
      if (!this.reuse) await started.stop().catch(() => undefined);
      throw err;
    }
  }

  /**
   * Gives the node the host's CAs and proxy, and the named logins. Files that the user copies to the same paths win.
   */
  async #applyHostSettings(engine: EngineFacts, flags: readonly string[]): Promise<void> {
    const { SecurityOpt, CapDrop = [], ExtraHosts = [], ...others } = engineSettings(engine);
    const union = (given: unknown, own: readonly string[]): string[] => [
      ...new Set([...((given ?? []) as string[]), ...own]),
    ];
    Object.assign(this.hostConfig, others, {
      SecurityOpt: union(this.hostConfig.SecurityOpt, SecurityOpt),
      CapDrop: union(this.hostConfig.CapDrop, CapDrop),
      ExtraHosts: union(this.hostConfig.ExtraHosts, ExtraHosts),
    });
    const env = { ...process.env, ...this.environment };
    const flag = (name: string): string | undefined => lastFlagValue(flags, name);
    const { files, warnings } = await nodeSetup({
      engine,
      env,
      registryLogins: this.#registryLogins,
      howToNameLogins: (registries) => `call withRegistryLogins('${registries.join("', '")}') on the container`,
      ranges: rangesOf({ podNetworkCidr: flag('pod-network-cidr'), serviceCidr: flag('service-cidr') }),
    });
    for (const warning of warnings) process.emitWarning(warning, 'CoxswainWarning');
    const taken = new Set([...this.filesToCopy, ...this.contentsToCopy].map(({ target }) => target));
    this.withCopyContentToContainer(files.filter(({ target }) => !taken.has(target)));
  }

  async #copySavedCluster(source: string): Promise<readonly string[]> {
    const { manifest } = await openRestorable(source);
    this.withCopyFilesToContainer([{ source, target: savedFile }]);
    // withReuse() compares labels but not files, and must not find a container that has another saved cluster.
    this.withLabels({ 'io.coxswain.saved-at': manifest.savedAt });
    // The version has its own default, and each test chooses its timers.
    const settings = manifest.quick?.filter((flag) => !/^--(kubernetes-version|fast-timers)\b/.test(flag)) ?? [];
    return [`--from=${savedFile}`, ...manifest.nodes.map((node) => `--node-name=${hostnameOfNode(node)}`), ...settings];
  }
}

/** The state that changes when the container restarts. */
interface Connection {
  /** The kubeconfig as the cluster wrote it. */
  readonly inside: string;
  readonly kubeConfig: string;
  readonly control: ControlClient;
  readonly noted: ReturnType<typeof noteCluster>;
}

interface StartedOptions {
  readonly isOffline?: boolean;
  /** Why the checkpoint for `reset` is missing. */
  readonly initialError?: Error | undefined;
}

/** A running cluster in a container. */
export class StartedCoxswainContainer extends AbstractStartedContainer implements WorkloadCluster {
  readonly #save: SaveImage;
  readonly #isOffline: boolean;
  #connection: Connection;
  readonly #initialError: Error | undefined;
  #isStopped = false;
  readonly #relayedPorts = new RelayedPorts({
    startRelay: async () => {
      const container = (await connectEngine()).getContainer(this.getId());
      return openCommand(container, ['coxswain', 'internal', 'relay'], { keepsProcessAlive: false });
    },
    connectClient: () => connectContainerClient(this),
  });
  constructor(started: StartedTestContainer, kubeConfig: string, save: SaveImage, options: StartedOptions = {}) {
    super(started);
    this.#save = save;
    this.#isOffline = options.isOffline === true;
    this.#initialError = options.initialError;
    this.#connection = this.#connect(kubeConfig);
  }

  #connect(inside: string): Connection {
    const kubeConfig = withServer(inside, `https://${this.getHost()}:${this.getMappedPort(apiPort)}`);
    return {
      inside,
      kubeConfig,
      control: connectControl(this, inside),
      noted: noteCluster({ kubeconfig: kubeConfig }),
    };
  }

  /** Another container may get the port of one that has stopped. */
  get #control(): ControlClient {
    if (this.#isStopped) throw new ClusterError('not-up', 'the cluster has been stopped', 'start another container');
    return this.#connection.control;
  }

  get #service(): ClusterService {
    return remoteService(remoteCluster(this.#control));
  }

  async #imageLoader(): Promise<ImageLoader> {
    return new ImageLoader(remoteCluster(this.#control), await connectEngine(), this.#save);
  }

  /** The content of an administrator's kubeconfig, for clients on the host. */
  get kubeConfig(): string {
    return this.#connection.kubeConfig;
  }

  /** Equals `kubeConfig`. The name matches that of Coxswain's other clusters. */
  get kubeconfig(): string {
    return this.kubeConfig;
  }

  /** Returns `kubeConfig`. The name matches that of other Testcontainers modules. */
  getKubeConfig(): string {
    return this.kubeConfig;
  }

  /** Returns a kubeconfig for clients in other containers on the same Docker network. */
  getAliasedKubeConfig(networkAlias: string): string {
    return withServer(this.#connection.inside, `https://${networkAlias}:${apiPort}`);
  }

  /**
   * Loads images from the local Docker Engine into the cluster, without a registry. Pods can use them under the same
   * names, with any pull policy.
   */
  async use(...images: readonly string[]): Promise<void> {
    const loader = await this.#imageLoader();
    for (const image of images) await loader.loadFromEngine(image);
  }

  /** Like `use`, but a source can also be the path of an archive or an OCI layout. */
  async loadImage(...sources: readonly string[]): Promise<void> {
    const loader = await this.#imageLoader();
    for (const source of sources) await loader.load(source);
  }

  /** Builds a Dockerfile with the container engine, and loads the image. FROM can name an image of the cluster. */
  async buildImage(options: BuildImageOptions): Promise<void> {
    const loader = await this.#imageLoader();
    const pull = this.#isOffline ? undefined : pullWithLogin;
    await buildWithEngine({ docker: await connectEngine(), loader, pull }, options);
  }

  /**
   * Returns the URL of a Service, an Ingress or an HTTPRoute. This process relays its traffic, unless it is a node port
   * or a load balancer's port that you have passed to `withExposedPorts`.
   */
  url(service: string): Promise<string> {
    return containerServiceUrl(this, this.#relayedPorts, service);
  }

  /** Writes the logs of the node and of all containers to a directory. Resolves with one line for each missing item. */
  async exportLogs(directory: string): Promise<readonly string[]> {
    const container = (await connectEngine()).getContainer(this.getId());
    return exportContainerLogs(container, await readClusterSecrets(() => this.kubeConfig), directory);
  }

  /**
   * Restores the state that the cluster had when `start` returned. Objects that were created since are deleted, and
   * their pods' processes have exited when this resolves. Watchers see ordinary events. Images are kept.
   */
  async reset(): Promise<void> {
    if (this.#initialError !== undefined) throw this.#initialError;
    await this.restore({ name: initialCheckpoint });
  }

  /**
   * Writes a recording of the cluster's recent changes, or of those since a revision. View it with `coxswain dashboard
   * FILE`.
   */
  async record(file: string, options?: RecordOptions): Promise<void> {
    await recordCluster({ kubeconfig: this.kubeConfig }, file, options);
  }

  /**
   * Saves the cluster to a file for `withSavedCluster` or `coxswain create --from`: its objects, keys, volumes and images.
   * Pods are paused while their volumes are copied. The file has the cluster's Secrets, so only its owner can read it.
   *
   * Resolves with one line for each item that could not be saved, and also emits these as a process warning.
   */
  async saveTo(file: string): Promise<readonly string[]> {
    const { leftOut = [] } = await this.#service.save({ file: path.resolve(file) });
    if (leftOut.length > 0) process.emitWarning(`${file} is without:\n  ${leftOut.join('\n  ')}`, 'CoxswainWarning');
    return leftOut;
  }

  /** Takes a checkpoint of all objects, files and images. It ends with the container. */
  async snapshot(options: SnapshotOptions = {}): Promise<ClusterState> {
    requireSnapshotOptions(options);
    const name = randomBytes(6).toString('hex');
    await this.#service.checkpoint({ ...options, name });
    return { name };
  }

  /** Like `reset`, but restores a snapshot from `snapshot()`. Resolves when what was ready is ready again. */
  async restore({ name }: ClusterState): Promise<void> {
    await this.#connection.noted.beforeLoss(false);
    await this.#service.rollback({ name, keepsNewImages: name === initialCheckpoint });
  }

  /** Restarts the container. It keeps its objects, volumes, images and snapshots. The port in `kubeConfig` can change. */
  override async restart(options?: Parameters<StartedTestContainer['restart']>[0]): Promise<void> {
    // By default, the engine kills the container. One that has already exited has nothing left to write.
    if (!this.#isStopped) await this.#control.call('POST', '/kept').catch(() => undefined);
    await this.copyContentToContainer([{ content: '', target: keepStateFile }]);
    await this.containerStopping();
    await super.restart(options);
    this.#connection = this.#connect(await readKubeconfig(this));
    this.#isStopped = false;
  }

  protected override async containerStopping(): Promise<void> {
    if (this.#isStopped) return;
    await this.#connection.noted.beforeLoss(true);
    this.#isStopped = true;
    this.#connection.control.close();
  }

  protected override containerStopped(): Promise<void> {
    return this.#relayedPorts.close();
  }
}

async function openRestorable(file: string): Promise<SavedCluster> {
  try {
    const saved = await openSavedCluster(file);
    requireOneQuickNode(saved);
    return saved;
  } catch (cause) {
    const message = `the saved cluster cannot be opened: ${describeFailure(cause as Error)}`;
    throw new ClusterError('bad-file', message, 'pass a file from saveTo() to withSavedCluster()', { cause });
  }
}

function remoteCluster(control: ControlClient): RemoteCluster {
  const architecture = async (): Promise<string> => (await engineFacts(await connectEngine())).architecture;
  return { connect: connectService(control), architecture, env: process.env };
}

/**
 * A reused container keeps the one that it has. A saved cluster can have a volume that no checkpoint can copy. It is
 * still usable, so that error is returned for `reset` to throw.
 */
async function takeInitialCheckpoint(control: ControlClient): Promise<Error | undefined> {
  try {
    await remoteService(remoteCluster(control)).checkpoint({ name: initialCheckpoint, keepsExisting: true });
    return undefined;
  } catch (err) {
    if (err instanceof ClusterError && err.code !== 'not-up') return err;
    throw err;
  } finally {
    control.close();
  }
}

async function readKubeconfig(started: StartedTestContainer): Promise<string> {
  return text(await fileOfArchive(await started.copyArchiveFromContainer(adminFile)));
}

async function connectEngine(): Promise<Docker> {
  // Testcontainers has the types of another version of the library.
  return (await getContainerRuntimeClient()).container.dockerode as unknown as Docker;
}

/** Returns the image's name in the engine, which TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX can change. */
async function pullWithLogin(fullName: string): Promise<string> {
  const name = ImageName.fromString(fullName.replace(/^docker\.io\/(library\/)?/, ''));
  await (await getContainerRuntimeClient()).image.pull(name);
  return name.string;
}
