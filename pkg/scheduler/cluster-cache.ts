import type { Features } from '../api/features/features.ts';
import { sameJson } from '../base/same-json.ts';
import { isPodTerminal } from '../api/pod.ts';
import { keyOf } from '../client/resource.ts';
import type { Node, Pod } from '../generated/types/core-v1.ts';
import type { Snapshot } from './framework/framework.ts';
import { imagesOf, NodeState } from './framework/node-state.ts';
import { Nominations } from './nominations.ts';
import { PodIndex } from './framework/pod-index.ts';
import { domainsOf, type Domains } from './framework/topology.ts';

const zoneLabel = 'topology.kubernetes.io/zone';
/** With more changes than this since the last snapshot, the pod index is rebuilt. */
const movesMax = 10_000;

/** A pod that was added to a node (1) or removed from it (-1). */
interface Move {
  readonly pod: Pod;
  readonly nodeName: string;
  readonly by: 1 | -1;
}

/**
 * Nodes and the pods on them, including pods that this scheduler has placed but not yet seen bound ("assumed"). An
 * assumed pod counts immediately, so the next cycle sees it. The informer's version of the pod replaces it; `forget`
 * removes it if binding failed.
 */
export class ClusterCache {
  readonly nominations = new Nominations();
  readonly #nodes = new Map<string, Node>();
  readonly #pods = new Map<string, Pod>();
  readonly #byNode = new Map<string, Map<string, Pod>>();
  readonly #assumed = new Set<string>();
  readonly #others: Pick<Snapshot, 'namespaceLabels' | 'serviceSelectors' | 'volumes'>;
  /** The nodes of the last snapshot, and which of them are outdated. */
  #states: NodeState[] = [];
  readonly #nodeIndexes = new Map<string, number>();
  readonly #stale = new Set<string>();
  #reordered = true;
  readonly #index = new PodIndex();
  /** Changes that are not applied to the index yet. */
  #moves: Move[] = [];
  /** Computed on demand and cached until a node changes. */
  readonly #domains = new Map<string, Domains>();
  readonly #imageCounts = new Map<string, number>();
  readonly #features: Features;
  /** `others` are included unchanged in every snapshot. */
  constructor(others: Pick<Snapshot, 'namespaceLabels' | 'serviceSelectors' | 'volumes'>, features: Features) {
    this.#others = others;
    this.#features = features;
  }

  setNode(node: Node): void {
    const name = node.metadata.name ?? '';
    const before = this.#nodes.get(name);
    if (before === undefined || zoneOf(before) !== zoneOf(node)) this.#reordered = true;
    if (!sameJson(before?.metadata.labels, node.metadata.labels)) this.#domains.clear();
    if (!sameJson(before?.status.images, node.status.images)) this.#imageCounts.clear();
    this.#nodes.set(name, node);
    this.#stale.add(name);
  }

  removeNode(name: string): void {
    this.#nodes.delete(name);
    this.#reordered = true;
  }

  /** Call when the labels of a namespace have changed. */
  namespacesChanged(): void {
    this.#index.namespacesChanged();
  }

  node(name: string): Node | undefined {
    return this.#nodes.get(name);
  }

  /** Updates a pod that has a node. */
  setPod(pod: Pod): void {
    const key = keyOf(pod);
    this.#assumed.delete(key);
    this.nominations.remove(pod);
    const before = this.#pods.get(key);
    if (before !== undefined && !isPodTerminal(pod) && countsAlike(before, pod)) {
      this.#put(key, pod);
      return;
    }
    this.#take(key);
    if (isPodTerminal(pod)) return;
    this.#put(key, pod);
    this.#moved(pod, 1);
  }

  removePod(pod: Pod): void {
    this.#take(keyOf(pod));
    this.#assumed.delete(keyOf(pod));
  }

  assume(pod: Pod, nodeName: string): void {
    const placed = { ...pod, spec: { ...pod.spec, nodeName } };
    this.#take(keyOf(pod));
    this.#put(keyOf(pod), placed);
    this.#moved(placed, 1);
    this.#assumed.add(keyOf(pod));
  }

  forget(pod: Pod): void {
    if (this.#assumed.delete(keyOf(pod))) this.#take(keyOf(pod));
  }

  isAssumed(key: string): boolean {
    return this.#assumed.has(key);
  }

  #put(key: string, pod: Pod): void {
    const nodeName = pod.spec.nodeName ?? '';
    this.#pods.set(key, pod);
    const there = this.#byNode.get(nodeName) ?? new Map<string, Pod>();
    there.set(key, pod);
    this.#byNode.set(nodeName, there);
    this.#stale.add(nodeName);
  }

