import { isDeepStrictEqual } from 'node:util';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { argsOf } from '../../model/config/component-settings.ts';
import type { BringUpOptions } from '../bootstrap.ts';
import type { JoinToken } from './join-token.ts';
import { initArguments, joinArguments } from './kubeadm-arguments.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { renewIfExpiring } from './renew-certificates.ts';
import { hasFile, mustExec, type NodeCommandOptions } from '../../readiness/node-commands.ts';
import type { CompleteSpec } from '../../model/settings/cluster-spec.ts';

/** Deleting the cluster loses its data, so it is never the first suggestion. */
export const resumeHint = advice`run ${coxswain('start')} to resume, or ${coxswain('delete')} to delete the cluster`;

/** A cluster that was deleted after the failure cannot be resumed. */
export function withoutResumeHint(fix: Advice): Advice {
  const { parts: hint } = advice`; ${resumeHint}`;
  const { parts } = advice`${fix}`;
  return isDeepStrictEqual(parts.slice(-hint.length), hint) ? { parts: parts.slice(0, -hint.length) } : fix;
}

/** Exists while an init or a join is unfinished. */
const progressFile = '/etc/kubernetes/tmp/kubeadm-progress.json';

type Observer = Pick<NodeCommandOptions, 'onLine' | 'signal'>;

function bootstrapExec(node: ClusterNode, command: readonly string[], observer?: Observer): Promise<string> {
  return mustExec(node, command, { code: 'boot-failed', fix: advice`${node.kubeletLog}; ${resumeHint}`, ...observer });
}

/** Runs kubeadm on a node, and returns its output. */
export function kubeadm(node: ClusterNode, args: readonly string[], observer?: Observer): Promise<string> {
  return bootstrapExec(node, ['kubeadm', ...args], observer);
}

export async function hasJoined(node: ClusterNode): Promise<boolean> {
  return (await hasFile(node, '/var/lib/kubelet/config.yaml')) && !(await hasFile(node, progressFile));
}

/** kubeadm has no setting for the flags of kube-proxy. */
async function addProxyFlags(control: ClusterNode, settings: CompleteSpec): Promise<void> {
  const patch = argsOf(settings, 'kube-proxy').map(({ name, value }) => ({
    op: 'add',
    path: '/spec/template/spec/containers/0/command/-',
    value: `--${name}=${value}`,
  }));
  if (patch.length === 0) return;
  const target = ['daemonset', 'kube-proxy', '--namespace=kube-system'];
  await bootstrapExec(control, ['kubectl', 'patch', ...target, '--type=json', `--patch=${JSON.stringify(patch)}`]);
}

/** Runs `kubeadm init` unless the node has a control plane already, and returns whether it had one. */
export async function initControlPlane(
  control: ClusterNode,
  options: BringUpOptions,
  token: JoinToken,
  detail: (text: string) => void,
): Promise<boolean> {
  if ((await hasFile(control, '/etc/kubernetes/admin.conf')) && !(await hasFile(control, progressFile))) {
    await renewIfExpiring(control);
    return true;
  }
  const args = await initArguments(control, options.driver.sharedAddress, options.spec, token.forInit());
  await kubeadm(control, args, { onLine: detail, signal: options.signal });
  await addProxyFlags(control, options.spec);
  return false;
}

/** Runs `kubeadm join` unless the worker has joined already, and returns whether it had to. */
export async function join(
  worker: ClusterNode,
  endpoint: string,
  token: JoinToken,
  options: BringUpOptions,
): Promise<boolean> {
  if (await hasJoined(worker)) return false;
  const args = await joinArguments(worker, { endpoint, token: await token.forJoin() }, options.spec);
  await kubeadm(worker, args, { signal: options.signal });
  return true;
}
