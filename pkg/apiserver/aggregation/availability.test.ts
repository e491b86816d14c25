import { at } from '../../api/behavior.ts';
import type { JsonObject } from '../../base/json.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { TestServer } from '../testdata/api-server.ts';
import { HttpsPeer, type PeerResponse } from '../testdata/https-peer.ts';

const services = '/apis/apiregistration.k8s.io/v1/apiservices';
const name = 'v1.far.example.com';
const list = { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: 'far.example.com/v1', resources: [] };
let peer: HttpsPeer;
const server = new TestServer();

beforeAll(async () => {
  peer = await HttpsPeer.start();
  await server.start();
  const port = Number(new URL(peer.url).port);
  const metadata = { name: 'api', namespace: 'ns', uid: 'api' };
  await server.storage.create(storedAt('', 'services'), metadata, {
    metadata,
    spec: { type: 'ClusterIP', clusterIP: '127.0.0.1', ports: [{ name: 'https', port, protocol: 'TCP' }] },
  });
  await server.storage.create(storedAt('discovery.k8s.io', 'endpointslices'), metadata, {
    metadata: { ...metadata, labels: { 'kubernetes.io/service-name': 'api' } },
    endpoints: [{ addresses: ['127.0.0.1'] }],
    ports: [{ name: 'https', port }],
  });
});
beforeEach(() => {
  peer.requests.length = 0;
  peer.handle = () => ({ body: list });
});
afterEach(() => server.send('DELETE', `${services}/${name}`));
afterAll(async () => {
  await server.end();
  await peer.stop();
});

async function register(ca = peer.ca.certPem): Promise<void> {
  const spec = {
    group: 'far.example.com',
    version: 'v1',
    groupPriorityMinimum: 100,
    versionPriority: 10,
    service: { namespace: 'ns', name: 'api', port: Number(new URL(peer.url).port) },
    caBundle: Buffer.from(ca).toString('base64'),
  };
  const body = { kind: 'APIService', apiVersion: 'apiregistration.k8s.io/v1', metadata: { name }, spec };
  expect((await server.send('POST', services, { body })).status).toBe(201);
}

const condition = async (): Promise<JsonObject> => {
  const { body } = await server.send('GET', `${services}/${name}`);
  return (at(body as JsonObject, 'status', 'conditions') as readonly JsonObject[] | undefined)?.[0] ?? {};
};
const until = (status: string): Promise<void> => server.until(async () => (await condition())['status'] === status);

test('a server whose certificate is signed by another CA is unavailable', async () => {
  await register(server.ca.certPem);
  await until('False');
  expect(await condition()).toMatchObject({
    reason: 'FailedDiscoveryCheck',
    message: expect.stringMatching(/x509: certificate signed by unknown authority$/) as unknown,
  });
});

test('one successful response out of several is enough', async () => {
  let requested = 0;
  peer.handle = () => (++requested === 4 || requested > 5 ? { body: list } : { status: 500, body: {} });
  await register();
  await server.until(async () => (await condition())['status'] !== undefined);
  expect(await condition()).toMatchObject({ status: 'True', reason: 'Passed' });
});

test('a request that hangs does not keep the others from being sent', async () => {
  let requested = 0;
  peer.handle = () => (++requested === 1 ? new Promise(() => undefined) : { body: list });
  await register();
  await server.until(async () => (await condition())['status'] !== undefined);
  expect(await condition()).toMatchObject({ status: 'True', reason: 'Passed' });
});

test('a request has the same id in the audit logs of both servers', async () => {
  await register();
  await until('True');
  peer.requests.length = 0;
  const { headers } = await server.send('GET', '/apis/far.example.com/v1/things');
  expect(peer.requests[0]?.headers['audit-id']).toBe(headers['audit-id']);
});

test('a response for an older registration with the same name is ignored', async () => {
  let response = (_: PeerResponse): void => undefined;
  peer.handle = () =>
    new Promise((resolve) => {
      response = resolve;
    });
  await register();
  await server.until(() => Promise.resolve(peer.requests.length > 0));
  const seen: unknown[] = [];
  const stop = new AbortController();
  const watching = (async () => {
    const events = server.storage.watch(storedAt('apiregistration.k8s.io', 'apiservices'), { signal: stop.signal });
    for await (const event of events)
      if (event.type !== 'BOOKMARK' && event.stored.key.name === name && event.type === 'MODIFIED')
        seen.push([
          at(event.stored.object, 'spec', 'service', 'name'),
          at(event.stored.object, 'status', 'conditions', 0, 'status'),
        ]);
  })().catch(() => undefined);
  const merge = { 'content-type': 'application/merge-patch+json' };
  await server.send('PATCH', `${services}/${name}`, { body: { spec: { service: { name: 'none' } } }, headers: merge });
  response({ body: list });
  await until('False');
  stop.abort();
  await watching;
  expect(seen).not.toContainEqual(['none', 'True']);
});
