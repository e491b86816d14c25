import type { ClusterNode } from '../node.ts';

const folder = '/etc/kubernetes/patches';
/** Disk pressure off, as thresholds of nothing; memory as upstream's default. */
export const sharedDiskSettings = {
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '0%', 'nodefs.inodesFree': '0%' },
};

/**
 * Returns flags for `kubeadm init`, `join` and `upgrade`. A machine whose disk is its host's must not evict pods because
 * the host's disk is nearly full, as those of developers are.
 */
export async function sharedDiskFlags(node: ClusterNode): Promise<readonly string[]> {
  if (node.sharesDisk !== true) return [];
  await node.writeFile(`${folder}/kubeletconfiguration+merge.json`, `${JSON.stringify(sharedDiskSettings)}\n`);
  return [`--patches=${folder}`];
}
