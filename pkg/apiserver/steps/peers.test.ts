import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { Step, TraceEvent, WriteRecord } from '../../base/tracing/step.ts';
import { createCa } from '../../base/pki/certificates.ts';
import type { Outgoing, OutgoingRequest } from '../contracts/outgoing.ts';
import { nodeOutgoing } from '../outgoing/node-outgoing.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { TestServer, type Reply } from '../testdata/api-server.ts';

/** Three API servers that share storage. Their advertised addresses map to loopback ports. */
const addresses = ['192.0.2.11', '192.0.2.12', '192.0.2.13'] as const;
const ports = new Map<string, number>();
const first = new TestServer();
const others = [new TestServer(() => first.storage), new TestServer(() => first.storage)];
const servers = [first, ...others];
const [second, third] = others as [TestServer, TestServer];

const network = nodeOutgoing();
const sent: OutgoingRequest[] = [];
const outgoing: Outgoing = {
  ...network,
  send: (request) => {
    sent.push(request);
    const port = ports.get(request.host);
    if (port === undefined) return Promise.reject(new Error(`nobody listens at ${request.host}`));
    return network.send({ ...request, host: '127.0.0.1', port });
  },
};

const linesOf = (text: string): readonly TraceEvent[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as TraceEvent);
const writesOf = (entries: readonly TraceEvent[], prefix: string): readonly WriteRecord[] =>
  entries.flatMap((one) => ('write' in one && one.write.object.startsWith(prefix) ? [one.write] : []));
const queryStepsOf = (entries: readonly TraceEvent[]): readonly Step[] =>
  entries.flatMap((one) => ('step' in one && one.step.name === 'query other API servers' ? [one.step] : []));

const maps = '/api/v1/namespaces/default/configmaps';
const write = (server: TestServer, name: string): Promise<Reply> =>
  server.send('POST', maps, { body: { metadata: { name } }, headers: { 'user-agent': 'kubectl/v1.35.0' } });

beforeAll(async () => {
  const now = Date.now();
  const proxies = await createCa('front-proxy-ca', now - 3_600_000, now + 3_600_000);
  for (const [i, server] of servers.entries()) {
    server.outgoing = outgoing;
    if (server !== first) server.ca = first.ca;
    const own = new TestServer();
    own.ca = proxies;
    const client = await own.certificate('front-proxy-client', 'client auth');
    server.files.set('proxy-ca.crt', proxies.certPem).set('proxy.crt', client.certPem).set('proxy.key', client.keyPem);
    await server.start({
      advertiseAddress: addresses[i] as string,
      hostname: `control-${i + 1}`,
      authentication: {
        clientCaFile: 'ca.crt',
        requestHeader: {
          caFile: 'proxy-ca.crt',
          allowedNames: ['front-proxy-client'],
          usernameHeaders: ['X-Remote-User'],
          uidHeaders: [],
          groupHeaders: ['X-Remote-Group'],
          extraHeaderPrefixes: ['X-Remote-Extra-'],
        },
        bootstrapTokens: false,
        anonymous: true,
        issuers: [],
        serviceAccountKeyFiles: [],
        serviceAccountLookup: false,
      },
      // The last server has no client certificate for querying its peers.
      ...(server !== third && { proxyClient: { certFile: 'proxy.crt', keyFile: 'proxy.key' } }),
    });
    ports.set(addresses[i] as string, server.port);
  }
});
afterAll(async () => {
  for (const server of servers.toReversed()) await server.end();
});

test('without a CA bundle for peers, the response reports that and contains only local entries', async () => {
  await write(first, 'early');
  const { status, text, headers } = await first.send('GET', '/debug/steps');
  expect(status).toBe(200);
  expect(writesOf(linesOf(text), 'configmaps/default/early')).toHaveLength(1);
  expect(String(headers['warning'])).toContain(
    "without 192.0.2.12:0: cannot verify the peer's certificate: ConfigMap kube-system/kube-root-ca.crt not found",
  );
  await first.storage.create(
    storedAt('', 'configmaps'),
    { namespace: 'kube-system', name: 'kube-root-ca.crt' },
    {
      kind: 'ConfigMap',
      apiVersion: 'v1',
      metadata: { name: 'kube-root-ca.crt', namespace: 'kube-system', uid: 'a' },
      data: { 'ca.crt': first.ca.certPem },
    },
  );
});

