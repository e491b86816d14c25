/** A cluster keeps running release 2.4.0 until it is upgraded. Its agents lack the calls that reach the kubelet. */
import { errorMessage } from '../../../base/errors.ts';
import { unknownCallText } from '../../../base/line-calls.ts';
import type { NodeCalls } from '../contracts.ts';

export async function lacksKubeletCalls(node: NodeCalls): Promise<boolean> {
  try {
    await node.canHoldStarts();
    return false;
  } catch (err) {
    if (errorMessage(err).includes(unknownCallText)) return true;
    throw err;
  }
}

export function adaptOlderAgent(node: NodeCalls): NodeCalls {
  const skip = (): Promise<void> => Promise.resolve();
  const replacements: Partial<NodeCalls> = {
    canHoldStarts: () => Promise.resolve(false),
    holdStarts: skip,
    clearPods: skip,
    releaseStarts: skip,
    end: () => node.resume(),
    // It treats each directory that a PersistentVolume names as the cluster's. It finds those on its disk by itself.
    copyVolumes: (volumesId, volumes) =>
      node.copyVolumes(
        volumesId,
        volumes.filter(({ path }) => path.includes('/pvc-')),
      ),
    inspect: (summary) => node.inspect(summary, []),
  };
  return new Proxy(node, { get: (_, method: keyof NodeCalls) => replacements[method] ?? node[method] });
}
