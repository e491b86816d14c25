import type { EtcdClusterStatus } from '../../etcd/status/raft-state.ts';
import { methodNotAllowed } from '../contracts/api-error.ts';
import type { RouteHandler } from './routes.ts';

/**
 * GET /debug/raft returns each etcd member's own view of its status. It is read-only and authorized by RBAC. A response
 * is a few kilobytes, so the dashboard polls it.
 */
export function raftEndpoint(look: () => Promise<EtcdClusterStatus>): RouteHandler {
  return {
    path: '/debug/raft',
    listed: false,
    handle: async ({ info }) => {
      if (info.method !== 'GET') throw methodNotAllowed();
      return { kind: 'bytes', status: 200, contentType: 'application/json', body: JSON.stringify(await look()) };
    },
  };
}
