import { TestServer, type Reply } from './testdata/api-server.ts';

const server = new TestServer();
const rbac = '/apis/rbac.authorization.k8s.io/v1';
const team = '/api/v1/namespaces/team';
let grants = 0;

async function must(method: string, path: string, body: object): Promise<Reply> {
  const reply = await server.send(method, path, { body });
  if (reply.status >= 300) throw new Error(`${method} ${path}: ${reply.text}`);
  return reply;
}

/** Grants a user permissions in the namespace `team`. */
async function grant(user: string, ...rules: readonly object[]): Promise<void> {
  const name = `grant-${++grants}`;
  await must('POST', `${rbac}/namespaces/team/roles`, { metadata: { name }, rules });
  await must('POST', `${rbac}/namespaces/team/rolebindings`, {
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name },
    subjects: [{ kind: 'User', apiGroup: 'rbac.authorization.k8s.io', name: user }],
  });
  const reviews = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
  const [rule] = rules as readonly { verbs: string[]; resources: string[]; apiGroups: string[] }[];
  const attributes = {
    namespace: 'team',
    verb: rule?.verbs[0],
    resource: rule?.resources[0],
    group: rule?.apiGroups[0],
  };
  await server.until(async () => {
    const review = await server.send('POST', reviews, { body: { spec: { user, resourceAttributes: attributes } } });
    return (review.body['status'] as { readonly allowed: boolean }).allowed;
  });
}

const as = (user: string, type = 'application/json') => ({ 'impersonate-user': user, 'content-type': type });

beforeAll(async () => {
  await server.start({ admission: { enabled: [], disabled: [] } });
  await must('POST', '/api/v1/namespaces', { metadata: { name: 'team' } });
  await must('POST', `${team}/serviceaccounts`, { metadata: { name: 'default' } });
});

afterAll(() => server.end());

describe('creating by PUT or apply', () => {
  const leases = '/apis/coordination.k8s.io/v1/namespaces/team/leases';
  const apply = (user: string, name: string, query = '') =>
    server.send('PATCH', `${team}/configmaps/${name}?fieldManager=m${query}`, {
      body: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } },
      headers: as(user, 'application/apply-patch+yaml'),
    });
  const put = (user: string, name: string) =>
    server.send('PUT', `${leases}/${name}`, { body: { metadata: { name }, spec: {} }, headers: as(user) });

  test('needs the verb create, with the name of the object', async () => {
    const writes = { apiGroups: ['', 'coordination.k8s.io'], resources: ['configmaps', 'leases'] };
    await grant('patcher', { ...writes, verbs: ['patch', 'update'] });
    const rejected =
      'configmaps "new" is forbidden: User "patcher" cannot create resource "configmaps" in API group "" in the namespace "team"';
    expect(await apply('patcher', 'new')).toMatchObject({ status: 403, body: { message: rejected } });
    expect((await apply('patcher', 'new', '&dryRun=All')).status).toBe(403);
    expect((await put('patcher', 'new')).status).toBe(403);
    await must('POST', `${team}/configmaps`, { metadata: { name: 'old' } });
    expect((await apply('patcher', 'old')).status).toBe(200);

    await grant(
      'one',
      { ...writes, verbs: ['patch', 'update'] },
      { ...writes, verbs: ['create'], resourceNames: ['mine'] },
    );
    expect([(await apply('one', 'mine')).status, (await put('one', 'mine')).status]).toEqual([201, 201]);
    expect([(await apply('one', 'other')).status, (await put('one', 'other')).status]).toEqual([403, 403]);
  });
});

test('exec, attach and portforward need the verb create, even for a WebSocket GET', async () => {
  const resources = ['pods/exec', 'pods/attach', 'pods/portforward'];
  await grant('reader', { apiGroups: [''], resources, verbs: ['get'] });
  await grant('operator', { apiGroups: [''], resources, verbs: ['get', 'create'] });
  const headers = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': 'eA==',
  };
  for (const subresource of ['exec?command=id', 'attach', 'portforward?ports=80']) {
    const open = (user: string) =>
      server.send('GET', `${team}/pods/absent/${subresource}`, { headers: { ...as(user), ...headers } });
    expect(await open('reader')).toMatchObject({
      status: 403,
      body: { message: expect.stringContaining('pods "absent" is forbidden: ') as string },
    });
    expect(await open('operator')).toMatchObject({ status: 404, body: { message: 'pods "absent" not found' } });
  }
});

test('a cluster-scoped object cannot be reached through a namespaced path', async () => {
  await grant('owner', { apiGroups: ['*'], resources: ['*'], verbs: ['*'] });
  await must('POST', '/api/v1/nodes', { metadata: { name: 'n1' } });
  for (const path of [
    'nodes/n1',
    'nodes/n1/status',
    'nodes/n1/proxy/pods',
    'namespaces/team',
    'namespaces/team/status',
  ])
    for (const method of ['GET', 'PUT', 'PATCH', 'POST'])
      expect([method, path, (await server.send(method, `${team}/${path}`, { headers: as('owner') })).body]).toEqual([
        method,
        path,
        expect.objectContaining({ code: 404, message: 'the server could not find the requested resource' }),
      ]);
  expect((await server.send('GET', `${team}/status`, { headers: as('owner') })).status).toBe(200);
});
