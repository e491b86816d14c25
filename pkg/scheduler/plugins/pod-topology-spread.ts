import { fitsNode } from '../../api/selectors/node-affinity.ts';
import { matchesLabels, requirementsOfSelector, type Requirement } from '../../api/selectors/label-selector.ts';
import { findUntoleratedTaint } from '../../api/tolerations.ts';
import type { Pod, TopologySpreadConstraint } from '../../generated/types/core-v1.ts';
import { fits, type Plugin, rejectNode, type Snapshot } from '../framework/framework.ts';
import { requiredLabels } from '../framework/nodes-by-label.ts';
import type { NodeState } from '../framework/node-state.ts';
import { hasNodeAffinity } from './node-affinity.ts';
import { DomainCounts } from '../framework/topology.ts';

const name = 'PodTopologySpread';

interface Constraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  /** Undefined matches nothing. */
  readonly selector: readonly Requirement[] | undefined;
  /** Before 1.38, upstream counts no pods for an empty selector. */
  readonly countsNothing?: boolean;
  readonly honorAffinity: boolean;
  readonly honorTaints: boolean;
}

interface Counted {
  readonly constraint: Constraint;
  readonly domains: DomainCounts;
  /** 1 if the constraint counts the incoming pod too, otherwise 0. */
  readonly own: 0 | 1;
}

type State = readonly Counted[];

interface Weighted extends Counted {
  /** Keys with more domains get a higher weight, so that hostname spreading still matters with many hosts. */
  readonly weight: number;
}

function constraintOf(pod: Pod, row: TopologySpreadConstraint, ignoresEmpty: boolean): Constraint {
  const keys = (row.matchLabelKeys ?? []).flatMap((key) =>
    pod.metadata.labels?.[key] === undefined ? [] : [{ key, operator: 'In', values: [pod.metadata.labels[key]] }],
  );
  const selector =
    row.labelSelector === undefined || keys.length === 0
      ? row.labelSelector
      : { ...row.labelSelector, matchExpressions: [...(row.labelSelector.matchExpressions ?? []), ...keys] };
  const requirements = requirementsOfSelector(selector);
  return {
    topologyKey: row.topologyKey,
    maxSkew: row.maxSkew,
    minDomains: row.minDomains ?? 1,
    selector: requirements,
    countsNothing: ignoresEmpty && requirements?.length === 0,
    honorAffinity: row.nodeAffinityPolicy !== 'Ignore',
    honorTaints: row.nodeTaintsPolicy === 'Honor',
  };
}

const hasConstraints = ({ spec }: Pod): boolean => (spec.topologySpreadConstraints ?? []).length > 0;

function constraintsOf(pod: Pod, hard: boolean, ignoresEmpty: boolean): readonly Constraint[] {
  return (pod.spec.topologySpreadConstraints ?? [])
    .filter((row) => (row.whenUnsatisfiable === 'DoNotSchedule') === hard)
    .map((row) => constraintOf(pod, row, ignoresEmpty));
}

/** Labels that differ between the pods of one StatefulSet. */
const ownLabels = new Set([
  'statefulset.kubernetes.io/pod-name',
  'apps.kubernetes.io/pod-index',
  'controller-revision-hash',
]);

/** Controllers whose pods are interchangeable. */
const alike = new Set(['ReplicaSet', 'ReplicationController', 'StatefulSet']);

/** Returns the hard or soft default constraints for a pod without its own. */
type Defaults = (pod: Pod, hard: boolean, snapshot: Snapshot) => readonly Constraint[];

/** Returns the labels that the pods of the same workload have in common. */
function sharedLabels({ metadata }: Pod, snapshot: Snapshot): Readonly<Record<string, string>> {
  const { labels = {}, namespace = '', ownerReferences = [] } = metadata;
  // Upstream takes the controller's selector, which selects the same pods.
  if (ownerReferences.some(({ controller, kind }) => controller === true && alike.has(kind)))
    return Object.fromEntries(Object.entries(labels).filter(([label]) => !ownLabels.has(label)));
  const selectors = snapshot
    .serviceSelectors(namespace)
    .filter((selector) => Object.entries(selector).every(([label, value]) => labels[label] === value));
  return Object.assign({}, ...selectors) as Readonly<Record<string, string>>;
}

