import { isPodTerminating } from '../../../api/pod.ts';
import type { Node, Pod } from '../../../generated/types/core-v1.ts';
import type { ClusterView } from './cluster-view.ts';
import type { BlockedPod } from './outcome.ts';

function terminatingReason({ metadata, spec }: Pod, nodes: readonly Node[]): string {
  const [finalizer] = metadata.finalizers ?? [];
  if (finalizer !== undefined) return `waiting for finalizer ${finalizer}`;
  const node = nodes.find((one) => one.metadata.name === spec.nodeName);
  const isReady = node?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
  return isReady === true ? 'still terminating' : 'its node is not ready, so the kubelet cannot terminate it';
}

/** Returns the pods whose eviction was denied or that are stuck terminating. */
export function blockedPods(
  before: ClusterView,
  after: ClusterView,
  refused: ReadonlyMap<string, string>,
): readonly BlockedPod[] {
  const ended = new Set(
    before
      .list<Pod>('pods')
      .filter(isPodTerminating)
      .map(({ metadata }) => metadata.uid),
  );
  const nodes = after.list<Node>('nodes');
  return after.list<Pod>('pods').flatMap((pod) => {
    const { namespace = '', name = '', uid } = pod.metadata;
    const isStuck = isPodTerminating(pod) && !ended.has(uid);
    const reason = refused.get(`${namespace}/${name}`) ?? (isStuck ? terminatingReason(pod, nodes) : undefined);
    return reason === undefined ? [] : [{ namespace, pod: name, node: pod.spec.nodeName ?? '', reason }];
  });
}
