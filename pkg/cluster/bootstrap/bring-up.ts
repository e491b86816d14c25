import { pollDelayMs } from '../../base/backoff.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode, NodeDriver } from '../contracts/node.ts';
import type { Progress } from '../contracts/progress.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { adminEntries, withServer, withTlsServerName } from '../host/admin-kubeconfig.ts';
import type { DriverOptions } from '../host/driver-options.ts';
import { provideConnectionFile, saveConnection } from '../host/connection.ts';
import { buildImages } from '../rootfs/build-images.ts';
import { trackBoots, type BootTimes } from './boot-times.ts';
import { apiComponents } from './component-failures.ts';
import { whileComponentsRun } from './watch-components.ts';
import { waitForNodes, type ApiPoller, type NodeWait } from './wait-for-nodes.ts';
import { stateFiles, layoutOf } from '../state/layout.ts';

export interface BringUpOptions extends DriverOptions {
  readonly driver: NodeDriver;
  readonly signal?: AbortSignal | undefined;
  readonly progress: Progress;
  readonly clock: Clock;
  /** Uses the existing images without checking that they are up to date. */
  readonly hasImages?: boolean;
  /** Stops the cluster gracefully. The driver calls it if running nodes must restart. */
  readonly shutDown: () => Promise<void>;
}

/** Without the pod network add-on, nodes stay NotReady until the user installs a CNI plugin. */
export function installsPodNetwork({ spec }: Pick<BringUpOptions, 'spec'>): boolean {
  return !spec.disable.includes('node-network');
}

export type AdminClient = Pick<ApiClient, 'raw' | 'watch' | 'close'>;

/** The image builder and the API client, which tests replace. */
export interface BringUpDependencies {
  /** Returns an OCI layout with the images of all control-plane components. */
  readonly images: (options: BringUpOptions) => Promise<string>;
  /** Connects as the user of the kubeconfig in this file. */
  readonly api: (file: string, clock: Clock) => AdminClient;
}

/** An in-process client: each run of kubectl would take 100 ms of CPU time away from the starting nodes. */
function connectKubeconfig(file: string, clock: Clock): ApiClient {
  return connectClient(loadKubeconfig(file), { clock, random: new SystemRandom(), logger: silentLogger });
}

const defaultDependencies: BringUpDependencies = {
  images: (options) => buildImages({ ...options, caFiles: options.spec.caFiles }),
  api: connectKubeconfig,
};

/** Returns the OCI layout with this build's images, and builds it unless the caller has them. */
export async function ensureImages(options: BringUpOptions, parts = defaultDependencies): Promise<string> {
  return options.hasImages === true ? layoutOf(options.stateDirectory) : parts.images(options);
}

const requestTimeoutMs = { first: 2_000, most: 60_000 };

/**
 * Returns a function that reads from an API server that may not be up yet. The timeout doubles each time it expires, to
 * accommodate slow hosts.
 */
export function createApiPoller(
  client: Pick<ApiClient, 'raw'>,
  { clock, signal }: Pick<BringUpOptions, 'clock' | 'signal'>,
): ApiPoller {
  let [deadlineMs, pauseMs] = [requestTimeoutMs.first, 0];
  return async <T>(path: string) => {
    if (pauseMs > 0) await sleep(clock, pauseMs);
    signal?.throwIfAborted();
    const startMs = clock.monotonicMs();
    const response = await client.raw<T>('GET', path, undefined, { deadlineMs }).catch(() => undefined);
    const tookMs = clock.monotonicMs() - startMs;
    if (response === undefined && tookMs >= deadlineMs) deadlineMs = Math.min(2 * deadlineMs, requestTimeoutMs.most);
    pauseMs = pollDelayMs(tookMs);
    return response;
  };
}

/** Connects to a running cluster as its administrator. */
export function connectAdmin({ stateDirectory, clock }: Pick<BringUpOptions, 'stateDirectory' | 'clock'>): ApiClient {
  return connectKubeconfig(provideConnectionFile(stateDirectory), clock);
}

