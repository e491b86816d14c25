import { qosClass } from '../../api/resources.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { isSidecar } from '../../api/pod.ts';
import { podUid } from '../contracts/labels.ts';
import { memoryBytes } from '../pod/resources.ts';
import { countNodes, type Hint, nodeMaskOf, nodesOf, preferNarrow, subsets } from './hints.ts';
import { mostAtOnce } from './pod-shares.ts';
import { hasPodResources } from './cpu-pool.ts';

/** Memory on a set of NUMA nodes that is assigned to one container. */
export interface MemoryBlock {
  readonly numaAffinity: readonly number[];
  readonly type: string;
  readonly size: number;
}
/** By pod uid and container name. */
export type MemoryAssignments = Readonly<Record<string, Readonly<Record<string, readonly MemoryBlock[]>>>>;

/** The memory of a NUMA node for containers, and what is in use. */
export interface NodeMemory {
  readonly id: number;
  readonly allocatable: number;
  free: number;
  /** The number of blocks on this node. */
  blocks: number;
  /** The nodes that serve the same containers. Groups never overlap, or one could consume another's memory. */
  group: readonly number[];
}

function wantedBytes(pod: Pod, container: Container): number {
  return qosClass(pod) === 'Guaranteed' && !hasPodResources(pod) ? memoryBytes(container.resources?.requests) : 0;
}

/**
 * The host's memory by NUMA node. Containers of Guaranteed pods get memory from the fewest nodes possible. Every method
 * is atomic: if it throws, nothing has changed.
 */
export class MemoryPool {
  /** The allocatable bytes of each node. */
  readonly allocatable: ReadonlyMap<number, number>;
  #assignments: MemoryAssignments;
  constructor(allocatable: ReadonlyMap<number, number>, former: MemoryAssignments = {}) {
    this.allocatable = allocatable;
    this.#assignments = former;
    const used = Object.values(former).flatMap((containers) => Object.values(containers).flat());
    if (used.some(({ numaAffinity }) => numaAffinity.some((id) => !allocatable.has(id))))
      throw new Error('[memorymanager] the memory assignment uses the NUMA that does not exist');
  }

  get assignments(): MemoryAssignments {
    return this.#assignments;
  }
  blocks(uid: string, container: string): readonly MemoryBlock[] {
    return this.#assignments[uid]?.[container] ?? [];
  }

  /** Returns the state of each node, which follows from the assignments. */
  nodes(): readonly NodeMemory[] {
    const nodes = [...this.allocatable].map(
      ([id, allocatable]): NodeMemory => ({ id, allocatable, free: allocatable, blocks: 0, group: [id] }),
    );
    for (const { numaAffinity, size } of Object.values(this.#assignments).flatMap((all) => Object.values(all).flat())) {
      let rest = size;
      for (const node of nodes.filter(({ id }) => numaAffinity.includes(id))) {
        const part = Math.min(node.free, rest);
        node.free -= part;
        rest -= part;
        node.blocks++;
        node.group = numaAffinity;
      }
    }
    return nodes;
  }

  /** Returns the memory that the pod's completed init containers hold on exactly these nodes. */
  #left(pod: Pod, container: Container | undefined, ids: readonly number[]): number {
    const blocks = initBefore(pod, container).flatMap((name) => this.blocks(podUid(pod), name));
    return blocks.filter(({ numaAffinity }) => same(numaAffinity, ids)).reduce((sum, { size }) => sum + size, 0);
  }

