import type { Random } from '../base/random.ts';
import { randomInt } from '../base/random.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import type { NodeRejection, Plugin, PluginState, Snapshot, WeightedPlugin } from './framework/framework.ts';
import type { StepTimer } from './instruments.ts';
import type { NodeState } from './framework/node-state.ts';

/** Scores of every node that fits, by plugin, in the order of `nodes`; empty if only one fits. */
export interface Scores {
  readonly nodes: readonly NodeState[];
  readonly points: ReadonlyMap<string, Int16Array>;
}

/** The rejection reasons by node index, and the scores of the other nodes. */
export interface Explanation {
  readonly refusals: ReadonlyMap<number, NodeRejection>;
  readonly scores: Scores;
}

/** The plugins' prepared state for one pod. */
export interface PreparedPod {
  readonly pod: Pod;
  readonly snapshot: Snapshot;
  /** Plugins whose filter applies to the pod, in upstream's order. */
  readonly filters: readonly PreparedFilter[];
}

interface PreparedFilter {
  readonly plugin: Plugin;
  readonly filter: NonNullable<Plugin['filter']>;
  readonly state: PluginState;
}

export type CycleResult =
  | {
      readonly kind: 'chosen';
      readonly nodeName: string;
      readonly explanation: Explanation;
      readonly checkedCount: number;
    }
  | {
      readonly kind: 'none';
      readonly nodeCount: number;
      readonly explanation: Explanation;
      readonly checkedCount: number;
      readonly prepared?: PreparedPod;
      readonly everywhere?: NodeRejection;
    };

/** With fewer nodes, all are compared. */
const sampledNodesMin = 100;
const sampledPercentMin = 5;
const noScores: Scores = { nodes: [], points: new Map() };

/**
 * Returns the number of feasible nodes to find. `percentage` is percentageOfNodesToScore. If it is 0, the result adapts
 * to the cluster size: all of 99 nodes, 42% of 1000, and 5% of 6000 or more.
 */
export function enoughNodes(count: number, percentage = 0): number {
  if (count < sampledNodesMin || percentage >= 100) return count;
  const percent = percentage > 0 ? percentage : Math.max(sampledPercentMin, 50 - Math.floor(count / 125));
  return Math.max(sampledNodesMin, Math.floor((count * percent) / 100));
}

export interface SearchOptions {
  /** The index of the node where the search starts. */
  readonly from?: number;
  readonly percentageOfNodesToScore?: number;
  /** Called when a step of the cycle has ended. */
  readonly ended?: StepTimer['ended'];
}

export const priorityOf = (pod: Pod): number => pod.spec.priority ?? 0;

/**
 * One scheduling cycle: prepare, filter, score, choose. Pure except for breaking ties randomly. The search ends when
 * enough nodes fit. The next search can continue after `checkedCount` nodes.
 */
export function scheduleOne(
  pod: Pod,
  snapshot: Snapshot,
  plugins: readonly WeightedPlugin[],
  random: Random,
  { from = 0, percentageOfNodesToScore = 0, ended }: SearchOptions = {},
): CycleResult {
  const prepared = prepare(pod, snapshot, plugins);
  const nodeCount = snapshot.nodes.length;
  if ('verdict' in prepared) {
    ended?.('PreFilter', prepared.verdict.kind === 'unschedulable' ? 'Unschedulable' : 'UnschedulableAndUnresolvable');
    const refusals = new Map(snapshot.nodes.map(({ nodeIndex }) => [nodeIndex, prepared.verdict]));
    return {
      kind: 'none',
      nodeCount,
      checkedCount: 0,
      explanation: { refusals, scores: noScores },
      everywhere: prepared.verdict,
    };
  }
  ended?.('PreFilter', 'Success');
  // Try the nominated node first.
  const nominated = snapshot.get(snapshot.nominations.nodeOf(pod) ?? '');
  if (nominated !== undefined && nodeRejectionOf(prepared, nominated) === undefined) {
    ended?.('Filter', 'Success');
    return {
      kind: 'chosen',
      nodeName: nominated.name,
      checkedCount: 0,
      explanation: { refusals: new Map(), scores: noScores },
    };
  }
  const enough = enoughNodes(nodeCount, percentageOfNodesToScore);
  const { fitting, refusals, checkedCount, everywhere } = search(prepared, from, enough);
  ended?.('Filter', 'Success');
  if (fitting.length === 0) {
    const explanation = { refusals, scores: noScores };
    return { kind: 'none', nodeCount, checkedCount, explanation, ...(everywhere ? { everywhere } : { prepared }) };
  }
  const { scores, totals } = scoreNodes(pod, fitting, snapshot, plugins, ended);
  return { kind: 'chosen', nodeName: best(fitting, totals, random), checkedCount, explanation: { refusals, scores } };
}

