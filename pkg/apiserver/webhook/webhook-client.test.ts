import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { SystemClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { ClientCredentials } from '../outgoing/kubeconfig.ts';
import { functionOutgoing } from '../outgoing/function-outgoing.ts';
import { nodeOutgoing } from '../outgoing/node-outgoing.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import { credentialsFor } from './server-credentials.ts';
import { WebhookClient } from './webhook-client.ts';

const clock = new SystemClock();
const storage = new MemoryStorage();
const deps = { storage, clock, outgoing: nodeOutgoing(), random: new SeededRandom(1), toEndpoints: false };
const client = new WebhookClient(deps);
const seen: { readonly url: string | undefined; readonly host: string | undefined; readonly socket: object }[] = [];
let reply: (request: IncomingMessage, response: ServerResponse) => void;
let server: Server;
let port = 0;
let caBundle = '';

beforeAll(async () => {
  const life = { notBeforeMs: clock.nowMs() - 60_000, notAfterMs: clock.nowMs() + 3_600_000 };
  const ca = await createCa('webhooks', life.notBeforeMs, life.notAfterMs);
  const certificate = await createCertificate(ca, {
    commonName: 'hook',
    dnsNames: ['hook.n.svc', 'routed.n.svc'],
    ipAddresses: ['127.0.0.1'],
    usages: ['server auth'],
    ...life,
  });
  caBundle = Buffer.from(ca.certPem).toString('base64');
  server = createServer({ cert: certificate.certPem, key: certificate.keyPem }, (request, response) => {
    seen.push({ url: request.url, host: request.headers.host, socket: request.socket });
    request.resume().on('end', () => reply(request, response));
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  port = (server.address() as AddressInfo).port;
  const service = {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name: 'hook', namespace: 'n' },
    spec: { clusterIP: '127.0.0.1', ports: [{ port }] },
  };
  await storage.create(storedAt('', 'services'), { namespace: 'n', name: 'hook' }, service);
});

afterAll(async () => {
  client.close();
  server.closeAllConnections();
  await new Promise((resolve) => {
    server.close(resolve);
  });
});

beforeEach(() => {
  seen.length = 0;
  reply = (_request, response) => {
    response.end('{"ok":true}');
  };
});

const options = { timeoutMs: 10_000, signal: new AbortController().signal };
const post = (more: object = {}): Promise<unknown> =>
  client.call({ url: `https://127.0.0.1:${port}/x`, caBundle, ...more }, { a: 1 }, options);

test('a service is called by name at its address, over a persistent connection', async () => {
  const target = { service: { namespace: 'n', name: 'hook', port, path: '/convert' }, caBundle };
  expect(await client.call(target, {}, options)).toEqual({ ok: true });
  await client.call(target, {}, options);
  expect(seen.map(({ url, host }) => [url, host])).toEqual([
    ['/convert?timeout=10s', `hook.n.svc:${port}`],
    ['/convert?timeout=10s', `hook.n.svc:${port}`],
  ]);
  expect(seen[0]?.socket).toBe(seen[1]?.socket);
  await expect(
    client.call({ service: { namespace: 'n', name: 'hook', port: 1 }, caBundle }, {}, options),
  ).rejects.toMatchObject({
    code: 'service',
    message: 'Post "https://hook.n.svc:1/?timeout=10s": no service port 1 found for service "hook"',
  });
});

testWith(linux)('with aggregator routing, calls are spread over the ready endpoints of a service', async () => {
  const metadata = { name: 'routed', namespace: 'n', labels: { 'kubernetes.io/service-name': 'routed' } };
  await storage.create(storedAt('', 'services'), metadata, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { clusterIP: 'None', ports: [{ name: 'https', port: 443 }] },
  });
  const called = new Set<string>();
  const outgoing = nodeOutgoing();
  const connections = outgoing.keepAlive();
  const send: typeof connections.send = (request) => {
    called.add(request.host);
    return connections.send({ ...request, host: '127.0.0.1' });
  };
  const keepAlive = () => ({ send, upgrade: connections.upgrade, close: () => connections.close() });
  const routed = new WebhookClient({ ...deps, outgoing: { ...outgoing, keepAlive }, toEndpoints: true });
  const target = { service: { namespace: 'n', name: 'routed', port: 443 }, caBundle };
  await expect(routed.call(target, {}, options)).rejects.toMatchObject({
    code: 'service',
    message: 'Post "https://routed.n.svc:443/?timeout=10s": no endpoints available for service "routed"',
  });
  await storage.create(storedAt('discovery.k8s.io', 'endpointslices'), metadata, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata,
    addressType: 'IPv4',
    ports: [{ name: 'https', port }],
    endpoints: [2, 3, 4].map((last) => ({ addresses: [`127.0.0.${last}`], conditions: { ready: last < 4 } })),
  });
  for (let call = 0; call < 10; call++) await routed.call(target, {}, options);
  routed.close();
  expect([...called].sort()).toEqual(['127.0.0.2', '127.0.0.3']);
  expect(seen[0]?.host).toBe('routed.n.svc');
});

