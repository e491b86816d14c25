import type {
  AuthUserAddRequest,
  AuthUserAddResponse,
  AuthUserChangePasswordRequest,
  AuthUserChangePasswordResponse,
  AuthUserGetRequest,
  AuthUserGetResponse,
  AuthUserListRequest,
  AuthUserListResponse,
} from '../../generated/grpc/etcd.ts';
import type { Caller } from '../server/access-rules.ts';
import { EtcdError } from '../wire/errors.ts';
import { hashPassword, passwordBytesMax } from '../token/passwords.ts';
import { usersOf } from './replicated-users.ts';
import type { RpcMember } from '../rpc/member.ts';

/** Returns the password's hash in base64, which is what the log contains. */
async function hashedForLog({ access }: RpcMember, password: string): Promise<string> {
  if (Buffer.byteLength(password) > passwordBytesMax) throw new EtcdError('passwordTooLong');
  return Buffer.from(await hashPassword(password, access.options.bcryptCost)).toString('base64');
}

export async function userAdd(
  member: RpcMember,
  request: AuthUserAddRequest,
  caller: Caller,
): Promise<AuthUserAddResponse> {
  const { name = '', password = '', options } = request;
  if (name === '') throw new EtcdError('userEmpty');
  const hashed = options?.no_password === true ? {} : { hashedPassword: await hashedForLog(member, password) };
  return member.server.proposeFor(caller, { auth_user_add: { name, options, ...hashed } });
}

export async function userChangePassword(
  member: RpcMember,
  request: AuthUserChangePasswordRequest,
  caller: Caller,
): Promise<AuthUserChangePasswordResponse> {
  const { name = '', password = '' } = request;
  return member.server.proposeFor(caller, {
    auth_user_change_password: { name, hashedPassword: await hashedForLog(member, password) },
  });
}

/** Users may read their own entry; others require the role root. */
export async function userGet(
  { server }: RpcMember,
  request: AuthUserGetRequest,
  caller: Caller,
): Promise<AuthUserGetResponse> {
  await server.linearize();
  const auth = usersOf(server);
  if (caller.username !== '' && request.name === caller.username) auth.checkKnown(caller);
  else auth.checkAdmin(caller);
  return { header: server.header(), roles: [...auth.requireUser(request.name ?? '').roles] };
}

export async function userList({ server }: RpcMember, _request: AuthUserListRequest): Promise<AuthUserListResponse> {
  await server.linearize();
  return { header: server.header(), users: usersOf(server).userNames() };
}
