import type { Refusal } from '../faults/faults.ts';
import type { ApiRoute } from './route.ts';
import { unknownName } from './unknown-name.ts';

const resource = { type: 'string', prose: 'The plural: pods, deployments.' } as const;

/** What a busy or a broken cluster does, on demand. */
export const faultRoutes: readonly ApiRoute[] = [
  {
    method: 'POST',
    path: '/faults/refused-writes',
    prose: 'Refuses the next write that has all given properties, or several. Reads and other writes are answered.',
    takes: {
      operation: { type: 'string', oneOf: ['CREATE', 'UPDATE', 'DELETE'], prose: 'Default: any.' },
      resource,
      subresource: { type: 'string', prose: 'status, scale, ...' },
      namespace: { type: 'string', prose: 'Default: any.' },
      name: { type: 'string', prose: 'Default: any.' },
      status: {
        type: 'integer',
        oneOf: [409, 429, 500, 503],
        prose: '409 conflict (the default), 429 too many requests, 500 internal error, 503 unavailable.',
      },
      times: { type: 'integer', prose: 'How many writes are refused. Default: 1.' },
    },
    run: async ({ plane, body }) => plane.controlPlane.faults.refuseWrites(body as Refusal),
  },
  {
    method: 'PUT',
    path: '/faults/held-watches/{name}',
    prose:
      "Holds back the events of a resource's watches (pods, deployments): clients that rely on them see old state.",
    run: async ({ plane, name }) => plane.holdWatches(name),
  },
  {
    method: 'DELETE',
    path: '/faults/held-watches/{name}',
    prose: 'Lets the held events go on.',
    run: async ({ plane, name }) => {
      if (!plane.releaseWatches(name)) throw unknownName('held watches of', name);
    },
  },
  {
    method: 'POST',
    path: '/faults/dropped-watches',
    prose: 'Ends the watches of a resource, or all, as a restarting server does: clients list or watch again.',
    takes: { resource },
    run: async ({ plane, body }) => plane.controlPlane.faults.dropWatches(body['resource'] as string | undefined),
  },
  {
    method: 'POST',
    path: '/faults/crashed-controllers',
    prose:
      'Ends the controllers and the scheduler after so many more writes of theirs, as a crash does; new ones start.',
    takes: { writes: { type: 'integer', prose: 'Default: 0.' } },
    run: async ({ plane, body }) => plane.crashControllers(Number(body['writes'] ?? 0)),
  },
];
