import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { pollDelayMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { replaceFile } from '../../base/replace-file.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { ClusterError } from '../cluster-error.ts';
import type { Cluster, ClusterNode } from '../node.ts';
import { isOwnKubeconfig } from '../host/state-directory.ts';
import { refreshedKubeconfig, withServer } from '../host/admin-kubeconfig.ts';
import { trackBoots, type BootTimes } from './boot-times.ts';
import { type PodRow, waitForPods } from './wait-for-pods.ts';
import { joinControlPlanes, untaintControlPlanes } from './control-planes.ts';
import { releaseLeases } from './release-leases.ts';
import { renewControlPlanes, renewKubelets } from './renew-certificates.ts';
import { resumeHint, initControlPlane, join, kubeadm, type KubeadmOptions } from './run-kubeadm.ts';
import { buildImages } from '../rootfs/build-images.ts';
import { apiPort, balancerPool, isControlPlane } from '../topology.ts';
import type { Progress } from '../progress.ts';
import { type ApiPoller, waitForNodes } from './wait-for-nodes.ts';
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
  /** Takes the images that are there, without a look at whether they are up to date. */
  readonly hasImages?: boolean;
}

/** Whether nodes get a pod network by themselves. */
function installsPodNetwork({ skipPhases = [] }: Pick<BringUpOptions, 'skipPhases'>): boolean {
  return !skipPhases.includes('addon') && !skipPhases.includes('addon/node-network');
}

/** Where a bring-up gets its images, and how it asks the API server; tests bring their own. */
export interface BringUpDependencies {
  /** Returns an OCI layout with the images of all control-plane components. */
  readonly images: (options: BringUpOptions) => Promise<string>;
  /** Connects as the user of the kubeconfig in this file. */
  readonly api: (file: string, clock: Clock) => Pick<ApiClient, 'raw' | 'close'>;
}

const defaultDependencies: BringUpDependencies = {
  images: buildImages,
  // Not kubectl, which takes a tenth of a second of processor time each, while the nodes are starting.
  api: (file, clock) =>
    connectClient(loadKubeconfig(file), { clock, random: new SystemRandom(), logger: silentLogger }),
};

/** Returns the OCI layout with the images of this build, which is made where nobody says that it is there. */
export async function ensureImages(options: BringUpOptions, parts = defaultDependencies): Promise<string> {
  return options.hasImages === true || (await options.driver.hasImages?.()) === true
    ? path.join(options.stateDirectory, 'cache', 'layout')
    : parts.images(options);
}

const answerMs = { first: 2_000, most: 60_000 };

/**
 * Reads from an API server that may not be up yet; undefined when it does not answer. A slow machine gets twice the time
 * after each silence.
 */
export function createApiPoller(client: Pick<ApiClient, 'raw'>, clock: Clock): ApiPoller {
  let [deadlineMs, pauseMs] = [answerMs.first, 0];
  return async <T>(path: string) => {
    if (pauseMs > 0) await pause(clock, pauseMs);
    const startMs = clock.monotonicMs();
    const answer = await client.raw<T>('GET', path, undefined, { deadlineMs }).catch(() => undefined);
    const tookMs = clock.monotonicMs() - startMs;
    if (answer === undefined && tookMs >= deadlineMs) deadlineMs = Math.min(2 * deadlineMs, answerMs.most);
    pauseMs = pollDelayMs(tookMs);
    return answer;
  };
}

/** Waits for the nodes of a cluster that is up, as its administrator. */
export function connectNodeWaiter({ stateDirectory, clock }: BringUpOptions): {
  readonly ready: (nodes: readonly ClusterNode[], detail: (text: string) => void, boots?: BootTimes) => Promise<void>;
  readonly close: () => void;
} {
  const client = defaultDependencies.api(path.join(stateDirectory, 'kubeconfig'), clock);
  const ask = createApiPoller(client, clock);
  return {
    ready: (nodes, detail, boots = new Map()) => waitForNodes(nodes, { ask, clock, detail, boots }),
    close: () => client.close(),
  };
}

/**
 * Builds images, starts the nodes, runs kubeadm init and join, and returns when every node has reported Ready since its boot. A second call does what
 * is missing.
 */
