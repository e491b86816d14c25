import type { JsonValue } from '../../base/json.ts';
import { isJsonObject } from '../../base/json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { invalidField } from '../contracts/kubelet-error.ts';

/** The shutdown grace period for pods from this priority up to that of the next step. */
export interface ShutdownStep {
  readonly priority: number;
  readonly graceSeconds: number;
}

/** The lowest priority of system-cluster-critical and system-node-critical pods. */
export const criticalPriority = 2_000_000_000;

export interface ShutdownFields {
  readonly shutdownGracePeriodMs: number;
  readonly shutdownGracePeriodCriticalPodsMs: number;
  readonly shutdownGracePeriodByPodPriority: JsonValue | undefined;
}

/**
 * Returns the shutdown steps, lowest priority first, or none if graceful shutdown is disabled. Throws KubeletError
 * `badConfig`.
 */
export function shutdownSteps(fields: ShutdownFields): readonly ShutdownStep[] {
  const { shutdownGracePeriodMs: allMs, shutdownGracePeriodCriticalPodsMs: criticalMs } = fields;
  const steps = stepsByPriority(fields.shutdownGracePeriodByPodPriority);
  if (steps.length > 0 && allMs + criticalMs > 0)
    throw invalidField('shutdownGracePeriodByPodPriority', 'cannot be set together with shutdownGracePeriod');
  if (criticalMs > allMs)
    throw invalidField('shutdownGracePeriodCriticalPods', 'must not be longer than shutdownGracePeriod');
  if (allMs > 0 && allMs < 1000) throw invalidField('shutdownGracePeriod', 'must be either zero or at least 1s');
  if (criticalMs > 0 && criticalMs < 1000)
    throw invalidField('shutdownGracePeriodCriticalPods', 'must be either zero or at least 1s');
  if (steps.length > 0 || allMs === 0) return steps;
  return [
    { priority: 0, graceSeconds: Math.floor((allMs - criticalMs) / 1000) },
    { priority: criticalPriority, graceSeconds: Math.floor(criticalMs / 1000) },
  ];
}

function stepsByPriority(rows: JsonValue | undefined): readonly ShutdownStep[] {
  const list = Array.isArray(rows) ? rows : [];
  return list
    .map((row: JsonValue): ShutdownStep => {
      const { priority, shutdownGracePeriodSeconds: graceSeconds, ...rest } = isJsonObject(row) ? row : {};
      const isWhole = (value: unknown): value is number => Number.isSafeInteger(value);
      if (!isWhole(priority) || !isWhole(graceSeconds) || graceSeconds < 0 || Object.keys(rest).length > 0)
        throw invalidField(
          'shutdownGracePeriodByPodPriority',
          `expected {priority, shutdownGracePeriodSeconds} with integer values, got ${JSON.stringify(row)}`,
        );
      return { priority, graceSeconds };
    })
    .sort((a, b) => a.priority - b.priority);
}

/**
 * Assigns each pod to the last step whose priority is not above its own; pods below all steps belong to the first.
 *
 *   steps 0, 1000, 2000000000    pod priorities -5 and 999 -> 0, 1000 -> 1000, 2000001000 -> 2000000000
 */
export function podsByStep(
  steps: readonly ShutdownStep[],
  pods: readonly Pod[],
): readonly { readonly graceSeconds: number; readonly pods: readonly Pod[] }[] {
  const stepOf = ({ spec }: Pod): ShutdownStep | undefined =>
    steps.findLast(({ priority }) => priority <= (spec.priority ?? 0)) ?? steps[0];
  return steps.map((step) => ({ graceSeconds: step.graceSeconds, pods: pods.filter((pod) => stepOf(pod) === step) }));
}
