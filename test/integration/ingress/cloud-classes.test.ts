import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';
import { albPrefix } from '../../../pkg/api/alb-annotations.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { events, ingressClasses, ingresses } from '../../../pkg/client/resources.ts';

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
    ['other', '/cart/1', 200],
    ['nginx', '/cart', 404],
  ])('the host %s responds to %s with %i', async (name, path, status) => {
    expect(await cases.status(name, { path })).toBe(status);
  });

  test('events name only what differs from the cloud', async () => {
    await cases.hasEvent(`${albPrefix}auth-type: it needs AWS`);
    await cases.hasEvent('AWS ignores annotations that apply here: nginx.ingress.kubernetes.io/rewrite-target;');
    await cases.hasEvent(`${albPrefix}ssl-redirect is ignored`);
    await cases.hasEvent('kubernetes.io/ingress.allow-http is ignored');
    const names = rig.server.all(events).map(({ involvedObject }) => involvedObject.name);
    for (const name of ['plain', 'certificate', 'both', 'redirect', 'office']) expect(names).not.toContain(name);
  });

  test('the class alb is served until its controller is installed', async () => {
    const spec = { controller: 'ingress.k8s.aws/alb' };
    rig.server.seed(ingressClasses, { metadata: { name: 'alb' }, spec } as never);
    await cases.applied();
    expect(await cases.status('plain')).toBe(404);
  });
});
