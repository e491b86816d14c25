import type { HorizontalPodAutoscaler, HPAScalingRules } from '../../generated/types/autoscaling-v2.ts';
import { defaultTuning } from '../tuning.ts';

/** Recent proposals and scaling operations of one autoscaler. */
export interface ScalingHistory {
  readonly proposals: readonly { readonly replicas: number; readonly atMs: number }[];
  /** `by` is positive for a scale-up. */
  readonly changes: readonly { readonly by: number; readonly atMs: number }[];
}

export interface ConditionReason {
  readonly reason: string;
  readonly message: string;
}

export interface Limited {
  readonly replicas: number;
  readonly stabilized: ConditionReason;
  /** The ScalingLimited condition, which reports the limit that changed the replica count, if any. */
  readonly limited: ConditionReason & { readonly status: 'True' | 'False' };
}

/** Without scaling policies, a scale-up is limited to the greater of this number and twice the current replicas. */
const scaleUpMinimum = 4;

const reasons = {
  ready: { reason: 'ReadyForNewScale', message: 'recommended size matches current size' },
  up: {
    reason: 'ScaleUpStabilized',
    message: 'recent recommendations were lower than current one, applying the lowest recent recommendation',
  },
  down: {
    reason: 'ScaleDownStabilized',
    message: 'recent recommendations were higher than current one, applying the highest recent recommendation',
  },
  within: { reason: 'DesiredWithinRange', message: 'the desired count is within the acceptable range' },
  tooFast: {
    reason: 'ScaleUpLimit',
    message: 'the desired replica count is increasing faster than the maximum scale rate',
  },
  tooMany: {
    reason: 'TooManyReplicas',
    message: 'the desired replica count is more than the maximum replica count',
  },
  tooFastDown: {
    reason: 'ScaleDownLimit',
    message: 'the desired replica count is decreasing faster than the maximum scale rate',
  },
  tooFew: { reason: 'TooFewReplicas', message: 'the desired replica count is less than the minimum replica count' },
} as const;

interface Bound {
  readonly replicas: number;
  readonly why: ConditionReason;
}

/** Applies stabilization windows, scaling policies and the minimum and maximum to a proposed replica count. */
export function limitReplicas(
  { spec }: HorizontalPodAutoscaler,
  current: number,
  proposed: number,
  history: ScalingHistory,
  nowMs: number,
  downWindowMs = defaultTuning.autoscalerDownWindowMs,
): Limited {
  const { minReplicas = 1, maxReplicas, behavior } = spec;
  if (behavior === undefined) {
    // Use the highest recommendation in the window, even when scaling up.
    const recent = history.proposals.filter(({ atMs }) => atMs >= nowMs - downWindowMs);
    const steady = Math.max(proposed, ...recent.map(({ replicas }) => replicas));
    const rate = Math.max(2 * current, scaleUpMinimum);
    const most = maxReplicas > rate ? { replicas: rate, why: reasons.tooFast } : tooMany(maxReplicas);
    return bounded(steady, steady === proposed ? reasons.ready : reasons.down, tooFew(minReplicas), most);
  }
  const steady = stabilize(current, proposed, history, nowMs, {
    upMs: (behavior.scaleUp?.stabilizationWindowSeconds ?? 0) * 1000,
    downMs: (behavior.scaleDown?.stabilizationWindowSeconds ?? downWindowMs / 1000) * 1000,
  });
  const stabilized = steady === proposed ? reasons.ready : proposed >= current ? reasons.up : reasons.down;
  const limitOf = (rules: HPAScalingRules | undefined, direction: 'up' | 'down'): number =>
    rules === undefined ? current : rateLimit(rules, direction, current, history, nowMs);
  if (steady > current) {
    const rate = Math.max(current, limitOf(behavior.scaleUp, 'up'));
    const most = maxReplicas > rate ? { replicas: rate, why: reasons.tooFast } : tooMany(maxReplicas);
    return bounded(steady, stabilized, undefined, most);
  }
  if (steady === current) return bounded(steady, stabilized, undefined, undefined);
  const rate = Math.min(current, limitOf(behavior.scaleDown, 'down'));
  const least = minReplicas < rate ? { replicas: rate, why: reasons.tooFastDown } : tooFew(minReplicas);
  return bounded(steady, stabilized, least, undefined);
}

