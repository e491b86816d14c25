import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import type { UnaryRpc } from '../rpc/unary.ts';
import { admin, type UnaryMethods } from '../rpc/restricted.ts';
import { authenticate } from './authenticate.ts';
import { roleGet, roleList } from './role-calls.ts';
import { authStatus } from './auth-status.ts';
import { userAdd, userChangePassword, userGet, userList } from './user-calls.ts';

/** Returns an RPC that proposes its request unchanged, as this field of a log entry. */
function proposed(field: keyof InternalRaftRequest): UnaryRpc<never, unknown> {
  return ({ server }, request, caller) => server.proposeFor(caller, { [field]: request });
}

export const userMethods: UnaryMethods = {
  'etcdserverpb.Auth': {
    AuthEnable: proposed('auth_enable'),
    AuthDisable: proposed('auth_disable'),
    AuthStatus: authStatus,
    Authenticate: authenticate,
    UserAdd: admin(userAdd),
    UserGet: userGet,
    UserList: admin(userList),
    UserDelete: proposed('auth_user_delete'),
    UserChangePassword: admin(userChangePassword),
    UserGrantRole: proposed('auth_user_grant_role'),
    UserRevokeRole: proposed('auth_user_revoke_role'),
    RoleAdd: proposed('auth_role_add'),
    RoleGet: roleGet,
    RoleList: admin(roleList),
    RoleDelete: proposed('auth_role_delete'),
    RoleGrantPermission: proposed('auth_role_grant_permission'),
    RoleRevokePermission: proposed('auth_role_revoke_permission'),
  },
};
