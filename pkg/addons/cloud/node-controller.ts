import { isConditionTrue } from '../../api/meta/conditions.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { nodes } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { CloudContext } from './contracts.ts';
import type { InstanceMetadata, Instances } from './provider.ts';

/** The taint that a kubelet with --cloud-provider=external puts on its node. */
const uninitialized = 'node.cloudprovider.kubernetes.io/uninitialized';
const recheckMs = 5_000;

/** Initializes new nodes with the provider's metadata, and deletes nodes whose instances are gone. */
export class NodeController implements Runnable {
  readonly name = 'cloud-node-controller';
  readonly #context: CloudContext;
  readonly #instances: Instances;
  readonly #queue: WorkQueue;
  constructor(context: CloudContext, instances: Instances) {
    this.#context = context;
    this.#instances = instances;
    this.#queue = new WorkQueue({ name: this.name, clock: context.clock, logger: context.logger, workers: 2 });
    context.informers.informer(nodes).onChange(({ kind, object }) => {
      if (kind !== 'deleted' && (isWaiting(object) || !isReady(object))) this.#queue.add(object.metadata.name);
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const informer = this.#context.informers.informer(nodes);
    await informer.waitForSync({ signal }).catch(() => undefined);
    await this.#queue.run(async (name) => {
      const node = informer.get(name);
      if (node === undefined || !(isWaiting(node) || !isReady(node))) return {};
      const facts = await this.#instances.find(node);
      if (isWaiting(node)) {
        if (facts !== undefined) await this.#initialize(node, facts);
      } else if (facts === undefined) await this.#remove(node);
      return { requeueAfterMs: recheckMs };
    }, signal);
  }

  async #initialize(node: Persisted<Node>, facts: InstanceMetadata): Promise<void> {
    const { name = '', resourceVersion } = node.metadata;
    const labels = {
      ...(facts.instanceType !== undefined && { 'node.kubernetes.io/instance-type': facts.instanceType }),
      ...(facts.zone !== undefined && { 'topology.kubernetes.io/zone': facts.zone }),
      ...(facts.region !== undefined && { 'topology.kubernetes.io/region': facts.region }),
    };
    const taints = (node.spec.taints ?? []).filter(({ key }) => key !== uninitialized);
    const spec = { taints, ...((node.spec.providerID ?? '') === '' && { providerID: facts.providerId }) };
    const body = { metadata: { resourceVersion, labels }, spec };
    await this.#context.client.patch(nodes, { name }, { type: 'merge', body });
    this.#context
      .recorder('cloud-node-controller')
      .record(node, { type: 'Normal', reason: 'Synced', message: 'Node synced successfully' });
  }

  async #remove(node: Persisted<Node>): Promise<void> {
    const { name = '', uid } = node.metadata;
    const message = `Deleting node ${name} because it does not exist in the cloud provider`;
    this.#context
      .recorder('cloud-node-lifecycle-controller')
      .record(node, { type: 'Normal', reason: 'DeletingNode', message });
    await this.#context.client
      .delete(nodes, { name }, { preconditions: { uid } })
      .catch(ignoreCodes('notFound', 'conflict'));
  }
}

function isWaiting({ spec }: Persisted<Node>): boolean {
  return spec.taints?.some(({ key }) => key === uninitialized) === true;
}

function isReady({ status }: Persisted<Node>): boolean {
  return isConditionTrue(status.conditions, 'Ready');
}