  /** Returns topology hints for a container or the whole pod, or undefined if its memory is not pinned. */
  hints(pod: Pod, container?: Container): readonly Hint[] | undefined {
    const size =
      container === undefined ? mostAtOnce(pod, (each) => wantedBytes(pod, each)) : wantedBytes(pod, container);
    if (size === 0) return undefined;
    const topology = [...this.allocatable.keys()];
    const present = Object.entries(this.#assignments[podUid(pod)] ?? {}).find(
      ([name]) => container === undefined || name === container.name,
    );
    if (present !== undefined)
      return present[1].map(({ numaAffinity }) => ({ nodes: nodeMaskOf(numaAffinity, topology), preferred: true }));
    const nodes = this.nodes();
    const of = (mask: number): readonly NodeMemory[] => nodes.filter((_, index) => (mask & (1 << index)) !== 0);
    const sum = (mask: number, part: 'allocatable' | 'free'): number =>
      of(mask).reduce((total, node) => total + node[part], 0);
    const large = [...subsets(2 ** topology.length - 1)].filter((mask) => sum(mask, 'allocatable') >= size);
    const possible = large.filter(
      (mask) => fitsGroups(of(mask)) && sum(mask, 'free') + this.#left(pod, container, nodesOf(mask, topology)) >= size,
    );
    return preferNarrow(possible, Math.min(...large.map(countNodes)));
  }

  /** Assigns memory to a container from these nodes, adding more nodes if they do not have enough. */
  give(pod: Pod, container: Container, wanted: readonly number[] = []): void {
    const uid = podUid(pod);
    const size = wantedBytes(pod, container);
    if (size === 0 || this.#assignments[uid]?.[container.name] !== undefined) return;
    const topology = [...this.allocatable.keys()];
    const mask = nodeMaskOf(wanted, topology);
    const [best] = (this.hints(pod, container) ?? [])
      .filter(({ nodes = 0 }) => (nodes & mask) === mask)
      .sort((a, b) => Number(b.preferred) - Number(a.preferred) || order(a.nodes ?? 0, b.nodes ?? 0));
    if (best === undefined)
      throw new Error(
        mask === 0
          ? '[memorymanager] failed to get the default NUMA affinity, no NUMA nodes with enough memory is available'
          : '[memorymanager] failed to find NUMA nodes to extend the current topology hint',
      );
    const numaAffinity = nodesOf(best.nodes ?? 0, topology);
    this.#assignments = {
      ...this.#assignments,
      [uid]: {
        ...this.#withoutLeft(pod, container, numaAffinity, size),
        [container.name]: [{ numaAffinity, type: 'memory', size }],
      },
    };
  }

  /** Subtracts reused memory from completed init containers, so that it is not counted twice. */
  #withoutLeft(pod: Pod, container: Container, ids: readonly number[], size: number): MemoryAssignments[string] {
    const own = { ...this.#assignments[podUid(pod)] };
    let rest = size;
    for (const name of initBefore(pod, container))
      own[name] = (own[name] ?? []).map((block) => {
        const part = same(block.numaAffinity, ids) ? Math.min(block.size, rest) : 0;
        rest -= part;
        return { ...block, size: block.size - part };
      });
    return own;
  }

  /** Releases the memory of terminated pods. Returns whether anything was released. */
  release(isOver: (uid: string) => boolean): boolean {
    const kept = Object.entries(this.#assignments).filter(([uid]) => !isOver(uid));
    if (kept.length === Object.keys(this.#assignments).length) return false;
    this.#assignments = Object.fromEntries(kept);
    return true;
  }
}

const same = (left: readonly number[], right: readonly number[]): boolean => left.join() === right.join();
const order = (a: number, b: number): number => countNodes(a) - countNodes(b) || a - b;

/** Returns the names of init containers that complete before this container starts. */
function initBefore({ spec }: Pod, container: Container | undefined): readonly string[] {
  const init = spec.initContainers ?? [];
  const at = init.findIndex(({ name }) => name === container?.name);
  return (at < 0 ? init : init.slice(0, at)).filter((each) => !isSidecar(each)).map(({ name }) => name);
}

/** Reports whether a container can use memory from all these nodes, which must be unused or already form a group. */
function fitsGroups(nodes: readonly NodeMemory[]): boolean {
  const ids = nodes.map(({ id }) => id);
  return nodes.length === 1
    ? nodes[0]?.group.length === 1
    : nodes.every(({ blocks, group }) => blocks === 0 || same(group, ids));
}
