import { findCondition, setCondition } from '../../api/meta/conditions.ts';
import { formatTime, parseTime } from '../../api/meta/time.ts';
import { isPodActive } from '../../api/pod.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';

const staleMs = 120_000;
const type = 'DisruptionTarget';

/**
 * Returns how long the pod may keep its DisruptionTarget condition. Undefined if it has none, or if the kubelet set it,
 * since termination by the kubelet may take long.
 */
export function markLeftMs(pod: Pod, nowMs: number): number | undefined {
  const condition = findCondition(pod.status?.conditions, type);
  return !isPodActive(pod) || condition?.status !== 'True' || condition.reason === 'TerminationByKubelet'
    ? undefined
    : Math.max(0, (parseTime(condition.lastTransitionTime) ?? 0) + staleMs - nowMs);
}

/**
 * Clears DisruptionTarget on pods that were not deleted after all. Otherwise a Job that ignores disruptions would
 * ignore the pod's own failures too.
 */
export function staleDisruptions(context: ControllerContext, informer: Informer<Pod>): ControllerLoop {
  const loop = new ControllerLoop(context, {
    name: 'stale-pod-disruption',
    waitFor: [informer],
    reconcile: async (key, signal) => {
      const pod = informer.get(key);
      const nowMs = context.clock.nowMs();
      const leftMs = pod === undefined ? undefined : markLeftMs(pod, nowMs);
      if (pod === undefined || leftMs === undefined) return undefined;
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      const { generation } = pod.metadata;
      const conditions = setCondition(pod.status.conditions, {
        type,
        status: 'False',
        lastTransitionTime: formatTime(nowMs),
        ...(generation === undefined ? {} : { observedGeneration: generation }),
      });
      await context.client.update(
        pods,
        { ...pod, status: { ...pod.status, conditions } },
        { subresource: 'status', signal },
      );
      return undefined;
    },
  });
  informer.onChange(({ kind, object }) => {
    if (kind !== 'deleted' && markLeftMs(object, context.clock.nowMs()) !== undefined) loop.queue.add(keyOf(object));
  });
  return loop;
}
