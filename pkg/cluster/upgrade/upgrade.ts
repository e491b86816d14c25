import { ClusterError } from '../contracts/cluster-error.ts';
import { requireFeatures } from '../contracts/driver-features.ts';
import { sharedDiskFlags } from '../config/shared-disk.ts';
import { type ClusterNode, type NodeDriver } from '../contracts/node.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { waitForClusterNodes, type BringUpOptions } from '../bootstrap/bring-up.ts';
import { KubeadmBootstrap } from '../bootstrap/kubeadm-bootstrap.ts';
import { WorkloadsNotReadyError } from '../bootstrap/wait-for-pods.ts';
import { mustExec, readFileIfExists } from '../bootstrap/node-commands.ts';

export const apiServerManifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
export const resumeUpgrade = 'fix the error above and run "coxswain upgrade" again; the upgrade resumes';

/** Upgrades one node. The kubelet is restarted to run the new binary; its pods keep running. */
export async function upgradeNode(node: ClusterNode, isFirst: boolean, onLine: (line: string) => void): Promise<void> {
  const args = isFirst ? ['apply', '--yes'] : ['node'];
  await mustExec(node, ['kubeadm', 'upgrade', ...args, ...(await sharedDiskFlags(node))], {
    fix: resumeUpgrade,
    onLine,
  });
  await mustExec(node, ['systemctl', 'restart', 'kubelet'], { fix: resumeUpgrade, onLine });
}

export async function requireRunning(driver: NodeDriver): Promise<void> {
  if (!(await driver.nodes()).some(({ isUp }) => isUp))
    throw new ClusterError('not-up', 'the cluster is not running', 'run "coxswain start" first');
}

/** Upgrades a running cluster to this release, one node at a time and the control plane first. It is idempotent. */
export async function upgradeCluster(options: BringUpOptions): Promise<void> {
  const { driver, progress } = options;
  requireFeatures(driver.name, 'upgrade');
  await requireRunning(driver);
  const bootstrap = new KubeadmBootstrap(options);
  await bootstrap.run().catch((err: unknown) => {
    // The upgrade may be what repairs these pods.
    if (!(err instanceof WorkloadsNotReadyError)) throw err;
  });
  const { nodes } = bootstrap;
  const ordered = [...nodes.filter(isControlPlane), ...nodes.filter((node) => !isControlPlane(node))];
  for (const [index, node] of ordered.entries())
    await progress.phase(`${node.name} (kubeadm upgrade ${index === 0 ? 'apply' : 'node'})`, async (detail) => {
      await upgradeNode(node, index === 0, detail);
      await waitForClusterNodes(options, nodes, { detail });
    });
}

/** Reports whether the API server's static pod uses the image of another release than the node's kubeadm. */
export async function runsOtherRelease(nodes: readonly ClusterNode[]): Promise<boolean> {
  const control = nodes.find(isControlPlane);
  const manifest = control === undefined ? undefined : await readFileIfExists(control, apiServerManifest);
  if (control === undefined || manifest === undefined) return false;
  const images = await mustExec(control, ['kubeadm', 'config', 'images', 'list'], {
    fix: 'run "coxswain start" again',
  });
  const [image] = images.split('\n');
  return !manifest.split('\n').some((line) => line.endsWith(`image: ${image}`));
}
