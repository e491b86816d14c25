import type { ClusterNode } from '../contracts/node.ts';

const folder = '/etc/kubernetes/patches';
/** Disables disk pressure eviction with zero thresholds, and keeps upstream's default for memory. */
export const sharedDiskSettings = {
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '0%', 'nodefs.inodesFree': '0%' },
};

/**
 * Returns flags for `kubeadm init`, `join` and `upgrade`. A node that shares the host's disk must not evict pods when
 * that disk is nearly full, which is common on developers' computers.
 */
export async function sharedDiskFlags(node: ClusterNode): Promise<readonly string[]> {
  if (node.sharesDisk !== true) return [];
  await node.writeFile(`${folder}/kubeletconfiguration+merge.json`, `${JSON.stringify(sharedDiskSettings)}\n`);
  return [`--patches=${folder}`];
}
