import type { ExecRule } from '../fake-nodes/fake-exec.ts';
import type { ApiRoute } from './route.ts';

const name = { type: 'string', description: 'Default: node-1, node-2, ...' } as const;

export const nodeRoutes: readonly ApiRoute[] = [
  {
    method: 'POST',
    path: '/nodes',
    description: 'Adds a fake node with the label coxswain.io/fake. Its pods become Running immediately.',
    request: { name },
    response: { name },
    run: async ({ server, body }) => ({ name: await server.addNode(body['name'] as string | undefined) }),
  },
  {
    method: 'DELETE',
    path: '/nodes/{name}',
    description: 'Removes a node permanently. Its pods are deleted, and their controllers replace them.',
    run: ({ server, name: node }) => server.removeNode(node),
  },
  {
    method: 'POST',
    path: '/exec/rules',
    description: 'Scripts the result of exec in pods on fake nodes. The newest matching rule applies.',
    request: {
      namespace: { type: 'string', description: 'Default: any.' },
      pod: { type: 'string', description: 'Default: any.' },
      container: { type: 'string', description: 'Default: any.' },
      command: { type: 'string', description: 'Text that the command line must contain. Default: any.' },
      stdout: { type: 'string', description: 'Default: empty.' },
      stderr: { type: 'string', description: 'Default: empty.' },
      exitCode: { type: 'integer', description: 'Default: 0.' },
    },
    run: async ({ server, body }) => server.controlPlane.exec.respond(body as ExecRule),
  },
  {
    method: 'GET',
    path: '/exec/calls',
    description: 'Returns the commands that clients ran in pods on fake nodes.',
    response: { items: { type: 'objects', description: 'Each has namespace, pod, container and command.' } },
    run: async ({ server }) => ({ items: server.controlPlane.exec.calls.map((call) => ({ ...call })) }),
  },
  {
    method: 'DELETE',
    path: '/exec',
    description: 'Removes all exec rules and recorded calls.',
    run: async ({ server }) => server.controlPlane.exec.clear(),
  },
];
