import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { GatewayCases, infra, prefix, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { events, ingresses, secrets, services } from '../../../pkg/client/resources.ts';

const rig = new EdgeRig();
const cases = new IngressCases(rig);
const gatewayCases = new GatewayCases(rig);
/** RE2 accepts this name of a group, and PCRE2 does not. */
const re2Only = '/(?P<2fa>totp|sms)';

const eventsAbout = (name: string): readonly string[] =>
  rig.server
    .all(events)
    .filter(({ involvedObject }) => involvedObject.name === name)
    .map(({ reason, message }) => `${reason}: ${message}`);

const addresses = (name: string): readonly object[] =>
  rig.object(ingresses, shop, name)?.status?.loadBalancer?.ingress ?? [];

const isRejected = (name: string): Promise<void> =>
  rig.until(`an event for ${name}`, () => eventsAbout(name).some((text) => text.includes('the proxy rejects')));

/** Adds a block after a valid key. The controller reads only the key, and HAProxy takes the block as part of the chain. */
async function brokenChain(namespace: string, name: string): Promise<void> {
  await rig.certificate(namespace, name);
  rig.server.change(secrets, `${namespace}/${name}`, (secret) => {
    const chain = `${atob(secret.data?.['tls.key'] ?? '')}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`;
    return { ...secret, data: { ...secret.data, 'tls.key': btoa(chain) } };
  });
}

describeWith(installed('/usr/sbin/haproxy'))('objects that a real proxy rejects', () => {
  beforeAll(async () => {
    for (const namespace of [shop, infra]) {
      rig.namespace(namespace);
      await rig.serve(namespace, 'web');
    }
    rig.server.seed(services, {
      metadata: { namespace: 'kube-system', name: 'ingress' },
      spec: { ports: [] },
    } as never);
    gatewayCases.class('coxswain');
    cases.ingress('first', { 'use-regex': 'true' }, { path: re2Only });
    await rig.start();
  });
  afterAll(() => rig.stop());

  test('the proxy starts although an Ingress is at fault, which is served once it is repaired', async () => {
    await cases.applied();
    await isRejected('first');
    expect(eventsAbout('first')).toEqual([expect.stringMatching(/^RejectedByProxy: .*2fa/)]);
    expect(await cases.status('first', { path: '/totp' })).toBe(503);
    rig.server.change(ingresses, `${shop}/first`, (old) => JSON.parse(JSON.stringify(old).replace('2fa', 'step')));
    await cases.applied();
    expect(await cases.status('first', { path: '/totp' })).toBe(200);
  });

  test('several Ingresses are closed, and the changes of all others apply', async () => {
    const alternatives = Array.from({ length: 9000 }, (_, at) => `a${at}`).join('|');
    cases.ingress('large', { 'use-regex': 'true' }, { path: `/(${alternatives})` });
    cases.ingress('admin', { 'allowlist-source-range': '203.0.113.1/32' });
    cases.ingress('long', { 'use-regex': 'true' }, { path: `/${'a'.repeat(70_000)}` });
    cases.ingress('snippet', { 'server-snippet': `location ~ "${re2Only}" { deny all; }` });
    await cases.applied();
    for (const name of ['large', 'long', 'snippet']) {
      await isRejected(name);
      expect(await cases.status(name)).toBe(503);
    }
    expect(await cases.status('admin')).toBe(403);
    expect(eventsAbout('admin')).toEqual([]);
    await rig.until('an address', () => addresses('admin').length > 0);
    expect(addresses('large')).toEqual([]);
  });

  test('on a shared host, only the paths of the Ingress at fault are closed', async () => {
    const host = 'shared.test';
    cases.ingress('pattern', { 'use-regex': 'true' }, { host, path: re2Only });
    cases.ingress(
      'redirects',
      { 'proxy-redirect-from': 'a'.repeat(70_000), 'proxy-redirect-to': '/' },
      { host, path: '/admin' },
    );
    cases.ingress('shared', {});
    await cases.applied();
    await isRejected('pattern');
    await isRejected('redirects');
    expect(await cases.status('shared')).toBe(200);
    expect(await cases.status('shared', { path: '/admin' })).toBe(503);
  });

  test('a route is closed with the cause in its status, and the other routes of its Gateway apply', async () => {
    gatewayCases.gateway('edge');
    gatewayCases.route('bad', 'edge', [rule([{ path: { type: 'RegularExpression', value: re2Only } }], ['web'])]);
    gatewayCases.route('good', 'edge', [rule([prefix('/')], ['web'])]);
    await gatewayCases.routeHas('bad', 'Accepted=False UnsupportedValue');
    await gatewayCases.routeHas('good', 'Accepted=True Accepted');
    await gatewayCases.gatewayHas('edge', 'Programmed=True Programmed');
    await isRejected('bad');
    expect(await gatewayCases.send('edge', '/')).toBe('web');
  });

  test('a certificate closes only the Ingress and the Gateway that use it', async () => {
    await brokenChain(shop, 'chain');
    await brokenChain(infra, 'chain');
    cases.ingress('chain', {}, { secretName: 'chain' });
    gatewayCases.gateway('secure', [{ protocol: 'HTTPS', port: 443, tls: { certificateRefs: [{ name: 'chain' }] } }]);
    await cases.applied();
    await isRejected('chain');
    await gatewayCases.gatewayHas('secure', 'Accepted=False Invalid');
    expect(await cases.status('chain', { tls: true })).toBe(503);
    expect(await gatewayCases.send('edge', '/')).toBe('web');
  });
});
