import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { createSelfSigned } from '../../../pkg/base/pki/certificates.ts';
import { configMaps, services } from '../../../pkg/client/resources.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { exact, GatewayCases, infra, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { backendTlsPolicies } from '../../../pkg/addons/ingress/gateway/types.ts';

const rig = new EdgeRig();
const it = new GatewayCases(rig);
const serverName = 'abc.example.com';
let server: Server;

function cas(name: string, text: string): void {
  rig.server.seed(configMaps, { metadata: { namespace: infra, name }, data: { 'ca.crt': text } } as never);
}

/** Creates a Service for the TLS server, with its own route at /NAME. */
async function serveTls(name: string): Promise<void> {
  await rig.serve(infra, name, 443);
  rig.setEndpoints(infra, name, [(server.address() as AddressInfo).port]);
  it.route(name, 'same', [rule([exact(`/${name}`)], [{ name, port: 443 }])]);
}

function policy(
  service: string,
  validation: object,
  more: { readonly name?: string; readonly port?: string } = {},
): void {
  const { name = service, port } = more;
  rig.server.seed(backendTlsPolicies, {
    metadata: { namespace: infra, name },
    spec: {
      targetRefs: [{ group: '', kind: 'Service', name: service, ...(port !== undefined && { sectionName: port }) }],
      validation: {
        hostname: serverName,
        caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }],
        ...validation,
      },
    },
  } as never);
}

const has = (name: string, ...wanted: readonly string[]): Promise<void> =>
  rig.until(`${name}: ${wanted.join(', ')}`, () => {
    const [ancestor] = rig.object(backendTlsPolicies, infra, name)?.status?.ancestors ?? [];
    const found = (ancestor?.conditions ?? []).map(({ type, status, reason }) => `${type}=${status} ${reason}`);
    return ancestor?.ancestorRef.name === 'same' && wanted.every((row) => found.includes(row));
  });

/** Cases of the public conformance suite, named after their files there. */
describeWith(installed('/usr/sbin/haproxy'))('BackendTLSPolicy, with a real proxy', () => {
  beforeAll(async () => {
    const { cert, key } = await createSelfSigned(serverName, rig.clock.nowMs());
    server = createServer({ cert, key }, (requested, response) => {
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ backend: (requested.socket as TLSSocket & { servername?: string }).servername }));
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    rig.namespace(infra);
    cas('ca', `What our servers have:\n${cert}`);
    cas('other', (await createSelfSigned(serverName, rig.clock.nowMs())).cert);
    cas('malformed', '-----BEGIN CERTIFICATE-----\nTm90IG9uZQ==\n-----END CERTIFICATE-----\n');
    it.class('coxswain');
    it.gateway('same');
    await rig.start();
  });
  afterAll(async () => {
    server.closeAllConnections();
    server.close();
    await rig.stop();
  });

  test('backendtlspolicy, backendtlspolicy-san', async () => {
    const ca = (name: string): object => ({ caCertificateRefs: [{ group: '', kind: 'ConfigMap', name }] });
    const hostname = 'mismatch.example.com';
    const cases = {
      valid: {},
      'other-host': { hostname },
      'other-authority': ca('other'),
      san: { subjectAltNames: [{ type: 'Hostname', hostname: serverName }] },
    };
    for (const [name, validation] of Object.entries(cases)) {
      await serveTls(name);
      policy(name, validation, { port: 'web' });
      await has(name, 'Accepted=True Accepted', 'ResolvedRefs=True ResolvedRefs');
    }
    expect(await it.send('same', '/valid')).toBe(serverName);
    expect(await it.send('same', '/san')).toBe(serverName);
    expect(await it.send('same', '/other-host')).toBe('503');
    expect(await it.send('same', '/other-authority')).toBe('503');
  });

  test('backendtlspolicy-invalid-ca-certificate-ref, -invalid-kind, and unsupported settings', async () => {
    const ref = (name: string, kind = 'ConfigMap'): object => ({ caCertificateRefs: [{ group: '', kind, name }] });
    const cases: Readonly<Record<string, readonly [validation: object, ...conditions: readonly string[]]>> = {
      absent: [ref('absent'), 'Accepted=False NoValidCACertificate', 'ResolvedRefs=False InvalidCACertificateRef'],
      malformed: [
        ref('malformed'),
        'Accepted=False NoValidCACertificate',
        'ResolvedRefs=False InvalidCACertificateRef',
      ],
      kind: [ref('ca', 'Strange'), 'Accepted=False NoValidCACertificate', 'ResolvedRefs=False InvalidKind'],
      system: [{ caCertificateRefs: [], wellKnownCACertificates: 'System' }, 'Accepted=False Invalid'],
      uri: [{ subjectAltNames: [{ type: 'URI', uri: 'spiffe://a/b' }] }, 'Accepted=False Invalid'],
    };
    for (const [name, [validation, ...conditions]] of Object.entries(cases)) {
      await serveTls(name);
      policy(name, validation);
      await has(name, ...conditions);
      expect([name, await it.send('same', `/${name}`)]).toEqual([name, '500']);
    }
  });

  test('backendtlspolicy-conflict-resolution', async () => {
    await serveTls('disputed');
    policy('disputed', {}, { name: 'all-ports' });
    policy('disputed', { hostname: 'late.example.com' }, { name: 'all-ports-too' });
    policy('disputed', { hostname: 'localhost' }, { name: 'one-port', port: 'web' });
    policy('disputed', {}, { name: 'strange-port', port: 'strange' });
    await has('all-ports', 'Accepted=True Accepted');
    await has('all-ports-too', 'Accepted=False Conflicted');
    await has('one-port', 'Accepted=True Accepted');
    await has('strange-port', 'Accepted=False TargetNotFound');
    expect(await it.send('same', '/disputed')).toBe('localhost');
  });

  test('requests are not mirrored to a Service that requires TLS', async () => {
    await serveTls('secret');
    policy('secret', {});
    const requestMirror = { backendRef: { name: 'secret', port: 443 } };
    it.route('mirrored', 'same', [
      rule([exact('/mirrored')], [{ name: 'secret', port: 443 }], {
        filters: [{ type: 'RequestMirror', requestMirror }],
      }),
    ]);
    await it.routeHas('mirrored', 'ResolvedRefs=False UnsupportedProtocol');
  });

  test('a policy that no Gateway uses any more reports that in its status', async () => {
    await serveTls('left');
    policy('left', {});
    await has('left', 'Accepted=True Accepted');
    rig.server.remove(services, `${infra}/left`);
    await rig.until(
      'no ancestors',
      () => rig.object(backendTlsPolicies, infra, 'left')?.status?.ancestors?.length === 0,
    );
  });
});
