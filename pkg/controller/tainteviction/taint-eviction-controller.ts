import type { ReconcileResult } from '../../base/workqueue.ts';
import { keyOf } from '../../client/resource.ts';
import { nodes, pods } from '../../client/resources.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { nodeIndex, nodeIndexValues } from '../nodelifecycle/pods-of-node.ts';
import { evictionMs } from './eviction-time.ts';
import { PodEvictions } from './pod-evictions.ts';
import { sameTyped } from '../../base/same-json.ts';

/** Deletes pods that do not tolerate a NoExecute taint of their node, or whose toleration has expired. */
export const taintEvictionController: ControllerFactory = (context) => {
  const nodeInformer = context.informers.informer(nodes);
  const podInformer = context.informers.informer(pods, { indexes: { [nodeIndex]: nodeIndexValues } });
  const evictions = new PodEvictions(context, context.recorder('taint-eviction-controller'), {
    event: 'TaintManagerEviction',
    marking: (key) => `Marking for deletion Pod ${key}`,
    cancelling: (key) => `Cancelling deletion of Pod ${key}`,
    condition: { reason: 'DeletionByTaintManager', message: 'Taint manager: deleting due to NoExecute taint' },
  });
  const loop = new ControllerLoop(context, {
    name: 'taint-eviction-controller',
    workers: 8,
    retryMaxMs: 60_000,
    waitFor: [nodeInformer, podInformer],
    reconcile: async (key, signal): Promise<ReconcileResult | void> => {
      const pod = podInformer.get(key);
      if (pod === undefined) return undefined;
      const node = nodeInformer.get(pod.spec.nodeName ?? '');
      const waitingMs = evictions.dueMs(pod);
      // The deletion of a node does not cancel the eviction of its pods.
      const dueMs =
        node === undefined ? waitingMs : evictionMs(pod, node.spec?.taints, waitingMs, context.clock.nowMs());
      if (dueMs !== waitingMs) evictions.cancel(pod);
      return dueMs === undefined ? undefined : evictions.evict(pod, dueMs, signal);
    },
  });
  podInformer.onChange(({ kind, object }) => {
    if (kind === 'deleted') {
      if ((evictions.dueMs(object) ?? 0) > context.clock.nowMs()) evictions.cancel(object);
      evictions.forget(object);
    } else if (
      nodeInformer.get(object.spec.nodeName ?? '')?.spec?.taints?.some(({ effect }) => effect === 'NoExecute') ===
        true ||
      evictions.isWaiting(object)
    )
      loop.queue.add(keyOf(object));
  });
  nodeInformer.onChange(({ object, previous }) => {
    const evicting = (node: typeof object | undefined): unknown =>
      node?.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [];
    if (sameTyped(evicting(object), evicting(previous))) return;
    for (const pod of podInformer.byIndex(nodeIndex, object.metadata.name)) loop.queue.add(keyOf(pod));
  });
  return loop;
};
