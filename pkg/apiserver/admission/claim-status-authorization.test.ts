import type { JsonObject } from '../../base/json.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { claimStatusAuthorization } from './claim-status-authorization.ts';

const onNode = (name: string): JsonObject => ({
  nodeSelector: {
    nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [name] }] }],
  },
});
const claim = (status: JsonObject): JsonObject => ({ metadata: { name: 'c', namespace: 'ns' }, status });
const device = (driver: string, more: JsonObject = {}): JsonObject => ({ driver, pool: 'p', device: 'd', ...more });

/** Writes as a pod on w1, and returns the rejection message. */
async function rejection(
  permissions: readonly string[],
  status: JsonObject,
  old: JsonObject,
): Promise<string | undefined> {
  const authorizer = {
    authorize: ({ verb, subresource, namespace, name }: RequestAttributes) =>
      Promise.resolve({ allowed: permissions.includes(`${verb} ${subresource} ${namespace}/${name}`), reason: '' }),
  } as unknown as Authorizer;
  const user = {
    name: 'system:serviceaccount:ns:driver',
    uid: '',
    groups: [],
    extra: { 'authentication.kubernetes.io/node-name': ['w1'] },
  };
  const target = { group: 'resource.k8s.io', version: 'v1', resource: 'resourceclaims', namespace: 'ns', name: 'c' };
  const request = { user, verb: 'update', resourceRequest: true, path: '', subresource: 'status', ...target };
  return claimStatusAuthorization(authorizer)
    .checkStatus(claim(status), claim(old), request)
    .then(
      () => undefined,
      (err: Error) => err.message,
    );
}

test('allocating devices requires permission to bind claims', async () => {
  const status = { allocation: onNode('w1') };
  expect(await rejection([], status, {})).toBe(
    'ResourceClaim.resource.k8s.io "c" is invalid: status.allocation: Forbidden: changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="update" permission: resourceclaims.resource.k8s.io is forbidden: User "system:serviceaccount:ns:driver" cannot update resource "resourceclaims/binding" in API group "resource.k8s.io" at the cluster scope',
  );
  expect(await rejection(['update binding /'], status, {})).toBeUndefined();
  expect(await rejection([], status, status)).toBeUndefined();
});

test('a driver updates only its own devices, and with the associated-node verb only on its own node', async () => {
  const before = (node: string): JsonObject => ({ allocation: onNode(node), devices: [device('other.test')] });
  const after = (node: string): JsonObject => ({
    ...before(node),
    devices: [device('other.test'), device('own.test', { data: { ready: true } })],
  });
  const weak = ['associated-node:update driver ns/own.test'];
  expect(await rejection(weak, after('w1'), before('w1'))).toBeUndefined();
  expect(await rejection(weak, after('w2'), before('w2'))).toContain('verb="[arbitrary-node:update]" permission');
  expect(await rejection(['arbitrary-node:update driver ns/own.test'], after('w2'), before('w2'))).toBeUndefined();
  expect(await rejection(weak, { ...after('w1'), devices: [] }, after('w1'))).toContain('"other.test" is forbidden');
});
