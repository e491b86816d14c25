import { optionFlag } from './cpu-options.ts';

/** `topologyManagerPolicyOptions`. */
export interface AlignmentOptions {
  /** Prefers the set of NUMA nodes with the shortest distances. */
  readonly preferClosest: boolean;
  /** The kubelet does not start on hosts with more NUMA nodes, because comparing all subsets would take too long. */
  readonly nodesMax: number;
}

const nodesMaxDefault = 8;
/** A set of nodes must fit into the bits of an integer. */
const nodesMaxPossible = 30;

/** Throws if an option is unknown or has an invalid value. */
export function alignmentOptions(given: Readonly<Record<string, string>>): AlignmentOptions {
  const { 'prefer-closest-numa-nodes': closest, 'max-allowable-numa-nodes': max, ...others } = given;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new Error(`unknown Topology Manager Policy option: "${unknown}"`);
  const nodesMax = max === undefined ? nodesMaxDefault : Number(max);
  if (!Number.isInteger(nodesMax) || nodesMax < nodesMaxDefault || nodesMax > nodesMaxPossible)
    throw new Error(
      `bad value for option "max-allowable-numa-nodes": ${JSON.stringify(max)} is not a number from ${nodesMaxDefault} to ${nodesMaxPossible}`,
    );
  return {
    preferClosest: closest !== undefined && optionFlag('prefer-closest-numa-nodes', closest),
    nodesMax,
  };
}
