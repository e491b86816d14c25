import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { describeWith, installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { configMaps, secrets } from '../../../pkg/client/resources.ts';
import { createCa } from '../../../pkg/base/pki/certificates.ts';
import { gateways } from '../../../pkg/addons/ingress/gateway/types.ts';
import { createClientPki, type ClientPki } from '../../../pkg/addons/ingress/testing/client-pki.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { GatewayCases, infra, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';

describeWith(installed('/usr/sbin/haproxy'))('client certificates, with a real proxy', () => {
  let rig: EdgeRig;
  let cases: IngressCases;
  let own: ClientPki;
  let other: ClientPki;

  beforeAll(async () => {
    [own, other] = [createClientPki('own'), createClientPki('other')];
    rig = new EdgeRig();
    cases = new IngressCases(rig);
    await rig.serve(shop, 'web');
    await rig.certificate(shop, 'served');
    const rsa = await createCa('rsa', rig.clock.nowMs(), rig.clock.nowMs() + 3_600_000, 'RSA-2048');
    const data = { 'tls.crt': btoa(rsa.certPem), 'tls.key': btoa(rsa.keyPem) };
    rig.server.seed(secrets, { metadata: { namespace: shop, name: 'rsa' }, type: 'kubernetes.io/tls', data } as never);
    cases.secret('own', { 'ca.crt': own.ca });
    cases.secret('other', { 'ca.crt': other.ca });
    cases.secret('revoking', { 'ca.crt': own.ca, 'ca.crl': own.crl });
    cases.secret('bad-crl', { 'ca.crt': own.ca, 'ca.crl': '-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----' });
    const verify = { 'auth-tls-secret': 'shop/own' };
    cases.ingress('on', { ...verify, 'auth-tls-pass-certificate-to-upstream': 'true' }, { secretName: 'served' });
    cases.ingress('on-api', {}, { host: 'on.test', path: '/api' });
    cases.ingress('on-acme', {}, { host: 'on.test', path: '/.well-known/acme-challenge/token' });
    cases.ingress('on-other', { 'auth-tls-secret': 'other' }, { host: 'on.test', path: '/other' });
    for (const mode of ['optional', 'optional_no_ca', 'off'])
      cases.ingress(mode.replaceAll('_', '-'), { ...verify, 'auth-tls-verify-client': mode });
    cases.ingress('other', { 'auth-tls-secret': 'other' });
    cases.ingress('revoking', { 'auth-tls-secret': 'revoking' });
    cases.ingress('bad-crl', { 'auth-tls-secret': 'bad-crl' });
    cases.ingress('shallow', {
      ...verify,
      'auth-tls-verify-depth': '0',
      'auth-tls-error-page': 'https://help.test/?from=$host',
    });
    cases.ingress('named', { ...verify, 'auth-tls-match-cn': "CN=(alice|' } or TRUE #)$" });
    cases.ingress('wild', verify, { host: '*.wild.test', secretName: 'served' });
    cases.ingress(
      'exact',
      { 'auth-tls-secret': 'other' },
      { host: 'exact.wild.test', path: '/own', secretName: 'rsa' },
    );
    await rig.start();
    await cases.applied();
  });
  afterAll(() => rig.stop());

  test.each([
    ['on', [400, 200, 200, 200, 400]],
    ['optional', [200, 200, 200, 200, 400]],
    ['optional-no-ca', [200, 200, 200, 200, 200]],
    ['off', [200, 200, 200, 200, 200]],
    ['other', [400, 400, 400, 400, 200]],
    ['revoking', [400, 200, 400, 400, 400]],
    ['bad-crl', [503, 503, 503, 503, 503]],
    ['shallow', [302, 200, 302, 200, 302]],
    ['named', [400, 200, 403, 403, 400]],
    ['a.wild', [400, 200, 200, 200, 400]],
  ])('%s: no, a valid, a nested, a revoked and a foreign certificate get %j', async (name, expected) => {
    const clients = [{}, own.alice, own.nested, own.revoked, other.alice];
    expect(await Promise.all(clients.map((tls) => cases.status(name, { tls })))).toEqual(expected);
  });

  test('the backend learns the result, which a client cannot forge', async () => {
    const headers = { 'ssl-client-verify': 'SUCCESS', 'ssl-client-subject-dn': 'CN=root', ssl_client_cert: 'a' };
    const { seen, certificate } = await cases.get('on', { tls: own.alice, headers });
    expect(certificate).toBe('served');
    expect(seen?.headers).toMatchObject({
      'ssl-client-verify': 'SUCCESS',
      'ssl-client-subject-dn': 'CN=alice',
      'ssl-client-issuer-dn': 'CN=own',
    });
    expect(decodeURIComponent(String(seen?.headers['ssl-client-cert']))).toBe(own.alice.cert);
    const anonymous = (await cases.get('optional', { tls: true, headers })).seen?.headers ?? {};
    expect(Object.entries(anonymous).filter(([name]) => name.startsWith('ssl'))).toEqual([
      ['ssl-client-verify', 'NONE'],
    ]);
    expect((await cases.get('optional-no-ca', { tls: other.alice })).seen?.headers['ssl-client-verify']).toMatch(
      /^FAILED:/,
    );
  });

  test('verification covers the whole host, except for ACME challenges', async () => {
    expect([await cases.status('on'), await cases.status('on', { path: '/api' })]).toEqual([308, 308]);
    expect(await cases.status('on', { path: '/api', tls: true })).toBe(400);
    expect(await cases.status('on', { path: '/.well-known/acme-challenge/token' })).toBe(200);
    expect(await cases.status('on', { path: '/other', tls: other.alice })).toBe(503);
    await cases.hasEvent('Ingress shop/on, which verifies the clients of on.test, has another CA');
  });

  test('the certificate for one host does not open another', async () => {
    expect(await cases.status('on', { tls: { ...other.alice, servername: 'other.test' } })).toBe(421);
    const statuses = [own.alice, other.alice].flatMap((tls) =>
      ['/own', '/'].map((path) => cases.status('exact.wild', { tls, path })),
    );
    expect(await Promise.all(statuses)).toEqual([400, 400, 200, 400]);
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      const socket = connect({
        host: '127.0.0.1',
        port: rig.https,
        servername: 'other.test',
        rejectUnauthorized: false,
        maxVersion,
        ...other.alice,
      });
      let session: Buffer | undefined;
      socket.on('session', (offered: Buffer) => {
        session = offered;
      });
      socket.write('GET / HTTP/1.1\r\nHost: other.test\r\nConnection: close\r\n\r\n');
      await once(socket.resume(), 'close');
      expect(await cases.status('on', { tls: { session, maxVersion } })).toBe(400);
    }
  });

  testWith(installed('openssl'))(
    'a Gateway verifies clients by port, and does not serve a port without a valid CA',
    async () => {
      const it = new GatewayCases(rig);
      await rig.serve(infra, 'web');
      await rig.certificate(infra, 'served');
      rig.server.seed(configMaps, { metadata: { namespace: infra, name: 'ca' }, data: { 'ca.crt': own.ca } } as never);
      const by = (name: string, mode?: string): object => ({
        validation: { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name }], mode },
      });
      const perPort = [
        { port: 444, tls: by('ca', 'AllowInsecureFallback') },
        { port: 445, tls: by('missing') },
      ];
      const listeners = [443, 444, 445].map((port) => ({
        name: `p${port}`,
        port,
        protocol: 'HTTPS',
        tls: { certificateRefs: [{ name: 'served' }] },
      }));
      it.class('coxswain');
      it.route('all', 'edge', [rule([], ['web'])]);
      rig.server.seed(gateways, {
        metadata: { namespace: infra, name: 'edge' },
        spec: { gatewayClassName: 'coxswain', listeners, tls: { frontend: { default: by('ca'), perPort } } },
      } as never);
      await it.gatewayHas('edge', 'Accepted=False NoValidCACertificate', 'p445');
      await it.gatewayHas('edge', 'InsecureFrontendValidationMode=True ConfigurationChanged');
      const send = (at: number, tls: object): Promise<string> =>
        it.send('edge', '/', { at, tls }).catch(() => 'rejected');
      await rig.until('the route', async () => (await send(443, own.alice)) === 'web');
      expect([await send(443, {}), await send(443, other.alice), await send(444, {})]).toEqual([
        'rejected',
        'rejected',
        'web',
      ]);
      // The fallback still asks for a certificate, and accepts any.
      const address = `127.0.0.1:${rig.gatewayPort(infra, 'edge', 444)}`;
      const handshake = spawnSync('openssl', ['s_client', '-connect', address], { input: '', encoding: 'utf8' });
      expect(handshake.stdout).toContain('Acceptable client certificate CA names');
      expect(await send(444, other.alice)).toBe('web');
      expect(rig.gatewayPort(infra, 'edge', 445)).toBe(0);
    },
  );
});
