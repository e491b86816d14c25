import { controllerOf } from '../../../api/meta/accessors.ts';
import { parseTime } from '../../../api/meta/time.ts';
import { isPodReady, podCondition } from '../../../api/pod.ts';
import { findToleration } from '../../../api/tolerations.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Node, Pod } from '../../../generated/types/core-v1.ts';
import type { ClusterView } from '../outcome/cluster-view.ts';

/** Returns how long the pod tolerates its node's NoExecute taints. Part of that time may already have passed. */
function toleratedMs({ spec }: Pod, node: Node | undefined): number {
  const taints = (node?.spec.taints ?? []).filter(({ effect }) => effect === 'NoExecute');
  const seconds = taints.map((taint) => Number(findToleration(spec.tolerations, taint)?.tolerationSeconds ?? Infinity));
  return Math.min(...seconds) * 1000;
}

/** Returns the time until a ready pod satisfies its owner's minReadySeconds. */
function untilAvailableMs(pod: Pod, view: ClusterView, nowMs: number): number {
  const owner: (ApiObject & { readonly spec?: { readonly minReadySeconds?: number } }) | undefined = view.get(
    controllerOf(pod)?.uid ?? '',
  );
  const readyMs = isPodReady(pod) ? parseTime(podCondition(pod, 'Ready')?.lastTransitionTime) : undefined;
  const leftMs = (readyMs ?? -Infinity) + (owner?.spec?.minReadySeconds ?? 0) * 1000 - nowMs;
  return leftMs > 0 ? leftMs : Infinity;
}

/** Returns the time until a controller acts on a pod because of a timer, by pod UID. */
export function pendingTimers(view: ClusterView, nowMs: number): ReadonlyMap<string, number> {
  const nodes = new Map(view.list<Node>('nodes').map((node) => [node.metadata.name, node]));
  const timers = view.pods.map((pod) => {
    const leftMs = Math.min(toleratedMs(pod, nodes.get(pod.spec.nodeName)), untilAvailableMs(pod, view, nowMs));
    return [pod.metadata.uid ?? '', leftMs] as const;
  });
  return new Map(timers.filter(([, leftMs]) => leftMs !== Infinity));
}
