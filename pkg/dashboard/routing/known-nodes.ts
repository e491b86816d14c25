import type { Node } from '../../generated/types/core-v1.ts';
import type { NodeView, Model } from '../model/model.ts';

/**
 * Falls back to the node names in pod specs when the user cannot list nodes. Returns at least one node, which may have
 * no name.
 */
export function knownNodes({ nodes, workloads }: Pick<Model, 'nodes' | 'workloads'>): readonly NodeView[] {
  if (nodes.length > 0) return nodes;
  const names = new Set(
    workloads.flatMap(({ pods }) => pods.flatMap(({ nodeName }) => (nodeName === '' ? [] : nodeName))),
  );
  const known = names.size === 0 ? [''] : [...names].sort();
  return known.map((name) => ({
    name,
    object: { metadata: { name } } as Node,
    ready: true,
    allocatableCpu: 0,
    requestedCpu: 0,
  }));
}