/** Waits for the nodes of a running cluster, as its administrator. */
export async function waitForClusterNodes(
  options: BringUpOptions,
  nodes: readonly ClusterNode[],
  wait: Pick<NodeWait, 'detail'> & Partial<NodeWait>,
): Promise<void> {
  const client = connectAdmin(options);
  const { clock } = options;
  await whileComponentsRun({ ...options, nodes, components: apiComponents }, (signal) => {
    const poll = createApiPoller(client, { clock, signal });
    return waitForNodes(nodes, { poll, client, clock, signal, boots: new Map(), ...wait });
  }).finally(() => client.close());
}

/**
 * The steps that turn a driver's nodes into a running cluster, in their order. Each is idempotent, so a second run
 * completes whatever is missing.
 */
export abstract class Bootstrap<Options extends BringUpOptions = BringUpOptions> {
  nodes: readonly ClusterNode[] = [];
  protected readonly options: Options;
  protected readonly dependencies: BringUpDependencies;
  /** A time at which all nodes were off, if they were. */
  protected haltedMs: number | undefined;
  /** Returns when each node that this run has booted came up. */
  protected bootTimes = (): Promise<BootTimes> => Promise.resolve(new Map());
  #images = '';

  constructor(options: Options, dependencies = defaultDependencies) {
    this.options = options;
    this.dependencies = dependencies;
  }

  protected get control(): ClusterNode {
    const control = this.nodes.find(isControlPlane);
    if (control !== undefined) return control;
    const fix = 'run "coxswain delete", then "coxswain create"';
    throw new ClusterError('boot-failed', 'there is no control-plane node', fix);
  }

  protected get workers(): readonly ClusterNode[] {
    return this.nodes.filter((node) => !isControlPlane(node));
  }

  async buildImages(): Promise<void> {
    this.#images = await ensureImages(this.options, this.dependencies);
  }

  async bootNodes(): Promise<void> {
    const { driver, progress, clock, shutDown, signal } = this.options;
    const startedMs = clock.nowMs();
    const before = await driver.nodes();
    const bootTimesOf = trackBoots(before, clock);
    this.nodes = await progress.phase('nodes started', (detail) => driver.up(this.#images, detail, shutDown, signal));
    // A virtual machine has its own clock.
    const wasHalted = !before.some(({ isUp }) => isUp) && this.control.sharesDisk === true;
    this.haltedMs = wasHalted ? startedMs : undefined;
    this.bootTimes = () => bootTimesOf(this.nodes);
  }

  abstract startControlPlane(): Promise<void>;
  abstract joinNodes(): Promise<void>;
  /** Resolves when every node has reported Ready since its boot, and the pods that were ready before are ready again. */
  abstract waitUntilReady(): Promise<void>;

  close(): void {}

  /** Runs all steps. One that can take long watches the signal too. */
  async run(): Promise<readonly ClusterNode[]> {
    try {
      for (const step of ['buildImages', 'bootNodes', 'startControlPlane', 'joinNodes', 'waitUntilReady'] as const) {
        this.options.signal?.throwIfAborted();
        await this[step]();
      }
      return this.nodes;
    } finally {
      this.close();
    }
  }
}

/** Writes the administrator's kubeconfig for clients on the host, and returns the path of Coxswain's own copy. */
export async function writeKubeconfig(
  control: Pick<ClusterNode, 'readFile'>,
  { stateDirectory, driver, progress }: Pick<BringUpOptions, 'stateDirectory' | 'driver' | 'progress'>,
  serverName?: string,
): Promise<string> {
  const onNode = await control.readFile('/etc/kubernetes/admin.conf');
  const adminConf = adminEntries(onNode) ?? onNode;
  const inside = serverName === undefined ? adminConf : withTlsServerName(adminConf, serverName);
  const server = driver.apiServer;
  const text = server === undefined ? inside : withServer(inside, server);
  await saveConnection(stateDirectory, text, (warning) => progress.note(warning));
  return stateFiles.connection.pathIn(stateDirectory);
}
