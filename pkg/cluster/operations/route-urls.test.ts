import type { ApiClient } from '../../client/api-client.ts';
import { errorFromResponse } from '../../client/client-error.ts';
import { keyOf, type ApiObject, type Resource } from '../../client/resource.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { isPublishedUnasked } from './published-ports.ts';
import { listRouteUrls, resolveUrl } from './route-urls.ts';
import type { FindAddress } from './service-url.ts';

type Client = Pick<ApiClient, 'get' | 'list'>;

function object(kind: string, key: string, fields: object): ApiObject {
  const [namespace, name] = key.split('/');
  return { apiVersion: 'v1', kind, metadata: { namespace, name }, ...fields };
}

const balancer = { loadBalancer: { ingress: [{ ip: '192.0.2.200' }] } };
const ports = [{ port: 80 }, { port: 443 }];
const controller = object('Service', 'kube-system/ingress', { spec: { ports }, status: balancer });
const readySlice = object('EndpointSlice', 'kube-system/ingress', { endpoints: [{ addresses: ['10.244.0.2'] }] });

function clientWith(...objects: readonly ApiObject[]): Client {
  const ofKind = ({ kind }: Resource): readonly ApiObject[] =>
    [...objects, controller, readySlice].filter((candidate) => candidate.kind === kind);
  return {
    list: async (resource: Resource) => ({ items: ofKind(resource) }),
    get: async (resource: Resource, metadata: ApiObject['metadata']) =>
      ofKind(resource).find((candidate) => keyOf(candidate) === keyOf({ metadata })) ??
      Promise.reject(errorFromResponse(404, 'not found', undefined)),
  } as unknown as Client;
}

let published: string[];
beforeEach(() => {
  published = [];
});

const findAddress: FindAddress = (service, { port }, origin) => {
  published.push(`${keyOf(service)}:${port} ${origin ?? 'as it is'}`);
  return { host: '127.0.0.1', hostPort: origin === undefined ? 8080 : 40_000 };
};

const rule = (host: string | undefined, ...paths: readonly string[]): object => ({
  host,
  http: { paths: paths.map((path) => ({ path })) },
});
const ingress = (spec: object, status: object = balancer): ApiObject =>
  object('Ingress', 'default/web', { spec, status });

test.each([
  [{ defaultBackend: {} }, 'http://127.0.0.1:8080', '80 as it is'],
  [{ rules: [rule(undefined, '/api')] }, 'http://127.0.0.1:8080/api', '80 as it is'],
  [{ rules: [rule('a.test', '/api', '/')] }, 'http://127.0.0.1:40000', '80 http://a.test'],
  [{ rules: [rule('*.a.test', '/app(/|$)(.*)')] }, 'http://127.0.0.1:40000/app', '80 http://www.a.test'],
  [{ rules: [rule('a.test', '/?(.*)')] }, 'http://127.0.0.1:40000', '80 http://a.test'],
  [{ rules: [rule('a.test', '/')], tls: [{ hosts: ['*.test'] }] }, 'http://127.0.0.1:40000', '443 https://a.test'],
])('the Ingress %j has the URL %s', async (spec, url, port) => {
  expect(await resolveUrl(clientWith(ingress(spec)), 'ingress/web', findAddress)).toBe(url);
  expect(published).toEqual([`kube-system/ingress:${port}`]);
});

test.each([
  ['websecure', [], '443 https://a.test'],
  ['web', [{ hosts: ['a.test'] }], '80 http://a.test'],
])('an Ingress for the entry point %s of Traefik is reached at that port', async (entryPoint, tls, port) => {
  const routed = ingress({ ingressClassName: 'traefik', rules: [rule('a.test', '/')], tls });
  const annotations = { 'traefik.ingress.kubernetes.io/router.entrypoints': entryPoint };
  const client = clientWith({ ...routed, metadata: { ...routed.metadata, annotations } });
  await resolveUrl(client, 'ingress/web', findAddress);
  expect(published).toEqual([`kube-system/ingress:${port}`]);
});

test('a reference selects a namespace and a host', async () => {
  const client = clientWith(ingress({ rules: [rule('a.test', '/'), rule('b.test', '/')] }));
  await resolveUrl(client, 'ingress/default/web:b.test', findAddress);
  expect(published).toEqual(['kube-system/ingress:80 http://b.test']);
  await expect(resolveUrl(client, 'ingress/web:c.test', findAddress)).rejects.toThrow('has no host c.test');
  await expect(resolveUrl(client, 'ingress/shop/web', findAddress)).rejects.toThrow('shop/web does not exist');
});

test('a Service of the namespace "ingress" comes before an Ingress', async () => {
  const client = clientWith(ingress({}), object('Service', 'ingress/web', { spec: { ports } }));
  await resolveUrl(client, 'ingress/web', findAddress);
  expect(published).toEqual(['ingress/web:80 as it is']);
});

test('a controller that reports "localhost" is found by the label of its class', async () => {
  const labels = { 'app.kubernetes.io/name': 'ingress-nginx' };
  const client = clientWith(
    ingress({ ingressClassName: 'nginx' }, { loadBalancer: { ingress: [{ hostname: 'localhost' }] } }),
    object('IngressClass', '', { metadata: { name: 'nginx', labels } }),
    object('Service', '', { metadata: { namespace: 'edge', name: 'nginx', labels }, spec: { ports } }),
  );
  await resolveUrl(client, 'ingress/web', findAddress);
  expect(published).toEqual(['edge/nginx:80 as it is']);
});

