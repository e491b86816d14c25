import type { Node } from '../../../generated/types/core-v1.ts';
import { byName } from '../../diagnosis/model/by-name.ts';
import type { Model, NodeView } from '../../diagnosis/model/model.ts';

/** Returns a placeholder for a node of which only the name is known. */
export const placeholderNode = (name: string): NodeView => ({
  name,
  object: { metadata: { name } } as Node,
  ready: true,
  allocatableCpu: 0,
  requestedCpu: 0,
});

/**
 * Returns the cluster's nodes, followed by placeholders for nodes that only appear in pod specs. Those have been
 * deleted, or the user cannot list nodes.
 */
export function knownNodes({ nodes, workloads }: Pick<Model, 'nodes' | 'workloads'>): readonly NodeView[] {
  const names = new Set<string>();
  for (const { pods } of workloads) for (const { nodeName } of pods) names.add(nodeName);
  for (const { name } of [...nodes, { name: '' }]) names.delete(name);
  return names.size === 0 ? nodes : [...nodes, ...[...names].sort(byName).map(placeholderNode)];
}
