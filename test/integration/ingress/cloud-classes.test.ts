import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';
import { albPrefix } from '../../../pkg/api/alb-annotations.ts';
import { allowHttpAnnotation } from '../../../pkg/api/gke-annotations.ts';
import { classAnnotation } from '../../../pkg/api/ingress-classes.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { events, ingressClasses, ingresses, services } from '../../../pkg/client/resources.ts';

type Annotations = Readonly<Record<string, string>>;

let rig: EdgeRig;
let cases: IngressCases;

function ingress(name: string, ingressClassName: string | undefined, annotations: Annotations, path: string): void {
  const host = `${name}.test`;
  const backend = { service: { name: 'web', port: { number: 8080 } } };
  const rules = [{ host, http: { paths: [{ path, pathType: 'ImplementationSpecific', backend }] } }];
  const tls = ingressClassName === 'alb' ? [{ hosts: [host] }] : [];
  const metadata = { name, namespace: shop, annotations };
  rig.server.seed(ingresses, { metadata, spec: { ingressClassName, rules, tls }, status: {} } as never);
}

function albIngress(name: string, annotations: Annotations, path = '/*'): void {
  const entries = Object.entries(annotations).map(([key, value]) => [albPrefix + key, value] as const);
  ingress(name, 'alb', Object.fromEntries(entries), path);
}

/** Each path is `PATH TYPE SERVICE`. The class is in the annotation, which GKE requires. */
function legacyIngress(name: string, className: string, annotations: Annotations, paths: readonly string[]): void {
  const httpPaths = paths.map((text) => {
    const [path, pathType, service] = text.split(' ');
    return { path, pathType, backend: { service: { name: service, port: { number: 8080 } } } };
  });
  const rules = [{ host: `${name.replace(/-\d$/, '')}.test`, http: { paths: httpPaths } }];
  const metadata = { name, namespace: shop, annotations: { ...annotations, [classAnnotation]: className } };
  rig.server.seed(ingresses, { metadata, spec: { rules }, status: {} } as never);
}

async function annotatedService(name: string, annotations: Annotations): Promise<void> {
  await rig.serve(shop, name);
  rig.server.change(services, `${shop}/${name}`, (service) => ({
    ...service,
    metadata: { ...service.metadata, annotations },
  }));
}

function createOrderedIngresses(): void {
  const group = { [`${albPrefix}group.name`]: 'shop' };
  legacyIngress('listed', 'alb', {}, ['/* ImplementationSpecific web', '/cart/* ImplementationSpecific api']);
  legacyIngress('typed', 'alb', {}, ['/cart/* ImplementationSpecific web', '/ Prefix web', '/cart Prefix api']);
  legacyIngress('group-1', 'alb', { ...group, [`${albPrefix}group.order`]: '10' }, ['/cart Prefix api']);
  legacyIngress('group-2', 'alb', { ...group, [`${albPrefix}group.order`]: '9' }, ['/ Prefix web']);
  legacyIngress('tie-2', 'alb', group, ['/cart Prefix api']);
  legacyIngress('tie-1', 'alb', group, ['/ Prefix web']);
  legacyIngress('apart-1', 'alb', {}, ['/ Prefix web']);
  legacyIngress('apart-2', 'alb', {}, ['/cart Prefix api']);
  legacyIngress('longest', 'gce', {}, ['/* ImplementationSpecific web', '/cart/* ImplementationSpecific api']);
}

async function createGuardedIngresses(): Promise<void> {
  await annotatedService('cognito', { [`${albPrefix}auth-type`]: 'cognito' });
  await annotatedService('iap', { 'cloud.google.com/backend-config': '{"default": "iap"}' });
  legacyIngress('cognito', 'alb', {}, ['/ Prefix cognito']);
  legacyIngress('iap', 'gce', {}, ['/ Prefix iap']);
}

function createGkeIngresses(): void {
  const certificate = { 'networking.gke.io/managed-certificates': 'shop' };
  legacyIngress('gce', 'gce', {}, ['/ ImplementationSpecific web']);
  legacyIngress('managed', 'gce', certificate, ['/ Prefix web']);
  legacyIngress('secure', 'gce-internal', { ...certificate, [allowHttpAnnotation]: 'false' }, ['/ Prefix web']);
  ingress('field', 'gce', {}, '/*');
}

