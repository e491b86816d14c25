import type { Node } from '../../generated/types/core-v1.ts';
import type { NodeView, Model } from '../model/model.ts';

/** Who may not list nodes still finds their names in the pods. At least one, which may be nameless. */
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
