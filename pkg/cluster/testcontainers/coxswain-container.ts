import path from 'node:path';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  AbstractStartedContainer,
  GenericContainer,
  getContainerRuntimeClient,
  log,
  Wait,
  type StartedTestContainer,
} from 'testcontainers';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { ensurePackagedNodeImage } from '../drivers/docker/packaged-node-image.ts';
import { defaultSettings } from '../config/cluster-settings.ts';
import { engineFacts, type EngineFacts } from '../drivers/docker/engine.ts';
import { engineSettings, nodeContainer } from '../drivers/docker/node-container.ts';
import { nodeSetup } from '../drivers/docker/node-files.ts';
import { nodeImage } from '../topology.ts';
import { noteCluster, recordCluster, type RecordOptions } from '../../recording/record-on-failure.ts';
import { withServer } from '../host/admin-kubeconfig.ts';
import { ControlClient } from '../quick/control-client.ts';
import { fileOfArchive, startFailure } from './container-output.ts';
import { openSavedFile } from '../../embedded/saved-file/open-saved-file.ts';
import { describeFailure } from '../../embedded/saved-file/saved-file-error.ts';

const apiPort = 6443;
const controlPort = 6444;
const kubeconfigFile = '/etc/kubernetes/admin.conf';
const savedFile = '/var/lib/coxswain/saved.tar';
const startupMs = 120_000;

/** A whole cluster of one node in one container, with real pods. */
export class CoxswainContainer extends GenericContainer {
  readonly #image: string;
  #flags: readonly string[] = [];
  #saved: string | undefined;
  /** Default: the image that this package builds on this machine, at the first start. */
  constructor(image: string = nodeImage) {
    super(image);
    this.#image = image;
    const { CapAdd, CapDrop, SecurityOpt, ...hostConfig } = nodeContainer.HostConfig;
    Object.assign(this.hostConfig, hostConfig);
    this.withAddedCapabilities(...CapAdd)
      .withDroppedCapabilities(...CapDrop)
      .withSecurityOpt(...SecurityOpt)
      .withExposedPorts(apiPort, controlPort)
      .withWaitStrategy(Wait.forLogMessage('the cluster is ready'))
      .withStartupTimeout(startupMs);
  }

  /** Flags of `coxswain single-node`. */
  override withCommand(flags: string[]): this {
    this.#flags = flags;
    return this;
  }

  /**
   * Begins with the cluster of a file that `saveTo` has written: its objects, keys, images and volumes. `start` then
   * resolves when the pods that were ready are so again, and `reset` brings this state back. The file stays as it is.
   */
  withSavedCluster(file: string): this {
    this.#saved = path.resolve(file);
    return this;
  }

  /** Resolves when a pod that is created now runs, and finds Services by name. */
  override async start(): Promise<StartedCoxswainContainer> {
    // First: what is wrong with the file is known at once.
    const savedFlags = this.#saved === undefined ? [] : await this.#bringSaved(this.#saved);
    const runtime = await getContainerRuntimeClient();
    const { dockerode } = runtime.container;
    // Its name must not be looked for in a public registry.
    if (this.#image === nodeImage) await ensurePackagedNodeImage(dockerode, (text) => log.info(text.trim()));
    await this.#applyHostSettings(await engineFacts(dockerode));
    const names = [runtime.info.containerRuntime.host, ...this.networkAliases];
    this.createOpts.Cmd = ['cluster', `--tls-san=${names.join(',')}`, ...savedFlags, ...this.#flags];
    const output: string[] = [];
    const { logConsumer } = this;
    this.logConsumer = (stream) => {
      stream.on('data', (chunk: Buffer | string) => output.push(chunk.toString()));
      logConsumer?.(stream);
    };
    const started = await super.start().catch((cause: unknown) => {
      throw startFailure(output.join(''), cause);
    });
    return new StartedCoxswainContainer(started, await readKubeconfig(started), (image) =>
      dockerode.getImage(image).get(),
    );
  }

  /** Gives the node the host's CAs, proxy and registry logins. Files that the user copies to the same paths win. */
  async #applyHostSettings(engine: EngineFacts): Promise<void> {
    const { SecurityOpt, ExtraHosts = [], ...others } = engineSettings(engine);
    const union = (given: unknown, own: readonly string[]): string[] => [
      ...new Set([...((given ?? []) as string[]), ...own]),
    ];
    Object.assign(this.hostConfig, others, {
      SecurityOpt: union(this.hostConfig.SecurityOpt, SecurityOpt),
      ExtraHosts: union(this.hostConfig.ExtraHosts, ExtraHosts),
    });
    const env = { ...process.env, ...this.environment };
    const podNetworkCidr = /--pod-network-cidr[= ](\S+)/.exec(this.#flags.join(' '))?.[1];
    const { network } = defaultSettings(env);
    const noProxy = podNetworkCidr?.split(',') ?? [];
    const { files, warnings } = await nodeSetup({
      network,
      engine,
      env,
      registryAddress: '127.0.0.1',
      noProxy,
      podNetworkCidr,
    });
    for (const warning of warnings) process.emitWarning(warning, 'CoxswainWarning');
    const taken = new Set([...this.filesToCopy, ...this.contentsToCopy].map(({ target }) => target));
    this.withCopyContentToContainer(files.filter(({ target }) => !taken.has(target)));
  }

  async #bringSaved(source: string): Promise<readonly string[]> {
    const { manifest } = await openSavedFile(source, 'node').catch((cause: Error) => {
      throw new Error(`the saved cluster cannot be opened: ${describeFailure(cause)}`, { cause });
    });
    this.withCopyFilesToContainer([{ source, target: savedFile }]);
    return [`--from=${savedFile}`, `--node-name=${manifest.node}`];
  }
}

/** A state of the cluster, for `restore`. */
export interface ClusterState {
  readonly name: string;
}

/** What differs after a restart. */
interface Connection {
  /** The kubeconfig as the cluster wrote it. */
  readonly inside: string;
  readonly kubeConfig: string;
  readonly control: ControlClient;
  readonly noted: ReturnType<typeof noteCluster>;
}

/** A cluster that is ready. */
export class StartedCoxswainContainer extends AbstractStartedContainer {
  readonly #save: (image: string) => Promise<NodeJS.ReadableStream>;
  #connection: Connection;
  constructor(
    started: StartedTestContainer,
    kubeConfig: string,
    save: (image: string) => Promise<NodeJS.ReadableStream>,
  ) {
    super(started);
    this.#save = save;
    this.#connection = this.#connect(kubeConfig);
  }

