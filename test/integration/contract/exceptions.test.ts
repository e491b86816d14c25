import { at } from '../../../pkg/api/behavior.ts';
import { sleep } from '../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { clock, ContractServer } from './server.ts';
import { leaseOf } from './store-leases.ts';
import type { Reply, WireClient } from './wire-client.ts';

/**
 * The places where one kind or verb differs from the generic rule, and where Go's parsers differ from JavaScript's. With
 * KUBE_APISERVER_BIN, these tests check their own expectations against upstream's server.
 */
let server: ContractServer;
let client: WireClient;
beforeAll(async () => {
  server = await ContractServer.start({
    apiserverProgram: process.env['KUBE_APISERVER_BIN'],
    flags: ['--enable-bootstrap-token-auth=true', '--disable-admission-plugins=ServiceAccount'],
  });
  client = server.client('json');
});
afterAll(() => server.stop());

const core = '/api/v1/namespaces/default';
const rbac = '/apis/rbac.authorization.k8s.io/v1';
const meta = ({ object }: Reply, field: string): unknown => at(object, 'metadata', field);
const names = ({ object }: Reply): unknown[] =>
  (object['items'] as JsonObject[]).map((one) => at(one, 'metadata', 'name'));

/** Waits for a cache of the server. */
async function untilStatus(status: number, request: () => Promise<Reply>): Promise<void> {
  while ((await request()).status !== status) await sleep(clock, 20);
}

/** Returns a client for the user `system:bootstrap:ID`. */
async function bootstrapClient(id: string, more: Readonly<Record<string, string>> = {}): Promise<WireClient> {
  const secret = '0123456789abcdef';
  await client.create('/api/v1/namespaces/kube-system/secrets', {
    metadata: { name: `bootstrap-token-${id}` },
    type: 'bootstrap.kubernetes.io/token',
    stringData: { 'token-id': id, 'token-secret': secret, 'usage-bootstrap-authentication': 'true', ...more },
  });
  return server.clientWithToken('json', `${id}.${secret}`);
}

async function addPolicy(resource: string, operations: readonly string[], validation: JsonObject): Promise<void> {
  const admission = '/apis/admissionregistration.k8s.io/v1';
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations, resources: [resource] }];
  await client.create(`${admission}/validatingadmissionpolicies`, {
    metadata: { name: resource },
    spec: { matchConstraints: { resourceRules }, validations: [validation] },
  });
  await client.create(`${admission}/validatingadmissionpolicybindings`, {
    metadata: { name: resource },
    spec: { policyName: resource, validationActions: ['Deny'] },
  });
}

