import type { Authenticator, RequestCredentials as Credentials } from '../../apiserver/contracts/authenticator.ts';
import type { User } from '../../apiserver/contracts/user.ts';

/** Authenticates in-process clients by object identity. A network request cannot carry such a credential. */
export class InProcessAuthenticator implements Authenticator {
  readonly #users = new WeakMap<object, User>();

  /** Creates a credential for a user. */
  admit(name: string, ...groups: readonly string[]): object {
    const caller = {};
    this.#users.set(caller, { name, uid: '', groups, extra: {} });
    return caller;
  }

  authenticate({ caller }: Credentials): Promise<User | undefined> {
    return Promise.resolve(caller === undefined ? undefined : this.#users.get(caller));
  }
}
