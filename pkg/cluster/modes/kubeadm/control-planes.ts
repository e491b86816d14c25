import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { must } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { BringUpOptions } from '../bootstrap.ts';
import type { JoinToken } from './join-token.ts';
import { joinArguments } from './kubeadm-arguments.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { hostnameOfNode, isControlPlane } from '../../model/contracts/topology.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import { hasJoined, kubeadm } from './run-kubeadm.ts';

/**
 * Joins control-plane nodes one at a time, because etcd adds only one member at a time. `first` uploads the shared
 * certificates, encrypted with a one-time key.
 */
export async function joinControlPlanes(
  nodes: readonly ClusterNode[],
  first: ClusterNode,
  { endpoint, token }: { readonly endpoint: string; readonly token: JoinToken },
  { spec, signal }: Pick<BringUpOptions, 'spec' | 'signal'>,
  onLine?: (line: string) => void,
): Promise<void> {
  const missing: ClusterNode[] = [];
  for (const node of nodes) if (!(await hasJoined(node))) missing.push(node);
  if (missing.length === 0) return;
  const uploaded = await kubeadm(first, ['init', 'phase', 'upload-certs', '--upload-certs']);
  const certificateKey = must(/^[0-9a-f]{64}$/m.exec(uploaded)?.[0], 'kubeadm prints the certificate key');
  const credentials = { endpoint, token: await token.forJoin(), certificateKey };
  for (const node of missing) await kubeadm(node, await joinArguments(node, credentials, spec), { onLine, signal });
}

/**
 * Returns a warning if etcd, which has a member on each control-plane node, has lost quorum, or else an empty string.
 */
export function quorumWarning(nodes: readonly ClusterNode[]): Advice {
  const members = nodes.filter(isControlPlane);
  const off = members.filter(({ isUp }) => !isUp).map(hostnameOfNode);
  const needed = Math.floor(members.length / 2) + 1;
  return members.length - off.length >= needed
    ? ''
    : advice`etcd has no quorum: it needs ${needed} of its ${members.length} members, and ${off.join(', ')} ${off.length === 1 ? 'is' : 'are'} down; run ${coxswain('start')}`;
}

const taint = 'node-role.kubernetes.io/control-plane';
/** kubeadm sets it on control-plane nodes. Neither the built-in load balancer nor MetalLB uses such a node. */
const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';

/** Controllers change the taints of a new node too, and on a slow host a request can time out. */
const attemptsMax = 10;

/** Lets the control-plane nodes run pods and announce load balancer addresses, for a cluster without workers. */
export async function untaintControlPlanes(client: Pick<ApiClient, 'raw'>, attempt = 1): Promise<void> {
  try {
    const { items } = await client.raw<{ readonly items: readonly Node[] }>('GET', '/api/v1/nodes');
    for (const { metadata, spec } of items) {
      const { name, resourceVersion, labels = {} } = metadata;
      const isTainted = spec?.taints?.some(({ key }) => key === taint) === true;
      const isExcluded = taint in labels && excludedLabel in labels;
      const patch = {
        metadata: { resourceVersion, ...(isExcluded && { labels: { [excludedLabel]: null } }) },
        ...(isTainted && { spec: { taints: spec.taints?.filter(({ key }) => key !== taint) } }),
      };
      if (isTainted || isExcluded)
        await client.raw('PATCH', `/api/v1/nodes/${name}`, patch, { contentType: 'application/merge-patch+json' });
    }
  } catch (cause) {
    if (hasCode(cause, 'conflict', 'unavailable') && attempt < attemptsMax) {
      return untaintControlPlanes(client, attempt + 1);
    }
    const message = `cannot remove the taint ${taint}: ${errorMessage(cause)}`;
    throw new ClusterError('command-failed', message, `run "kubectl taint nodes --all ${taint}-"`, { cause });
  }
}
