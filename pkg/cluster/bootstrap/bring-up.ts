import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { pollDelayMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { Cluster, ClusterNode } from '../contracts/node.ts';
import { isOwnKubeconfig } from '../host/state-directory.ts';
import { refreshedKubeconfig, withServer } from '../host/admin-kubeconfig.ts';
import { trackBoots, type BootTimes } from './boot-times.ts';
import { type PodRow, waitForPods } from './wait-for-pods.ts';
import { joinControlPlanes, untaintControlPlanes } from './control-planes.ts';
import { releaseLeases } from './release-leases.ts';
import { renewControlPlanes, renewKubelets } from './renew-certificates.ts';
import { resumeHint, initControlPlane, join, type KubeadmOptions } from './run-kubeadm.ts';
import { buildImages } from '../rootfs/build-images.ts';
import { apiPort, balancerPool, isControlPlane } from '../contracts/topology.ts';
import type { Progress } from '../contracts/progress.ts';
import { type ApiPoller, waitForNodes } from './wait-for-nodes.ts';
import { JoinToken, removeFixedTokenFromConfig } from './join-token.ts';
import { WorkerJoiner } from './join-workers.ts';
import { hasFile } from './node-commands.ts';
import { pathExists } from '../host/path-exists.ts';

export interface BringUpOptions extends KubeadmOptions {
  /** Holds the kubeconfig, and the caches of packages and images. */
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  readonly progress: Progress;
  readonly clock: Clock;
  /** Uses the existing images without checking that they are up to date. */
  readonly hasImages?: boolean;
  /** Stops the cluster gracefully. The driver calls it if running nodes must restart. */
  readonly shutDown?: () => Promise<void>;
  readonly caFiles?: readonly string[] | undefined;
}

/** Reports whether kubeadm installs the pod network add-on. */
export function installsPodNetwork({ skipPhases = [] }: Pick<BringUpOptions, 'skipPhases'>): boolean {
  return !skipPhases.includes('addon') && !skipPhases.includes('addon/node-network');
}

/** The image builder and the API client, which tests replace. */
export interface BringUpDependencies {
  /** Returns an OCI layout with the images of all control-plane components. */
  readonly images: (options: BringUpOptions) => Promise<string>;
  /** Connects as the user of the kubeconfig in this file. */
  readonly api: (file: string, clock: Clock) => Pick<ApiClient, 'raw' | 'close'>;
}

const defaultDependencies: BringUpDependencies = {
  images: buildImages,
  // An in-process client: each run of kubectl would take 100 ms of CPU time away from the starting nodes.
  api: (file, clock) =>
    connectClient(loadKubeconfig(file), { clock, random: new SystemRandom(), logger: silentLogger }),
};

/** Returns the OCI layout with this build's images, and builds it unless the caller or the driver has them. */
export async function ensureImages(options: BringUpOptions, parts = defaultDependencies): Promise<string> {
  return options.hasImages === true || (await options.driver.hasImages?.()) === true
    ? path.join(options.stateDirectory, 'cache', 'layout')
    : parts.images(options);
}

const requestTimeoutMs = { first: 2_000, most: 60_000 };

/**
 * Returns a function that reads from an API server that may not be up yet. The timeout doubles each time it expires, to
 * accommodate slow hosts.
 */
export function createApiPoller(client: Pick<ApiClient, 'raw'>, clock: Clock): ApiPoller {
  let [deadlineMs, pauseMs] = [requestTimeoutMs.first, 0];
  return async <T>(path: string) => {
    if (pauseMs > 0) await pause(clock, pauseMs);
    const startMs = clock.monotonicMs();
    const response = await client.raw<T>('GET', path, undefined, { deadlineMs }).catch(() => undefined);
    const tookMs = clock.monotonicMs() - startMs;
    if (response === undefined && tookMs >= deadlineMs) deadlineMs = Math.min(2 * deadlineMs, requestTimeoutMs.most);
    pauseMs = pollDelayMs(tookMs);
    return response;
  };
}

/** Connects to a running cluster as its administrator. */
export function connectAdmin({ stateDirectory, clock }: BringUpOptions): Pick<ApiClient, 'raw' | 'close'> {
  return defaultDependencies.api(path.join(stateDirectory, 'kubeconfig'), clock);
}

/** Connects to a running cluster as its administrator, to wait for its nodes. */
export function connectNodeWaiter(options: BringUpOptions): {
  readonly ready: (nodes: readonly ClusterNode[], detail: (text: string) => void, boots?: BootTimes) => Promise<void>;
  readonly close: () => void;
} {
  const [client, { clock }] = [connectAdmin(options), options];
  const poll = createApiPoller(client, clock);
  return {
    ready: (nodes, detail, boots = new Map()) => waitForNodes(nodes, { poll, clock, detail, boots }),
    close: () => client.close(),
  };
}

/**
 * Builds images, starts the nodes, runs kubeadm init and join, and returns when every node has reported Ready since its
 * boot. It is idempotent: a second call completes whatever is missing.
 */
export async function bringUp(options: BringUpOptions, parts = defaultDependencies): Promise<readonly ClusterNode[]> {
  const { progress, driver, clock } = options;
  const images = await ensureImages(options, parts);
  const offMs = driver.isHalted === true ? clock.nowMs() : 0;
  const bootTimesOf = await trackBoots(driver, clock);
  const nodes = await progress.phase('nodes started', (detail) => driver.up(images, detail, options.shutDown));
  const [control, ...others] = nodes.filter(isControlPlane);
  const workers = nodes.filter((node) => !isControlPlane(node));
  const endpoint = `${driver.sharedAddress ?? control?.ip}:${apiPort}`;
  if (control === undefined)
    throw new ClusterError(
      'boot-failed',
      'there is no control-plane node',
      'run "coxswain delete", then "coxswain create"',
    );
  let isExisting = false;
  const token = new JoinToken(control);
  const joining = new WorkerJoiner(workers, (worker) => join(worker, endpoint, token, options));
  const client = await progress.phase('control plane (kubeadm init)', async (detail) => {
    const onInitLine = (line: string): void => {
      detail(line);
      // Additional control-plane nodes must join before the workers.
      if (line.startsWith('[wait-control-plane]') && others.length === 0) joining.start();
    };
    try {
      isExisting = await initControlPlane(control, options, token, onInitLine);
    } catch (err) {
      await joining.cancel();
      throw err;
    }
    if (isExisting) await Promise.all([renewControlPlanes(others), renewKubelets(nodes, control, clock.nowMs())]);
    const connected = parts.api(await writeKubeconfig(control, options), clock);
    await waitForApi(control, createApiPoller(connected, clock), clock).catch((err: unknown) => {
      connected.close();
      throw err;
    });
    return connected;
  });
  const poll = createApiPoller(client, clock);
  const listPods = async (): Promise<readonly PodRow[] | undefined> =>
    (await poll<{ readonly items: readonly PodRow[] }>('/api/v1/pods'))?.items;
  try {
    await token.revokeEarlier(client, clock);
    if (isExisting) await Promise.all(nodes.map(removeFixedTokenFromConfig));
    const initialPods = isExisting ? await listPods() : undefined;
    const released = offMs === 0 ? undefined : releaseLeases(client, offMs).catch(() => undefined);
    if (others.length > 0)
      await progress.phase('control planes (kubeadm join --control-plane)', (detail) =>
        joinControlPlanes(others, control, { endpoint, token }, options, detail),
      );
    if (workers.length > 0) await progress.phase('workers (kubeadm join)', () => joining.finish());
    // Only once, because the user may have restored the taint.
    else if (!(await hasFile(control, setupMarker))) await untaintControlPlanes(control);
    await ensureAddressPool(client, control);
    const boots: BootTimes = isExisting ? await bootTimesOf(nodes) : new Map();
    await progress.phase(installsPodNetwork(options) ? 'nodes ready' : 'nodes registered', (detail) =>
      waitForNodes(nodes, { poll, clock, detail, boots, needsReady: installsPodNetwork(options) }),
    );
    if (boots.size > 0)
      await progress.phase('pods ready', (detail) => waitForPods({ listPods, clock, detail, boots, initialPods }));
    await released;
  } finally {
    client.close();
  }
  return nodes;
}

/** Starts a cluster with any driver. */
export async function startOn(options: BringUpOptions, parts?: BringUpDependencies): Promise<Cluster> {
  return runningCluster(options, await bringUp(options, parts));
}

export async function runningCluster(
  options: Pick<BringUpOptions, 'stateDirectory' | 'driver'>,
  nodes: readonly ClusterNode[],
): Promise<Cluster> {
  const kubeconfigFile = path.join(options.stateDirectory, 'kubeconfig');
  const stop: Cluster['stop'] = ({ purge = false } = {}) => options.driver.down({ purge });
  return {
    kubeconfig: await readFile(kubeconfigFile, 'utf8'),
    kubeconfigFile,
    nodes,
    machines: nodes,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Marks one-time setup as done. It stays on the first control-plane node until `kubeadm reset`. */
const setupMarker = '/var/lib/kubelet/load-balancer-addresses';

/**
 * Creates the address pool for Services of type LoadBalancer. An existing pool is kept, and a pool that the user has
 * deleted, for example to install another load balancer, is not recreated.
 */
async function ensureAddressPool(client: Pick<ApiClient, 'raw'>, control: ClusterNode): Promise<void> {
  if (await hasFile(control, setupMarker)) return;
  const addresses = balancerPool(control.ip);
  const metadata = { name: 'load-balancer-addresses', namespace: 'kube-system' };
  const pool = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses } };
  await client.raw('POST', '/api/v1/namespaces/kube-system/configmaps', pool).catch((err: unknown) => {
    if (!hasCode(err, 'alreadyExists')) throw err;
  });
  await control.writeFile(setupMarker, `${addresses}\n`);
}

async function waitForApi(control: ClusterNode, poll: ApiPoller, clock: Clock): Promise<void> {
  const deadline = clock.monotonicMs() + control.readyTimeoutMs;
  for (;;) {
    if ((await poll('/readyz')) !== undefined) return;
    if (clock.monotonicMs() > deadline)
      throw new ClusterError(
        'timeout',
        `timed out waiting for the API server on ${control.name}`,
        `${control.kubeletLog}; ${resumeHint}`,
      );
    await pause(clock, 200);
  }
}

/** Writes the administrator's kubeconfig for clients on the host, and returns its path. */
export async function writeKubeconfig(
  control: ClusterNode,
  { stateDirectory, driver }: Pick<BringUpOptions, 'stateDirectory' | 'driver'>,
): Promise<string> {
  const inside = await control.readFile('/etc/kubernetes/admin.conf');
  const file = path.join(stateDirectory, 'kubeconfig');
  const server = driver.apiServer;
  const text = server === undefined ? inside : withServer(inside, server);
  const present = pathExists(file) ? await readFile(file, 'utf8') : undefined;
  if (present !== undefined && !isOwnKubeconfig(present, /server: *(\S+)/.exec(text)?.[1]))
    throw new ClusterError(
      'boot-failed',
      `${file} is the kubeconfig of another cluster`,
      'move that file, or use another state directory (--state-dir=DIR)',
    );
  await mkdir(stateDirectory, { recursive: true });
  const whole = present === undefined ? text : refreshedKubeconfig(present, text);
  await replaceFile(file, whole, { mode: 0o600 });
  return file;
}

function pause(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => {
    clock.after(ms, resolve);
  });
}
