import { advice } from '../../../base/advice.ts';
import type { Pod, PodList } from '../../../generated/types/core-v1.ts';
import { connectAdmin, createApiPoller } from '../../readiness/admin-client.ts';
import type { BringUpOptions } from '../bootstrap.ts';
import type { ApiPoller } from '../../readiness/wait-for-nodes.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';
import { poll } from '../../host/poll.ts';

/** Whether the API server reaches a kubelet, and that knows its running pods, as "kubectl exec" requires. */
export async function servesPods(ask: ApiPoller, node: string): Promise<boolean> {
  const known = await ask<PodList>(`/api/v1/nodes/${node}/proxy/pods`);
  const running =
    known && (await ask<PodList>(`/api/v1/pods?fieldSelector=spec.nodeName=${node},status.phase=Running`));
  const idOf = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;
  return running?.items?.every((pod) => known?.items?.map(idOf).includes(idOf(pod))) === true;
}

/**
 * Waits for kubelets that have restarted: their nodes stay Ready meanwhile. A timeout is only a warning, because the
 * user's settings can keep the API server from reaching them.
 */
export async function waitForKubelets(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<void> {
  const { clock, progress } = options;
  using client = connectAdmin(options.stateDirectory, options.clock);
  const ask = createApiPoller(client, options);
  const wait = async (node: ClusterNode): Promise<void> => {
    if (await poll(() => servesPods(ask, hostnameOfNode(node)), node.readyTimeoutMs / 2, 150, clock)) return;
    progress.note(
      advice`Warning: the API server cannot reach the kubelet of ${hostnameOfNode(node)}; ${node.kubeletLog}`,
    );
  };
  await Promise.all(nodes.map(wait));
}
