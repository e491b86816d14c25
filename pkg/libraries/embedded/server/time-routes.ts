import { badRequest } from '../../../apiserver/contracts/api-error.ts';
import { readDuration } from '../../../base/duration.ts';
import type { ApiRoute } from './route.ts';

const nanosPerMs = 1e6;

export const timeRoutes: readonly ApiRoute[] = [
  {
    method: 'POST',
    path: '/advance',
    description:
      'Moves the virtual clock forward, and responds when the controllers have caught up. Requires --virtual-time.',
    request: { duration: { type: 'string', required: true, description: '90s, 1h30m, 72h.' } },
    response: { now: { type: 'string', description: 'The new virtual time.' } },
    run: async ({ server, body, signal }) => {
      const nanos = readDuration(String(body['duration']));
      if (typeof nanos !== 'bigint' || nanos < 0n)
        throw badRequest('duration must be a non-negative duration such as 1h30m');
      return { now: new Date(await server.advance(Number(nanos) / nanosPerMs, signal)).toISOString() };
    },
  },
];
