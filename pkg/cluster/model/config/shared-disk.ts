import { applyMergePatch } from '../../../api/patch/merge-patch.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ClusterNode } from '../contracts/node.ts';
import type { KubeadmPatch } from './component-settings.ts';

const folder = '/etc/kubernetes/patches';
/** Disables disk pressure eviction with zero thresholds, and keeps upstream's default for memory. */
export const sharedDiskSettings = {
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '0%', 'nodefs.inodesFree': '0%' },
};

/**
 * Returns documents for `kubeadm init`. A node that shares the host's disk must not evict pods when that disk is nearly
 * full, which is common on developers' computers. kubeadm stores the settings in the cluster, so they also apply to the
 * user's own `kubeadm join` and `kubeadm upgrade`.
 */
export function sharedDiskDocuments(node: ClusterNode): readonly JsonObject[] {
  if (node.sharesDisk !== true) return [];
  return [{ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...sharedDiskSettings }];
}

/**
 * Returns flags for `kubeadm init`, `join` and `upgrade` that apply the same settings as a patch. A cluster does not
 * store them if the user's own `kubeadm init` created it. The user's patches take precedence.
 */
export async function sharedDiskFlags(
  node: ClusterNode,
  userPatches: readonly KubeadmPatch[] | undefined,
): Promise<readonly string[]> {
  if (node.sharesDisk !== true) return [];
  let settings: JsonObject = sharedDiskSettings;
  for (const { kind, fields } of userPatches ?? []) {
    if (kind === 'KubeletConfiguration') settings = applyMergePatch(settings, fields);
  }
  const patch = Object.fromEntries(Object.entries(settings).filter(([name]) => name in sharedDiskSettings));
  await node.writeFile(`${folder}/kubeletconfiguration+merge.json`, `${JSON.stringify(patch)}\n`);
  return [`--patches=${folder}`];
}