describe('deletion', () => {
  test.each([
    [core, 'propagationPolicy=Foreground', []],
    [core, 'propagationPolicy=Orphan', []],
    [core, 'orphanDependents=true', []],
    [core, '', ['foregroundDeletion']],
    ['/apis/events.k8s.io/v1/namespaces/default', 'propagationPolicy=Foreground', []],
  ])('an Event in %s goes at once with "%s" and the finalizers %j', async (prefix, query, finalizers) => {
    const involvedObject = { kind: 'Pod', namespace: 'default', name: 'a' };
    const created = await client.create(`${core}/events`, {
      metadata: { generateName: 'a', finalizers },
      involvedObject,
    });
    const path = `${prefix}/events/${meta(created, 'name') as string}`;
    expect((await client.remove(`${path}?${query}`)).status).toBe(200);
    expect((await client.get(path)).status).toBe(404);
  });

  test('a ServiceCIDR that is gone is reported with a Status', async () => {
    const cidrs = '/apis/networking.k8s.io/v1/servicecidrs';
    await client.create(cidrs, { metadata: { name: 'more' }, spec: { cidrs: ['192.0.2.0/24'] } });
    expect((await client.remove(`${cidrs}/more`)).object['kind']).toBe('Status');
  });

  test('the query can carry a resourceVersion precondition', async () => {
    await client.create('/api/v1/namespaces', { metadata: { name: 'kept' } });
    const { status, object } = await client.remove('/api/v1/namespaces/kept?resourceVersion=1');
    expect([status, object['message']]).toEqual([409, expect.stringContaining('ResourceVersion in precondition: 1,')]);
  });

  test('a repeated deletion does not reorder the finalizers', async () => {
    const finalizers = ['orphan', 'example.com/a'];
    await client.create(`${core}/configmaps`, { metadata: { name: 'held', finalizers } });
    expect(meta(await client.remove(`${core}/configmaps/held`), 'finalizers')).toEqual(finalizers);
  });

  test('admission does not see a deletion that changes nothing, or whose precondition fails', async () => {
    const pod = `${core}/pods/leaving`;
    const spec = { nodeName: 'a', containers: [{ name: 'a', image: 'a' }] };
    await client.create(`${core}/pods`, { metadata: { name: 'leaving' }, spec });
    await client.remove(pod);
    await addPolicy('pods', ['DELETE'], { expression: 'false' });
    await untilStatus(422, () => client.remove(`${pod}?gracePeriodSeconds=1&dryRun=All`));
    expect((await client.remove(pod)).status).toBe(200);
    expect((await client.remove(`${pod}?gracePeriodSeconds=1&uid=other`)).status).toBe(409);
  });

  test('deleting a collection of Jobs warns about orphans even if it is empty', async () => {
    const { headers } = await client.remove('/apis/batch/v1/namespaces/default/jobs');
    expect(headers['warning']).toContain('child pods are preserved');
  });

  test('deleting a collection with a limit returns the token of the next page', async () => {
    for (const name of ['a', 'b']) await client.create(`${core}/secrets`, { metadata: { name } });
    const first = await client.remove(`${core}/secrets?limit=1`);
    const second = await client.remove(`${core}/secrets?limit=1&continue=${meta(first, 'continue') as string}`);
    expect([meta(first, 'remainingItemCount'), names(first), names(second)]).toEqual([1, ['a'], ['b']]);
  });
});

test('escalate with resourceNames covers every request that has the name in its path', async () => {
  const roles = `${rbac}/namespaces/default/roles`;
  const rule = { apiGroups: ['rbac.authorization.k8s.io'], resources: ['roles'] };
  await client.create(roles, {
    metadata: { name: 'installer' },
    rules: [
      { ...rule, verbs: ['create', 'update', 'patch', 'list'] },
      { ...rule, verbs: ['escalate'], resourceNames: ['posted', 'put', 'applied'] },
    ],
  });
  await client.create(`${rbac}/namespaces/default/rolebindings`, {
    metadata: { name: 'installer' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'installer' },
    subjects: [{ kind: 'User', name: 'system:bootstrap:abcdef' }],
  });
  const user = await bootstrapClient('abcdef');
  await untilStatus(200, () => user.get(roles));
  const role = (name: string): JsonObject => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { name },
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }],
  });
  const apply = (name: string): Promise<Reply> =>
    user.send('PATCH', `${roles}/${name}?fieldManager=a`, { body: role(name), type: 'application/apply-patch+yaml' });
  const replies = [
    user.create(roles, role('posted')),
    user.update(`${roles}/put`, role('put')),
    apply('applied'),
    apply('other'),
  ];
  expect((await Promise.all(replies)).map(({ status }) => status)).toEqual([403, 201, 201, 403]);
});

test('admission sees the options of the operation, not those of the verb', async () => {
  const ranges = `${core}/limitranges`;
  const range = (name: string): JsonObject => ({ apiVersion: 'v1', kind: 'LimitRange', metadata: { name } });
  await client.create(ranges, range('old'));
  const messageExpression = "'saw ' + request.options.kind";
  await addPolicy('limitranges', ['CREATE', 'UPDATE'], { expression: 'false', messageExpression });
  await untilStatus(422, () => client.create(`${ranges}?dryRun=All`, range('new')));
  const apply = (name: string): Promise<Reply> =>
    client.send('PATCH', `${ranges}/${name}?fieldManager=a`, {
      body: range(name),
      type: 'application/apply-patch+yaml',
    });
  const replies = await Promise.all([
    client.patch(`${ranges}/old`, 'merge-patch', {}),
    apply('old'),
    apply('new'),
    client.update(`${ranges}/new`, range('new')),
  ]);
  expect(replies.map(({ object }) => /saw (\w+)Options/.exec(object['message'] as string)?.[1])).toEqual([
    'Update',
    'Update',
    'Create',
    'Create',
  ]);
});

