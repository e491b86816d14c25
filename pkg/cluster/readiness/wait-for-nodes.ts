import { advice, coxswain } from '../../base/advice.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { nodes as nodeResource } from '../../client/resources.ts';
import type { Node, NodeList } from '../../generated/types/core-v1.ts';
import { type BootTimes, isBefore } from './boot-times.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';

/** Sends a GET request to the API server. Resolves with undefined if the request fails. */
export type ApiPoller = <T>(path: string) => Promise<T | undefined>;

export interface NodeWait {
  readonly poll: ApiPoller;
  readonly client: Pick<ApiClient, 'watch'>;
  readonly signal?: AbortSignal | undefined;
  readonly clock: Clock;
  readonly detail: (text: string) => void;
  readonly boots: BootTimes;
  /** False for a cluster without a pod network, whose nodes cannot be Ready yet. */
  readonly needsReady?: boolean;
  /** The version that the kubelets must report. */
  readonly kubeletVersion?: string;
}

const notRegistered = 'it is not registered';

/** Returns why a node is not ready yet, or undefined if it is. */
function problemOf(node: Node | undefined, { boots, needsReady = true, kubeletVersion }: NodeWait): string | undefined {
  if (node === undefined) return notRegistered;
  const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
  // In a stopped or saved cluster, every node stays Ready until the node controller notices the missing heartbeats.
  if (isBefore(ready?.lastHeartbeatTime, boots.get(node.metadata.name ?? '') ?? 0))
    return 'its kubelet has not reported since the boot';
  if (kubeletVersion !== undefined && node.status?.nodeInfo?.kubeletVersion !== kubeletVersion)
    return `its kubelet has not reported version ${kubeletVersion}`;
  return !needsReady || ready?.status === 'True' ? undefined : (ready?.message ?? 'its kubelet has not reported');
}

/** After this time, a watch may be on a dead connection. */
const watchMs = 10_000;

/** Lists the nodes, and answers from a watch for as long as it lasts. */
class NodeFollower {
  readonly #wait: NodeWait;
  #rows: Map<string, Node> | undefined;
  #stop: AbortController | undefined;
  #changed = new AbortController();
  constructor(wait: NodeWait) {
    this.#wait = wait;
  }

  /** Resolves with undefined if the API server does not respond. */
  async list(): Promise<readonly Node[] | undefined> {
    this.#wait.signal?.throwIfAborted();
    if (this.#rows !== undefined) return [...this.#rows.values()];
    const list = await this.#wait.poll<NodeList>('/api/v1/nodes');
    if (list !== undefined) void this.#follow(list);
    return list?.items;
  }

  async #follow({ metadata, items }: NodeList): Promise<void> {
    const rows = new Map(items.map((row) => [row.metadata.name ?? '', row]));
    const stop = new AbortController();
    this.#rows = rows;
    this.#stop = stop;
    const timer = this.#wait.clock.after(watchMs, () => stop.abort());
    try {
      const query = { resourceVersion: metadata?.resourceVersion ?? '' };
      for await (const { type, object } of this.#wait.client.watch(nodeResource, query, { signal: stop.signal })) {
        if (type === 'DELETED') rows.delete(object.metadata.name ?? '');
        else if (type !== 'BOOKMARK') rows.set(object.metadata.name ?? '', object);
        this.#changed.abort();
      }
    } catch {
      // The next list shows whether the API server is still there.
    }
    timer.cancel();
    this.#rows = undefined;
  }

  /** Resolves when the watch reports a change, or when it is time to list again. */
  async changed(): Promise<void> {
    await sleep(this.#wait.clock, 150, { signal: this.#changed.signal }).catch(() => undefined);
    this.#changed = new AbortController();
  }

  close(): void {
    this.#stop?.abort();
  }
}

/** Waits until the kubelet of each of these nodes has reported Ready since its boot. Other Nodes do not count. */
export async function waitForNodes(nodes: readonly ClusterNode[], wait: NodeWait): Promise<void> {
  const follower = new NodeFollower(wait);
  await untilReady(nodes, follower, wait).finally(() => follower.close());
}

/** A kubelet registers its Node only when it starts, so a deleted Node does not come back on its own. */
const deletedNodeHint = advice`if the Node was deleted, run ${coxswain('stop')} and ${coxswain('start')} to register it again`;

/** Most kubelets have registered by this time, so the progress then names a node that has not. */
const usualRegistrationMs = 10_000;

async function untilReady(nodes: readonly ClusterNode[], follower: NodeFollower, wait: NodeWait): Promise<void> {
  const { clock, detail } = wait;
  const startedMs = clock.monotonicMs();
  const timeoutMs = Math.max(...nodes.map(({ readyTimeoutMs }) => readyTimeoutMs));
  for (;;) {
    const rows = await follower.list();
    const problem = (node: ClusterNode): string | undefined =>
      rows === undefined
        ? 'the API server does not respond'
        : problemOf(
            rows.find(({ metadata }) => metadata.name === hostnameOfNode(node)),
            wait,
          );
    const late = nodes.filter((node) => problem(node) !== undefined);
    const [first] = late;
    if (first === undefined) return;

    const waitedMs = clock.monotonicMs() - startedMs;
    const unregistered = late.find((node) => problem(node) === notRegistered);
    const readyCount = `${nodes.length - late.length} of ${nodes.length}`;
    if (unregistered !== undefined && waitedMs > usualRegistrationMs) {
      detail(`${readyCount}; ${hostnameOfNode(unregistered)} is not registered`);
    } else {
      detail(readyCount);
    }

    if (waitedMs > timeoutMs) {
      const message = `not Ready: ${late.map(hostnameOfNode).join(', ')}: ${problem(first)}`;
      const fix = problem(first) === notRegistered ? advice`${first.kubeletLog}; ${deletedNodeHint}` : first.kubeletLog;
      throw new ClusterError('timeout', message, fix);
    }
    await follower.changed();
  }
}
