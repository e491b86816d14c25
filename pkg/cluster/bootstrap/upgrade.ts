import { bringUp, connectNodeWaiter, type BringUpOptions } from './bring-up.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';
import { sharedDiskFlags } from '../config/shared-disk.ts';
import { isControlPlane } from '../topology.ts';

/** A kubelet goes on with the program that it was started from. Its pods run on while it is replaced. */
const restartKubelet = `if [ -d /run/systemd/system ]; then exec systemctl restart kubelet; fi
for process in /proc/[0-9]*; do
  if tr '\\0' '\\n' < $process/cmdline 2>/dev/null | grep -qx -- --config=/var/lib/kubelet/config.yaml; then kill "\${process#/proc/}"; fi
done`;

async function mustExec(node: ClusterNode, command: readonly string[], onLine: (line: string) => void): Promise<void> {
  const { code, stdout, stderr } = await node.exec(command, { onLine });
  if (code === 0) return;
  const words = (stderr.trim() || stdout.trim()).split('\n').slice(-8).join('\n');
  throw new ClusterError(
    'command-failed',
    `${command.slice(0, 3).join(' ')} on ${node.name} ended with code ${code}: ${words}`,
    'fix the error above and run "coxswain upgrade" again; the upgrade resumes',
  );
}

/**
 * Brings a running cluster to the release of this program, one machine after the other and the control plane first, as
 * people do it by hand. What is upgraded already is left alone.
 */
export async function upgradeCluster(options: BringUpOptions): Promise<void> {
  const { driver, progress } = options;
  if (driver.name !== 'lab')
    throw new ClusterError(
      'command-failed',
      `machines of ${driver.name} are not upgraded from here`,
      'install the newer package on each machine, then run "kubeadm upgrade apply" on m-k8s and "kubeadm upgrade node" on the others',
    );
  if ((await driver.nodes()).length === 0)
    throw new ClusterError('not-up', 'the cluster is not running', 'run "coxswain start" first');
  const nodes = await bringUp(options);
  const ordered = [...nodes.filter(isControlPlane), ...nodes.filter((node) => !isControlPlane(node))];
  const api = connectNodeWaiter(options);
  try {
    for (const [index, node] of ordered.entries())
      await progress.phase(`${node.name} (kubeadm upgrade ${index === 0 ? 'apply' : 'node'})`, async (detail) => {
        const command = index === 0 ? ['kubeadm', 'upgrade', 'apply', '--yes'] : ['kubeadm', 'upgrade', 'node'];
        await mustExec(node, [...command, ...(await sharedDiskFlags(node))], detail);
        await mustExec(node, ['sh', '-c', restartKubelet], detail);
        await api.ready(nodes, detail);
      });
  } finally {
    api.close();
  }
}

/** Whether the control plane runs images of another release than this program's. */
export async function isOtherRelease(nodes: readonly ClusterNode[]): Promise<boolean> {
  const script =
    'image=$(kubeadm config images list | head -1) && ! grep -q "image: $image$" /etc/kubernetes/manifests/kube-apiserver.yaml';
  const control = nodes.find(isControlPlane);
  return control !== undefined && (await control.exec(['sh', '-c', script])).code === 0;
}
