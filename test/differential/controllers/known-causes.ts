import type { Difference } from '../compare.ts';
import type { KnownDifference } from '../known-differences.ts';
import type { HistoryStep } from './history.ts';

const knownCauses: readonly KnownDifference[] = [
  {
    reason: "Upstream leaves an endpoint's zone stale when its node is relabelled.",
    difference: /^EndpointSlice \w+ endpoints\.(zone|hints)/,
    steps: /"do":"patch","kind":"Node"[^}]*topology\.kubernetes\.io\/zone/,
  },
  {
    reason: 'A terminating namespace reports its remaining pods as content. Upstream reports a failure, or nothing.',
    difference: /^Namespace other status\.conditions\.Namespace(Content|Finalizers|DeletionContent)/,
    steps: /"terminationGracePeriodSeconds"/,
  },
  {
    reason: "Upstream leaves a DaemonSet's status stale when a node gains or loses a NoSchedule taint.",
    difference: /^DaemonSet \w+ status\.\w*([nN]umber|Scheduled)/,
    steps: /"taints":\[\{"key":"a","effect":"NoSchedule"/,
  },
];

/** Returns the reason for a difference that is kept on purpose. `steps` are those that have been played. */
export function knownCause(
  { signature, detail }: Difference,
  steps: readonly HistoryStep[],
): KnownDifference | undefined {
  return knownCauses.find(
    (known) => known.difference.test(`${signature}\n${detail}`) && (known.steps?.test(JSON.stringify(steps)) ?? true),
  );
}
