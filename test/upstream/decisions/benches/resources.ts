import {
  addQuantities,
  canonicalQuantity,
  compareQuantities,
  formatQuantity,
  isNegativeQuantity,
  isZeroQuantity,
  parseQuantity,
  quantityToInteger,
  quantityToMilli,
  subtractQuantities,
} from '../../../../pkg/api/quantity.ts';
import { podLimits, podRequests, qosClass, type ResourceList } from '../../../../pkg/api/resources.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { isOver, isPassed } from '../../../../pkg/kubelet/node/node-pressure.ts';
import { rankPods } from '../../../../pkg/kubelet/eviction/rank.ts';
import {
  parseThresholds,
  type StarvedResource,
  type Threshold,
  type ThresholdFields,
} from '../../../../pkg/kubelet/node/thresholds.ts';
import { oomScoreAdj } from '../../../../pkg/kubelet/pod/resources.ts';
import { attempt } from '../attempt.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench } from '../comparison.ts';

interface ParsedQuantity {
  readonly asWritten: string;
  readonly text: string;
  readonly format: string;
  readonly value: string;
  readonly milli: string;
  readonly sign: number;
  readonly error?: string;
}

interface PodAmounts {
  readonly requests: ResourceList;
  readonly limits: ResourceList;
  readonly requestsWithoutOverhead: ResourceList;
  readonly limitsWithoutOverhead: ResourceList;
  readonly requestsWithStatus: ResourceList;
  readonly limitsWithStatus: ResourceList;
  readonly qosClass: string;
  readonly oomScoreAdj: Readonly<Record<string, number>>;
}

interface PodsUsage {
  readonly pods: readonly Pod[];
  readonly usage: Readonly<Record<string, Readonly<Partial<Record<StarvedResource, number>>>>>;
}

interface ThresholdsIn extends ThresholdFields {
  readonly available: string;
  readonly capacity: string;
}

interface ThresholdsOut {
  readonly error?: string;
  readonly thresholds?: readonly { readonly reclaim: string | null }[];
}

/** Normalizes percentages, such as "0.50%" to "0.5%". */
function amountText(text: string): string {
  return text.endsWith('%') ? `${Number(text.slice(0, -1))}%` : canonicalQuantity(text);
}

/** Returns the configuration once for each of its thresholds, with that one before the others. */
function eachFirst(fields: ThresholdFields): readonly ThresholdFields[] {
  const names = ['evictionHard', 'evictionSoft', 'evictionSoftGracePeriod', 'evictionMinimumReclaim'] as const;
  return names.flatMap((name) =>
    Object.entries(fields[name] ?? {}).map(([signal, text]) => ({
      ...fields,
      [name]: { [signal]: text, ...fields[name] },
    })),
  );
}

/** Sorts adjacent pods with equal priority and no measured usage, whose order is arbitrary. */
function settleTies(
  order: readonly string[],
  resource: StarvedResource,
  { pods, usage }: PodsUsage,
): readonly string[] {
  const rankOf = (name: string): unknown =>
    usage[name]?.[resource] ?? `priority ${pods.find(({ metadata }) => metadata.name === name)?.spec.priority ?? 0}`;
  return order.toSorted((a, b) => (rankOf(a) === rankOf(b) ? (a < b ? -1 : 1) : order.indexOf(a) - order.indexOf(b)));
}

const starved: readonly StarvedResource[] = ['memory', 'ephemeral-storage', 'inodes', 'pids'];

export const comparisons: Bench['comparisons'] = {
  'quantity.parse': comparison(({ text }: { text: string }, out: ParsedQuantity) => {
    const ours = attempt(() => ({
      asWritten: canonicalQuantity(text),
      text: formatQuantity(parseQuantity(text)),
      format: parseQuantity(text).format,
      value: quantityToInteger(text),
      milli: quantityToMilli(text),
      sign: isZeroQuantity(text) ? 0 : isNegativeQuantity(text) ? -1 : 1,
    }));
    if (ours.error !== undefined || out.error !== undefined) return { error: [ours.error, out.error] };
    const { value } = ours;
    return {
      asWritten: [value.asWritten, out.asWritten],
      text: [value.text, out.text],
      format: [value.format, out.format],
      value: [value.value, out.value],
      milli: [value.milli, out.milli],
      sign: [value.sign, out.sign ?? 0],
    };
  }),
  'quantity.sum': comparison(
    ({ a, b }: { a: string; b: string }, out: { sum: string; difference: string; compared: number }) => ({
      sum: [addQuantities(a, b), out.sum],
      difference: [subtractQuantities(a, b), out.difference],
      compared: [Math.sign(compareQuantities(a, b)), out.compared ?? 0],
    }),
  ),
  'pod.resources': comparison(({ pod, nodeMemory }: { pod: Pod; nodeMemory: number }, out: PodAmounts) => ({
    requests: [podRequests(pod), out.requests],
    limits: [podLimits(pod), out.limits],
    'requests without overhead': [podRequests(pod, { excludeOverhead: true }), out.requestsWithoutOverhead],
    'limits without overhead': [podLimits(pod, { excludeOverhead: true }), out.limitsWithoutOverhead],
    'requests with status': [podRequests(pod, { withStatusAs: '1.36' }), out.requestsWithStatus],
    'limits with status': [podLimits(pod, { withStatusAs: '1.36' }), out.limitsWithStatus],
    qosClass: [qosClass(pod), out.qosClass],
    oomScoreAdj: [
      Object.fromEntries(
        [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].map((container) => [
          container.name,
          oomScoreAdj(pod, container, nodeMemory),
        ]),
      ),
      out.oomScoreAdj,
    ],
  })),
  'eviction.rank': comparison(({ pods, usage }: PodsUsage, out: Readonly<Record<StarvedResource, readonly string[]>>) =>
    Object.fromEntries(
      starved.map((resource) => {
        const ranked = rankPods(
          resource,
          pods.map((pod) => ({ pod, used: usage[pod.metadata.name ?? '']?.[resource] })),
        );
        const names = ranked.map(({ metadata }) => metadata.name ?? '');
        const inOrder = (order: readonly string[]): readonly string[] => settleTies(order, resource, { pods, usage });
        return [resource, [inOrder(names), inOrder(out[resource])]];
      }),
    ),
  ),
  'eviction.thresholds': comparison(({ available, capacity, ...fields }: ThresholdsIn, out: ThresholdsOut) => {
    const ours = attempt(() => parseThresholds(fields));
    if (ours.error !== undefined || out.error !== undefined) {
      // Upstream reports any one of several errors. Ours also names the field and the valid signals.
      const faults = eachFirst(fields).map((one) => attempt(() => parseThresholds(one)).error ?? 'none');
      return { error: [faults.some((fault) => fault.includes(`: ${out.error}`)) ? out.error : faults, out.error] };
    }
    const supply = { available: Number(quantityToInteger(available)), capacity: Number(quantityToInteger(capacity)) };
    const told = (threshold: Threshold): unknown => {
      const supplies = { [threshold.signal]: supply };
      return {
        signal: threshold.signal,
        amount: amountText(threshold.amount),
        graceMs: threshold.graceMs,
        reclaim: amountText(threshold.reclaim),
        met: isPassed(threshold, supplies),
        stillMetWithReclaim: !isOver(threshold, supplies),
      };
    };
    const { hard, soft } = ours.value;
    const theirs = out.thresholds?.map((threshold) => ({ ...threshold, reclaim: threshold.reclaim ?? '0' }));
    return { thresholds: [sorted([...hard, ...soft].map(told)), sorted(theirs)] };
  }),
};
