import type { Logger } from '../../base/log.ts';
import { unauthorized } from '../contracts/api-error.ts';
import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import { anonymousUser, withAuthenticatedGroup, type User } from '../contracts/user.ts';
import type { AnonymousRule } from './remote-identity.ts';

/**
 * Returns the identity from the first authenticator that recognizes a credential, even if an earlier one rejected
 * another credential of the same request.
 */
export class AuthenticatorUnion implements Authenticator {
  readonly #members: readonly Authenticator[];
  readonly #anonymous: () => AnonymousRule;
  readonly #deps: { readonly logger: Logger };
  readonly identifies: (header: string) => boolean;
  constructor(
    members: readonly Authenticator[],
    anonymous: () => AnonymousRule,
    identifies: (header: string) => boolean,
    deps: { readonly logger: Logger },
  ) {
    this.identifies = identifies;
    this.#members = members;
    this.#anonymous = anonymous;
    this.#deps = deps;
  }

  async authenticate(credentials: RequestCredentials, nowMs: number): Promise<User> {
    let rejection: unknown;
    for (const member of this.#members) {
      try {
        const user = await member.authenticate(credentials, nowMs);
        if (user !== undefined) return withAuthenticatedGroup(user);
      } catch (err) {
        rejection ??= err;
      }
    }
    if (rejection !== undefined) {
      this.#deps.logger.debug({ err: rejection }, 'credential rejected');
      throw rejection as Error;
    }
    const { enabled, paths } = this.#anonymous();
    if (!enabled) throw unauthorized('anonymous requests are disabled');
    if (paths !== undefined && !paths.includes(credentials.path ?? ''))
      throw unauthorized('anonymous requests are disabled for this path');
    return anonymousUser;
  }
}
