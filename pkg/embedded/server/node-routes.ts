import type { ApiRoute } from './route.ts';

const name = { type: 'string', prose: 'Default: node-1, node-2, ...' } as const;

export const nodeRoutes: readonly ApiRoute[] = [
  {
    method: 'POST',
    path: '/nodes',
    prose: 'Adds a node without a machine, on which every pod runs at once. It has the label coxswain.io/made-up.',
    takes: { name },
    gives: { name },
    run: async ({ plane, body }) => ({ name: await plane.addNode(body['name'] as string | undefined) }),
  },
  {
    method: 'DELETE',
    path: '/nodes/{name}',
    prose: 'Removes a node as a machine that is gone for good: its pods are deleted, and controllers replace them.',
    run: ({ plane, name: node }) => plane.removeNode(node),
  },
];
