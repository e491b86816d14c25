import type { Features } from '../api/features/features.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../generated/types/policy-v1.ts';
import { countedReasons, priorityOf, nodeRejectionOf, withMoved, type PreparedPod } from './cycle.ts';
import type { NodeRejection } from './framework/framework.ts';
import { podsViolatingBudgets } from './disruption-budgets.ts';
import type { NodeState } from './framework/node-state.ts';
import type { PreemptionCandidates } from './framework/profile.ts';

export interface PreemptionPlan {
  readonly nodeName: string;
  /** The pods to delete, the most important first. */
  readonly victims: readonly Pod[];
}

export interface PreemptionInput {
  /** The state of the cycle that found no node. */
  readonly prepared: PreparedPod;
  readonly refusals: ReadonlyMap<number, NodeRejection>;
  readonly budgets: readonly PodDisruptionBudget[];
  readonly features: Features;
  /** Whether this scheduler has already requested the pod's deletion. */
  readonly leaving: (pod: Pod) => boolean;
  /** The first node to try, if there are too many to try all. */
  readonly from?: number;
  readonly candidates?: PreemptionCandidates | undefined;
}

/** `keep`: the pod keeps its nomination. Otherwise it gets the plan's node, or loses its nomination. */
export type PreemptionResult =
  | { readonly kind: 'plan'; readonly plan: PreemptionPlan; readonly message: '' }
  | { readonly kind: 'keep' | 'none'; readonly message: string };

const usualCandidates: PreemptionCandidates = { share: 0.1, min: 100 };

export interface PreemptionCandidate extends PreemptionPlan {
  /** The number of victims that violate a disruption budget. */
  readonly violations: number;
}

/**
 * Finds a node where evicting lower-priority pods lets the pod fit. As upstream does, it prefers the fewest PDB
 * violations, then the lowest maximum victim priority, then the smallest sum of priorities, then the fewest victims,
 * then the latest start time. `message` is added to the FailedScheduling message.
 */
export function planPreemption(input: PreemptionInput): PreemptionResult {
  const { pod, snapshot } = input.prepared;
  if (pod.spec.preemptionPolicy === 'Never')
    return { kind: 'keep', message: 'not eligible due to preemptionPolicy=Never.' };
  if (waitsForVictims(input))
    return { kind: 'keep', message: 'not eligible due to a terminating pod on the nominated node.' };
  const { candidates, failed } = preemptionCandidates(input);
  const [plan] = candidates.toSorted(compare);
  if (plan !== undefined) return { kind: 'plan', plan, message: '' };
  return { kind: 'none', message: `0/${snapshot.nodes.length} nodes are available: ${countedReasons(failed)}.` };
}

/** Returns the candidate nodes, and the reason why preemption does not help on each other node that was tried. */
export function preemptionCandidates(input: PreemptionInput): {
  readonly candidates: readonly PreemptionCandidate[];
  readonly failed: readonly Pick<NodeRejection, 'reasons'>[];
} {
  const {
    prepared: { snapshot },
    refusals,
    from = 0,
    candidates: { share, min } = usualCandidates,
  } = input;
  const helpful = snapshot.nodes.filter(({ nodeIndex }) => refusals.get(nodeIndex)?.kind === 'unschedulable');
  const enough = Math.min(helpful.length, Math.max(min, Math.floor(helpful.length * share)));
  const failed = Array.from(
    { length: snapshot.nodes.length - helpful.length },
    (): Pick<NodeRejection, 'reasons'> => unhelpful,
  );
  const candidates: PreemptionCandidate[] = [];
  for (let tried = 0; tried < helpful.length; tried++) {
    const found = victimsOn(helpful[(from + tried) % helpful.length] as NodeState, input);
    if ('reasons' in found) failed.push(found);
    else candidates.push(found);
    if (candidates.length >= enough && candidates.some(({ violations }) => violations === 0)) break;
  }
  return { candidates, failed };
}

const unhelpful = { reasons: ['Preemption is not helpful for scheduling'] };
const noVictims = { reasons: ['No preemption victims found for incoming pod'] };

/** Whether earlier victims of the pod are still terminating: no others are needed then. */
function waitsForVictims({ prepared: { pod, snapshot }, refusals, leaving }: PreemptionInput): boolean {
  const nominated = snapshot.get(snapshot.nominations.nodeOf(pod) ?? '');
  if (nominated === undefined || refusals.get(nominated.nodeIndex)?.kind === 'unresolvable') return false;
  return nominated.pods.some((other) => priorityOf(other) < priorityOf(pod) && (leaving(other) || isPreempted(other)));
}

function isPreempted({ metadata, status }: Pod): boolean {
  return (
    metadata.deletionTimestamp !== undefined &&
    status?.conditions?.some(
      ({ type, status: value, reason }) =>
        type === 'DisruptionTarget' && value === 'True' && reason === 'PreemptionByScheduler',
    ) === true
  );
}

/**
 * Returns the smallest set of pods with lower priority whose removal lets the pod fit, or why removing all of them does
 * not help.
 */
function victimsOn(
  node: NodeState,
  { prepared, budgets, features }: PreemptionInput,
): PreemptionCandidate | Pick<NodeRejection, 'reasons'> {
  const lower = node.pods.filter((other) => priorityOf(other) < priorityOf(prepared.pod)).sort(byImportance);
  if (lower.length === 0) return noVictims;
  let without = withMoved(prepared, node, lower, -1);
  const rejection = nodeRejectionOf(without.prepared, without.node);
  if (rejection !== undefined) return rejection;
  // Keep as many pods as still fit: first those that would violate a budget, then the most important ones.
  const violating = podsViolatingBudgets(lower, budgets, features);
  const victims = new Set<Pod>();
  for (const other of [...lower.filter((pod) => violating.has(pod)), ...lower.filter((pod) => !violating.has(pod))]) {
    const back = withMoved(without.prepared, without.node, [other], 1);
    if (nodeRejectionOf(back.prepared, back.node) === undefined) without = back;
    else victims.add(other);
  }
  if (victims.size === 0) return noVictims;
  return {
    nodeName: node.name,
    victims: lower.filter((pod) => victims.has(pod)),
    violations: [...victims].filter((pod) => violating.has(pod)).length,
  };
}

const started = (pod: Pod): string => pod.status?.startTime ?? '9999';

/** Sorts by descending priority, then by start time. */
function byImportance(a: Pod, b: Pod): number {
  return priorityOf(b) - priorityOf(a) || started(a).localeCompare(started(b));
}

function compare(a: PreemptionCandidate, b: PreemptionCandidate): number {
  const highest = ({ victims }: PreemptionCandidate): number => Math.max(...victims.map(priorityOf));
  const sum = ({ victims }: PreemptionCandidate): number =>
    victims.reduce((total, victim) => total + priorityOf(victim) + 2 ** 31, 0);
  const earliest = (candidate: PreemptionCandidate): string =>
    candidate.victims
      .filter((pod) => priorityOf(pod) === highest(candidate))
      .map(started)
      .sort()[0] ?? '';
  return (
    a.violations - b.violations ||
    highest(a) - highest(b) ||
    sum(a) - sum(b) ||
    a.victims.length - b.victims.length ||
    earliest(b).localeCompare(earliest(a))
  );
}
