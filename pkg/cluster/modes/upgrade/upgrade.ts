import { advice, coxswain } from '../../../base/advice.ts';
import type { KubeadmPatch } from '../../model/config/component-settings.ts';
import { sharedDiskFlags } from '../../model/config/shared-disk.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { hostnameOfNode, isControlPlane } from '../../model/contracts/topology.ts';
import { connectAdmin, waitForClusterNodes } from '../../readiness/admin-client.ts';
import { waitForAddOnRollouts } from '../../readiness/wait-for-add-ons.ts';
import { type BringUpOptions, installsPodNetwork } from '../bootstrap.ts';
import { mustExec, readFileIfExists } from '../../readiness/node-commands.ts';
import { waitForKubelets } from './wait-for-kubelets.ts';
import { bundleRelease } from '../../rootfs/bundle-files.ts';

export const apiServerManifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
export const resumeUpgrade = advice`fix the error above and run ${coxswain('upgrade')} again; the upgrade resumes`;

/** Upgrades one node. The kubelet is restarted to run the new binary; its pods keep running. */
export async function upgradeNode(
  node: ClusterNode,
  isFirst: boolean,
  onLine: (line: string) => void,
  userPatches?: readonly KubeadmPatch[],
): Promise<void> {
  const args = isFirst ? ['apply', '--yes'] : ['node'];
  await mustExec(node, ['kubeadm', 'upgrade', ...args, ...(await sharedDiskFlags(node, userPatches))], {
    fix: resumeUpgrade,
    onLine,
  });
  await mustExec(node, ['systemctl', 'restart', 'kubelet'], { fix: resumeUpgrade, onLine });
}

/** Upgrades running nodes to this release, one at a time and the control plane first. It is idempotent. */
export async function upgradeNodes(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<void> {
  const ordered = [...nodes.filter(isControlPlane), ...nodes.filter((node) => !isControlPlane(node))];
  for (const [index, node] of ordered.entries())
    await options.progress.phase(
      `${hostnameOfNode(node)} (kubeadm upgrade ${index === 0 ? 'apply' : 'node'})`,
      async (detail) => {
        await upgradeNode(node, index === 0, detail, options.spec.kubeadmPatches);
        await waitForKubelets(options, [node]);
        await waitForClusterNodes(options, nodes, { detail, needsReady: installsPodNetwork(options) });
      },
    );
  using client = connectAdmin(options.stateDirectory, options.clock);
  const rollouts = await waitForAddOnRollouts(client, options.clock);
  if (rollouts.length > 0) options.progress.note(`Warning: these add-ons are still starting: ${rollouts.join(', ')}`);
}

/** Reports whether the API server's static pod has the image of another build. Their tags end with their hashes. */
export async function runsOtherBuild(
  { bundle }: Pick<BringUpOptions, 'bundle'>,
  nodes: readonly ClusterNode[],
): Promise<boolean> {
  const control = nodes.find(isControlPlane);
  const manifest = control && (await readFileIfExists(control, apiServerManifest));
  const build = await bundleRelease(bundle);
  const image = /^ *(?:- )?image: (\S+)$/m.exec(manifest ?? '')?.[1];
  return image !== undefined && build !== undefined && !image.endsWith(`-${build}`);
}