function prepare(
  pod: Pod,
  snapshot: Snapshot,
  plugins: readonly WeightedPlugin[],
): PreparedPod | { readonly verdict: NodeRejection } {
  const filters: PreparedFilter[] = [];
  for (const { plugin } of plugins) {
    const { state, verdict, skip } = plugin.preFilter?.(pod, snapshot) ?? {};
    if (verdict !== undefined && verdict.kind !== 'fits') return { verdict };
    if (plugin.filter !== undefined && skip !== true) filters.push({ plugin, filter: plugin.filter, state });
  }
  return { pod, snapshot, filters };
}

function search(
  prepared: PreparedPod,
  from: number,
  enough: number,
): {
  readonly fitting: readonly NodeState[];
  readonly refusals: ReadonlyMap<number, NodeRejection>;
  readonly checkedCount: number;
  readonly everywhere?: NodeRejection;
} {
  const { nodes } = prepared.snapshot;
  const refusals = new Map<number, NodeRejection>();
  const fitting: NodeState[] = [];
  let checkedCount = 0;
  for (; checkedCount < nodes.length && fitting.length < enough; checkedCount++) {
    const node = nodes[(from + checkedCount) % nodes.length] as NodeState;
    const rejection = nodeRejectionOf(prepared, node);
    if (rejection?.isForAll === true) {
      const all = new Map(nodes.map(({ nodeIndex }) => [nodeIndex, rejection]));
      return { fitting: [], refusals: all, checkedCount, everywhere: rejection };
    }
    if (rejection === undefined) fitting.push(node);
    else refusals.set(node.nodeIndex, rejection);
  }
  return { fitting, refusals, checkedCount };
}

/**
 * Returns why the pod does not fit on the node, or undefined if it does. It must fit together with the pods nominated
 * to the node that are at least as important, so that their capacity stays reserved; and also without them, because they
 * may never arrive and the pod's affinity may depend on them.
 */
export function nodeRejectionOf(prepared: PreparedPod, node: NodeState): NodeRejection | undefined {
  const { pod, snapshot } = prepared;
  const nominated = snapshot.nominations.on(node.name);
  if (nominated.length === 0) return filterNode(prepared, node);
  const coming = nominated.filter(
    (other) => priorityOf(other) >= priorityOf(pod) && other.metadata.uid !== pod.metadata.uid,
  );
  if (coming.length === 0) return filterNode(prepared, node);
  const crowded = withMoved(prepared, node, coming, 1);
  return filterNode(crowded.prepared, crowded.node) ?? filterNode(prepared, node);
}

/** Returns the verdict of the first plugin that rejects the node, in upstream's order. */
function filterNode({ pod, snapshot, filters }: PreparedPod, node: NodeState): NodeRejection | undefined {
  for (const { filter, state } of filters) {
    const verdict = filter(pod, node, state, snapshot);
    if (verdict.kind !== 'fits') return verdict;
  }
  return undefined;
}

/**
 * Returns all rejections of the first `nodesMax` nodes, by node and plugin, for diagnostics. A cycle needs only the
 * first one of each node.
 */
export function allRejections(
  pod: Pod,
  snapshot: Snapshot,
  plugins: readonly WeightedPlugin[],
  nodesMax: number,
): Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> {
  const prepared = prepare(pod, snapshot, plugins);
  const nodes = snapshot.nodes.slice(0, nodesMax);
  if ('verdict' in prepared) {
    const { plugin, reasons } = prepared.verdict;
    return Object.fromEntries(nodes.map(({ name }) => [name, { [plugin]: reasons }]));
  }
  const rejected = nodes.map((node) => {
    const verdicts = prepared.filters.map(({ filter, state }) => filter(pod, node, state, snapshot));
    const refusals = verdicts.flatMap((verdict) => (verdict.kind === 'fits' ? [] : [verdict]));
    return [node.name, Object.fromEntries(refusals.map(({ plugin, reasons }) => [plugin, reasons]))] as const;
  });
  return Object.fromEntries(rejected.filter(([, refusals]) => Object.keys(refusals).length > 0));
}

