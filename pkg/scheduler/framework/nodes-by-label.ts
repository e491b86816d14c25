import type { Requirement } from '../../api/selectors/label-selector.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

export type Label = readonly [key: string, value: string];
export type NodesWithPods = readonly { readonly pods: readonly Pod[] }[];
/** Pod counts by node index, without zeros. */
type Counts = Map<number, number>;

/** Users choose the keys, and each costs memory for every pod. */
const keysMax = 32;
const nowhere: Counts = new Map();

/** Returns the labels that every pod has that matches the selector. */
export function requiredLabels(selector: readonly Requirement[] = []): readonly Label[] {
  return selector.flatMap(({ key, operator, values: [value, ...others] }) =>
    (operator === '=' || operator === 'in') && value !== undefined && others.length === 0
      ? [[key, value] as const]
      : [],
  );
}

export function addCount(counts: Counts, nodeIndex: number, by: number): void {
  const sum = (counts.get(nodeIndex) ?? 0) + by;
  if (sum === 0) counts.delete(nodeIndex);
  else counts.set(nodeIndex, sum);
}

/** The nodes on which pods have a label. A label key is indexed from the first time that it is asked for. */
export class NodesByLabel {
  readonly #nodes: NodesWithPods;
  readonly #byKey = new Map<string, Map<string, Counts>>();
  constructor(nodes: NodesWithPods) {
    this.#nodes = nodes;
  }

  change(pod: Pod, nodeIndex: number, by: 1 | -1): void {
    for (const [key, byValue] of this.#byKey) count(byValue, pod.metadata.labels?.[key], nodeIndex, by);
  }

  /** Returns the label that is on the fewest nodes, and those nodes. Undefined if none of the labels can be indexed. */
  rarest(labels: readonly Label[]): { readonly label: Label; readonly nodeIndexes: Counts } | undefined {
    const found = labels.flatMap((label) => {
      const byValue = this.#indexOf(label[0]);
      return byValue === undefined ? [] : [{ label, nodeIndexes: byValue.get(label[1]) ?? nowhere }];
    });
    return found.sort((a, b) => a.nodeIndexes.size - b.nodeIndexes.size)[0];
  }

  #indexOf(key: string): ReadonlyMap<string, Counts> | undefined {
    const known = this.#byKey.get(key);
    if (known !== undefined || this.#byKey.size >= keysMax) return known;
    const byValue = new Map<string, Counts>();
    for (const [nodeIndex, { pods }] of this.#nodes.entries())
      for (const { metadata } of pods) count(byValue, metadata.labels?.[key], nodeIndex, 1);
    this.#byKey.set(key, byValue);
    return byValue;
  }
}

function count(byValue: Map<string, Counts>, value: string | undefined, nodeIndex: number, by: 1 | -1): void {
  if (value === undefined) return;
  const counts = byValue.get(value) ?? new Map<number, number>();
  addCount(counts, nodeIndex, by);
  if (counts.size === 0) byValue.delete(value);
  else byValue.set(value, counts);
}
