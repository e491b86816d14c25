import type { Runnable } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { nodes } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { CloudContext } from './contracts.ts';

/** The taint that a kubelet with --cloud-provider=external puts on its node. */
const uninitialized = 'node.cloudprovider.kubernetes.io/uninitialized';

/** Initializes new nodes. It deletes none: an unreachable node may come back, and only its owner can tell. */
export class NodeController implements Runnable {
  readonly name = 'cloud-node-controller';
  readonly #context: CloudContext;
  readonly #queue: WorkQueue;
  constructor(context: CloudContext) {
    this.#context = context;
    this.#queue = new WorkQueue({ name: this.name, clock: context.clock, logger: context.logger, workers: 2 });
    context.informers.informer(nodes).onChange(({ kind, object }) => {
      if (kind !== 'deleted' && isWaiting(object)) this.#queue.add(object.metadata.name);
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const informer = this.#context.informers.informer(nodes);
    await informer.waitForSync({ signal }).catch(() => undefined);
    await this.#queue.run(async (name) => {
      const node = informer.get(name);
      if (node !== undefined && isWaiting(node)) await this.#initialize(node);
    }, signal);
  }

  async #initialize(node: Persisted<Node>): Promise<void> {
    const { name = '', resourceVersion } = node.metadata;
    const labels = { 'node.kubernetes.io/instance-type': 'local' };
    const taints = (node.spec.taints ?? []).filter(({ key }) => key !== uninitialized);
    const spec = { taints, ...((node.spec.providerID ?? '') === '' && { providerID: `local://${name}` }) };
    const body = { metadata: { resourceVersion, labels }, spec };
    await this.#context.client.patch(nodes, { name }, { type: 'merge', body });
    this.#context
      .recorder('cloud-node-controller')
      .record(node, { type: 'Normal', reason: 'Synced', message: 'Node synced successfully' });
  }
}

function isWaiting({ spec }: Persisted<Node>): boolean {
  return spec.taints?.some(({ key }) => key === uninitialized) === true;
}