/** Returns copies of the state as if `pods` were added to the node (1) or removed from it (-1). */
export function withMoved(
  prepared: PreparedPod,
  node: NodeState,
  pods: readonly Pod[],
  by: 1 | -1,
): { readonly prepared: PreparedPod; readonly node: NodeState } {
  const { pod, snapshot } = prepared;
  const filters = prepared.filters.map((prepared) => {
    const { whatIf } = prepared.plugin;
    if (whatIf === undefined) return prepared;
    const state = whatIf.copy(prepared.state);
    for (const moved of pods) whatIf.change(state, pod, { pod: moved, node, by }, snapshot);
    return { ...prepared, state };
  });
  const uids = new Set(pods.map(({ metadata }) => metadata.uid));
  const left = by === 1 ? [...node.pods, ...pods] : node.pods.filter(({ metadata }) => !uids.has(metadata.uid));
  return { prepared: { ...prepared, filters }, node: node.withPods(left) };
}

function scoreNodes(
  pod: Pod,
  nodes: readonly NodeState[],
  snapshot: Snapshot,
  plugins: readonly WeightedPlugin[],
  ended: SearchOptions['ended'],
): { readonly scores: Scores; readonly totals: readonly number[] } {
  const totals = nodes.map(() => 0);
  if (nodes.length === 1) return { scores: noScores, totals };
  const scoring = [];
  for (const { plugin, weight } of plugins) {
    const { score } = plugin;
    if (score === undefined || weight === 0) continue;
    const state = plugin.preScore?.(pod, nodes, snapshot);
    if (plugin.preScore === undefined || state !== undefined) scoring.push({ plugin, weight, score, state });
  }
  ended?.('PreScore', 'Success');
  const points = new Map<string, Int16Array>();
  for (const { plugin, weight, score, state } of scoring) {
    const raw = nodes.map((node) => score(pod, node, state));
    const scaled = plugin.normalize?.(raw) ?? raw;
    const weighted = new Int16Array(nodes.length);
    for (let i = 0; i < nodes.length; i++) {
      const value = (scaled[i] as number) * weight;
      weighted[i] = value;
      totals[i] = (totals[i] as number) + value;
    }
    points.set(plugin.name, weighted);
  }
  ended?.('Score', 'Success');
  return { scores: { nodes, points }, totals };
}

function best(nodes: readonly NodeState[], totals: readonly number[], random: Random): string {
  let top = -Infinity;
  for (const total of totals) if (total > top) top = total;
  const equal = nodes.filter((_, i) => totals[i] === top);
  return (equal[randomInt(random, 0, equal.length)] as NodeState).name;
}

/** Upstream's message: "0/3 nodes are available: 1 node(s) ..., 2 Insufficient cpu." */
export function unschedulableMessage(
  nodeCount: number,
  refusals: ReadonlyMap<number, NodeRejection>,
  everywhere?: NodeRejection,
): string {
  if (nodeCount === 0) return 'no nodes available to schedule pods';
  const start = `0/${nodeCount} nodes are available:`;
  if (everywhere === undefined) return `${start} ${countedReasons(refusals.values())}.`;
  // The pod was rejected before any node was checked. Upstream appends the results of its PostFilter plugins. That for
  // devices fails with "not found" if an earlier plugin has rejected the pod.
  const postFilters =
    everywhere.plugin === 'DynamicResources'
      ? `no new claims to deallocate, preemption: ${start} ${nodeCount} Preemption is not helpful for scheduling.`
      : 'not found';
  return `${start} ${everywhere.reasons.join(', ')}. ${postFilters}`;
}

/** Counts the nodes for each reason: "1 node(s) ..., 2 Insufficient cpu". */
export function countedReasons(refusals: Iterable<Pick<NodeRejection, 'reasons'>>): string {
  const nodes = new Map<Pick<NodeRejection, 'reasons'>, number>();
  for (const rejection of refusals) nodes.set(rejection, (nodes.get(rejection) ?? 0) + 1);
  const counts = new Map<string, number>();
  for (const [{ reasons }, count] of nodes)
    for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + count);
  return [...counts]
    .map(([reason, count]) => `${count} ${reason}`)
    .sort()
    .join(', ');
}
