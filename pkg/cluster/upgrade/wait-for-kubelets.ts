import { sleep } from '../../base/clock.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { connectAdmin, createApiPoller, type BringUpOptions } from '../bootstrap/bring-up.ts';
import type { ApiPoller } from '../bootstrap/wait-for-nodes.ts';
import type { ClusterNode } from '../contracts/node.ts';
import { hostnameOfNode } from '../contracts/topology.ts';

type PodList = { readonly items?: readonly Pod[] | null };

/** Whether the API server reaches a kubelet, and that knows its running pods, as "kubectl exec" requires. */
export async function servesPods(poll: ApiPoller, node: string): Promise<boolean> {
  const known = await poll<PodList>(`/api/v1/nodes/${node}/proxy/pods`);
  const running =
    known && (await poll<PodList>(`/api/v1/pods?fieldSelector=spec.nodeName=${node},status.phase=Running`));
  const idOf = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;
  return running?.items?.every((pod) => known?.items?.map(idOf).includes(idOf(pod))) === true;
}

/**
 * Waits for kubelets that have restarted: their nodes stay Ready meanwhile. A timeout is only a warning, because the
 * user's settings can keep the API server from reaching them.
 */
export async function waitForKubelets(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<void> {
  const { clock, progress } = options;
  const client = connectAdmin(options);
  const poll = createApiPoller(client, options);
  const wait = async (node: ClusterNode): Promise<void> => {
    const deadline = clock.monotonicMs() + node.readyTimeoutMs / 2;
    while (!(await servesPods(poll, hostnameOfNode(node)))) {
      if (clock.monotonicMs() > deadline)
        return progress.note(`Warning: the API server cannot reach the kubelet of ${node.name}; ${node.kubeletLog}`);
      await sleep(clock, 150);
    }
  };
  await Promise.all(nodes.map(wait)).finally(() => client.close());
}
