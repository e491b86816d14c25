import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import type { User } from '../contracts/user.ts';
import { user } from '../authentication/testdata/deps.ts';
import { Impersonation } from './impersonation.ts';

/** The permissions, as VERB RESOURCE NAME. */
function impersonation(...permissions: readonly string[]): Impersonation {
  const authorizer: Authorizer = {
    authorize: ({ verb, resource, subresource, name }) =>
      Promise.resolve({
        allowed: permissions.includes(
          [verb, subresource === '' ? resource : `${resource}/${subresource}`, name].join(' ').trim(),
        )
          ? true
          : undefined,
        reason: '',
      }),
    rulesFor: () => Promise.resolve({ resourceRules: [], nonResourceRules: [], incomplete: false }),
  };
  return new Impersonation(authorizer, defaultFeatures);
}

const listPods = (as: User): RequestAttributes => ({
  user: as,
  verb: 'list',
  resourceRequest: true,
  path: '',
  group: '',
  version: 'v1',
  resource: 'pods',
  subresource: '',
  namespace: 'ns',
  name: '',
});
const wanted = (name: string, more: Partial<User> = {}): User => ({ name, uid: '', groups: [], extra: {}, ...more });
const bob = user('bob');

test('the verb impersonate gives all permissions of the other user', async () => {
  const acting = impersonation('impersonate users jane', 'impersonate serviceaccounts default');
  expect(await acting.become(wanted('jane'), listPods(bob))).toEqual({
    user: { name: 'jane', uid: '', groups: ['system:authenticated'], extra: {} },
  });
  expect((await acting.become(wanted('system:serviceaccount:ns:default'), listPods(bob))).user.groups).toEqual([
    'system:serviceaccounts',
    'system:serviceaccounts:ns',
    'system:authenticated',
  ]);
  // The errors are those of the mode that succeeded before.
  await expect(acting.become(wanted('joe'), listPods(bob))).rejects.toThrow(
    'users "joe" is forbidden: User "bob" cannot impersonate resource "users" in API group "" at the cluster scope',
  );
});

test('a constrained permission covers one kind of user and one action', async () => {
  const acting = impersonation(
    'impersonate-on:user-info:list pods',
    'impersonate:user-info users jane',
    'impersonate:user-info groups dev',
  );
  expect(await acting.become(wanted('jane', { groups: ['dev'] }), listPods(bob))).toMatchObject({
    user: { name: 'jane', groups: ['dev', 'system:authenticated'] },
    constraint: 'impersonate:user-info',
  });
  await expect(acting.become(wanted('jane', { groups: ['qa'] }), listPods(bob))).rejects.toThrow(
    'groups.authentication.k8s.io "qa" is forbidden: User "bob" cannot impersonate:user-info resource "groups" in API group "authentication.k8s.io" at the cluster scope',
  );
  await expect(acting.become(wanted('jane', { groups: ['system:masters'] }), listPods(bob))).rejects.toThrow(
    'impersonating the system:masters group is not allowed',
  );
  await expect(acting.become(wanted('jane'), { ...listPods(bob), verb: 'watch' })).rejects.toThrow(
    'pods is forbidden: User "bob" cannot impersonate-on:user-info:watch resource "pods" in API group "" in the namespace "ns"',
  );
});

test('an agent can impersonate its own node only', async () => {
  const acting = impersonation('impersonate-on:associated-node:list pods', 'impersonate:associated-node nodes *');
  const agent = {
    ...user('system:serviceaccount:kube-system:agent'),
    extra: { 'authentication.kubernetes.io/node-name': ['w1'] },
  };
  expect(await acting.become(wanted('system:node:w1'), listPods(agent))).toMatchObject({
    user: { name: 'system:node:w1', groups: ['system:nodes', 'system:authenticated'] },
    constraint: 'impersonate:associated-node',
  });
  await expect(acting.become(wanted('system:node:w2'), listPods(agent))).rejects.toThrow(
    'cannot impersonate-on:arbitrary-node:list resource "pods"',
  );
});
