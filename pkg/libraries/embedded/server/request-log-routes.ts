import { nameNotFound } from './name-not-found.ts';
import type { ApiRoute } from './route.ts';

export const requestLogRoutes: readonly ApiRoute[] = [
  {
    method: 'PUT',
    path: '/request-logs/{name}',
    description: "Starts logging the named user's requests. The log keeps the latest 10,000.",
    run: async ({ server, name }) => server.requestLog.start(name),
  },
  {
    method: 'GET',
    path: '/request-logs/{name}',
    description: "Returns the named user's completed requests.",
    response: {
      items: {
        type: 'objects',
        description: 'Each has verb, path, unchanged (a no-op write) and, if it failed, error.',
      },
    },
    run: async ({ server, name }) => {
      const items = server.requestLog.entries(name);
      if (items === undefined) throw nameNotFound('request log of', name);
      return { items };
    },
  },
  {
    method: 'DELETE',
    path: '/request-logs/{name}',
    description: 'Stops and deletes a request log.',
    run: async ({ server, name }) => {
      if (!server.requestLog.stop(name)) throw nameNotFound('request log of', name);
    },
  },
];
