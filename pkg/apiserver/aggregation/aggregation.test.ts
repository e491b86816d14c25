import { connect as connectTls } from 'node:tls';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { metricsV1ApiServices } from '../../api/metrics-v1-api-service.ts';
import { onDemandAnnotation } from '../../api/on-demand.ts';
import { kubernetesVersions } from '../../base/kubernetes-version.ts';
import { metricsApiService } from '../../client/metrics-api-service.ts';
import type { JsonObject } from '../../base/json.ts';
import { freePort } from '../../base/testing/free-ports.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { HttpsPeer, type PeerResponse, type PeerRequest } from '../testdata/https-peer.ts';
import { TestServer, type Reply } from '../testdata/api-server.ts';
import { discoveryResources, mergeDiscoveryList, mergeGroupList } from './merge.ts';
import { compareVersions } from '../../api/compare-versions.ts';

const services = '/apis/apiregistration.k8s.io/v1/apiservices';
const resources = {
  kind: 'APIResourceList',
  apiVersion: 'v1',
  groupVersion: 'metrics.example.com/v1',
  resources: [
    {
      name: 'things',
      singularName: 'thing',
      namespaced: true,
      kind: 'Thing',
      verbs: ['get', 'list'],
      shortNames: ['th'],
    },
    { name: 'things/status', singularName: '', namespaced: true, kind: 'Thing', verbs: ['get'] },
  ],
};

let peer: HttpsPeer;
let server: TestServer;

function remote({ url, method, body }: PeerRequest): PeerResponse {
  if (url === '/apis/metrics.example.com/v1') return { body: resources };
  if (url === '/openapi/v3')
    return {
      body: {
        paths: {
          'apis/metrics.example.com/v1': { serverRelativeURL: '/openapi/v3/apis/metrics.example.com/v1?hash=AB' },
        },
      },
    };
  if (url === '/openapi/v2')
    return {
      body: {
        swagger: '2.0',
        paths: { '/apis/metrics.example.com/v1/things': { get: {} }, '/healthz': { get: {} } },
        definitions: { 'com.example.Thing': { type: 'object' } },
      },
    };
  if (url.endsWith('/things/elsewhere'))
    return { status: 307, headers: { location: 'https://elsewhere.example.com/' }, body: {} };
  if (url.startsWith('/apis/metrics.example.com/v1/'))
    return { status: method === 'POST' ? 201 : 200, body: { kind: 'Thing', url, sent: body ?? null } };
  return { status: 404, body: {} };
}

/** Stores a Service with a local cluster IP, which the API would not accept. */
async function putService(name: string, port: number): Promise<void> {
  await server.storage.create(
    storedAt('', 'services'),
    { namespace: 'kube-system', name },
    {
      kind: 'Service',
      apiVersion: 'v1',
      metadata: { name, namespace: 'kube-system', uid: name },
      spec: {
        type: 'ClusterIP',
        clusterIP: '127.0.0.1',
        ports: [{ name: 'https', port, protocol: 'TCP', targetPort: port }],
      },
    },
  );
}

