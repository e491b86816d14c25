import { readFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import path from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import type { MemoryStorage } from './storage/memory-storage.ts';
import type { Storage } from './storage/storage.ts';
import { TestServer, type Reply } from './testdata/api-server.ts';

/** Storage that blocks lists of one resource until they are released. */
class HeldStorage {
  readonly waiting: (() => void)[] = [];
  held = false;
  over(memory: MemoryStorage): Storage {
    return new Proxy(memory, {
      get: (target, name) => {
        const value: unknown = Reflect.get(target, name, target);
        if (typeof value !== 'function') return value;
        if (name !== 'list') return (value as (...args: unknown[]) => unknown).bind(target);
        return async (resource: { readonly name: string }, ...rest: unknown[]) => {
          if (this.held && resource.name === 'configmaps')
            await new Promise<void>((resolve) => {
              this.waiting.push(resolve);
            });
          return (value as (...args: unknown[]) => unknown).call(target, resource, ...rest);
        };
      },
    });
  }
  letGo(): void {
    this.held = false;
    for (const wake of this.waiting.splice(0)) wake();
  }
}

const running: TestServer[] = [];
async function start(
  more: Parameters<TestServer['start']>[0] = {},
  prepare: (server: TestServer) => Promise<void> | void = () => undefined,
  held?: HeldStorage,
): Promise<TestServer> {
  const server = new TestServer(held === undefined ? undefined : (memory) => held.over(memory));
  await prepare(server);
  await server.start(more);
  running.push(server);
  return server;
}
afterEach(async () => {
  for (const server of running.splice(0)) await server.end();
});

const maps = '/api/v1/namespaces/default/configmaps';

test('a DELETE body without Content-Length, as Node sends it, still gets a response', async () => {
  const server = await start();
  await server.send('POST', maps, { body: { metadata: { name: 'a' } } });
  const unmeasured = { headers: { 'content-type': 'application/json' } };
  const deleted = await server.send('DELETE', `${maps}/a`, { body: { gracePeriodSeconds: 0 }, options: unmeasured });
  expect(deleted).toMatchObject({ status: 200, body: { kind: 'Status', status: 'Success' } });
});

test('an OpenAPI document requested by hash is cacheable', async () => {
  const server = await start();
  const index = (await server.send('GET', '/openapi/v3')).body['paths'] as Record<
    string,
    { serverRelativeURL: string }
  >;
  const { headers } = await server.send('GET', index['apis/apps/v1']?.serverRelativeURL ?? '');
  expect(headers['cache-control']).toBe('public, immutable');
  expect(Date.parse(String(headers['expires'])) - Date.now()).toBeGreaterThan(300 * 24 * 3_600_000);
});

test("a request that takes too long gets 504, by its own or the server's time limit", async () => {
  const held = new HeldStorage();
  const server = await start({ serving: { requestTimeoutMs: 60_000 } }, undefined, held);
  held.held = true;
  const late = await server.send('GET', `${maps}?timeout=20ms`);
  expect(late).toMatchObject({
    status: 504,
    body: {
      kind: 'Status',
      status: 'Failure',
      reason: 'Timeout',
      message: 'Timeout: request did not complete within the allotted timeout',
      code: 504,
    },
  });
  held.letGo();
  expect((await server.send('GET', maps)).status).toBe(200);
  expect(await server.send('GET', `${maps}?timeout=soon`)).toMatchObject({
    status: 400,
    body: {
      reason: 'BadRequest',
      message: 'invalid timeout specified in the request URL - time: invalid duration "soon"',
    },
  });
  expect((await server.send('GET', `${maps}?timeout=5`)).body['message']).toBe(
    'invalid timeout specified in the request URL - time: missing unit in duration "5"',
  );
});

test('without priority and fairness the two in-flight limits apply, but not to system:masters', async () => {
  const held = new HeldStorage();
  const server = await start(
    { priorityAndFairness: false, limits: { readsMax: 1, writesMax: 1 }, authorizationModes: ['AlwaysAllow'] },
    undefined,
    held,
  );
  held.held = true;
  const first = server.send('GET', maps, { admin: false });
  await server.until(() => Promise.resolve(held.waiting.length === 1));
  const second = await server.send('GET', '/api/v1/namespaces', { admin: false });
  expect(second).toMatchObject({
    status: 429,
    text: 'Too many requests, please try again later.\n',
    headers: { 'retry-after': '1', 'content-type': 'text/plain; charset=utf-8' },
  });
  expect(second.headers['x-kubernetes-pf-flowschema-uid']).toBeUndefined();
  expect((await server.send('GET', '/api/v1/namespaces')).status).toBe(200);
  held.letGo();
  expect((await first).status).toBe(200);
});

test('with it, a full level rejects requests and the others continue', async () => {
  const held = new HeldStorage();
  const server = await start(
    { limits: { readsMax: 8, writesMax: 8 }, authorizationModes: ['AlwaysAllow'] },
    undefined,
    held,
  );
  expect(
    (
      await server.send('PATCH', '/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations/global-default', {
        body: {
          spec: {
            limited: {
              nominalConcurrencyShares: 1,
              lendablePercent: 0,
              borrowingLimitPercent: 0,
              limitResponse: { type: 'Reject', queuing: null },
            },
          },
        },
        headers: { 'content-type': 'application/merge-patch+json' },
      })
    ).status,
  ).toBe(200);
  held.held = true;
  const asAnyone = (): Promise<Reply> => server.send('GET', maps, { headers: { 'impersonate-user': 'alice' } });
  const all: Promise<Reply>[] = [];
  let rejected: Reply | undefined;
  // The change of the level arrives asynchronously.
  await server.until(async () => {
    const one = asAnyone();
    all.push(one);
    const before = held.waiting.length;
    await server.until(
      async () =>
        held.waiting.length > before ||
        (await Promise.race([
          one.then(() => true),
          new Promise<boolean>((resolve) => {
            setImmediate(() => resolve(false));
          }),
        ])),
    );
    if (held.waiting.length > before) return false;
    rejected = await one;
    return true;
  });
  expect(rejected).toMatchObject({
    status: 429,
    text: 'Too many requests, please try again later.\n',
    headers: { 'retry-after': '1' },
  });
  expect(rejected?.headers['x-kubernetes-pf-prioritylevel-uid']).toMatch(/^[-0-9a-f]{36}$/);
  expect((await server.send('GET', '/debug/api_priority_and_fairness/dump_priority_levels')).text).toMatch(
    /global-default, +0, +false/,
  );
  held.letGo();
  await Promise.all(all);
});

test('allowed origins get CORS headers; every response has Strict-Transport-Security', async () => {
  const server = await start({
    serving: {
      corsOrigins: ['^https://[a-z]+\\.example\\.com$'],
      transportSecurity: ['max-age=31536000', 'includeSubDomains'],
    },
  });
  const preflight = await server.send('OPTIONS', maps, { admin: false, headers: { origin: 'https://ui.example.com' } });
  expect(preflight).toMatchObject({
    status: 204,
    headers: {
      'access-control-allow-origin': 'https://ui.example.com',
      'access-control-allow-credentials': 'true',
      'strict-transport-security': 'max-age=31536000; includeSubDomains',
    },
  });
  expect(
    (await server.send('GET', '/version', { headers: { origin: 'https://ui.example.com' } })).headers[
      'access-control-expose-headers'
    ],
  ).toBe('Date');
  expect(
    (await server.send('GET', '/version', { headers: { origin: 'https://evil.example.org' } })).headers[
      'access-control-allow-origin'
    ],
  ).toBeUndefined();
  await expect(new TestServer().start({ serving: { corsOrigins: ['example.com'] } })).rejects.toThrow(
    'does not pin to the start and end',
  );
});

function peerName(server: TestServer, servername: string, options: object = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket: TLSSocket = connect(
      { host: '127.0.0.1', port: server.port, servername, rejectUnauthorized: false, ...options },
      () => {
        resolve(
          `${(socket.getPeerCertificate().subject as unknown as { readonly CN: string }).CN} ${socket.getProtocol() ?? ''}`,
        );
        socket.destroy();
      },
    );
    socket.on('error', reject);
  });
}

