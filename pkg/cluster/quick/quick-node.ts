import { readFileSync } from 'node:fs';
import path from 'node:path';
import { replaceFile } from '../../base/replace-file.ts';
import type { NodeService } from '../drivers/namespaces/services.ts';
import { balancerPool, isControlPlane, type NodeSpec } from '../topology.ts';
import { pathExists } from '../host/path-exists.ts';

/** On the machine's disk: the objects and keys with which the process begins. */
const stateFile = '/var/lib/coxswain/state.tar';
export const adminFile = '/etc/kubernetes/admin.conf';
/** The administrator's kubeconfig for processes of the lab outside of the machine: `adminFile` names its loopback. */
export const externalAdminFile = '/etc/kubernetes/lab-admin.conf';
export const controlSocket = '/run/coxswain.sock';
export const logFile = '/var/log/single-node.log';

/** Below a lab: flags of `coxswain single-node`, when its cluster is that one process. */
const quickFile = 'quick.json';

export function quickFlags(root: string): readonly string[] | undefined {
  const file = path.join(root, quickFile);
  return pathExists(file) ? (JSON.parse(readFileSync(file, 'utf8')) as readonly string[]) : undefined;
}

export async function saveQuickFlags(root: string, flags: readonly string[]): Promise<void> {
  await replaceFile(path.join(root, quickFile), JSON.stringify(flags));
}

/** What a worker's process waits for. Not kubelet.conf, in which earlier releases left an administrator's certificate. */
export const joinFile = '/etc/kubernetes/node.conf';

/** The one service of a machine beside its container runtime. */
export function singleNodeService(flags: readonly string[], node: NodeSpec): NodeService {
  const controls = [
    `--state=${stateFile}`,
    `--control-socket=${controlSocket}`,
    `--load-balancer-addresses=${balancerPool(node.ip)}`,
  ];
  const own = isControlPlane(node) ? controls : [`--join=${joinFile}`];
  return {
    name: 'single-node',
    command: ['coxswain', 'single-node', `--node-name=${node.name}`, ...own, ...flags],
  };
}
