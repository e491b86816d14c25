import type { EtcdClusterStatus } from '../../base/raft-state.ts';
import { methodNotAllowed } from '../contracts/api-error.ts';
import type { RouteHandler } from './routes.ts';

/**
 * GET /debug/raft: the members of the store as each of them sees itself. Read-only, and for whom RBAC allows the path. One
 * answer is a few kilobytes: a page that follows asks again.
 */
export function raftEndpoint(look: () => Promise<EtcdClusterStatus>): RouteHandler {
  return {
    path: '/debug/raft',
    listed: false,
    answer: async ({ info }) => {
      if (info.method !== 'GET') throw methodNotAllowed();
      return { kind: 'bytes', status: 200, contentType: 'application/json', body: JSON.stringify(await look()) };
    },
  };
}