describe('an HTTPRoute', () => {
  const listeners = [
    { name: 'tls', port: 443, protocol: 'HTTPS', hostname: 'a.test' },
    { name: 'other', port: 80, protocol: 'HTTP', hostname: 'b.test' },
    { name: 'plain', port: 80, protocol: 'HTTP', hostname: '*.test' },
  ];
  const gateway = object('Gateway', 'default/edge', {
    spec: { listeners },
    status: { addresses: [{ value: '192.0.2.200' }] },
  });
  const conditions = [{ type: 'Accepted', status: 'True' }];

  test.each([
    [['a.test'], undefined, '80 http://a.test'],
    [['*.test'], 'tls', '443 https://a.test'],
    [[], 'other', '80 http://b.test'],
  ])('for %j at the listener %s needs %s', async (hostnames, sectionName, port) => {
    const route = object('HTTPRoute', 'default/web', {
      spec: { hostnames, rules: [{ matches: [{ path: { value: '/v1' } }] }] },
      status: { parents: [{ parentRef: { name: 'edge', sectionName }, conditions }] },
    });
    expect(await resolveUrl(clientWith(gateway, route), 'httproute/web', findAddress)).toBe(
      'http://127.0.0.1:40000/v1',
    );
    expect(published).toEqual([`kube-system/ingress:${port}`]);
  });
});

test('the list has the name of a host below localhost, and no URL for an Ingress without a controller', async () => {
  const served = ingress({ rules: [rule('shop.localhost', '/'), rule('a.test', '/')] });
  const routes = await listRouteUrls(clientWith(served, ingress({}, {})), findAddress);
  expect(routes.map(({ url }) => url)).toEqual(['http://shop.localhost:8080', 'http://127.0.0.1:40000', undefined]);
});

test.each([
  ['80=8080,443=8443', ['https://shop.localhost:8443/api', 'https://www.localtest.me:8443', undefined]],
  ['80=80,443=443', ['https://shop.localhost/api', 'https://www.localtest.me', undefined]],
  ['', [undefined, undefined, undefined]],
])('with the ports "%s", the local hosts have the HTTPS URLs %j', async (hostPorts, expected) => {
  const metadata = { ...controller.metadata, annotations: { 'coxswain.io/host-ports': hostPorts } };
  const served = ingress({ rules: [rule('shop.localhost', '/api'), rule('*.localtest.me', '/'), rule('a.test', '/')] });
  const routes = await listRouteUrls(clientWith({ ...controller, metadata }, served), findAddress);
  expect(routes.map(({ httpsUrl }) => httpsUrl)).toEqual(expected);
});

test('a local host that is served only without TLS has no HTTPS URL', async () => {
  const metadata = { ...controller.metadata, annotations: { 'coxswain.io/host-ports': '80=8080,443=8443' } };
  const served = ingress({ ingressClassName: 'traefik', rules: [rule('shop.localhost', '/')] });
  const annotations = { 'traefik.ingress.kubernetes.io/router.entrypoints': 'web' };
  const client = clientWith({ ...controller, metadata }, { ...served, metadata: { ...served.metadata, annotations } });
  const [route] = await listRouteUrls(client, findAddress);
  expect(route?.url).toBe('http://shop.localhost:8080');
  expect(route?.httpsUrl).toBeUndefined();
});

describe('the URL of a Service', () => {
  const service = (key: string, spec: object): ApiObject => object('Service', key, { spec });
  const alias = (externalName: string, spec: object = {}): ApiObject =>
    service('default/alias', { type: 'ExternalName', externalName, ...spec });
  const database = service('shop/db', { ports: [{ port: 5432 }, { port: 9187 }] });

  test.each([
    [{ name: 'https' }, 'https'],
    [{ name: 'https-metrics' }, 'https'],
    [{ name: 'web', appProtocol: 'HTTPS' }, 'https'],
    [{ name: 'https', appProtocol: 'http' }, 'http'],
    [{ name: 'httpserver' }, 'http'],
  ])('with the port %j has the scheme %s', async (port, scheme) => {
    const client = clientWith(service('default/web', { ports: [{ port: 8443, ...port }] }));
    expect(await resolveUrl(client, 'web', findAddress)).toBe(`${scheme}://127.0.0.1:8080`);
  });

  test.each([
    ['alias', alias('db.shop.svc.cluster.local'), 5432],
    ['alias:9187', alias('db.shop.svc'), 9187],
    ['alias:metrics', alias('db.shop.svc.cluster.local.', { ports: [{ name: 'metrics', port: 9187 }] }), 9187],
  ])('%s is that of the Service which it names', async (reference, aliasService, port) => {
    await resolveUrl(clientWith(aliasService, database), reference, findAddress);
    expect(published).toEqual([`shop/db:${port} as it is`]);
  });

  test.each(['db.example.com', 'alias.default.svc'])('does not exist for another name of %s', async (name) => {
    await expect(resolveUrl(clientWith(alias(name)), 'alias', findAddress)).rejects.toThrow('only another name');
  });

  test('needs a request if it is a pending load balancer without a node port', () => {
    const pending = service('default/web', { type: 'LoadBalancer' }) as Service;
    expect(isPublishedUnasked(pending, { port: 80 }, false)).toBe(false);
    expect(isPublishedUnasked(pending, { port: 80, nodePort: 30080 }, false)).toBe(true);
  });
});
