import { finishAll } from '../host/in-parallel.ts';
import type { ImagesByNode } from '../images/retention/checkpoint-images.ts';
import type { ClusterAgents, NodeCalls } from './contracts.ts';

/** Calls all nodes at once. It waits for every call, even if one of them fails. */
export async function onAllNodes<T>(
  { nodes }: ClusterAgents,
  call: (node: NodeCalls, name: string) => Promise<T>,
): Promise<readonly T[]> {
  const calls = [...nodes].map(([name, node]) => call(node, name));
  await finishAll(calls);
  return Promise.all(calls);
}

export async function listImagesByNode(agents: ClusterAgents): Promise<ImagesByNode> {
  return Object.fromEntries(await onAllNodes(agents, async (node, name) => [name, await node.listImages()] as const));
}
