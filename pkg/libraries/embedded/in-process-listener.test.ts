import { SystemClock } from '../../base/clock.ts';
import { ApiClient } from '../../client/api-client.ts';
import { configMaps } from '../../client/resources.ts';
import { until } from '../../base/testing/until.ts';
import type { TransportRequest } from '../../client/transport.ts';
import type { ConfigMap } from '../../generated/types/core-v1.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';

const namespace = 'default';
const clock = new SystemClock();
let controlPlane: ControlPlane;

beforeAll(async () => {
  controlPlane = await startControlPlane({ controllers: [], scheduler: false });
});
afterAll(() => controlPlane.stop());

const clientOf = (user: string, ...groups: readonly string[]): ApiClient =>
  new ApiClient(
    { server: 'https://embedded' },
    controlPlane.transport(user, ...groups),
    { token: () => undefined },
    { clock },
  );
const configMap = (name: string): ConfigMap => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace },
});
const request = (path: string, more: Partial<TransportRequest> = {}): TransportRequest => ({
  method: 'GET',
  path,
  headers: {},
  signal: new AbortController().signal,
  ...more,
});

async function textOf(body: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const chunk of body) text += chunk;
  return text;
}

test('an in-process user is authorized by RBAC', async () => {
  const admin = clientOf('root', 'system:masters');
  const alice = clientOf('alice');
  await expect(alice.list(configMaps, { namespace })).rejects.toMatchObject({ code: 'forbidden' });
  const rights = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`;
  await admin.raw('POST', `${rights}/roles`, {
    metadata: { name: 'reader' },
    rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['list'] }],
  });
  await admin.raw('POST', `${rights}/rolebindings`, {
    metadata: { name: 'alice' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'reader' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'alice' }],
  });
  await until('the role binding', () =>
    alice.list(configMaps, { namespace }).then(
      () => true,
      () => false,
    ),
  );
  await expect(alice.create(configMaps, configMap('a'))).rejects.toMatchObject({
    code: 'forbidden',
  });
});

test('authentication headers cannot change the in-process user', async () => {
  const headers = { 'x-remote-user': 'root', 'x-remote-group': 'system:masters', authorization: 'Bearer x' };
  const { status, body } = await controlPlane.transport('alice').send(request('/api/v1/nodes', { headers }));
  expect(status).toBe(403);
  expect(await textOf(body)).toContain('User \\"alice\\" cannot list');
});

test('large bodies with multi-byte characters arrive intact', async () => {
  const admin = clientOf('root', 'system:masters');
  const text = 'ä€😀'.repeat(100_000);
  await admin.create(configMaps, { ...configMap('long'), data: { text } });
  expect((await admin.get(configMaps, { namespace, name: 'long' })).data).toEqual({ text });
});

test('a malformed path gets 400, as over the network', async () => {
  const { status } = await controlPlane.transport('alice').send(request('/api/%zz'));
  expect(status).toBe(400);
});

test('a watch closes when its client aborts or the server stops', async () => {
  const own = await startControlPlane({ controllers: [], scheduler: false });
  const transport = own.transport('root', 'system:masters');
  const stop = new AbortController();
  const path = '/api/v1/namespaces/default/configmaps?watch=true';
  const first = await transport.send(request(path, { signal: stop.signal }));
  const reading = textOf(first.body);
  stop.abort(new Error('enough'));
  await expect(reading).rejects.toThrow('enough');
  const second = textOf((await transport.send(request(path))).body);
  await own.stop();
  await expect(second).resolves.toBe('');
  await expect(transport.send(request(path))).rejects.toMatchObject({ code: 'unavailable' });
});