export async function bringUp(options: BringUpOptions, parts = defaultDependencies): Promise<readonly ClusterNode[]> {
  const { progress, driver, clock } = options;
  const images = await ensureImages(options, parts);
  const offMs = driver.isHalted === true ? clock.nowMs() : 0;
  const bootTimesOf = await trackBoots(driver, clock);
  const nodes = await progress.phase('nodes started', (detail) => driver.up(images, detail));
  const [control, ...others] = nodes.filter(isControlPlane);
  const workers = nodes.filter((node) => !isControlPlane(node));
  const endpoint = `${driver.sharedAddress ?? control?.ip}:${apiPort}`;
  if (control === undefined)
    throw new ClusterError(
      'boot-failed',
      'there is no control-plane node',
      'run "coxswain delete", then "coxswain create"',
    );
  let isOld = false;
  const joining = new WorkerJoiner(workers, (worker) => join(worker, endpoint, options));
  const client = await progress.phase('control plane (kubeadm init)', async (detail) => {
    const hear = (line: string): void => {
      detail(line);
      // Several machines take their places in the control plane first.
      if (line.startsWith('[wait-control-plane]') && others.length === 0) joining.start();
    };
    try {
      isOld = await initControlPlane(control, options, hear);
    } catch (err) {
      await joining.cancel();
      throw err;
    }
    if (isOld) await Promise.all([renewControlPlanes(others), renewKubelets(nodes, control, clock.nowMs())]);
    const connected = parts.api(await writeKubeconfig(control, options), clock);
    await waitForApi(control, createApiPoller(connected, clock), clock).catch((err: unknown) => {
      connected.close();
      throw err;
    });
    return connected;
  });
  const ask = createApiPoller(client, clock);
  const listPods = async (): Promise<readonly PodRow[] | undefined> =>
    (await ask<{ readonly items: readonly PodRow[] }>('/api/v1/pods'))?.items;
  try {
    const initialPods = isOld ? await listPods() : undefined;
    const released = offMs === 0 ? undefined : releaseLeases(client, offMs).catch(() => undefined);
    if (others.length > 0)
      await progress.phase('more control planes (kubeadm join --control-plane)', (detail) =>
        joinControlPlanes(others, control, endpoint, (node, args) => kubeadm(node, args, detail), options),
      );
    if (workers.length > 0) await progress.phase('workers (kubeadm join)', () => joining.finish());
    // Once: somebody may have given the taint back.
    else if (!(await hasFile(control, poolMark))) await untaintControlPlanes(control);
    await ensureAddressPool(client, control);
    const boots: BootTimes = isOld ? await bootTimesOf(nodes) : new Map();
    await progress.phase(installsPodNetwork(options) ? 'nodes ready' : 'nodes registered', (detail) =>
      waitForNodes(nodes, { ask, clock, detail, boots, needsReady: installsPodNetwork(options) }),
    );
    if (boots.size > 0)
      await progress.phase('pods ready', (detail) => waitForPods({ listPods, clock, detail, boots, initialPods }));
    await released;
  } finally {
    client.close();
  }
  return nodes;
}

/** Brings a cluster up on the machines of any driver. */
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

/** On the first control-plane machine, until `kubeadm reset`: the cluster has had all that only a new one gets. */
const poolMark = '/var/lib/kubelet/load-balancer-addresses';

/**
 * Addresses for Services of type LoadBalancer. The user's own pool stays, and one that the user has deleted, to install
 * another load balancer, does not come back.
 */
async function ensureAddressPool(client: Pick<ApiClient, 'raw'>, control: ClusterNode): Promise<void> {
  if (await hasFile(control, poolMark)) return;
  const addresses = balancerPool(control.ip);
  const metadata = { name: 'load-balancer-addresses', namespace: 'kube-system' };
  const pool = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses } };
  await client.raw('POST', '/api/v1/namespaces/kube-system/configmaps', pool).catch((err: unknown) => {
    if (!hasCode(err, 'alreadyExists')) throw err;
  });
  await control.writeFile(poolMark, `${addresses}\n`);
}

async function waitForApi(control: ClusterNode, ask: ApiPoller, clock: Clock): Promise<void> {
  const deadline = clock.monotonicMs() + control.readyTimeoutMs;
  for (;;) {
    if ((await ask('/readyz')) !== undefined) return;
    if (clock.monotonicMs() > deadline)
      throw new ClusterError(
        'timeout',
        `the API server on ${control.name} does not answer`,
        `${control.kubeletLog}; ${resumeHint}`,
      );
    await pause(clock, 200);
  }
}

/** Writes the administrator's kubeconfig for this machine, and returns its path. */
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
      'move it, or keep this cluster in a directory of its own (--state-dir=DIR)',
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
