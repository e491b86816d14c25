/** Stands in for kindnet. The nodes get their routes and CNI configuration directly, so no pod has to start first. */
import { cniConfig } from '../../../../pkg/addons/pod-network/cni-config.ts';
import type { ClusterNode } from '../../../../pkg/cluster/model/contracts/node.ts';
import { checkResult } from '../../../../pkg/cluster/host/run-command.ts';
import { podSubnet } from './kubeadm-config.ts';

const mtu = 1500;

function podRange(nodeIndex: number): string {
  return podSubnet.replace('0.0/16', `${nodeIndex}.0/24`);
}

async function configureNode(node: ClusterNode, nodes: readonly ClusterNode[]): Promise<void> {
  const routes = nodes.flatMap((other, index) => {
    return other === node ? [] : [`route add ${podRange(index)} via ${other.ip}\n`];
  });
  const command = ['ip', '-batch', '-'];
  checkResult(command, await node.exec(command, { input: routes.join('') }));
  const config = cniConfig('bench', [podRange(nodes.indexOf(node))], mtu, false);
  await node.writeFile('/etc/cni/net.d/10-bench.conflist', JSON.stringify(config));
}

export async function installPodNetwork(nodes: readonly ClusterNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => configureNode(node, nodes)));
}
