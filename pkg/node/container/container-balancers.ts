/** The load balancers of a node that is a container. */
import type { Runnable } from '../../base/lifecycle.ts';
import type { ClientDependencies } from '../../client/api-client.ts';
import { allRanges, isDualStack, type ClusterRanges } from '../../cluster/model/config/address-ranges.ts';
import { balancerPortsFile } from '../../cluster/model/config/quick-node.ts';
import { chooseNodeNetwork } from '../../cluster/model/config/node-network.ts';
import { balancerPool, gatewayOf, ipv6AddressOf } from '../../cluster/model/contracts/topology.ts';
import { ServiceForwarder } from '../../cluster/network/forwarding/forward-services.ts';
import { openPorts } from '../../cluster/network/forwarding/open-ports.ts';
import { hostRoutes } from '../../cluster/host/host-networks.ts';

/** It is outside the container's networks, because the engine may give any address there to another container. */
export function containerNodeNetwork(ranges: ClusterRanges): string {
  return chooseNodeNetwork(allRanges(ranges), hostRoutes());
}

export function containerBalancerPool(ranges: ClusterRanges): string {
  const ip = gatewayOf(containerNodeNetwork(ranges));
  return balancerPool({ ip, ipv6: isDualStack(ranges) ? ipv6AddressOf(ip) : undefined });
}

/** Opens the ports of load balancers in the container, where the engine can publish them. `address` is the node's. */
export function containerPortForwarder(kubeconfig: string, address: string, deps: ClientDependencies): Runnable {
  return new ServiceForwarder(
    { kubeconfig, stateFile: balancerPortsFile, nodes: [address], open: openPorts, isOnNode: true },
    deps,
  );
}