test('a custom resource called events does not expire, and supports foreground deletion', async () => {
  const schema = { openAPIV3Schema: { type: 'object' } };
  await client.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'events.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'events', kind: 'Event' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  const events = '/apis/example.com/v1/events';
  await untilStatus(201, () =>
    client.create(events, { apiVersion: 'example.com/v1', kind: 'Event', metadata: { name: 'a' } }),
  );
  expect(await leaseOf(server.storeAddress, '/registry/example.com/events/a')).toBe('0');
  expect(meta(await client.remove(`${events}/a?propagationPolicy=Foreground`), 'finalizers')).toEqual([
    'foregroundDeletion',
  ]);
});

test('a GET with the removed export parameter is rejected', async () => {
  expect((await client.get(`${core}?export=true`)).status).toBe(400);
});

test('a list continues after a name with two dots', async () => {
  const metadata = (name: string): JsonObject => ({ name, labels: { dots: 'two' } });
  for (const name of ['a..b', 'a..c']) await client.create(`${rbac}/clusterroles`, { metadata: metadata(name) });
  const path = `${rbac}/clusterroles?labelSelector=dots&limit=1`;
  const next = await client.get(`${path}&continue=${meta(await client.get(path), 'continue') as string}`);
  expect([next.status, next.status === 200 && names(next)]).toEqual([200, ['a..c']]);
});

describe("Go's parsers", () => {
  let tokens = 0;
  test.each([
    [{ expiration: '2099-01-01T00:00:00+01:00' }, 200],
    [{ expiration: '2099-01-01T00:00:00,5Z' }, 200],
    [{ expiration: '' }, 200],
    [{ expiration: 'January 1, 2099' }, 401],
    [{ expiration: '2099-01-01' }, 401],
    [{ expiration: '2099-01-01T00:00:00' }, 401],
    [{ expiration: '2099-02-30T00:00:00Z' }, 401],
    [{ expiration: '2099-01-01T24:00:00Z' }, 401],
    [{ 'auth-extra-groups': 'system:bootstrappers:a,' }, 401],
  ])('a bootstrap token with %j gets %d', async (fields, status) => {
    const user = await bootstrapClient(String(100_000 + tokens++), fields);
    const later = await bootstrapClient(String(100_000 + tokens++));
    await untilStatus(200, () => later.get('/api'));
    expect((await user.get('/api')).status).toBe(status);
  });

  const token = (fields: object): string =>
    Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: -1, start: 'a\0', ...fields })).toString('base64url');
  test.each([
    ['limit=9223372036854775807', 200],
    ['limit=9223372036854775808', 400],
    ['limit=', 400],
    ['?limit=x', 200],
    [`continue=${token({})}`, 200],
    [`continue=${token({ rv: 1.5 })}`, 400],
    [`continue=${token({ start: '../a' })}`, 400],
    [`continue=${token({ start: './a' })}`, 400],
  ])('a list with %s gets %d', async (query, status) => {
    expect((await client.get(`${core}/configmaps?${query}`)).status).toBe(status);
  });

  test('the resourceVersion of an update is a number', async () => {
    const created = await client.create(`${core}/configmaps`, { metadata: { name: 'padded' } });
    const metadata = { name: 'padded', resourceVersion: `00${meta(created, 'resourceVersion') as string}` };
    expect((await client.update(`${core}/configmaps/padded`, { metadata, data: { a: 'b' } })).status).toBe(200);
  });
});
