import type { NodeState } from './node-state.ts';
import type { PodsByNode } from './pod-index.ts';

/** The topology domains of one label. Nodes with the same value form one domain. */
export interface Domains {
  /** The domain of each node, by node index, or -1 if the node lacks the label. */
  readonly ofNode: Int32Array;
  readonly count: number;
  /** Whether every node has the label. */
  readonly isComplete: boolean;
}

export type Topology = (topologyKey: string) => Domains;

export function domainsOf(nodes: readonly NodeState[], topologyKey: string): Domains {
  const numbers = new Map<string, number>();
  const ofNode = new Int32Array(nodes.length).fill(-1);
  let isComplete = true;
  for (const [nodeIndex, { labels }] of nodes.entries()) {
    const value = Object.hasOwn(labels, topologyKey) ? labels[topologyKey] : undefined;
    if (value === undefined) {
      isComplete = false;
      continue;
    }
    const number = numbers.get(value) ?? numbers.size;
    numbers.set(value, number);
    ofNode[nodeIndex] = number;
  }
  return { ofNode, count: numbers.size, isComplete };
}

/** Pods by domain of one topology key, for the domains that have at least one eligible node. */
export class DomainCounts {
  readonly domains: Domains;
  /** -1 for a domain that does not count. */
  readonly #counts: Int32Array;
  #size: number;
  /** Undefined if it must be recomputed. */
  #least: number | undefined;
  constructor(domains: Domains, counts = new Int32Array(domains.count).fill(-1), size = 0) {
    this.domains = domains;
    this.#counts = counts;
    this.#size = size;
  }

  copy(): DomainCounts {
    return new DomainCounts(this.domains, this.#counts.slice(), this.#size);
  }

  /** Registers all domains. */
  registerAll(): void {
    this.#counts.fill(0);
    this.#size = this.domains.count;
  }

  /** Adding 0 registers the domain of the node at this index, which must have the label. */
  add(nodeIndex: number, amount: number): void {
    const domain = this.domains.ofNode[nodeIndex] as number;
    const before = this.#counts[domain] as number;
    if (before < 0) this.#size++;
    this.#counts[domain] = Math.max(0, before) + amount;
    this.#least = undefined;
  }

  /** Returns undefined if the node at this index lacks the label. */
  at(nodeIndex: number): number | undefined {
    const domain = this.domains.ofNode[nodeIndex] as number;
    return domain < 0 ? undefined : Math.max(0, this.#counts[domain] as number);
  }

  /** The number of registered domains. */
  get size(): number {
    return this.#size;
  }

  /** The lowest count, Infinity without domains. Cached, since it is read for every node. */
  get least(): number {
    if (this.#least !== undefined) return this.#least;
    let least = Infinity;
    for (const count of this.#counts) if (count >= 0 && count < least) least = count;
    this.#least = least;
    return least;
  }
}

interface Sums {
  readonly domains: Domains;
  readonly sums: Int32Array;
}

/** Sums by topology key and domain. */
export class TopologyCounts {
  readonly #topology: Topology;
  readonly #byKey = new Map<string, Sums>();
  #total = 0;
  constructor(topology: Topology) {
    this.#topology = topology;
  }

  copy(): TopologyCounts {
    const copied = new TopologyCounts(this.#topology);
    for (const [key, { domains, sums }] of this.#byKey) copied.#byKey.set(key, { domains, sums: sums.slice() });
    copied.#total = this.#total;
    return copied;
  }

  /** A node without the label is ignored. */
  add(nodeIndex: number, topologyKey: string, amount: number): void {
    const { domains, sums } = this.#sumsOf(topologyKey);
    const domain = domains.ofNode[nodeIndex] as number;
    if (domain < 0) return;
    sums[domain] = (sums[domain] as number) + amount;
    this.#total += amount;
  }

  addAll(pods: PodsByNode, topologyKey: string, weight = 1): void {
    for (const [nodeIndex, count] of pods) this.add(nodeIndex, topologyKey, count * weight);
  }

  /** Returns undefined if the node at this index lacks the label. */
  at(nodeIndex: number, topologyKey: string): number | undefined {
    const { domains, sums } = this.#sumsOf(topologyKey);
    const domain = domains.ofNode[nodeIndex] as number;
    return domain < 0 ? undefined : (sums[domain] as number);
  }

  /** The sum over all keys. */
  sumAt(nodeIndex: number): number {
    let sum = 0;
    for (const { domains, sums } of this.#byKey.values()) {
      const domain = domains.ofNode[nodeIndex] as number;
      if (domain >= 0) sum += sums[domain] as number;
    }
    return sum;
  }

  /** Whether nothing was added. */
  get isUntouched(): boolean {
    return this.#byKey.size === 0;
  }

  /** Whether all sums are zero. Valid only if sums cannot be negative. */
  get isEmpty(): boolean {
    return this.#total === 0;
  }

  #sumsOf(topologyKey: string): Sums {
    const known = this.#byKey.get(topologyKey);
    if (known !== undefined) return known;
    const domains = this.#topology(topologyKey);
    const made = { domains, sums: new Int32Array(domains.count) };
    this.#byKey.set(topologyKey, made);
    return made;
  }
}