test('the path is sent as Go cleans it: servers redirect from other forms', async () => {
  const call = (target: object): Promise<unknown> =>
    client.call({ caBundle, ...target }, {}, { timeoutMs: 5_000, signal: new AbortController().signal });
  // controller-runtime's envtest writes such a URL.
  await call({ url: `https://127.0.0.1:${String(port)}//failing` });
  await call({ url: `https://127.0.0.1:${String(port)}/a%20b/` });
  await call({ service: { name: 'hook', namespace: 'n', port, path: '/x//y/' } });
  await call({ url: `https://127.0.0.1:${String(port)}` });
  expect(seen.map(({ url }) => url)).toEqual(['/failing', '/a%20b', '/x/y', '/'].map((path) => `${path}?timeout=5s`));
});

test('an invalid response is an error with its cause', async () => {
  reply = (_request, response) => {
    response.writeHead(302, { location: 'https://127.0.0.1/' }).end();
  };
  await expect(post()).rejects.toMatchObject({ code: 'status', message: 'redirects are not followed' });
  reply = (_request, response) => {
    response.end('no json');
  };
  await expect(post()).rejects.toMatchObject({ code: 'body' });
  reply = (_request, response) => {
    response.end(`{"a":"${'x'.repeat(4 * 1024 * 1024)}"}`);
  };
  await expect(post()).rejects.toMatchObject({ code: 'body' });
  await expect(client.call({ url: `https://127.0.0.1:${port}/x` }, {}, options)).rejects.toThrow(
    `Post "https://127.0.0.1:${port}/x?timeout=10s": tls: failed to verify certificate: x509: certificate signed by unknown authority`,
  );
  await expect(client.call({ url: 'http://127.0.0.1/' }, {}, options)).rejects.toMatchObject({ code: 'config' });
});

test('a call ends at its timeout, or when the caller aborts', async () => {
  reply = () => undefined;
  await expect(
    client.call({ url: `https://127.0.0.1:${port}/x`, caBundle }, {}, { ...options, timeoutMs: 50 }),
  ).rejects.toMatchObject({ code: 'timeout' });
  const caller = new AbortController();
  const call = client.call({ url: `https://127.0.0.1:${port}/x`, caBundle }, {}, { ...options, signal: caller.signal });
  caller.abort(new Error('gone'));
  await expect(call).rejects.toThrow('gone');
});

test('messages show the path / for a URL without a path', async () => {
  await expect(client.call({ url: 'https://127.0.0.1:1' }, {}, options)).rejects.toThrow(
    'Post "https://127.0.0.1:1/?timeout=10s": dial tcp 127.0.0.1:1: connect: connection refused',
  );
  await expect(client.call({ service: { namespace: 'n', name: 'absent', port: 443 } }, {}, options)).rejects.toThrow(
    'Post "https://absent.n.svc:443/?timeout=10s": service "absent" not found',
  );
});

const token = (name: string): ClientCredentials => ({ headers: { authorization: `Bearer ${name}` } });

test.each([
  ['a.n.svc', 443, 'a.n.svc:443'],
  ['a.n.svc', 8443, '*.n.svc:8443'],
  ['b.n.svc', 443, '*.n.svc'],
  ['a.m.svc', 443, '*.svc'],
  ['example.com', 443, '*'],
])('%s:%d gets the credentials of %s', (host, port, user) => {
  const users = new Map(
    ['a.n.svc', 'a.n.svc:443', '*.n.svc:8443', '*.svc', '*.n.svc', '*', ''].map((name) => [name, token(name)]),
  );
  expect(credentialsFor(users, host, port)).toEqual(token(user));
  expect(credentialsFor(new Map([['', token('current')]]), host, port)).toEqual(token('current'));
});

test('credentials are sent only to the server that they are configured for', async () => {
  const callers: (string | undefined)[] = [];
  reply = (request, response) => {
    callers.push(request.headers.authorization);
    response.end('{}');
  };
  const target = { url: `https://127.0.0.1:${port}/x`, caBundle };
  await client.call(target, {}, { ...options, users: new Map([[`127.0.0.1:${port}`, token('me')]]) });
  await client.call(target, {}, { ...options, users: new Map([['elsewhere', token('me')]]) });
  expect(callers).toEqual(['Bearer me', undefined]);
});

test('a webhook can be a function', async () => {
  const outgoing = functionOutgoing(({ host, path, body }) => {
    if (host !== 'hook.example') throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    return { body: JSON.stringify({ path, got: JSON.parse(String(body)) as unknown }) };
  });
  const local = new WebhookClient({ ...deps, outgoing });
  await expect(local.call({ url: 'https://hook.example/mutate' }, { a: 1 }, options)).resolves.toEqual({
    path: '/mutate?timeout=10s',
    got: { a: 1 },
  });
  await expect(local.call({ url: 'https://other.example/' }, {}, options)).rejects.toThrow(
    'dial tcp other.example:443: connect: connection refused',
  );
});
