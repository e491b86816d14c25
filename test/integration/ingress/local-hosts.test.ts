import { localHostsAnnotation } from '../../../pkg/api/local-hosts.ts';
import { ingressControllerName } from '../../../pkg/api/ingress-classes.ts';
import { gatewayControllerName } from '../../../pkg/addons/ingress/gateway/attach-routes.ts';
import { gatewayClasses, gateways } from '../../../pkg/addons/ingress/gateway/types.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { createServerCa } from '../../../pkg/base/pki/certificates.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { ingressClasses, ingresses, secrets, services } from '../../../pkg/client/resources.ts';

let rig: EdgeRig;

function seedIngress(name: string, host: string, tls: readonly object[] = []) {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 8080 } } } }];
  const spec = { ingressClassName: 'coxswain', rules: [{ host, http: { paths } }], tls };
  rig.server.seed(ingresses, { metadata: { namespace: 'shop', name }, spec, status: {} } as never);
}

/** Returns the root CA. */
async function seedCa() {
  const terms = { domains: ['localhost'], notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
  const root = await createServerCa({ ...terms, commonName: 'root' });
  const { certPem, keyPem } = await createServerCa({ ...terms, commonName: 'cluster' }, root);
  const metadata = { namespace: 'kube-system', name: 'ingress-ca' };
  const data = { 'tls.crt': btoa(certPem), 'tls.key': btoa(keyPem) };
  if (rig.object(secrets, metadata.namespace, metadata.name)) rig.server.remove(secrets, 'kube-system/ingress-ca');
  rig.server.seed(secrets, { metadata, type: 'kubernetes.io/tls', data } as never);
  return root.certPem;
}

async function untilVerified(host: string, ca: string, port = () => rig.https) {
  const send = () => rig.send({ port: port(), host, tls: { ca, rejectUnauthorized: true } });
  await rig.until(`${host} is verified`, async () => (await send().catch(() => undefined)) !== undefined);
}

const localService = () => rig.object(services, 'kube-system', 'ingress-local-hosts');
const listedHosts = () => localService()?.metadata.annotations?.[localHostsAnnotation];
const localPorts = () => localService()?.spec.ports?.map(({ port, targetPort }) => [port, targetPort]);

function publish(hostPorts: string) {
  rig.server.change(services, 'kube-system/ingress', (service) => ({
    ...service,
    metadata: { ...service.metadata, annotations: { 'coxswain.io/host-ports': hostPorts } },
  }));
}

describeWith(installed('/usr/sbin/haproxy'))('local hosts', () => {
  beforeEach(async () => {
    rig = new EdgeRig();
    const ingressClass = { metadata: { name: 'coxswain' }, spec: { controller: ingressControllerName } };
    rig.server.seed(ingressClasses, ingressClass as never);
    await rig.serve('shop', 'web');
    await rig.start();
    const ports = [
      { port: 80, targetPort: rig.http },
      { port: 443, targetPort: rig.https },
    ];
    const spec = { clusterIP: '10.96.0.99', clusterIPs: ['10.96.0.99'], selector: { 'k8s-app': 'ingress' }, ports };
    rig.server.seed(services, { metadata: { namespace: 'kube-system', name: 'ingress' }, spec, status: {} } as never);
  });
  afterEach(() => rig.stop());

  test('the default certificate follows the hosts and the CA', async () => {
    seedIngress('public', 'shop.example.com');
    seedIngress('login', 'login.localhost');
    await untilVerified('login.localhost', await seedCa());
    const otherCa = await seedCa();
    seedIngress('tenants', '*.shop.localhost');
    await untilVerified('a.shop.localhost', otherCa);
    await untilVerified('login.localhost', otherCa);
  });

  test("a user's certificate wins over the default one, even as a wildcard", async () => {
    const ca = await seedCa();
    await rig.certificate('shop', 'own');
    seedIngress('a', 'a.shop.localhost', [{ hosts: ['*.shop.localhost'], secretName: 'own' }]);
    seedIngress('b', 'b.localhost', [{ hosts: ['b.localhost'], secretName: 'own' }]);
    seedIngress('c', 'c.localhost');
    await untilVerified('c.localhost', ca);
    for (const host of ['a.shop.localhost', 'b.localhost']) {
      expect((await rig.send({ port: rig.https, host, tls: true })).certificate).toBe('own');
    }
  });

  test('an HTTPS listener without a certificate gets the default one', async () => {
    const ca = await seedCa();
    const gatewayClass = { metadata: { name: 'coxswain' }, spec: { controllerName: gatewayControllerName } };
    rig.server.seed(gatewayClasses, gatewayClass as never);
    const listeners = [{ name: 'https', port: 9443, protocol: 'HTTPS', hostname: 'edge.localhost' }];
    const spec = { gatewayClassName: 'coxswain', listeners };
    rig.server.seed(gateways, { metadata: { namespace: 'shop', name: 'edge' }, spec } as never);
    await untilVerified('edge.localhost', ca, () => rig.gatewayPort('shop', 'edge', 9443));
    await rig.until('pods can resolve the host', () => listedHosts() === 'edge.localhost');
    expect(localPorts()).toEqual([[9443, rig.gatewayPort('shop', 'edge', 9443)]]);
  });

  test("a Service has the host's ports while there are local hosts", async () => {
    seedIngress('public', 'shop.example.com');
    seedIngress('login', 'login.localhost');
    seedIngress('tenants', '*.localtest.me');
    await rig.until('the hosts are listed', () => listedHosts() === '*.localtest.me,login.localhost');
    publish('80=443,443=8443');
    await rig.until('the ports are added', () => localPorts()?.length === 3);
    expect(localPorts()).toEqual([
      [80, rig.http],
      [443, rig.http],
      [8443, rig.https],
    ]);
    rig.server.remove(ingresses, 'shop/login');
    rig.server.remove(ingresses, 'shop/tenants');
    await rig.until('the Service is gone', () => localService() === undefined);
  });
});
