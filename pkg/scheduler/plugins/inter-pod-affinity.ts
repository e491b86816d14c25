import type { Pod } from '../../generated/types/core-v1.ts';
import { fits, type Plugin, rejectNode, type Snapshot } from '../framework/framework.ts';
import { requiredLabels } from '../framework/nodes-by-label.ts';
import type { PodSelection } from '../framework/pod-index.ts';
import { affinityTerms, termMatches, type Term } from '../framework/affinity-terms.ts';
import { TopologyCounts } from '../framework/topology.ts';

const name = 'InterPodAffinity';

interface State {
  readonly required: readonly Term[];
  readonly requiredAnti: readonly Term[];
  /** Per domain: pods that match all of the incoming pod's required affinity terms. */
  readonly affinity: TopologyCounts;
  /** Per domain: pods that match one of its required anti-affinity terms. */
  readonly antiAffinity: TopologyCounts;
  /** Per domain: existing pods whose own required anti-affinity keeps the incoming pod out. */
  readonly existingAntiAffinity: TopologyCounts;
  /** Whether the incoming pod matches its own required affinity. */
  readonly matchesItself: boolean;
}

/** Pods that match all of the terms. */
function selectionOf(terms: readonly Term[], snapshot: Snapshot): PodSelection {
  return {
    key: terms.map(({ selects }) => selects).join(' '),
    matches: (pod) => terms.every((term) => termMatches(term, pod, snapshot)),
    labels: terms.flatMap(({ selector }) => requiredLabels(selector)),
  };
}

const affinityMismatch = rejectNode('unresolvable', name, "node(s) didn't match pod affinity rules");
const antiAffinityMismatch = rejectNode('unschedulable', name, "node(s) didn't match pod anti-affinity rules");
const existingAntiAffinityMismatch = rejectNode(
  'unschedulable',
  name,
  "node(s) didn't satisfy existing pods anti-affinity rules",
);

/** Arguments of the plugin. */
export interface AffinityScoring {
  /** The score that an existing pod's required affinity adds to its domain, for matching pods. */
  readonly hardPodAffinityWeight: number;
  /** Pods without preferred terms of their own are not scored. */
  readonly ignorePreferredTermsOfExistingPods: boolean;
}

/**
 * Sums the weights of terms by domain, for the preferred terms of the pod and the terms of existing pods. Returns
 * undefined if there are none.
 */
function preferences(pod: Pod, snapshot: Snapshot, scoring: AffinityScoring): TopologyCounts | undefined {
  const { preferred } = affinityTerms(pod);
  if (scoring.ignorePreferredTermsOfExistingPods && preferred.length === 0) return undefined;
  const counts = new TopologyCounts(snapshot.topology);
  for (const term of preferred)
    counts.addAll(snapshot.pods.matching(selectionOf([term], snapshot)), term.topologyKey, term.weight);
  for (const { term, weight, pods } of snapshot.pods.scoring()) {
    const points = weight === 'required' ? scoring.hardPodAffinityWeight : weight;
    if (points !== 0 && termMatches(term, pod, snapshot)) counts.addAll(pods, term.topologyKey, points);
  }
  return counts.isUntouched ? undefined : counts;
}

/** Returns the scoring part of the plugin. */
export function affinityScoring(scoring: AffinityScoring): Required<Pick<Plugin, 'preScore'>> {
  return { preScore: (pod, _, snapshot) => preferences(pod, snapshot, scoring) };
}

/** Required and preferred affinity and anti-affinity between pods, in both directions. */
export const interPodAffinity: Plugin = {
  name,
  retryOn: ['node-added', 'node-updated', 'pod-added', 'pod-deleted', 'pod-updated', 'namespace-changed'],
  preFilter: (pod, snapshot) => {
    const { required, requiredAnti } = affinityTerms(pod);
    const counts = (): TopologyCounts => new TopologyCounts(snapshot.topology);
    const [affinity, antiAffinity, existingAntiAffinity] = [counts(), counts(), counts()];
    if (required.length > 0) {
      const friends = snapshot.pods.matching(selectionOf(required, snapshot));
      for (const { topologyKey } of required) affinity.addAll(friends, topologyKey);
    }
    for (const term of requiredAnti)
      antiAffinity.addAll(snapshot.pods.matching(selectionOf([term], snapshot)), term.topologyKey);
    for (const { term, pods } of snapshot.pods.antiAffinity())
      if (termMatches(term, pod, snapshot)) existingAntiAffinity.addAll(pods, term.topologyKey);
    if (required.length + requiredAnti.length === 0 && existingAntiAffinity.isEmpty) return { skip: true };
    const matchesItself = required.every((term) => termMatches(term, pod, snapshot));
    const state: State = { required, requiredAnti, affinity, antiAffinity, existingAntiAffinity, matchesItself };
    return { state };
  },
  whatIf: {
    copy: (opaque) => {
      const state = opaque as State;
      return {
        ...state,
        affinity: state.affinity.copy(),
        antiAffinity: state.antiAffinity.copy(),
        existingAntiAffinity: state.existingAntiAffinity.copy(),
      };
    },
    change: (opaque, pod, { pod: moved, node: { nodeIndex }, by }, snapshot) => {
      const { required, requiredAnti, affinity, antiAffinity, existingAntiAffinity } = opaque as State;
      if (required.length > 0 && required.every((term) => termMatches(term, moved, snapshot)))
        for (const { topologyKey } of required) affinity.add(nodeIndex, topologyKey, by);
      for (const term of requiredAnti)
        if (termMatches(term, moved, snapshot)) antiAffinity.add(nodeIndex, term.topologyKey, by);
      for (const term of affinityTerms(moved).requiredAnti)
        if (termMatches(term, pod, snapshot)) existingAntiAffinity.add(nodeIndex, term.topologyKey, by);
    },
  },
  filter: (_, { nodeIndex }, opaque) => {
    const { required, requiredAnti, affinity, antiAffinity, existingAntiAffinity, matchesItself } = opaque as State;
    // The first pod of a group with affinity to itself may use any node that has the label.
    const isFirst = matchesItself && affinity.isEmpty;
    for (const { topologyKey } of required) {
      const count = affinity.at(nodeIndex, topologyKey);
      if (count === undefined || (count === 0 && !isFirst)) return affinityMismatch;
    }
    for (const { topologyKey } of requiredAnti)
      if ((antiAffinity.at(nodeIndex, topologyKey) ?? 0) > 0) return antiAffinityMismatch;
    return existingAntiAffinity.sumAt(nodeIndex) > 0 ? existingAntiAffinityMismatch : fits;
  },
  ...affinityScoring({ hardPodAffinityWeight: 1, ignorePreferredTermsOfExistingPods: false }),
  score: (_, { nodeIndex }, opaque) => (opaque as TopologyCounts).sumAt(nodeIndex),
  normalize: (points) => {
    let [min, max] = [Infinity, -Infinity];
    for (const point of points) {
      if (point > max) max = point;
      if (point < min) min = point;
    }
    return points.map((point) => (max === min ? 0 : Math.floor((100 * (point - min)) / (max - min))));
  },
};
