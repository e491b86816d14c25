import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';
import { ingressControllerName } from '../../../pkg/api/ingress-classes.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { events, ingressClasses, ingresses } from '../../../pkg/client/resources.ts';

const entryPoints = 'traefik.ingress.kubernetes.io/router.entrypoints';
const routerTls = 'traefik.ingress.kubernetes.io/router.tls';
const middlewares = 'traefik.ingress.kubernetes.io/router.middlewares';
const bodySize = { 'nginx.ingress.kubernetes.io/proxy-body-size': '8m' };

interface Options {
  /** Without `.test`. Default: the name of the Ingress. */
  readonly host?: string;
  readonly path?: string;
  readonly ingressClassName?: string;
}

let rig: EdgeRig;
let cases: IngressCases;

function ingress(name: string, annotations: Readonly<Record<string, string>>, options: Options = {}): void {
  const { path = '/', ingressClassName = 'traefik' } = options;
  const host = `${options.host ?? name}.test`;
  const backend = { service: { name: 'web', port: { number: 8080 } } };
  const rules = [{ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } }];
  rig.server.seed(ingresses, {
    metadata: { name, namespace: shop, annotations },
    spec: { ingressClassName, rules, tls: [{ hosts: [host] }] },
    status: {},
  } as never);
}

function reasonsOf(name: string): readonly (string | undefined)[] {
  const ownEvents = rig.server.all(events).filter(({ involvedObject }) => involvedObject.name === name);
  return ownEvents.map(({ reason }) => reason);
}

describeWith(installed('/usr/sbin/haproxy'))('the class traefik, with a real proxy', () => {
  beforeAll(async () => {
    rig = new EdgeRig();
    cases = new IngressCases(rig);
    await rig.serve(shop, 'web');
    ingress('plain', { [middlewares]: '' });
    ingress('both', { [entryPoints]: 'web, websecure', [routerTls]: 'false' });
    ingress('web', { [entryPoints]: 'web' });
    ingress('websecure', { [entryPoints]: 'websecure' });
    ingress('tls', { [routerTls]: 'true' });
    ingress('resolver', { [`${routerTls}.certresolver`]: 'acme' });
    ingress('pair-http', { [entryPoints]: 'web', [middlewares]: 'shop-redirect@kubernetescrd' }, { host: 'pair' });
    ingress('pair-https', { [entryPoints]: 'websecure' }, { host: 'pair' });
    ingress('pair-overlap', {}, { host: 'pair' });
    ingress('prefix', {}, { path: '/cart' });
    ingress('slash', {}, { path: '/cart/' });
    ingress('rewrite', { 'nginx.ingress.kubernetes.io/rewrite-target': '/' }, { path: '/cart' });
    ingress('default', { [entryPoints]: 'web' }, { ingressClassName: 'coxswain', path: '/cart' });
    ingress('named', {}, { ingressClassName: 'traefik-internal' });
    ingress('microk8s', { [middlewares]: 'shop-auth@kubernetescrd', ...bodySize }, { ingressClassName: 'public' });
    ingress('other', { [entryPoints]: 'web', ...bodySize }, { ingressClassName: 'coxswain' });
    await rig.start();
    await cases.applied();
  });
  afterAll(() => rig.stop());

  test.each([
    ['plain', 200, 200],
    ['both', 200, 200],
    ['web', 200, 404],
    ['websecure', 404, 200],
    ['tls', 404, 200],
    ['resolver', 404, 200],
    ['pair', 503, 200],
    ['named', 200, 200],
    ['microk8s', 503, 503],
    ['other', 308, 200],
  ])('the host %s responds with %i to HTTP, and with %i to HTTPS', async (name, http, https) => {
    expect(await cases.status(name)).toBe(http);
    expect(await cases.status(name, { tls: true })).toBe(https);
  });

  test('a prefix need not end at a slash', async () => {
    expect(await cases.status('prefix', { path: '/cartoon' })).toBe(200);
    expect(await cases.status('prefix', { path: '/car' })).toBe(404);
  });

  test("with only Traefik's annotations, an Ingress of the default class is routed as by Traefik", async () => {
    expect(await cases.status('default', { path: '/cartoon' })).toBe(200);
    expect(await cases.status('default', { path: '/cart', tls: true })).toBe(404);
  });

  test('a prefix that ends with a slash needs it', async () => {
    expect(await cases.status('slash', { path: '/cart/' })).toBe(200);
    expect(await cases.status('slash', { path: '/cart' })).toBe(404);
  });

  test('events name only what differs from Traefik', async () => {
    await cases.hasEvent('Traefik ignores annotations that apply here: nginx.ingress.kubernetes.io/rewrite-target;');
    await cases.hasEvent('serving only HTTP are ignored; to apply them, use the class traefik');
    await rig.until('a duplicate is reported', () => reasonsOf('pair-overlap').includes('DuplicatePath'));
    for (const name of ['plain', 'both', 'web', 'websecure', 'tls', 'pair-https', 'default']) {
      expect(reasonsOf(name)).toEqual([]);
    }
  });

  test('an IngressClass for the built-in controller changes nothing', async () => {
    const spec = { controller: ingressControllerName };
    rig.server.seed(ingressClasses, { metadata: { name: 'traefik' }, spec } as never);
    await cases.applied();
    expect(await cases.status('plain')).toBe(200);
    expect(await cases.status('web', { tls: true })).toBe(404);
  });
});