  #connect(inside: string): Connection {
    const kubeConfig = withServer(inside, `https://${this.getHost()}:${this.getMappedPort(apiPort)}`);
    const credentials = parseKubeconfig(inside, { file: kubeconfigFile });
    const control = new ControlClient({ host: this.getHost(), port: this.getMappedPort(controlPort) }, credentials);
    return { inside, kubeConfig, control, noted: noteCluster({ kubeconfig: kubeConfig }) };
  }

  /** For an administrator on this machine; any client reads it. */
  get kubeConfig(): string {
    return this.#connection.kubeConfig;
  }

  /** The same text as `kubeConfig`, by the name that the ecosystem's other modules use. */
  getKubeConfig(): string {
    return this.kubeConfig;
  }

  /** For clients in other containers of the same Docker network. */
  getAliasedKubeConfig(networkAlias: string): string {
    return withServer(this.#connection.inside, `https://${networkAlias}:${apiPort}`);
  }

  /**
   * Brings images of the local Docker Engine into the cluster: pods use them by the same names, whatever their pull
   * policy. No registry is involved.
   */
  async use(...images: readonly string[]): Promise<void> {
    for (const image of images)
      await this.#connection.control.call('POST', '/images', (await this.#save(image)) as Readable);
  }

  /**
   * Brings the state back in which `start` returned. Objects that came since are deleted, and the processes of their pods
   * are gone when this resolves; watchers see ordinary changes. Images stay.
   */
  async reset(): Promise<void> {
    await this.restore({ name: 'initial' });
  }

  /** Writes what the cluster did, in its last minutes or since a revision. `coxswain page FILE` shows it in a browser. */
  async record(file: string, options?: RecordOptions): Promise<void> {
    await recordCluster({ kubeconfig: this.kubeConfig }, file, options);
  }

  /**
   * Writes the cluster to a file, for `withSavedCluster` in this run or another: objects, keys, volumes, and the images that
   * `use` and pods brought. Its pods stand still while their volumes are copied. Resolves with what the file has not, one
   * line each, which is a warning of the process, too. The file holds the cluster's Secrets: only its owner can read it.
   */
  async saveTo(file: string): Promise<readonly string[]> {
    await this.#connection.control.download('/saved', file);
    const { leftOut } = (await openSavedFile(file, 'node')).manifest;
    if (leftOut.length > 0) process.emitWarning(`${file} is without:\n  ${leftOut.join('\n  ')}`, 'CoxswainWarning');
    return leftOut;
  }

  /** Remembers all objects as they are. */
  async snapshot(): Promise<ClusterState> {
    return { name: await this.#connection.control.call('POST', '/snapshots') };
  }

  /** As `reset`, to a state of `snapshot`. Pods that have ended since are started again. */
  async restore({ name }: ClusterState): Promise<void> {
    await this.#connection.noted.beforeLoss(false);
    await this.#connection.control.call('POST', `/snapshots/${name}/restore`);
  }

  /** Begins anew, as `start` did: as a new cluster or with that of the file. `kubeConfig` is another one then. */
  override async restart(options?: Parameters<StartedTestContainer['restart']>[0]): Promise<void> {
    await this.containerStopping();
    await super.restart(options);
    this.#connection = this.#connect(await readKubeconfig(this));
  }

  protected override async containerStopping(): Promise<void> {
    await this.#connection.noted.beforeLoss(true);
    this.#connection.control.close();
  }
}

async function readKubeconfig(started: StartedTestContainer): Promise<string> {
  return fileOfArchive(await buffer(await started.copyArchiveFromContainer(kubeconfigFile)));
}
