import type { ApiRoute } from './route.ts';
import { nameNotFound } from './name-not-found.ts';

const name = { type: 'string', description: 'The name to use in later requests.' } as const;

export const stateRoutes: readonly ApiRoute[] = [
  {
    method: 'GET',
    path: '/state',
    description: 'Returns the current state as an etcd snapshot for --state. Events are omitted.',
    response: 'file',
    run: ({ server }) => server.save(),
  },
  {
    method: 'PUT',
    path: '/state',
    description: 'Replaces all objects with those of a file in any format that --state accepts.',
    request: 'file',
    response: { leftOut: { type: 'strings', description: 'The skipped objects, each with a reason.' } },
    run: async ({ server, file }) => ({ leftOut: await server.load(file) }),
  },
  {
    method: 'POST',
    path: '/reset',
    description:
      'Restores the state from when the control plane became ready. Watchers get an event for each difference.',
    run: ({ server }) => server.reset(),
  },
  {
    method: 'POST',
    path: '/snapshots',
    description: 'Takes an in-memory snapshot of the current state.',
    response: { name },
    run: async ({ server }) => ({ name: server.takeSnapshot() }),
  },
  {
    method: 'POST',
    path: '/snapshots/{name}/restore',
    description: 'Restores a snapshot.',
    run: async ({ server, name: state }) => {
      if (!(await server.restoreSnapshot(state))) throw nameNotFound('snapshot', state);
    },
  },
  {
    method: 'DELETE',
    path: '/snapshots/{name}',
    description: 'Deletes a snapshot.',
    run: async ({ server, name: state }) => {
      if (!server.deleteSnapshot(state)) throw nameNotFound('snapshot', state);
    },
  },
  {
    method: 'POST',
    path: '/forks',
    description:
      'Starts another control plane in the same process, with a copy of the current state. It stops with its parent.',
    response: {
      name,
      url: { type: 'string', description: "The URL of the fork's API server." },
      kubeconfig: { type: 'string', description: "The contents of the fork's admin kubeconfig." },
    },
    run: async ({ server }) => {
      const { name: fork, controlPlane } = await server.fork();
      return { name: fork, url: controlPlane.url, kubeconfig: controlPlane.kubeconfig };
    },
  },
  {
    method: 'DELETE',
    path: '/forks/{name}',
    description: 'Stops a fork.',
    run: async ({ server, name: fork }) => {
      if (!(await server.stopFork(fork))) throw nameNotFound('fork', fork);
    },
  },
];
