import { fitsNode, matchesTerm } from '../../api/selectors/node-affinity.ts';
import type { NodeAffinity, Pod, PreferredSchedulingTerm } from '../../generated/types/core-v1.ts';
import { fits, normalizeByMax, type Plugin, type Verdict } from '../framework/framework.ts';

/** Whether spec.nodeSelector or required node affinity restrict the pod's nodes. */
export function hasNodeAffinity({ spec }: Pod): boolean {
  return (
    spec.nodeSelector !== undefined ||
    spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined
  );
}

const rejected: Verdict = {
  kind: 'unresolvable',
  plugin: 'NodeAffinity',
  reasons: ["node(s) didn't match Pod's node affinity/selector"],
};

const rejectedForAll: Verdict = {
  kind: 'unresolvable',
  plugin: 'NodeAffinity',
  reasons: ["node(s) didn't match scheduler-enforced node affinity"],
};

/** `added` (addedAffinity of the plugin's arguments) restricts the nodes of all pods, together with their own affinity. */
export function nodeAffinityWith(added: NodeAffinity): Plugin {
  const required = added.requiredDuringSchedulingIgnoredDuringExecution;
  const spec = { affinity: { nodeAffinity: added } };
  return {
    ...nodeAffinity,
    preFilter: (pod) => (required !== undefined || hasNodeAffinity(pod) ? {} : { skip: true }),
    filter: (pod, node) => {
      if (required !== undefined && !fitsNode(spec, node.node)) return rejectedForAll;
      return fitsNode(pod.spec, node.node) ? fits : rejected;
    },
    preScore: (pod) => preferredTerms(added.preferredDuringSchedulingIgnoredDuringExecution, pod),
  };
}

function preferredTerms(
  added: readonly PreferredSchedulingTerm[] = [],
  { spec }: Pod,
): readonly PreferredSchedulingTerm[] | undefined {
  const terms = [...added, ...(spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])];
  return terms.length === 0 ? undefined : terms;
}

export const nodeAffinity: Plugin = {
  name: 'NodeAffinity',
  retryOn: ['node-added', 'node-updated'],
  preFilter: (pod) => (hasNodeAffinity(pod) ? {} : { skip: true }),
  filter: (pod, node) => (fitsNode(pod.spec, node.node) ? fits : rejected),
  preScore: (pod) => preferredTerms(undefined, pod),
  score: (_, node, preferred) =>
    (preferred as readonly PreferredSchedulingTerm[]).reduce(
      (sum, term) => (matchesTerm(term.preference, node.node) ? sum + term.weight : sum),
      0,
    ),
  normalize: (points) => normalizeByMax(points),
};
