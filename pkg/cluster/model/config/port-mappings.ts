/** Forwards a port of the host to a port of one node, as kind's extraPortMappings do, or to that of a Service. */
export interface PortMapping {
  /** The address of the host to listen on. */
  readonly listenAddress: string;
  /** 0 selects a free port at each start. */
  readonly hostPort: number;
  /** A node, a Service as NAMESPACE/NAME, or `anyBalancer`. */
  readonly node: string;
  /** A node port of a Service, a host port of a pod, or a port of any process on the node. */
  readonly containerPort: number;
  readonly protocol: 'TCP' | 'UDP';
  /** The port of 127.0.0.1 that the forwarder opens instead, while a relay has `hostPort`. It is never recorded. */
  readonly relayPort?: number;
}

/** As in k3d, it stands for the load balancer that has the port. Without one, it stands for all nodes. */
export const anyBalancer = 'loadbalancer';

/** Whether the `node` of a mapping is the name of a node. */
export function isNodeName(target: string): boolean {
  return target !== anyBalancer && !target.includes('/');
}

/** Formats the host's end of a mapping, such as 127.0.0.1:53/UDP. */
export function hostEndOf({ listenAddress, hostPort, protocol }: PortMapping): string {
  const address = listenAddress.includes(':') ? `[${listenAddress}]` : listenAddress;
  return `${address}:${hostPort}${protocol === 'UDP' ? '/UDP' : ''}`;
}
