import { AuthStore } from '../../../../pkg/etcd/auth/auth-store.ts';
import { Access } from '../../../../pkg/etcd/rpc/access.ts';
import { Session } from '../../../../pkg/etcd/locks/session.ts';
import { SimpleTokens } from '../../../../pkg/etcd/token/simple-tokens.ts';
import { patch, type Bug } from './bug.ts';

export const accessBugs: readonly Bug[] = [
  {
    name: 'does not look at the rights of a user',
    rules: ['rights', 'state-machine'],
    seedsMax: 20,
    install: () => patch(AuthStore.prototype, 'checkAccess', () => () => undefined),
  },
  {
    name: 'takes callers without credentials for root',
    rules: ['rights'],
    seedsMax: 20,
    install: () =>
      patch(
        Access.prototype,
        'callerOf',
        (original) =>
          async function (credentials) {
            const caller = await original.call(this, credentials);
            return caller.username === '' ? original.call(this, { token: undefined, commonName: 'root' }) : caller;
          },
      ),
  },
  {
    name: 'a former password still opens the door',
    rules: ['token-ends'],
    seedsMax: 60,
    install: () => patch(SimpleTokens.prototype, 'closed', () => () => undefined),
  },
  {
    name: 'tokens never end',
    rules: ['token-ends'],
    seedsMax: 100,
    install: () => {
      const names = new Map<string, string>();
      const bugs = [
        patch(
          SimpleTokens.prototype,
          'opened',
          (original) =>
            function (token, username) {
              names.set(token, username);
              original.call(this, token, username);
            },
        ),
        patch(
          SimpleTokens.prototype,
          'verify',
          () =>
            function (token, revision) {
              const username = names.get(token);
              return username === undefined ? undefined : { username, revision };
            },
        ),
      ];
      return { tampering: {}, remove: () => bugs.forEach((bug) => bug.remove()) };
    },
  },
  {
    name: 'a lock does not wait for its owner',
    rules: ['one-owner'],
    seedsMax: 20,
    install: () => patch(Session.prototype, 'waitForHead', () => () => Promise.resolve()),
  },
];
