import { randomInt } from 'node:crypto';
import { nodeOutgoing } from '../../../apiserver/outgoing/node-outgoing.ts';
import { type ControlPlane, type Snapshot, startControlPlane } from '../../../libraries/embedded/control-plane.ts';
import { loopbackOutgoing, mapRequests } from '../../../libraries/embedded/server/loopback-outgoing.ts';

/** Starts the control plane of one run. It calls only loopback addresses, and sends webhook calls to this run's port. */
export function startRunCluster(
  from: Snapshot,
  nodes: number,
  webhookPorts: { readonly installed: number; readonly actual: () => number },
): Promise<ControlPlane> {
  const network = loopbackOutgoing(nodeOutgoing(), () => true);
  const outgoing = mapRequests(network, (request) =>
    request.port === webhookPorts.installed ? { ...request, port: webhookPorts.actual() } : request,
  );
  // Operators copy resource versions into objects. A random start keeps the reference runs from agreeing on them.
  return startControlPlane({ from, nodes, after: randomInt(1_000_000, 1_000_000_000) }, { outgoing });
}
