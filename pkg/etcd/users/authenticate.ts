import type { AuthenticateRequest, AuthenticateResponse } from '../../generated/grpc/etcd.ts';
import { EtcdError } from '../wire/errors.ts';
import { TokenError } from '../token/token-error.ts';
import { passwordMatches } from '../token/passwords.ts';
import { usersOf } from './replicated-users.ts';
import type { RpcMember } from '../rpc/member.ts';

/** How often the password is checked again because users changed in the meantime. */
const attemptsMax = 5;

/**
 * Checks a password and issues a token. A simple token is announced through the log, because every member must know it;
 * a JWT is not.
 */
export async function authenticate(
  { server, access }: RpcMember,
  request: AuthenticateRequest,
): Promise<AuthenticateResponse> {
  const auth = usersOf(server);
  const { name = '', password = '' } = request;
  await server.linearize();
  if (!auth.enabled) throw new EtcdError('authNotEnabled');
  const { tokens } = access.options;
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const user = auth.user(name);
    const revision = auth.revision;
    if (user?.noPassword === true) throw new EtcdError('passwordForNoPasswordUser');
    if (user === undefined || !(await passwordMatches(password, user.passwordHash))) throw new EtcdError('authFailed');
    const prefix = tokens.newPrefix();
    const announced: AuthenticateResponse =
      prefix === '' ? {} : await server.propose({ authenticate: { name, simple_token: prefix } });
    if (auth.revision !== revision) continue;
    const token = await tokens.issue(name, revision, announced.token ?? '').catch((cause: unknown) => {
      throw cause instanceof TokenError ? new EtcdError('tokenSigning', undefined, { cause }) : cause;
    });
    return { header: server.header(), token };
  }
  throw new EtcdError('authOldRevision');
}