test('one server returns the writes of all servers in order, and queries each peer once', async () => {
  for (const [i, server] of [first, second, third, second, first].entries()) await write(server, `order-${i}`);
  sent.length = 0;
  const { text, headers } = await first.send('GET', '/debug/steps');
  const entries = linesOf(text);
  expect(
    writesOf(entries, 'configmaps/default/order-').map(({ object, user, agent }) => [object, user, agent]),
  ).toEqual([0, 1, 2, 3, 4].map((i) => [`configmaps/default/order-${i}`, 'admin', 'kubectl']));
  const revisions = writesOf(entries, '').map(({ revision }) => revision);
  expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
  expect(queryStepsOf(entries)[0]?.parts).toEqual([
    { name: '192.0.2.12:0', tookMs: expect.any(Number) },
    { name: '192.0.2.13:0', tookMs: expect.any(Number) },
  ]);
  expect(headers['warning']).toBeUndefined();
  expect(sent.map(({ host }) => host)).toEqual(['192.0.2.12', '192.0.2.13']);
  const own = linesOf((await first.send('GET', '/debug/steps?own=1')).text);
  expect(writesOf(own, 'configmaps/default/order-')).toHaveLength(2);
  expect(sent).toHaveLength(2);
});

test('peers authorize the original user', async () => {
  sent.length = 0;
  await first.send('GET', '/debug/steps', {
    headers: { 'impersonate-user': 'eve', 'impersonate-group': 'system:masters' },
  });
  expect(sent[0]?.headers).toEqual({
    'x-remote-user': 'eve',
    'x-remote-group': ['system:masters', 'system:authenticated'],
  });
  expect((await first.send('GET', '/debug/steps', { headers: { 'impersonate-user': 'eve' } })).status).toBe(403);
  expect(sent).toHaveLength(2);
});

test('reports a server that cannot query and one that is down, and returns the rest', async () => {
  const reported = await third.send('GET', '/debug/steps');
  expect(reported.status).toBe(200);
  expect(String(reported.headers['warning'])).toContain(
    'without 192.0.2.11:0: cannot query other API servers without --proxy-client-cert-file',
  );
  ports.delete('192.0.2.13');
  const { text } = await first.send('GET', '/debug/steps');
  ports.set('192.0.2.13', third.port);
  const entries = linesOf(text);
  expect(writesOf(entries, 'configmaps/default/order-')).toHaveLength(4);
  expect(queryStepsOf(entries)[0]?.parts?.[1]).toMatchObject({
    name: '192.0.2.13:0',
    says: 'nobody listens at 192.0.2.13',
  });
});

test('a watch streams entries from all servers, and each step names its server', async () => {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const { ca, cert, key } = { ca: first.ca.certPem, cert: first.admin.certPem, key: first.admin.keyPem };
    const options = { host: '127.0.0.1', port: first.port, path: '/debug/steps?watch=1', ca, cert, key, agent: false };
    request(options, resolve).once('error', reject).end();
  });
  const received: TraceEvent[] = [];
  let rest = '';
  response.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString()).split('\n');
    rest = lines.pop() ?? '';
    received.push(...linesOf(lines.join('\n')));
  });
  response.on('error', () => undefined);
  await first.until(async () => queryStepsOf(received).length === 2);
  for (const [i, server] of servers.entries()) await write(server, `watched-${i}`);
  const steps = (): readonly string[] =>
    received.flatMap((one) =>
      'step' in one && one.step.object?.startsWith('configmaps/default/watched-') === true
        ? [`${one.step.object.at(-1) ?? ''} ${one.step.process}`]
        : [],
    );
  await first.until(async () => steps().length === 3);
  expect(steps().toSorted()).toEqual([
    '0 kube-apiserver',
    '1 kube-apiserver 192.0.2.12',
    '2 kube-apiserver 192.0.2.13',
  ]);
  expect(writesOf(received, 'configmaps/default/watched-')).toHaveLength(3);
  response.destroy();
  // With no watchers left, components connected to the other servers stop reporting too.
  await first.until(async () => (await second.send('GET', '/debug/steps/wanted')).text === '{"wanted":false}\n');
});