describeWith(installed('/usr/sbin/haproxy'))('Ingresses for AWS and GKE, with a real proxy', () => {
  beforeAll(async () => {
    rig = new EdgeRig();
    cases = new IngressCases(rig);
    await rig.serve(shop, 'web');
    const bothPorts = { 'listen-ports': '[{"HTTP": 80}, {"HTTPS": 443}]' };
    albIngress('plain', { scheme: 'internet-facing', 'healthcheck-path': '/healthz', 'target-type': 'ip' });
    albIngress('certificate', { 'certificate-arn': 'arn:aws:acm:example' });
    albIngress('both', bothPorts);
    albIngress('redirect', { ...bothPorts, 'ssl-redirect': '443' });
    albIngress('office', { 'inbound-cidrs': '192.0.2.0/24' });
    albIngress('login', { 'auth-type': 'cognito' });
    albIngress('condition', { 'conditions.web': '[]' });
    albIngress('unused', { 'actions.other': '{}' });
    albIngress('exact', {}, '/cart');
    albIngress('empty', {}, '');
    albIngress('inner', {}, '/v?/*.png');
    ingress('rewrite', 'alb', { 'nginx.ingress.kubernetes.io/rewrite-target': '/' }, '/cart');
    ingress('gke', undefined, { 'kubernetes.io/ingress.allow-http': 'false' }, '/cart/*');
    ingress('other', undefined, { [`${albPrefix}ssl-redirect`]: '443' }, '/cart');
    ingress('nginx', 'nginx', {}, '/*');
    await rig.serve(shop, 'api');
    createOrderedIngresses();
    createGkeIngresses();
    await createGuardedIngresses();
    await rig.start();
    await cases.applied();
  });
  afterAll(() => rig.stop());

  test.each([
    ['plain', 200, 404],
    ['certificate', 404, 200],
    ['both', 200, 200],
    ['redirect', 301, 200],
    ['office', 403, 404],
    ['login', 503, 404],
    ['condition', 503, 404],
    ['unused', 200, 404],
    ['cognito', 503, 404],
    ['gce', 200, 404],
    ['managed', 200, 200],
    ['secure', 404, 200],
    ['iap', 503, 404],
    ['field', 404, 404],
  ])('the host %s responds with %i to HTTP, and with %i to HTTPS', async (name, http, https) => {
    expect(await cases.status(name)).toBe(http);
    expect(await cases.status(name, { tls: true })).toBe(https);
  });

  test.each([
    ['exact', '/cart', 200],
    ['exact', '/cart/1', 404],
    ['empty', '/cart', 200],
    ['inner', '/v1/a/b.png', 200],
    ['inner', '/v10/b.png', 404],
    ['gke', '/cart/1', 200],
    ['gke', '/cart', 404],
    ['gce', '/cart', 404],
    ['other', '/cart/1', 200],
    ['nginx', '/cart', 404],
  ])('the host %s responds to %s with %i', async (name, path, status) => {
    expect(await cases.status(name, { path })).toBe(status);
  });

  test.each([
    ['listed', 'web'],
    ['typed', 'api'],
    ['group', 'web'],
    ['tie', 'web'],
    ['apart', 'api'],
    ['longest', 'api'],
  ])('of the matching rules of the host %s, that for %s wins', async (name, service) => {
    expect((await cases.get(name, { path: '/cart/1' })).backend).toBe(service);
  });

  test('events name only what differs from the cloud', async () => {
    await cases.hasEvent(`${albPrefix}auth-type: it needs AWS`);
    await cases.hasEvent('cloud.google.com/backend-config of Service iap: it needs GKE');
    await cases.hasEvent('AWS ignores annotations that apply here: nginx.ingress.kubernetes.io/rewrite-target;');
    await cases.hasEvent(`${albPrefix}ssl-redirect is ignored`);
    await cases.hasEvent('kubernetes.io/ingress.allow-http is ignored');
    const names = rig.server.all(events).map(({ involvedObject }) => involvedObject.name);
    for (const name of ['plain', 'certificate', 'both', 'redirect', 'office', 'group-1'])
      expect(names).not.toContain(name);
  });

  test('the class alb is served until its controller is installed', async () => {
    const spec = { controller: 'ingress.k8s.aws/alb' };
    rig.server.seed(ingressClasses, { metadata: { name: 'alb' }, spec } as never);
    await cases.applied();
    expect(await cases.status('plain')).toBe(404);
  });
});