/**
 * Returns the selector that all default constraints share, or undefined if the pod belongs to no workload or Service.
 */
function workloadOf(pod: Pod, snapshot: Snapshot): Omit<Constraint, 'topologyKey' | 'maxSkew'> | undefined {
  const matchLabels = sharedLabels(pod, snapshot);
  if (Object.keys(matchLabels).length === 0) return undefined;
  return {
    minDomains: 1,
    selector: requirementsOfSelector({ matchLabels }),
    honorAffinity: true,
    honorTaints: false,
  };
}

/** Spreads softly over hosts and zones. */
const systemDefaults: Defaults = (pod, hard, snapshot) => {
  const workload = hard ? undefined : workloadOf(pod, snapshot);
  if (workload === undefined) return [];
  return [
    { topologyKey: 'kubernetes.io/hostname', maxSkew: 3, ...workload },
    { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 5, ...workload },
  ];
};

/** defaultConstraints of the plugin's arguments. */
export type DefaultConstraint = Pick<TopologySpreadConstraint, 'maxSkew' | 'topologyKey' | 'whenUnsatisfiable'>;

function listedDefaults(rows: readonly DefaultConstraint[]): Defaults {
  return (pod, hard, snapshot) => {
    const workload = workloadOf(pod, snapshot);
    if (workload === undefined) return [];
    return rows
      .filter(({ whenUnsatisfiable }) => (whenUnsatisfiable === 'DoNotSchedule') === hard)
      .map(({ topologyKey, maxSkew }) => ({ topologyKey, maxSkew, ...workload }));
  };
}

/** Pods that are being deleted do not count. */
function counts(pod: Pod, constraint: Constraint, other: Pod): boolean {
  return (
    constraint.countsNothing !== true &&
    other.metadata.deletionTimestamp === undefined &&
    selects(pod, constraint, other)
  );
}

function selects(pod: Pod, { selector }: Constraint, other: Pod): boolean {
  return (
    selector !== undefined &&
    other.metadata.namespace === pod.metadata.namespace &&
    matchesLabels(selector, other.metadata.labels)
  );
}

/** Whether the constraint counts pods on the node, which has the label. */
function includes(pod: Pod, { honorAffinity, honorTaints }: Constraint, node: NodeState): boolean {
  return (
    (!honorAffinity || fitsNode(pod.spec, node.node)) &&
    (!honorTaints || findUntoleratedTaint(node.node.spec.taints, pod.spec.tolerations) === undefined)
  );
}

/**
 * Counts the pods in each domain. With `together`, a node that lacks any of the labels is ignored for all constraints,
 * because the pod cannot be scheduled there.
 */
function countAll(pod: Pod, constraints: readonly Constraint[], snapshot: Snapshot, together: boolean): State {
  const { nodes, topology } = snapshot;
  const all = constraints.map(({ topologyKey }) => topology(topologyKey));
  return constraints.map((constraint, i) => {
    const domains = new DomainCounts(topology(constraint.topologyKey));
    const required = together ? all : all.slice(i, i + 1);
    const hasLabels = (nodeIndex: number): boolean =>
      required.every(({ ofNode }) => (ofNode[nodeIndex] as number) >= 0);
    const includesAll = !constraint.honorTaints && !(constraint.honorAffinity && hasNodeAffinity(pod));
    if (includesAll && required.every(({ isComplete }) => isComplete)) domains.registerAll();
    else
      for (const node of nodes)
        if (hasLabels(node.nodeIndex) && includes(pod, constraint, node)) domains.add(node.nodeIndex, 0);
    const matching = snapshot.pods.matching({
      key: `spread ${JSON.stringify([pod.metadata.namespace, constraint.selector])}`,
      matches: (other) => counts(pod, constraint, other),
      labels: requiredLabels(constraint.selector),
    });
    for (const [nodeIndex, count] of matching)
      if (hasLabels(nodeIndex) && includes(pod, constraint, nodes[nodeIndex] as NodeState))
        domains.add(nodeIndex, count);
    const { selector } = constraint;
    const own = selector !== undefined && matchesLabels(selector, pod.metadata.labels) ? 1 : 0;
    return { constraint, domains, own };
  });
}