test('certificates are selected by name and reloaded with their files; old versions of TLS are rejected', async () => {
  const server = new TestServer();
  running.push(server);
  const prepared = server.start.bind(server);
  // The CA is created at startup; the named certificate needs a different one.
  const other = await new TestServer().start();
  running.push(other);
  const named = await other.certificate('named', 'server auth', {
    dnsNames: ['named.example.com', '*.wild.example.com'],
  });
  server.files.set('n.crt', named.certPem).set('n.key', named.keyPem);
  await prepared({
    serving: { limits: { minVersion: 'TLSv1.3' }, named: [{ certFile: 'n.crt', keyFile: 'n.key', names: [] }] },
  });
  expect(await peerName(server, 'localhost')).toBe('kube-apiserver TLSv1.3');
  expect(await peerName(server, 'named.example.com')).toBe('named TLSv1.3');
  expect(await peerName(server, 'a.wild.example.com')).toBe('named TLSv1.3');
  await expect(peerName(server, 'localhost', { maxVersion: 'TLSv1.2' })).rejects.toThrow();
});

test('shutdown waits for requests in flight; watches end at once', async () => {
  const held = new HeldStorage();
  const server = await start({}, undefined, held);
  held.held = true;
  const slow = server.send('GET', maps);
  const watch = server.send('GET', '/api/v1/namespaces?watch=1');
  await server.until(() => Promise.resolve(held.waiting.length === 1));
  const ended = server.end();
  expect((await watch).status).toBe(200);
  held.letGo();
  expect((await slow).status).toBe(200);
  await ended;
});

