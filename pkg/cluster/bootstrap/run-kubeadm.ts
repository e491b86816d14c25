import { argsOf } from '../config/component-settings.ts';
import { initArguments, joinArguments, type KubeadmSettings } from './kubeadm-arguments.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode, NodeDriver } from '../node.ts';
import { renewIfExpiring } from './renew-certificates.ts';

export interface KubeadmOptions extends KubeadmSettings {
  readonly driver: NodeDriver;
}

/** Deleting the cluster loses its data, so it is never the first advice. */
export const again = '"coxswain start" resumes, and "coxswain delete" deletes the cluster';

async function mustExec(
  node: ClusterNode,
  command: readonly string[],
  detail?: (text: string) => void,
  wrap: readonly string[] = [],
): Promise<void> {
  const result = await node.exec([...wrap, ...command], detail === undefined ? {} : { onLine: detail });
  if (result.code === 0) return;
  const output = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-8).join('\n');
  throw new ClusterError(
    'boot-failed',
    `${command.slice(0, 2).join(' ')} on ${node.name} ended with code ${result.code}: ${output}`,
    `${node.kubeletLog}; ${again}`,
  );
}

export function kubeadm(
  node: ClusterNode,
  args: readonly string[],
  detail?: (text: string) => void,
  wrap: readonly string[] = [],
): Promise<void> {
  return mustExec(node, ['kubeadm', ...args], detail, wrap);
}

export function hasFile(node: ClusterNode, file: string): Promise<boolean> {
  return node.readFile(file).then(
    () => true,
    () => false,
  );
}

/** kubeadm keeps it until an init or join is over. */
const progressFile = '/etc/kubernetes/tmp/kubeadm-progress.json';

/** kubeadm has no setting for the flags of kube-proxy. */
async function addProxyFlags(control: ClusterNode, settings: KubeadmSettings): Promise<void> {
  const patch = argsOf(settings, 'kube-proxy').map(({ name, value }) => ({
    op: 'add',
    path: '/spec/template/spec/containers/0/command/-',
    value: `--${name}=${value}`,
  }));
  if (patch.length === 0) return;
  const target = ['daemonset', 'kube-proxy', '--namespace=kube-system'];
  await mustExec(control, ['kubectl', 'patch', ...target, '--type=json', `--patch=${JSON.stringify(patch)}`]);
}

/** Runs `kubeadm init` unless the node has a control plane already, and returns whether it had one. */
export async function initControlPlane(
  control: ClusterNode,
  options: KubeadmOptions,
  detail: (text: string) => void,
): Promise<boolean> {
  if ((await hasFile(control, '/etc/kubernetes/admin.conf')) && !(await hasFile(control, progressFile))) {
    await renewIfExpiring(control);
    return true;
  }
  await kubeadm(control, await initArguments(control, options.driver.sharedAddress, options), detail);
  await addProxyFlags(control, options);
  return false;
}

/** Runs `kubeadm join` unless the worker has joined already. */
export async function join(
  worker: ClusterNode,
  endpoint: string,
  settings: KubeadmSettings,
  wrap: readonly string[],
): Promise<void> {
  if ((await hasFile(worker, '/var/lib/kubelet/config.yaml')) && !(await hasFile(worker, progressFile))) return;
  await kubeadm(worker, await joinArguments(worker, endpoint, settings), undefined, wrap);
}
