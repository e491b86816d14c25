import { badRequest } from '../../../pkg/apiserver/contracts/api-error.ts';
import { readDuration } from '../../../pkg/base/duration.ts';
import type { ApiRoute } from './route.ts';

const nanosPerMs = 1e6;

export const timeRoutes: readonly ApiRoute[] = [
  {
    method: 'POST',
    path: '/advance',
    prose:
      'With --virtual-time: moves time forward, and answers when the controllers have done what they do until then.',
    takes: { duration: { type: 'string', required: true, prose: '90s, 1h30m, 72h.' } },
    gives: { now: { type: 'string', prose: 'The time of the control plane.' } },
    run: async ({ plane, body, signal }) => {
      const nanos = readDuration(String(body['duration']));
      if (typeof nanos !== 'bigint' || nanos < 0n) throw badRequest('duration is not one such as 1h30m');
      return { now: new Date(await plane.advance(Number(nanos) / nanosPerMs, signal)).toISOString() };
    },
  },
];
