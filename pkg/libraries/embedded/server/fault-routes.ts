import type { WatchFilter, WriteFault } from '../faults/fault-types.ts';
import type { ApiRoute } from './route.ts';
import { nameNotFound } from './name-not-found.ts';

const resource = { type: 'string', description: 'The plural name, such as pods. Default: any.' } as const;
const user = { type: 'string', description: 'The user name, such as system:serviceaccount:NS:NAME.' } as const;
const anyUser = { ...user, description: `${user.description} Default: any.` } as const;

const failedWrites: ApiRoute = {
  method: 'POST',
  path: '/faults/failed-writes',
  description: 'Makes the next write that matches all given fields fail. Reads and other writes are not affected.',
  request: {
    user: anyUser,
    operation: { type: 'string', oneOf: ['CREATE', 'UPDATE', 'DELETE'], description: 'Default: any.' },
    resource,
    subresource: { type: 'string', description: 'A subresource such as status or scale. Default: any.' },
    namespace: { type: 'string', description: 'Default: any.' },
    name: { type: 'string', description: 'Default: any.' },
    status: {
      type: 'integer',
      oneOf: [409, 429, 500, 503, 504],
      description: 'The HTTP status. Default: 409, or 504 with afterCommit.',
    },
    times: { type: 'integer', description: 'The number of writes that fail. Default: 1.' },
    afterCommit: { type: 'boolean', description: 'Commit the write before returning the error. Default: false.' },
  },
  run: async ({ server, body }) => server.controlPlane.faults.failWrites(body as WriteFault),
};

/** The routes for fault injection. */
export const faultRoutes: readonly ApiRoute[] = [
  failedWrites,
  { ...failedWrites, path: '/faults/refused-writes', description: 'The original name of /faults/failed-writes.' },
  {
    method: 'PUT',
    path: '/faults/held-watches/{name}',
    description: 'Delays the watch events of a resource, such as pods, so that the caches of clients fall behind.',
    request: { user: anyUser },
    run: async ({ server, name, body }) =>
      server.activeFaults.start(`watches/${name}`, () =>
        server.controlPlane.faults.holdWatches({ ...body, resource: name }),
      ),
  },
  {
    method: 'DELETE',
    path: '/faults/held-watches/{name}',
    description: 'Releases the held events of a resource.',
    run: async ({ server, name }) => {
      if (!server.activeFaults.end(`watches/${name}`)) throw nameNotFound('held watch of', name);
    },
  },
  {
    method: 'POST',
    path: '/faults/dropped-watches',
    description: 'Closes watches without an error, as a restarting API server does.',
    request: { resource, user: anyUser },
    run: async ({ server, body }) => server.controlPlane.faults.dropWatches(body as WatchFilter),
  },
  {
    method: 'POST',
    path: '/faults/expired-watches',
    description: 'Closes watches with 410 Gone and discards their held events. Clients must list again.',
    request: { resource, user: anyUser },
    run: ({ server, body }) => server.controlPlane.faults.expireWatches(body as WatchFilter),
  },
  {
    method: 'PUT',
    path: '/faults/stale-reads/{name}',
    description: "Serves the named user's reads with resourceVersion=0 from an old revision, and holds their watches.",
    request: { revision: { type: 'integer', required: true, description: 'The resourceVersion of an earlier list.' } },
    run: async ({ server, name, body }) =>
      server.activeFaults.start(`stale/${name}`, () =>
        server.controlPlane.faults.serveStale({ user: name, revision: Number(body['revision']) }),
      ),
  },
  {
    method: 'DELETE',
    path: '/faults/stale-reads/{name}',
    description: 'Lets the named user catch up with the current state.',
    run: async ({ server, name }) => {
      if (!server.activeFaults.end(`stale/${name}`)) throw nameNotFound('stale-read fault for', name);
    },
  },
  {
    method: 'POST',
    path: '/faults/crashed-controllers',
    description: 'Crashes the controllers and the scheduler after a number of their writes, and restarts them.',
    request: { writes: { type: 'integer', description: 'Default: 0.' } },
    run: async ({ server, body }) => server.crashControllers(Number(body['writes'] ?? 0)),
  },
  {
    method: 'DELETE',
    path: '/faults',
    description: 'Removes all pending write, watch and stale-read faults.',
    run: async ({ server }) => {
      server.activeFaults.endAll();
      server.controlPlane.faults.clear();
    },
  },
];
