import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { Informer } from '../../client/informer.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import { assignedAddresses, BalancerAddresses } from './balancer-addresses.ts';
import { internalAddress } from './routes.ts';

export interface AnnouncerDependencies extends ServiceDependencies {
  readonly nodes: Informer<Node>;
  readonly run: CommandRunner;
}

const resyncMs = 30_000;

const addressesOf = (node: Node): string => [internalAddress(node), ...assignedAddresses(node)].join();

/** Holds a node's load balancer addresses in a cluster with another CNI plugin, where NodeNetwork does not run. */
export function announcer(nodeName: string, deps: AnnouncerDependencies): Runnable {
  const { nodes, clock, logger } = deps;
  const name = 'address-announcer';
  const addresses = new BalancerAddresses(deps);
  const queue = new WorkQueue({ name, clock, logger, workers: 1 });
  nodes.onChange(({ object, previous }) => {
    if (previous === undefined || addressesOf(object) !== addressesOf(previous)) queue.add(nodeName);
  });
  return {
    name,
    run: (signal) =>
      queue.run(async () => {
        const self = nodes.get(nodeName);
        if (self !== undefined) await addresses.sync(self);
        return { requeueAfterMs: resyncMs };
      }, signal),
  };
}