async function putEndpoints(name: string, port: number, ready = true): Promise<void> {
  await server.storage.update(
    storedAt('discovery.k8s.io', 'endpointslices'),
    { namespace: 'kube-system', name },
    () => ({
      kind: 'EndpointSlice',
      apiVersion: 'discovery.k8s.io/v1',
      metadata: { name, namespace: 'kube-system', uid: name, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      endpoints: [{ addresses: ['127.0.0.1'], conditions: { ready } }],
      ports: [{ name: 'https', port, protocol: 'TCP' }],
    }),
  );
}

const portOfPeer = (): number => Number(new URL(peer.url).port);

function registration(group: string, service: object | undefined, more: object = {}): JsonObject {
  return {
    kind: 'APIService',
    apiVersion: 'apiregistration.k8s.io/v1',
    metadata: { name: `v1.${group}` },
    spec: {
      group,
      version: 'v1',
      groupPriorityMinimum: 100,
      versionPriority: 10,
      ...(service === undefined ? {} : { service }),
      ...more,
    },
  } as JsonObject;
}

async function condition(name: string): Promise<Record<string, string>> {
  const { body } = await server.send('GET', `${services}/${name}`);
  const { conditions = [] } = (body['status'] ?? {}) as { readonly conditions?: Record<string, string>[] };
  return conditions[0] ?? {};
}

beforeAll(async () => {
  peer = await HttpsPeer.start();
  peer.handle = remote;
  server = new TestServer();
  await server.start();
  const proxy = await server.certificate('front-proxy-client', 'client auth');
  await server.end();
  server = new TestServer();
  server.files.set('proxy.crt', proxy.certPem).set('proxy.key', proxy.keyPem);
  await server.start({
    proxyClient: { certFile: 'proxy.crt', keyFile: 'proxy.key' },
    enabledVersions: new Set(['certificates.k8s.io/v1beta1']),
  });
  await putService('metrics', portOfPeer());
  await putEndpoints('metrics', portOfPeer());
});
afterAll(async () => {
  await server.end();
  await peer.stop();
});

const certificate = (): string => Buffer.from(peer.ca.certPem).toString('base64');

describe('a version that another server handles', () => {
  beforeAll(async () => {
    const insecure = { insecureSkipTLSVerify: true };
    expect(
      (
        await server.send('POST', services, {
          body: registration(
            'metrics.example.com',
            { namespace: 'kube-system', name: 'metrics', port: portOfPeer() },
            insecure,
          ),
        })
      ).status,
    ).toBe(201);
    await server.until(async () => (await condition('v1.metrics.example.com'))['status'] === 'True');
  });

  test('is available once its server responds', async () => {
    expect(await condition('v1.metrics.example.com')).toMatchObject({
      type: 'Available',
      status: 'True',
      reason: 'Passed',
      message: 'all checks passed',
    });
    expect(peer.requests[0]).toMatchObject({
      url: '/apis/metrics.example.com/v1',
      client: 'front-proxy-client',
      headers: { 'x-remote-user': 'system:kube-aggregator', 'x-remote-group': 'system:masters' },
    });
  });

  test('gets its requests with the identity of the caller, without identity headers of the client', async () => {
    const made = await server.send('POST', '/apis/metrics.example.com/v1/namespaces/a/things?x=1', {
      body: { k: 'v' },
      headers: {
        'x-remote-user': 'mallory',
        authorization: 'Basic x',
        'impersonate-user': 'bob',
        'impersonate-extra-scopes': 'a b',
        'impersonate-group': 'system:masters',
      },
    });
    expect(made).toMatchObject({
      status: 201,
      body: { url: '/apis/metrics.example.com/v1/namespaces/a/things?x=1', sent: { k: 'v' } },
    });
    expect(made.headers['audit-id']).toMatch(/^[-0-9a-f]{36}$/);
    // The aggregator reads the discovery documents in the background.
    const received = peer.requests.find(({ method }) => method === 'POST');
    expect(received).toMatchObject({
      client: 'front-proxy-client',
      headers: {
        'x-remote-user': 'bob',
        'x-remote-group': 'system:masters, system:authenticated',
        'x-remote-extra-scopes': 'a b',
      },
    });
    expect(received?.headers.authorization).toBeUndefined();
    expect(received?.headers['impersonate-user']).toBeUndefined();
  });

  test('cannot redirect the client', async () => {
    expect(await server.send('GET', '/apis/metrics.example.com/v1/namespaces/a/things/elsewhere')).toMatchObject({
      status: 502,
      text: 'the backend attempted to redirect this request, which is not permitted',
    });
  });

  test('is authorized first', async () => {
    expect((await server.send('GET', '/apis/metrics.example.com/v1/things', { admin: false })).status).toBe(403);
  });

  test('is part of discovery, plain and aggregated', async () => {
    await server.until(async () =>
      JSON.stringify(
        (
          await server.send('GET', '/apis', {
            headers: { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' },
          })
        ).body,
      ).includes('"things"'),
    );
    const groups = (await server.send('GET', '/apis')).body['groups'] as { readonly name: string }[];
    expect(groups.at(-1)).toEqual({
      name: 'metrics.example.com',
      versions: [{ groupVersion: 'metrics.example.com/v1', version: 'v1' }],
      preferredVersion: { groupVersion: 'metrics.example.com/v1', version: 'v1' },
    });
    const aggregated: Reply = await server.send('GET', '/apis', {
      headers: { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' },
    });
    expect((aggregated.body['items'] as JsonObject[]).at(-1)).toEqual({
      metadata: { name: 'metrics.example.com' },
      versions: [
        {
          version: 'v1',
          freshness: 'Current',
          resources: [
            {
              resource: 'things',
              responseKind: { group: 'metrics.example.com', version: 'v1', kind: 'Thing' },
              scope: 'Namespaced',
              singularResource: 'thing',
              verbs: ['get', 'list'],
              shortNames: ['th'],
              subresources: [
                {
                  subresource: 'status',
                  responseKind: { group: 'metrics.example.com', version: 'v1', kind: 'Thing' },
                  verbs: ['get'],
                },
              ],
            },
          ],
        },
      ],
    });
    const again = await server.send('GET', '/apis', {
      headers: {
        accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList',
        'if-none-match': aggregated.headers['etag'] as string,
      },
    });
    expect(again.status).toBe(304);
    expect((await server.send('GET', '/apis/metrics.example.com')).body).toMatchObject({
      kind: 'APIGroup',
      name: 'metrics.example.com',
    });
    expect((await server.send('GET', '/apis/metrics.example.com/v1')).body).toMatchObject({ kind: 'APIResourceList' });
  });

  test('is part of the OpenAPI documents', async () => {
    expect((await server.send('GET', '/openapi/v3')).body).toMatchObject({
      paths: {
        'apis/apps/v1': {},
        'apis/metrics.example.com/v1': { serverRelativeURL: '/openapi/v3/apis/metrics.example.com/v1?hash=AB' },
      },
    });
    const swagger = (await server.send('GET', '/openapi/v2')).body as {
      readonly paths: JsonObject;
      readonly definitions: JsonObject;
    };
    expect(swagger.paths['/apis/metrics.example.com/v1/things']).toEqual({ get: {} });
    expect(swagger.paths['/healthz']).toBeUndefined();
    expect(swagger.definitions['com.example.Thing']).toBeDefined();
    expect(swagger.definitions['io.k8s.api.core.v1.Pod']).toBeDefined();
  });

  test('supports upgrades', async () => {
    peer.server.once('upgrade', (request, socket) => {
      socket.write(
        `HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\nx-saw: ${String(request.headers['x-remote-user'])}\r\n\r\n`,
      );
      socket.pipe(socket);
    });
    const socket = connectTls({
      host: '127.0.0.1',
      port: server.port,
      ca: server.ca.certPem,
      cert: server.admin.certPem,
      key: server.admin.keyPem,
    });
    const text = await new Promise<string>((resolve, reject) => {
      let seen = '';
      socket.on('error', reject);
      socket.on('data', (chunk: Buffer) => {
        seen += chunk.toString();
        if (seen.includes('\r\n\r\n') && !seen.includes('ping')) socket.write('ping');
        if (seen.endsWith('ping')) resolve(seen);
      });
      socket.write(
        'GET /apis/metrics.example.com/v1/namespaces/a/things/t/attach HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n',
      );
    });
    socket.destroy();
    expect(text).toContain('HTTP/1.1 101');
    expect(text).toContain('x-saw: admin');
  });

  test('is handled by this server again after its APIService is deleted', async () => {
    expect((await server.send('DELETE', `${services}/v1.metrics.example.com`)).status).toBe(200);
    await server.until(async () => (await server.send('GET', '/apis/metrics.example.com/v1')).status === 404);
    expect(JSON.stringify((await server.send('GET', '/apis')).body)).not.toContain('metrics.example.com');
  });
});

describe('an unavailable server', () => {
  beforeAll(async () => {
    await putService('empty', 443);
    await putService('unready', 443);
    await putEndpoints('unready', 443, false);
    const port = await freePort();
    await putService('closed', port);
    await putEndpoints('closed', port);
  });

  test.each([
    ['none', 443, 'ServiceNotFound', /^service\/none in "kube-system" is not present$/],
    ['metrics', 1, 'ServicePortError', /^service\/metrics in "kube-system" is not listening on port 1$/],
    ['empty', 443, 'EndpointsNotFound', /^cannot find endpointslices for service\/empty in "kube-system"$/],
    [
      'unready',
      443,
      'MissingEndpoints',
      /^endpointslices for service\/unready in "kube-system" have no addresses with port name "https"$/,
    ],
    [
      'closed',
      0,
      'FailedDiscoveryCheck',
      /^failing or missing response from https:\/\/127\.0\.0\.1:\d+\/apis\/closed\.example\.com\/v1: Get "https:.*": dial tcp 127\.0\.0\.1:\d+: connect: connection refused$/,
    ],
  ])('because of %s: %s', async (name, port, reason, message) => {
    const to =
      port !== 0
        ? port
        : (
            (await server.send('GET', '/api/v1/namespaces/kube-system/services/closed')).body['spec'] as {
              readonly ports: { readonly port: number }[];
            }
          ).ports[0]?.port;
    const group = `${name}.example.com`;
    await server.send('POST', services, {
      body: registration(group, { namespace: 'kube-system', name, port: to }, { caBundle: certificate() }),
    });
    await server.until(async () => (await condition(`v1.${group}`))['reason'] === reason);
    expect(await condition(`v1.${group}`)).toMatchObject({
      status: 'False',
      reason,
      message: expect.stringMatching(message) as unknown,
    });
    expect((await server.send('GET', `${services}/v1.${group}`)).body['metadata']).toMatchObject({
      managedFields: expect.arrayContaining([
        expect.objectContaining({ manager: 'kube-apiserver', subresource: 'status' }),
      ]) as unknown,
    });
    const response = await server.send('GET', `/apis/${group}/v1/things`);
    expect(response).toMatchObject({ status: 503, text: 'service unavailable\n' });
    const items = (
      await server.send('GET', '/apis', {
        headers: { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' },
      })
    ).body['items'] as { readonly metadata: { readonly name?: string }; readonly versions: JsonObject[] }[];
    expect(items.find(({ metadata }) => metadata.name === group)?.versions).toEqual([
      { version: 'v1', freshness: 'Stale' },
    ]);
    await server.send('DELETE', `${services}/v1.${group}`);
  });

  test('is omitted from discovery if it is optional', async () => {
    const optional = metricsV1ApiServices('1.37', { namespace: 'x', name: 'missing' });
    for (const body of [metricsApiService('x', 'missing'), ...optional]) await server.send('POST', services, { body });
    await server.until(async () => (await condition('v1.metrics.k8s.io'))['reason'] === 'ServiceNotFound');
    const groups = (await server.send('GET', '/apis')).body['groups'] as readonly JsonObject[];
    expect(groups.find(({ name }) => name === 'metrics.k8s.io')?.['versions']).toEqual([
      { groupVersion: 'metrics.k8s.io/v1beta1', version: 'v1beta1' },
    ]);
    for (const version of ['v1', 'v1beta1']) await server.send('DELETE', `${services}/${version}.metrics.k8s.io`);
  });
});

test('versions of this server are always available; those of custom resources are added and removed', async () => {
  expect((await server.send('GET', `${services}/v1.apps`)).body).toMatchObject({
    metadata: { labels: { 'kube-aggregator.kubernetes.io/automanaged': 'onstart' } },
    status: {
      conditions: [
        { type: 'Available', status: 'True', reason: 'Local', message: 'Local APIServices are always available' },
      ],
    },
  });
  await server.until(async () => (await server.send('GET', `${services}/v1beta1.certificates.k8s.io`)).status === 200);
  expect((await server.send('GET', `${services}/v1beta1.certificates.k8s.io`)).body).toMatchObject({
    spec: { groupPriorityMinimum: 17_300, versionPriority: 9 },
    metadata: { labels: { 'kube-aggregator.kubernetes.io/automanaged': 'onstart' } },
  });
  await server.send('POST', services, { body: registration('mine.example.com', undefined) });
  await server.until(async () => (await condition('v1.mine.example.com'))['reason'] === 'Local');
  const definition = {
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1',
    metadata: { name: 'widgets.shop.example.com' },
    spec: {
      group: 'shop.example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
    },
  };
  expect(
    (await server.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', { body: definition })).status,
  ).toBe(201);
  await server.until(async () => (await server.send('GET', `${services}/v1.shop.example.com`)).status === 200);
  expect((await server.send('GET', `${services}/v1.shop.example.com`)).body).toMatchObject({
    metadata: { labels: { 'kube-aggregator.kubernetes.io/automanaged': 'true' } },
    spec: { group: 'shop.example.com', version: 'v1', groupPriorityMinimum: 1000, versionPriority: 100 },
    status: { conditions: [{ status: 'True', reason: 'Local' }] },
  });
  await server.send('DELETE', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.shop.example.com');
  await server.until(async () => (await server.send('GET', `${services}/v1.shop.example.com`)).status === 404);
});

test.each(kubernetesVersions)('in %s, a group that only another server has is described', async (version) => {
  const versioned = new TestServer();
  await versioned.start({ features: featuresOfVersion(version) });
  try {
    const body = registration('other.example.com', { namespace: 'kube-system', name: 'missing', port: 443 });
    expect((await versioned.send('POST', services, { body })).status).toBe(201);
    await versioned.until(async () => (await versioned.send('GET', '/apis/other.example.com/')).status === 200);
  } finally {
    await versioned.end();
  }
});

describe('merging', () => {
  const one = (group: string, version: string, groupPriority: number, versionPriority = 10) => ({
    group,
    version,
    groupPriority,
    versionPriority,
    stale: false,
  });
  test('puts a group at the position of its priority, and versions by theirs', () => {
    const list = {
      kind: 'APIGroupList',
      groups: [
        { name: 'apps', versions: [] },
        { name: 'batch', versions: [] },
        { name: 'zoo.example.com', versions: [] },
      ],
    };
    const priorities: Readonly<Record<string, number>> = { apps: 17_800, batch: 17_400, 'zoo.example.com': 1000 };
    const merged = mergeGroupList(
      list,
      [one('b.example.com', 'v1beta1', 1000), one('b.example.com', 'v1', 1000), one('top', 'v1', 17_500)],
      (group) => priorities[group] ?? 0,
    );
    expect((merged['groups'] as { readonly name: string }[]).map(({ name }) => name)).toEqual([
      'apps',
      'top',
      'batch',
      'b.example.com',
      'zoo.example.com',
    ]);
    expect((merged['groups'] as JsonObject[])[3]).toMatchObject({
      versions: [{ version: 'v1' }, { version: 'v1beta1' }],
      preferredVersion: { version: 'v1' },
    });
  });
  test('adds a version to a group that is also served here', () => {
    const list = { items: [{ metadata: { name: 'apps' }, versions: [{ version: 'v1', resources: [] }] }] };
    expect(mergeDiscoveryList(list, [one('apps', 'v9', 1)], () => 1)['items']).toEqual([
      {
        metadata: { name: 'apps' },
        versions: [
          { version: 'v1', resources: [] },
          { version: 'v9', freshness: 'Current' },
        ],
      },
    ]);
  });
  test('sorts version names as Kubernetes does', () => {
    expect(['foo1', 'v1alpha1', 'v2', 'v1beta2', 'v10', 'v1', 'v1beta10', 'v11alpha2'].sort(compareVersions)).toEqual([
      'v10',
      'v2',
      'v1',
      'v1beta10',
      'v1beta2',
      'v11alpha2',
      'v1alpha1',
      'foo1',
    ]);
  });
  test('keeps the group and version of rows that have their own', () => {
    expect(
      discoveryResources(
        { resources: [{ name: 'a', kind: 'A', group: 'other', version: 'v2', verbs: [] }] },
        'g',
        'v1',
      )[0],
    ).toMatchObject({ responseKind: { group: 'other', version: 'v2', kind: 'A' }, scope: 'Cluster' });
  });
});

describe('a server that starts on demand', () => {
  const deployments = '/apis/apps/v1/namespaces/kube-system/deployments';
  const deployment = async (name: string): Promise<Record<string, unknown>> =>
    (await server.send('GET', `${deployments}/${name}`)).body;
  const isStarted = async (name: string): Promise<boolean> =>
    ((await deployment(name))['spec'] as JsonObject)['replicas'] === 1;

  /** Registers the group NAME.example.com, and waits until it counts as available. */
  async function install(name: string): Promise<void> {
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers: [{ name, image: 'i' }] } };
    await server.send('POST', deployments, {
      body: {
        metadata: { name, annotations: { [onDemandAnnotation]: JSON.stringify(resources.resources) } },
        spec: { replicas: 0, selector: { matchLabels: labels }, template },
      },
    });
    await putService(name, portOfPeer());
    const service = { namespace: 'kube-system', name, port: portOfPeer() };
    const body = registration(`${name}.example.com`, service, { insecureSkipTLSVerify: true });
    await server.send('POST', services, { body });
    await server.until(async () => (await condition(`v1.${name}.example.com`))['reason'] === 'OnDemand');
  }

  test('is in discovery without running, and its first request waits for it', async () => {
    peer.handle = (request) => remote({ ...request, url: request.url.replace('lazy', 'metrics') });
    await install('lazy');
    expect(await server.send('GET', '/apis/lazy.example.com/v1')).toMatchObject({
      status: 200,
      body: { ...resources, groupVersion: 'lazy.example.com/v1' },
    });
    const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
    expect((await server.send('GET', '/apis', { headers: { accept } })).body['items']).toContainEqual(
      expect.objectContaining({
        metadata: expect.objectContaining({ name: 'lazy.example.com' }),
        versions: [expect.objectContaining({ freshness: 'Current' })],
      }),
    );
    expect((await server.send('GET', '/openapi/v3')).status).toBe(200);
    expect(await isStarted('lazy')).toBe(false);

    const first = server.send('GET', '/apis/lazy.example.com/v1/things');
    await server.until(() => isStarted('lazy'));
    expect(await condition('v1.lazy.example.com')).toMatchObject({ status: 'True' });
    await putEndpoints('lazy', portOfPeer());
    expect(await first).toMatchObject({ status: 200, body: { kind: 'Thing' } });
    expect(await condition('v1.lazy.example.com')).toMatchObject({ reason: 'Passed' });
    await server.until(async () => !JSON.stringify(await deployment('lazy')).includes(`"${onDemandAnnotation}"`));
  });

  const failed = (type: string): JsonObject => ({
    status: { conditions: [{ type, status: 'False', lastTransitionTime: '1960-01-01T00:00:00Z' }] },
  });
  const headers = { 'content-type': 'application/merge-patch+json' };

  test('is unavailable while its pod cannot be scheduled, and available once it runs', async () => {
    peer.handle = (request) => remote({ ...request, url: request.url.replace('cordoned', 'metrics') });
    await install('cordoned');
    const pods = '/api/v1/namespaces/kube-system/pods';
    await server.send('POST', '/api/v1/namespaces/kube-system/serviceaccounts', {
      body: { metadata: { name: 'default' } },
    });
    const metadata = { name: 'cordoned', labels: { app: 'cordoned' } };
    await server.send('POST', pods, { body: { metadata, spec: { containers: [{ name: 'c', image: 'i' }] } } });
    await server.send('PATCH', `${pods}/cordoned/status`, { body: failed('PodScheduled'), headers });
    expect((await server.send('GET', '/apis/cordoned.example.com/v1/things')).status).toBe(503);
    expect(await condition('v1.cordoned.example.com')).toMatchObject({ status: 'False' });
    await putEndpoints('cordoned', portOfPeer());
    await server.until(async () => (await condition('v1.cordoned.example.com'))['reason'] === 'Passed');
  });

  test('is unavailable if its pod does not become ready', async () => {
    await install('crashing');
    await server.send('PATCH', `${deployments}/crashing/status`, { body: failed('Available'), headers });
    expect((await server.send('GET', '/apis/crashing.example.com/v1/things')).status).toBe(503);
    expect(await condition('v1.crashing.example.com')).toMatchObject({ status: 'False' });
  });

  test('is unavailable once its Deployment is gone', async () => {
    await install('removed');
    await server.send('DELETE', `${deployments}/removed`);
    expect((await server.send('GET', '/apis/removed.example.com/v1/things')).status).toBe(503);
    expect(await condition('v1.removed.example.com')).toMatchObject({ status: 'False' });
  });

  test('starts when it loses its APIService', async () => {
    await install('replaced');
    await server.send('DELETE', `${services}/v1.replaced.example.com`);
    await server.until(() => isStarted('replaced'));
  });
});
