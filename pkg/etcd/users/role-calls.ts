import type {
  AuthRoleGetRequest,
  AuthRoleGetResponse,
  AuthRoleListRequest,
  AuthRoleListResponse,
} from '../../generated/grpc/etcd.ts';
import type { Caller } from '../server/access-rules.ts';
import { wirePermission } from './stored-users.ts';
import { usersOf } from './replicated-users.ts';
import type { RpcMember } from '../rpc/member.ts';

/** Users may read the roles that they have; others require the role root. */
export async function roleGet(
  { server }: RpcMember,
  request: AuthRoleGetRequest,
  caller: Caller,
): Promise<AuthRoleGetResponse> {
  await server.linearize();
  const auth = usersOf(server);
  const { role = '' } = request;
  if (auth.user(caller.username)?.roles.includes(role) === true) auth.checkKnown(caller);
  else auth.checkAdmin(caller);
  return { header: server.header(), perm: auth.permissionsOf(role).map(wirePermission) };
}

export async function roleList({ server }: RpcMember, _request: AuthRoleListRequest): Promise<AuthRoleListResponse> {
  await server.linearize();
  return { header: server.header(), roles: usersOf(server).roleNames() };
}
