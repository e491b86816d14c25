import { randomInt } from 'node:crypto';
import type { Outgoing, OutgoingRequest, Sender } from '../../apiserver/contracts/outgoing.ts';
import { nodeOutgoing } from '../../apiserver/outgoing/node-outgoing.ts';
import { type ControlPlane, type Snapshot, startControlPlane } from '../../embedded/control-plane.ts';
import { loopbackOutgoing } from '../../embedded/server/loopback-outgoing.ts';

/** Starts the control plane of one run. It calls only loopback addresses, and sends webhook calls to this run's port. */
export function startRunCluster(
  from: Snapshot,
  nodes: number,
  webhookPorts: { readonly installed: number; readonly actual: () => number },
): Promise<ControlPlane> {
  const network = loopbackOutgoing(nodeOutgoing(), () => true);
  const redirect = (request: OutgoingRequest): OutgoingRequest =>
    request.port === webhookPorts.installed ? { ...request, port: webhookPorts.actual() } : request;
  const wrap = (sender: Sender): Sender => ({
    send: (request) => sender.send(redirect(request)),
    upgrade: (request) => sender.upgrade(redirect(request)),
  });
  const outgoing: Outgoing = {
    ...network,
    ...wrap(network),
    keepAlive: (perServerMax) => {
      const pool = network.keepAlive(perServerMax);
      return { ...wrap(pool), close: () => pool.close() };
    },
  };
  // Operators copy resource versions into objects. A random start keeps the reference runs from agreeing on them.
  return startControlPlane({ from, nodes, after: randomInt(1_000_000, 1_000_000_000) }, { outgoing });
}
