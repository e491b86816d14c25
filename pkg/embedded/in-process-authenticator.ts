import type { Authenticator, RequestCredentials as Credentials } from '../apiserver/contracts/authenticator.ts';
import type { User } from '../apiserver/contracts/user.ts';

/**
 * Knows the callers of this process by an object that only the caller and this authenticator hold. No request over a
 * connection has one.
 */
export class InProcessAuthenticator implements Authenticator {
  readonly #users = new WeakMap<object, User>();

  /** Returns the credential of a user. */
  admit(name: string, ...groups: readonly string[]): object {
    const caller = {};
    this.#users.set(caller, { name, uid: '', groups, extra: {} });
    return caller;
  }

  authenticate({ caller }: Credentials): Promise<User | undefined> {
    return Promise.resolve(caller === undefined ? undefined : this.#users.get(caller));
  }
}
