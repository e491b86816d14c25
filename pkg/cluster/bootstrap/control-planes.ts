import { randomBytes } from 'node:crypto';
import { joinArguments, type KubeadmSettings } from './kubeadm-arguments.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';
import { isControlPlane } from '../topology.ts';

type Kubeadm = (node: ClusterNode, args: readonly string[]) => Promise<void>;

/**
 * Makes machines part of the control plane, one after the other: etcd takes one new member at a time. `first` hands out
 * the certificates that all of them share, under a key of this run.
 */
export async function joinControlPlanes(
  nodes: readonly ClusterNode[],
  first: ClusterNode,
  endpoint: string,
  kubeadm: Kubeadm,
  settings: KubeadmSettings = {},
): Promise<void> {
  const missing: ClusterNode[] = [];
  for (const node of nodes) if (!(await isWhole(node))) missing.push(node);
  if (missing.length === 0) return;
  const key = randomBytes(32).toString('hex');
  await kubeadm(first, ['init', 'phase', 'upload-certs', '--upload-certs', `--certificate-key=${key}`]);
  for (const node of missing) await kubeadm(node, await joinArguments(node, endpoint, settings, key));
}

/** kubeadm keeps a list of the phases that it has done until all are. */
async function isWhole(node: ClusterNode): Promise<boolean> {
  const script = '[ -e /var/lib/kubelet/config.yaml ] && [ ! -e /etc/kubernetes/tmp/kubeadm-progress.json ]';
  return (await node.exec(['sh', '-c', script])).code === 0;
}

/** Empty while etcd, which has one member on each machine of a control plane, can take writes. */
export function quorumWarning(nodes: readonly ClusterNode[]): string {
  const members = nodes.filter(isControlPlane);
  const off = members.filter(({ isUp }) => !isUp).map(({ name }) => name);
  const needed = Math.floor(members.length / 2) + 1;
  return members.length - off.length >= needed
    ? ''
    : `no write is possible: etcd needs ${needed} of its ${members.length} members, and ${off.join(', ')} ${off.length === 1 ? 'is' : 'are'} off; "coxswain start" starts the stopped nodes\n`;
}

const taint = 'node-role.kubernetes.io/control-plane';

/** A cluster without workers runs its pods beside the control plane. */
export async function untaintControlPlanes(control: ClusterNode): Promise<void> {
  const { code, stderr } = await control.exec(['kubectl', 'taint', 'nodes', '--all', `${taint}-`]);
  if (code !== 0 && !stderr.includes('not found'))
    throw new ClusterError(
      'command-failed',
      `the control plane's machines keep their taint, and no pod has a place: ${stderr.trim()}`,
      `run "kubectl taint nodes --all ${taint}-"`,
    );
}