const tooMany = (replicas: number): Bound => ({ replicas, why: reasons.tooMany });
const tooFew = (replicas: number): Bound => ({ replicas, why: reasons.tooFew });

function bounded(
  steady: number,
  stabilized: ConditionReason,
  least: Bound | undefined,
  most: Bound | undefined,
): Limited {
  const broken =
    least !== undefined && steady < least.replicas
      ? least
      : most !== undefined && steady > most.replicas
        ? most
        : undefined;
  return broken === undefined
    ? { replicas: steady, stabilized, limited: { status: 'False', ...reasons.within } }
    : { replicas: broken.replicas, stabilized, limited: { status: 'True', ...broken.why } };
}

/**
 * Limits a scale-up to the lowest recommendation in the scale-up window, and a scale-down to the highest in the
 * scale-down window.
 */
function stabilize(
  current: number,
  proposed: number,
  { proposals }: ScalingHistory,
  nowMs: number,
  { upMs, downMs }: { readonly upMs: number; readonly downMs: number },
): number {
  const since = (windowMs: number): readonly number[] => [
    proposed,
    ...proposals.filter(({ atMs }) => atMs > nowMs - windowMs).map(({ replicas }) => replicas),
  ];
  return Math.min(Math.max(current, Math.min(...since(upMs))), Math.max(...since(downMs)));
}

function rateLimit(
  rules: HPAScalingRules,
  direction: 'up' | 'down',
  current: number,
  { changes }: ScalingHistory,
  nowMs: number,
): number {
  if (rules.selectPolicy === 'Disabled') return current;
  const proposals = (rules.policies ?? []).map(({ type, value, periodSeconds }) => {
    const start =
      current - changes.filter(({ atMs }) => atMs > nowMs - periodSeconds * 1000).reduce((sum, { by }) => sum + by, 0);
    if (direction === 'up') return type === 'Pods' ? start + value : Math.ceil(start * (1 + value / 100));
    return type === 'Pods' ? start - value : Math.trunc(start * (1 - value / 100));
  });
  // When scaling up, the largest change is the highest number; when scaling down, it is the lowest.
  return (rules.selectPolicy === 'Min') === (direction === 'up') ? Math.min(...proposals) : Math.max(...proposals);
}

/** Records the recommendation before limits are applied, and drops those older than every window. */
export function withProposal(
  { spec: { behavior } }: HorizontalPodAutoscaler,
  { proposals, changes }: ScalingHistory,
  replicas: number,
  atMs: number,
  downWindowMs = defaultTuning.autoscalerDownWindowMs,
): ScalingHistory {
  const windowsMs = [behavior?.scaleDown, behavior?.scaleUp].map(
    (rules) => (rules?.stabilizationWindowSeconds ?? 0) * 1000,
  );
  const windowMs = Math.max(downWindowMs, ...windowsMs);
  return {
    proposals: [...proposals.filter((proposal) => proposal.atMs >= atMs - windowMs), { replicas, atMs }],
    changes,
  };
}

/**
 * Records a scaling event for the policies. It replaces one event that is older than all policy periods of its
 * direction. The rest are kept, because periods of the other direction may be longer.
 */
export function withChange(
  { spec: { behavior } }: HorizontalPodAutoscaler,
  { proposals, changes }: ScalingHistory,
  by: number,
  atMs: number,
): ScalingHistory {
  if (behavior === undefined) return { proposals, changes };
  const policies = (by > 0 ? behavior.scaleUp : behavior.scaleDown)?.policies ?? [];
  const longestMs = Math.max(0, ...policies.map(({ periodSeconds }) => periodSeconds * 1000));
  const old = changes.findLastIndex((change) => change.by > 0 === by > 0 && change.atMs < atMs - longestMs);
  return { proposals, changes: old < 0 ? [...changes, { by, atMs }] : changes.with(old, { by, atMs }) };
}
