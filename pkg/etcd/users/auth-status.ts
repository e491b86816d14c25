import type { AuthStatusRequest, AuthStatusResponse } from '../../generated/grpc/etcd.ts';
import type { RpcMember } from '../rpc/member.ts';
import { usersOf } from './replicated-users.ts';

export async function authStatus({ server }: RpcMember, _request: AuthStatusRequest): Promise<AuthStatusResponse> {
  await server.linearize();
  const { enabled, revision } = usersOf(server);
  return { header: server.header(), ...(enabled ? { enabled } : {}), authRevision: revision };
}