test('--goaway-chance closes connections', async () => {
  const server = await start({ serving: { goawayChance: 1 } });
  const session = connectHttp2(`https://127.0.0.1:${server.port}`, {
    ca: server.ca.certPem,
    cert: server.admin.certPem,
    key: server.admin.keyPem,
  });
  const away = new Promise<void>((resolve) => {
    session.on('goaway', () => resolve());
  });
  const stream = session.request({ ':path': '/version' });
  const status = await new Promise((resolve) => {
    stream.on('response', (headers) => resolve(headers[':status']));
  });
  stream.resume();
  await away;
  expect(status).toBe(200);
  session.destroy();
});

test('the audit log records requests in the detail of the policy', async () => {
  const directory = temporaryDirectory('guards-');
  const file = path.join(directory, 'audit.log');
  try {
    const server = await start(
      {
        audit: {
          policyFile: 'policy',
          log: {
            mode: 'blocking',
            format: 'json',
            batch: { bufferMax: 1, batchMax: 1, waitMs: 0 },
            rotation: { file, bytesMax: 0, backupsMax: 0, ageMsMax: 0, compress: false },
          },
        },
      },
      ({ files }) => {
        files.set(
          'policy',
          JSON.stringify({
            kind: 'Policy',
            apiVersion: 'audit.k8s.io/v1',
            rules: [
              { level: 'RequestResponse', resources: [{ group: '', resources: ['configmaps'] }] },
              { level: 'Metadata', userGroups: ['system:unauthenticated'] },
            ],
          }),
        );
      },
    );
    const made = await server.send('POST', maps, {
      body: { metadata: { name: 'a' }, data: { k: 'v' } },
      headers: { 'audit-id': 'mine' },
    });
    expect(made.headers['audit-id']).toBe('mine');
    await server.send('PATCH', `${maps}/a`, {
      body: { data: { k: 'w' } },
      headers: { 'content-type': 'application/merge-patch+json', 'audit-id': 'patched' },
    });
    await server.send('GET', `${maps}?watch=1&timeoutSeconds=1`, {
      headers: { 'audit-id': 'watched', 'impersonate-user': 'bob', 'impersonate-group': 'system:masters' },
    });
    await server.send('GET', '/api/v1/secrets', { admin: false, headers: { 'audit-id': 'anonymous' } });
    await server.send('GET', '/api/v1/secrets', { headers: { 'audit-id': 'unseen' } });
    const events = (): Record<string, unknown>[] =>
      readFileSync(file, 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as Record<string, unknown>);
    const of = (id: string): Record<string, unknown>[] => events().filter(({ auditID }) => auditID === id);
    await server.until(() => Promise.resolve(of('anonymous').length === 2));
    expect(of('mine').map(({ stage }) => stage)).toEqual(['RequestReceived', 'ResponseComplete']);
    expect(of('mine')[1]).toMatchObject({
      verb: 'create',
      user: { username: 'admin' },
      objectRef: { resource: 'configmaps', namespace: 'default', name: 'a', apiVersion: 'v1' },
      responseStatus: { code: 201 },
      requestObject: { kind: 'ConfigMap', data: { k: 'v' } },
      responseObject: { kind: 'ConfigMap', metadata: { name: 'a' } },
      annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': '' },
    });
    expect(of('patched')[1]).toMatchObject({
      verb: 'patch',
      requestObject: { data: { k: 'w' } },
      responseObject: { data: { k: 'w' } },
    });
    expect(of('watched').map(({ stage }) => stage)).toEqual(['RequestReceived', 'ResponseStarted', 'ResponseComplete']);
    expect(of('watched')[2]).toMatchObject({
      verb: 'watch',
      user: { username: 'admin' },
      impersonatedUser: { username: 'bob' },
      responseStatus: { code: 200 },
    });
    expect(of('anonymous')[1]).toMatchObject({
      level: 'Metadata',
      responseStatus: { status: 'Failure', reason: 'Forbidden', code: 403 },
      annotations: { 'authorization.k8s.io/decision': 'forbid' },
    });
    expect(of('unseen')).toEqual([]);
  } finally {
    for (const server of running.splice(0)) await server.end();
  }
});

test('the system priority classes cannot be deleted', async () => {
  const server = await start();
  expect(await server.send('DELETE', '/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical')).toMatchObject({
    status: 403,
    body: {
      reason: 'Forbidden',
      message:
        'priorityclasses.scheduling.k8s.io "system-node-critical" is forbidden: this is a system priority class and cannot be deleted',
    },
  });
});
