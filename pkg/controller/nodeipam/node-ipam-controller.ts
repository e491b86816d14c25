import { keyOf } from '../../client/resource.ts';
import { nodes } from '../../client/resources.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { CidrPool, parseCidrBlock } from './cidr-pool.ts';

export interface NodeIpamOptions {
  /** One range, or one for each address family. */
  readonly clusterCidrs: readonly string[];
  readonly serviceCidrs: readonly string[];
  readonly maskIpv4: number;
  readonly maskIpv6: number;
}

/** Assigns every node its own block of the pod network. Existing assignments are never changed. */
export const nodeIpamController =
  (options: NodeIpamOptions): ControllerFactory =>
  (context) => {
    const pools = options.clusterCidrs.map((text) => {
      const range = parseCidrBlock(text);
      return new CidrPool(range, range.bits === 32 ? options.maskIpv4 : options.maskIpv6);
    });
    for (const pool of pools) pool.hold('services', options.serviceCidrs.map(parseCidrBlock));
    const nodeInformer = context.informers.informer(nodes);
    const events = context.recorder('cidrAllocator');
    /** Blocks assigned to nodes whose update is not in the informer yet, by node uid. */
    const assigned = new Map<string, readonly string[]>();
    const loop = new ControllerLoop(context, {
      name: 'node-ipam-controller',
      workers: 1,
      waitFor: [nodeInformer],
      reconcile: async (name, signal) => {
        const node = nodeInformer.get(name);
        if (node === undefined || node.metadata.deletionTimestamp !== undefined || podCidrs(node).length > 0) return;
        const { uid = '' } = node.metadata;
        const blocks = assigned.get(uid) ?? pools.map((pool) => pool.allocate(uid));
        if (blocks.some((block) => block === undefined)) {
          events.record(
            { kind: 'Node', name, uid: name },
            { type: 'Normal', reason: 'CIDRNotAvailable', message: `Node ${name} status is now: CIDRNotAvailable` },
          );
          for (const pool of pools) pool.release(uid);
          throw new Error('no free CIDR block is left in the cluster CIDR');
        }
        const given = blocks as readonly string[];
        assigned.set(uid, given);
        await context.client.patch(
          nodes,
          { name },
          {
            type: 'strategic',
            body: { metadata: { uid }, spec: { podCIDR: given[0], podCIDRs: given } },
          },
          { signal },
        );
      },
    });
    // Called for every node of the initial list before the first reconcile, so that no block in use is assigned again.
    nodeInformer.onChange(({ kind, object }) => {
      const { uid = '' } = object.metadata;
      const blocks = podCidrs(object);
      if (kind !== 'deleted' && blocks.length === 0) return;
      // The node's CIDRs may differ from those that were allocated for it.
      for (const pool of pools) pool.hold(uid, kind === 'deleted' ? [] : blocks.map(parseCidrBlock));
      assigned.delete(uid);
    });
    enqueueChanges(nodeInformer, loop.queue, keyOf);
    return loop;
  };

function podCidrs(node: Node): readonly string[] {
  if ((node.spec?.podCIDRs ?? []).length > 0) return node.spec.podCIDRs ?? [];
  return (node.spec?.podCIDR ?? '') === '' ? [] : [node.spec.podCIDR as string];
}
