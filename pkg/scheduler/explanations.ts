import type { Explanation } from './cycle.ts';
import type { NodeRejection } from './framework/framework.ts';
import type { NodeState } from './framework/node-state.ts';

/** The number of pods whose last cycle is kept; the oldest are removed first. */
const explanationsMax = 1000;

/** Nodes are stored as indexes, because every pod has hundreds or thousands of them. */
interface Kept {
  readonly atMs: number;
  readonly message: string;
  /** The names of all nodes by index. Many pods share one list. */
  readonly names: readonly string[];
  readonly rejected: readonly { readonly rejection: NodeRejection; readonly nodeIndexes: Uint32Array }[];
  readonly scored: Uint32Array;
  readonly points: ReadonlyMap<string, Int16Array>;
}

export interface PodExplanation {
  /** When the cycle ended, in milliseconds since 1970. */
  readonly atMs: number;
  readonly message: string;
  /** Keyed by node name. */
  readonly refusals: Readonly<Record<string, NodeRejection>>;
  /** Keyed by node name, then by plugin. */
  readonly scores: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

interface RejectedNodes {
  readonly rejection: NodeRejection;
  readonly nodeIndexes: number[];
}

/** Groups nodes with the same rejection. Most share the same object, so few strings are built and compared. */
function grouped(refusals: ReadonlyMap<number, NodeRejection>): Kept['rejected'] {
  const byText = new Map<string, RejectedNodes>();
  const known = new Map<NodeRejection, RejectedNodes>();
  const groupOf = (rejection: NodeRejection): RejectedNodes => {
    const text = `${rejection.kind} ${rejection.plugin} ${rejection.reasons.join()}`;
    const group = byText.get(text) ?? { rejection, nodeIndexes: [] };
    byText.set(text, group);
    known.set(rejection, group);
    return group;
  };
  for (const [nodeIndex, rejection] of refusals)
    (known.get(rejection) ?? groupOf(rejection)).nodeIndexes.push(nodeIndex);
  return [...byText.values()].map(({ rejection, nodeIndexes }) => ({
    rejection,
    nodeIndexes: Uint32Array.from(nodeIndexes),
  }));
}

/** Stores the scheduling decisions for recent pods. */
export class Explanations {
  readonly #kept = new Map<string, Kept>();
  #nodes: readonly NodeState[] = [];
  #names: readonly string[] = [];

  /** `nodes` are those of the cycle's snapshot. */
  remember(
    key: string,
    { refusals, scores }: Explanation,
    message: string,
    nodes: readonly NodeState[],
    atMs: number,
  ): void {
    if (nodes !== this.#nodes) {
      this.#nodes = nodes;
      this.#names = nodes.map(({ name }) => name);
    }
    this.#kept.delete(key);
    this.#kept.set(key, {
      atMs,
      message,
      names: this.#names,
      rejected: grouped(refusals),
      scored: Uint32Array.from(scores.nodes, ({ nodeIndex }) => nodeIndex),
      points: scores.points,
    });
    const oldest = this.#kept.keys().next();
    if (this.#kept.size > explanationsMax && oldest.done !== true) this.#kept.delete(oldest.value);
  }

  forget(key: string): void {
    this.#kept.delete(key);
  }

  /** The pods whose last cycle is kept, the oldest first. */
  keys(): readonly string[] {
    return [...this.#kept.keys()];
  }

  get(key: string): PodExplanation | undefined {
    const kept = this.#kept.get(key);
    if (kept === undefined) return undefined;
    const { atMs, message, names, rejected, scored, points } = kept;
    const nameOf = (nodeIndex: number): string => names[nodeIndex] ?? '';
    const refusals = rejected.flatMap(({ rejection, nodeIndexes }) =>
      Array.from(nodeIndexes, (nodeIndex) => [nameOf(nodeIndex), rejection] as const),
    );
    const scores = Array.from(
      scored,
      (nodeIndex, i) =>
        [
          nameOf(nodeIndex),
          Object.fromEntries([...points].map(([plugin, values]) => [plugin, values[i] as number])),
        ] as const,
    );
    return { atMs, message, refusals: Object.fromEntries(refusals), scores: Object.fromEntries(scores) };
  }
}
