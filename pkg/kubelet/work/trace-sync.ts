import type { Clock } from '../../base/clock.ts';
import type { StepRecorder } from '../../base/tracing/step.ts';
import { traceWork } from '../../base/tracing/step-scope.ts';
import { keyOf } from '../../client/resource.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** Syncs a pod and records its duration and runtime calls for a connected dashboard. */
export function traceSync<T>(
  { steps, clock }: { readonly steps?: StepRecorder | undefined; readonly clock: Clock },
  pod: Pod,
  sync: () => Promise<T>,
): Promise<T> {
  return traceWork(steps, clock, sync, ({ parts }) =>
    parts.length === 0
      ? undefined
      : {
          process: `kubelet ${pod.spec.nodeName ?? ''}`,
          source: 'pkg/kubelet/work/pod-workers.ts#step',
          name: 'syncPod',
          object: `pods/${keyOf(pod)}`,
          heard: Number(pod.metadata.resourceVersion ?? 0),
        },
  );
}
