/** Connects the host to a cluster's API server, as its administrator. */
import { pollDelayMs } from '../../base/backoff.ts';
import { type Clock, sleep, SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { adminEntries, withServer, withTlsServerName } from '../host/admin-kubeconfig.ts';
import { provideConnectionFile, saveConnection } from '../host/connection.ts';
import { apiComponents } from './component-failures.ts';
import { whileComponentsRun } from './watch-components.ts';
import { waitForNodes, type ApiPoller, type NodeWait } from './wait-for-nodes.ts';
import { stateFiles } from '../model/state/layout.ts';
import type { Progress } from '../model/contracts/progress.ts';

export interface AdminOptions {
  readonly stateDirectory: string;
  readonly clock: Clock;
  readonly signal?: AbortSignal | undefined;
}

export type AdminClient = Pick<ApiClient, 'raw' | 'watch' | 'close'>;

/** An in-process client: each run of kubectl would take 100 ms of CPU time away from the starting nodes. */
export function connectKubeconfig(file: string, clock: Clock): ApiClient {
  return connectClient(loadKubeconfig(file), { clock, random: new SystemRandom(), logger: silentLogger });
}

const requestTimeoutMs = { first: 2_000, most: 60_000 };

/**
 * Returns a function that reads from an API server that may not be up yet. The timeout doubles each time it expires, to
 * accommodate slow hosts.
 */
export function createApiPoller(
  client: Pick<ApiClient, 'raw'>,
  { clock, signal }: Pick<AdminOptions, 'clock' | 'signal'>,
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
export function connectAdmin(stateDirectory: string, clock: Clock = new SystemClock()): ApiClient & Disposable {
  const client = connectKubeconfig(provideConnectionFile(stateDirectory), clock);
  return Object.assign(client, { [Symbol.dispose]: () => client.close() });
}

/** Waits for the nodes of a running cluster, as its administrator. */
export async function waitForClusterNodes(
  options: AdminOptions,
  nodes: readonly ClusterNode[],
  wait: Pick<NodeWait, 'detail'> & Partial<NodeWait>,
): Promise<void> {
  const { stateDirectory, clock } = options;
  using client = connectAdmin(stateDirectory, clock);
  await whileComponentsRun({ ...options, nodes, components: apiComponents }, (signal) => {
    const poll = createApiPoller(client, { clock, signal });
    return waitForNodes(nodes, { poll, client, clock, signal, boots: new Map(), ...wait });
  });
}

interface KubeconfigTarget {
  readonly stateDirectory: string;
  readonly driver: { readonly apiServer: string | undefined };
  readonly progress: Progress;
}

/** Writes the administrator's kubeconfig for clients on the host, and returns the path of Coxswain's own copy. */
export async function writeKubeconfig(
  control: Pick<ClusterNode, 'readFile'>,
  { stateDirectory, driver, progress }: KubeconfigTarget,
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