/** Returns the number of domains that the nodes span for a label. Nodes without the label form one more domain. */
function domainsOf(topologyKey: string, nodes: readonly NodeState[], snapshot: Snapshot): number {
  if (topologyKey === 'kubernetes.io/hostname') return nodes.length;
  const { ofNode } = snapshot.topology(topologyKey);
  return new Set(nodes.map(({ nodeIndex }) => ofNode[nodeIndex])).size;
}

const withoutLabel = rejectNode(
  'unresolvable',
  name,
  "node(s) didn't match pod topology spread constraints (missing required label)",
);
const tooMany = rejectNode('unschedulable', name, "node(s) didn't match pod topology spread constraints");

/** The score of a node that lacks a topology label of the pod's constraints. It ranks last. */
const withoutDomain = -1;

/** topologySpreadConstraints: hard ones filter, soft ones score. `listed` replaces the system defaults. */
export const podTopologySpreadWith = (
  listed?: readonly DefaultConstraint[],
  { ignoresEmptySelectors = true } = {},
): Plugin => {
  const defaults = listed === undefined ? systemDefaults : listedDefaults(listed);
  const wanted: Defaults = (pod, hard, snapshot) =>
    hasConstraints(pod) ? constraintsOf(pod, hard, ignoresEmptySelectors) : defaults(pod, hard, snapshot);
  // The system defaults apply to all nodes, regardless of their labels.
  const needsLabels = (pod: Pod): boolean => listed !== undefined || hasConstraints(pod);
  return {
    name,
    retryOn: ['node-added', 'node-updated', 'pod-added', 'pod-deleted', 'pod-updated'],
    preFilter: (pod, snapshot) => {
      const hard = wanted(pod, true, snapshot);
      return hard.length === 0 ? { skip: true } : { state: countAll(pod, hard, snapshot, true) };
    },
    whatIf: {
      copy: (state) => (state as State).map((counted) => ({ ...counted, domains: counted.domains.copy() })),
      change: (state, pod, { pod: moved, node, by }) => {
        if ((state as State).some(({ domains }) => domains.at(node.nodeIndex) === undefined)) return;
        for (const { constraint, domains } of state as State)
          if (selects(pod, constraint, moved) && includes(pod, constraint, node)) domains.add(node.nodeIndex, by);
      },
    },
    filter: (_, { nodeIndex }, state) => {
      for (const { constraint, domains, own } of state as State) {
        const count = domains.at(nodeIndex);
        if (count === undefined) return withoutLabel;
        const least = domains.size < constraint.minDomains ? 0 : domains.least;
        if (count + own - least > constraint.maxSkew) return tooMany;
      }
      return fits;
    },
    preScore: (pod, fitting, snapshot): readonly Weighted[] | undefined => {
      const soft = wanted(pod, false, snapshot);
      if (soft.length === 0) return undefined;
      const together = needsLabels(pod);
      const eligible = together
        ? fitting.filter(({ labels }) => soft.every(({ topologyKey }) => labels[topologyKey] !== undefined))
        : fitting;
      return countAll(pod, soft, snapshot, together).map((counted) => ({
        ...counted,
        weight: Math.log(domainsOf(counted.constraint.topologyKey, eligible, snapshot) + 2),
      }));
    },
    score: (pod, { nodeIndex }, state) => {
      let sum = 0;
      for (const { constraint, domains, weight } of state as readonly Weighted[]) {
        const count = domains.at(nodeIndex);
        if (count !== undefined) sum = sum + count * weight + (constraint.maxSkew - 1);
        else if (needsLabels(pod)) return withoutDomain;
      }
      return Math.round(sum);
    },
    normalize: (points) => {
      let [min, max] = [Infinity, -Infinity];
      for (const point of points) {
        if (point === withoutDomain) continue;
        if (point > max) max = point;
        if (point < min) min = point;
      }
      return points.map((point) => {
        if (point === withoutDomain) return 0;
        return max === 0 ? 100 : Math.floor((100 * (max + min - point)) / max);
      });
    },
  };
};

export const podTopologySpread = podTopologySpreadWith();