  #take(key: string): void {
    const pod = this.#pods.get(key);
    const nodeName = pod?.spec.nodeName;
    if (pod === undefined || nodeName === undefined) return;
    this.#pods.delete(key);
    const there = this.#byNode.get(nodeName);
    there?.delete(key);
    if (there?.size === 0) this.#byNode.delete(nodeName);
    this.#stale.add(nodeName);
    this.#moved(pod, -1);
  }

  #moved(pod: Pod, by: 1 | -1): void {
    if (this.#moves.length >= movesMax) this.#reordered = true;
    if (this.#reordered) this.#moves = [];
    else this.#moves.push({ pod, nodeName: pod.spec.nodeName ?? '', by });
  }

  /** Recomputes only nodes that changed since the last snapshot. The snapshot is valid until the cache changes. */
  snapshot(): Snapshot {
    const reordered = this.#reordered;
    if (reordered) this.#reorder();
    for (const name of this.#stale) {
      const [nodeIndex, node] = [this.#nodeIndexes.get(name), this.#nodes.get(name)];
      if (nodeIndex !== undefined && node !== undefined)
        this.#states[nodeIndex] = new NodeState(
          node,
          [...(this.#byNode.get(name)?.values() ?? [])],
          nodeIndex,
          this.#features,
        );
    }
    this.#stale.clear();
    if (reordered) this.#index.reset(this.#states);
    else
      for (const { pod, nodeName, by } of this.#moves) {
        const nodeIndex = this.#nodeIndexes.get(nodeName);
        if (nodeIndex !== undefined) this.#index.change(pod, nodeIndex, by);
      }
    if (this.#moves.length > 0) this.#moves = [];
    const [states, nodeIndexes] = [this.#states, this.#nodeIndexes];
    const get = (name: string): NodeState | undefined => {
      const nodeIndex = nodeIndexes.get(name);
      return nodeIndex === undefined ? undefined : states[nodeIndex];
    };
    return {
      nodes: states,
      get,
      nominations: this.nominations,
      topology: this.#topology,
      pods: this.#index,
      countWithImage: this.#countWithImage,
      ...this.#others,
    };
  }

  readonly #topology: Snapshot['topology'] = (topologyKey) => {
    const known = this.#domains.get(topologyKey) ?? domainsOf(this.#states, topologyKey);
    this.#domains.set(topologyKey, known);
    return known;
  };

  readonly #countWithImage: Snapshot['countWithImage'] = (image) => {
    const known =
      this.#imageCounts.get(image) ??
      this.#states.reduce((count, { node }) => (imagesOf(node).has(image) ? count + 1 : count), 0);
    this.#imageCounts.set(image, known);
    return known;
  };

  /** Orders nodes by name within a zone, alternating between zones. */
  #reorder(): void {
    const zones = Map.groupBy([...this.#nodes.keys()].sort(), (name) => zoneOf(this.#nodes.get(name) as Node));
    const columns = [...zones.values()];
    const names = Array.from({ length: Math.max(0, ...columns.map(({ length }) => length)) }, (_, row) =>
      columns.flatMap((column) => column[row] ?? []),
    ).flat();
    const known = this.#states;
    const nodeIndexes = new Map(this.#nodeIndexes);
    this.#nodeIndexes.clear();
    this.#domains.clear();
    this.#imageCounts.clear();
    this.#states = names.map((name, nodeIndex) => {
      this.#nodeIndexes.set(name, nodeIndex);
      const state = nodeIndexes.get(name) === nodeIndex ? known[nodeIndex] : undefined;
      if (state === undefined) this.#stale.add(name);
      return state ?? new NodeState(this.#nodes.get(name) as Node, [], nodeIndex, this.#features);
    });
    this.#reordered = false;
  }
}

function zoneOf(node: Node): string {
  return node.metadata.labels?.[zoneLabel] ?? '';
}

/** Whether the index would count both versions of a pod in the same way. Most updates only change the status. */
function countsAlike(before: Pod, after: Pod): boolean {
  return (
    before.spec.nodeName === after.spec.nodeName &&
    (before.metadata.deletionTimestamp === undefined) === (after.metadata.deletionTimestamp === undefined) &&
    sameJson(before.metadata.labels, after.metadata.labels) &&
    sameJson(before.spec.affinity, after.spec.affinity)
  );
}
