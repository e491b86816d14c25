import type { Clock } from '../base/clock.ts';
import type { StepRecorder } from '../base/tracing/step.ts';
import { stepTimeMs } from '../base/tracing/step-scope.ts';

/** Records a step for the dashboard for each EndpointSlice whose change reached the kernel. */
export function traceRules(
  { steps, clock }: { readonly steps?: StepRecorder | undefined; readonly clock: Clock },
  process: string,
  received: readonly number[],
  tookMs: number,
): void {
  if (steps?.wanted !== true) return;
  const at = stepTimeMs(clock) - tookMs;
  for (const revision of received)
    steps.note({ at, tookMs, process, source: 'pkg/proxy/proxy.ts#sync', name: 'syncProxyRules', heard: revision });
}
