import type { Pod } from '../../generated/types/core-v1.ts';
import { affinityTerms, type Term } from './affinity-terms.ts';
import { addCount, NodesByLabel, type Label, type NodesWithPods } from './nodes-by-label.ts';

/** Pod counts by node index. Nodes without matching pods are absent. */
export type PodsByNode = ReadonlyMap<number, number>;

/** Selects pods by properties that are immutable while they are on a node, or whose changes the cache reports. */
export interface PodSelection {
  /** Equal for selections of the same pods. */
  readonly key: string;
  readonly matches: (pod: Pod) => boolean;
  /** Labels that all matching pods have, so that most other pods need not be tested. */
  readonly labels?: readonly Label[];
}

/** Scheduled pods that have the same affinity term. */
export interface TermOwners {
  readonly term: Term;
  /** The weight of a preferred term in a score. The profile sets the weight of required terms. */
  readonly weight: number | 'required';
  readonly pods: PodsByNode;
}

/** The maximum number of selections whose counts are maintained. The least recently used are evicted first. */
const selectionsMax = 1000;

interface Counted {
  readonly matches: PodSelection['matches'];
  readonly label: Label | undefined;
  readonly pods: Map<number, number>;
}

interface Owners extends TermOwners {
  readonly pods: Map<number, number>;
}

/**
 * Counts scheduled pods for the selectors of affinity and topology spread. A count is computed once and
 * then updated incrementally, so that a scheduling cycle does not visit every pod.
 *
 *   web-1 and web-2 on node 0, web-3 on node 4     matching(app=web) -> {0: 2, 4: 1}
 *   web-2 is deleted: change(web-2, 0, -1)         matching(app=web) -> {0: 1, 4: 1}
 */
export class PodIndex {
  readonly #selections = new Map<string, Counted>();
  readonly #antiAffinity = new Map<string, Owners>();
  readonly #scoring = new Map<string, Owners>();
  #nodes: NodesWithPods = [];
  #labels = new NodesByLabel([]);

  /** Recounts after node indexes have changed. The array must stay current until the next reset. */
  reset(nodes: NodesWithPods): void {
    this.#nodes = nodes;
    this.#labels = new NodesByLabel(nodes);
    this.#selections.clear();
    this.#antiAffinity.clear();
    this.#scoring.clear();
    for (const [nodeIndex, { pods }] of nodes.entries()) for (const pod of pods) this.#changeOwners(pod, nodeIndex, 1);
  }

  /** Selections may depend on the labels of namespaces. */
  namespacesChanged(): void {
    this.#selections.clear();
  }

  /** `by` is 1 for a pod that was added to the node and -1 for one that was removed. */
  change(pod: Pod, nodeIndex: number, by: 1 | -1): void {
    const { labels } = pod.metadata;
    for (const { matches, label, pods } of this.#selections.values())
      if ((label === undefined || labels?.[label[0]] === label[1]) && matches(pod)) addCount(pods, nodeIndex, by);
    this.#labels.change(pod, nodeIndex, by);
    this.#changeOwners(pod, nodeIndex, by);
  }

  matching(selection: PodSelection): PodsByNode {
    const known = this.#selections.get(selection.key);
    if (known !== undefined) {
      this.#selections.delete(selection.key);
      this.#selections.set(selection.key, known);
      return known.pods;
    }
    const counted = new Map<number, number>();
    const { key, matches, labels = [] } = selection;
    const { label, nodeIndexes = this.#nodes } = this.#labels.rarest(labels) ?? {};
    for (const nodeIndex of nodeIndexes.keys())
      for (const pod of this.#nodes[nodeIndex]?.pods ?? []) if (matches(pod)) addCount(counted, nodeIndex, 1);
    this.#selections.set(key, { matches, label, pods: counted });
    const oldest = this.#selections.keys().next();
    if (this.#selections.size > selectionsMax && oldest.done !== true) this.#selections.delete(oldest.value);
    return counted;
  }

  /** Returns the required anti-affinity terms of scheduled pods. */
  antiAffinity(): Iterable<TermOwners> {
    return this.#antiAffinity.values();
  }

  /** Returns the terms of scheduled pods that affect the scores of matching pods. */
  scoring(): Iterable<TermOwners> {
    return this.#scoring.values();
  }

  #changeOwners(pod: Pod, nodeIndex: number, by: 1 | -1): void {
    const { required, requiredAnti, preferred } = affinityTerms(pod);
    for (const term of requiredAnti) changeOwner(this.#antiAffinity, { term, weight: 'required', nodeIndex, by });
    for (const term of required) changeOwner(this.#scoring, { term, weight: 'required', nodeIndex, by });
    for (const term of preferred) changeOwner(this.#scoring, { term, weight: term.weight, nodeIndex, by });
  }
}

function changeOwner(
  owners: Map<string, Owners>,
  {
    term,
    weight,
    nodeIndex,
    by,
  }: Pick<TermOwners, 'term' | 'weight'> & { readonly nodeIndex: number; readonly by: 1 | -1 },
): void {
  const key = `${weight} ${term.topologyKey} ${term.selects}`;
  const known = owners.get(key) ?? { term, weight, pods: new Map<number, number>() };
  addCount(known.pods, nodeIndex, by);
  if (known.pods.size === 0) owners.delete(key);
  else owners.set(key, known);
}
