/** Upstream's integers overflow for a huge metric, which then asks for a negative number of replicas. */
import { isDeepStrictEqual } from 'node:util';
import { quantityToMilli } from '../../../../pkg/api/quantity.ts';
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerStatus,
} from '../../../../pkg/generated/types/autoscaling-v2.ts';
import type { Recording } from '../comparison.ts';
import { inPart } from './in-part.ts';

interface Turn {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly metrics?: Readonly<Record<'custom' | 'external', readonly { readonly value: string }[] | undefined>>;
}

/** Reports whether the answers are equal, except that Coxswain has a quantity where upstream's has overflown. */
function areEqualButForOverflows(upstream: unknown, ours: unknown): boolean {
  const upstreamTokens = JSON.stringify(upstream ?? null).split('"');
  const ourTokens = JSON.stringify(ours ?? null).split('"');
  const withOverflows = ourTokens.map((token, index) => {
    const hasOverflown = /^-?922337203685477580[78]m$/.test(String(upstreamTokens[index]));
    return hasOverflown && /^\d+[mkMGTPE]?$/.test(token) ? upstreamTokens[index] : token;
  });
  return isDeepStrictEqual(withOverflows, upstreamTokens);
}

/** Reports whether a metric needs more replicas than an int32 holds, and Coxswain scales up at least as far. */
function scalesFurther(upstream: unknown, ours: unknown, recording: Recording): boolean {
  const { autoscaler, metrics } = recording.in as Turn;
  const { custom = [], external = [] } = metrics ?? {};
  const isHuge = [...custom, ...external].some(({ value }) => quantityToMilli(value) >= 1000n * 2n ** 31n);
  return isHuge && Number(upstream) <= Number(ours) && Number(ours) <= Number(autoscaler.spec.maxReplicas);
}

function statusScalesFurther(upstream: unknown, ours: unknown, recording: Recording): boolean {
  if (areEqualButForOverflows(upstream, ours)) return true;
  const upstreamStatus = upstream as HorizontalPodAutoscalerStatus | null;
  const ourStatus = ours as HorizontalPodAutoscalerStatus | null;
  return (
    upstreamStatus?.currentReplicas === ourStatus?.currentReplicas &&
    areEqualButForOverflows(upstreamStatus?.currentMetrics, ourStatus?.currentMetrics) &&
    scalesFurther(upstreamStatus?.desiredReplicas, ourStatus?.desiredReplicas, recording)
  );
}

const newSize = (events: unknown): number =>
  events === null ? 0 : Number(/"New size: (\d+);/.exec(JSON.stringify(events))?.[1]);

export const autoscalerDifferences = [
  inPart('hpa.metric', 'replicas', (upstream, ours) => upstream === -(2 ** 31) && ours === 2 ** 31 - 1),
  inPart('hpa.metric', 'status', areEqualButForOverflows),
  inPart('hpa.turn', 'scaledTo', scalesFurther),
  inPart('hpa.turn', 'status', statusScalesFurther),
  inPart('hpa.turn', 'events', (upstream, ours, recording) =>
    scalesFurther(newSize(upstream), newSize(ours), recording),
  ),
].map((applies) => ({ reason: 'upstream overflows: a huge metric yields a negative number of replicas', applies }));
