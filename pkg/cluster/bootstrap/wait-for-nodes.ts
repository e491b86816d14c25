import { type Clock, sleep } from '../../base/clock.ts';
import { type BootTimes, isBefore } from './boot-times.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode } from '../contracts/node.ts';
import { hostnameOfNode } from '../contracts/topology.ts';

/** Sends a GET request to the API server. Resolves with undefined if the request fails. */
export type ApiPoller = <T>(path: string) => Promise<T | undefined>;

interface NodeRow {
  readonly metadata: { readonly name: string };
  readonly status?: {
    readonly nodeInfo?: { readonly kubeletVersion?: string };
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly message?: string;
      readonly lastHeartbeatTime?: string;
    }[];
  };
}

export interface NodeWait {
  readonly poll: ApiPoller;
  readonly clock: Clock;
  readonly detail: (text: string) => void;
  readonly boots: BootTimes;
  /** False for a cluster without a pod network, whose nodes cannot be Ready yet. */
  readonly needsReady?: boolean;
  /** The version that the kubelets must report. */
  readonly kubeletVersion?: string;
}

/** Returns why a node is not ready yet, or undefined if it is. */
function problemOf(
  node: NodeRow | undefined,
  { boots, needsReady = true, kubeletVersion }: NodeWait,
): string | undefined {
  if (node === undefined) return 'it is not registered';
  const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
  // In a stopped or saved cluster, every node stays Ready until the node controller notices the missing heartbeats.
  if (isBefore(ready?.lastHeartbeatTime, boots.get(node.metadata.name) ?? 0))
    return 'its kubelet has not reported since the boot';
  if (kubeletVersion !== undefined && node.status?.nodeInfo?.kubeletVersion !== kubeletVersion)
    return `its kubelet has not reported version ${kubeletVersion}`;
  return !needsReady || ready?.status === 'True' ? undefined : (ready?.message ?? 'its kubelet has not reported');
}

/** Waits until the kubelet of each of these nodes has reported Ready since its boot. Other Nodes do not count. */
export async function waitForNodes(nodes: readonly ClusterNode[], wait: NodeWait): Promise<void> {
  const { poll, clock, detail } = wait;
  const deadline = clock.monotonicMs() + Math.max(...nodes.map(({ readyTimeoutMs }) => readyTimeoutMs));
  for (;;) {
    const rows = (await poll<{ readonly items: readonly NodeRow[] }>('/api/v1/nodes'))?.items;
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
    detail(`${nodes.length - late.length} of ${nodes.length}`);
    if (clock.monotonicMs() > deadline)
      throw new ClusterError(
        'timeout',
        `not Ready: ${late.map(hostnameOfNode).join(', ')}: ${problem(first)}`,
        first.kubeletLog,
      );
    await sleep(clock, 150);
  }
}
