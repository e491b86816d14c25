import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { secrets, services } from '../../../pkg/client/resources.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import {
  exact,
  GatewayCases,
  headers,
  infra,
  prefix,
  rule,
} from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { gatewayClasses, gateways, httpRoutes } from '../../../pkg/addons/ingress/gateway/types.ts';

const rig = new EdgeRig();
const it = new GatewayCases(rig);
const [apps, web] = ['apps', 'web'];
const certificate = { tls: { certificateRefs: [{ name: 'cert' }] }, port: 443, protocol: 'HTTPS' };
const secretIn = (name: string, namespace = 'vault'): object => ({
  ...certificate,
  tls: { certificateRefs: [{ name, namespace }] },
});
const app = (name: string, namespace = apps): object => ({ name, namespace, port: 8080 });

/**
 * Independent implementations of the core cases of the Gateway API conformance suite (v1.4.1). Each is named after its
 * upstream file. `httproute-disallowed-kind` is missing, because it needs TLSRoute.
 */
describeWith(installed('/usr/sbin/haproxy'))('core conformance, with a real proxy', () => {
  beforeAll(async () => {
    for (const [name, kind] of [
      [infra, 'infra'],
      [apps, 'backend'],
      [web, 'backend'],
    ] as const)
      rig.namespace(name, { conformance: kind });
    for (const name of ['v1', 'v2', 'v3']) await rig.serve(infra, name);
    for (const name of ['app-v1', 'app-v2']) await rig.serve(apps, name);
    await rig.serve(web, 'web');
    await rig.certificate(infra, 'cert');
    for (const name of ['granted', 'all', 'other', 'foreign']) await rig.certificate('vault', name);
    it.class('coxswain');
    it.gateway('same');
    it.gateway('all', [{ allowedRoutes: { namespaces: { from: 'All' } } }]);
    await rig.start();
    await it.gatewayHas('same', 'Programmed=True Programmed');
  });
  afterAll(() => rig.stop());

  const settled = async (route: string, namespace?: string): Promise<void> => {
    await it.routeHas(route, 'Accepted=True Accepted', namespace);
    await it.routeHas(route, 'ResolvedRefs=True ResolvedRefs', namespace);
  };

  describe('Gateway', () => {
    test('gateway-invalid-route-kind', async () => {
      it.gateway('kinds', [
        { name: 'none', port: 80, allowedRoutes: { kinds: [{ kind: 'InvalidRoute' }] } },
        { name: 'one', port: 81, allowedRoutes: { kinds: [{ kind: 'InvalidRoute' }, { kind: 'HTTPRoute' }] } },
      ]);
      await it.gatewayHas('kinds', 'ResolvedRefs=False InvalidRouteKinds', 'none');
      await it.gatewayHas('kinds', 'ResolvedRefs=False InvalidRouteKinds', 'one');
      const kinds = it.status('kinds').listeners?.map((row) => row.supportedKinds.map(({ kind }) => kind));
      expect(kinds).toEqual([[], ['HTTPRoute']]);
    });

    test('gateway-invalid-tls-configuration', async () => {
      rig.server.seed(secrets, {
        metadata: { namespace: infra, name: 'malformed' },
        type: 'kubernetes.io/tls',
        data: { 'tls.crt': 'aGVsbG8=', 'tls.key': 'aGVsbG8=' },
      } as never);
      const refs = [
        { name: 'missing' },
        { name: 'x', group: 'wrong' },
        { name: 'x', kind: 'Wrong' },
        { name: 'malformed' },
      ];
      for (const [index, ref] of refs.entries())
        it.gateway(`tls-${index}`, [{ ...certificate, tls: { certificateRefs: [ref] } }]);
      for (const index of refs.keys())
        await it.gatewayHas(`tls-${index}`, 'ResolvedRefs=False InvalidCertificateRef', 'http');
    });

    test('gateway-modify-listeners, gateway-observed-generation-bump', async () => {
      it.gateway('modified', [{ ...certificate, name: 'https', hostname: 'secure.test' }]);
      it.route('modified', 'modified', [rule([], ['v1'])]);
      await it.gatewayHas('modified', 'Programmed=True Programmed');
      rig.server.change(gateways, `${infra}/modified`, (old) => ({
        ...old,
        spec: {
          ...old.spec,
          listeners: [...old.spec.listeners, { name: 'http', port: 80, protocol: 'HTTP', hostname: 'data.test' }],
        },
      }));
      await rig.until('both listeners have the route', () => it.attached('modified').join() === '1,1');
      await rig.until(
        'the new listener responds',
        async () => (await it.send('modified', '/', { host: 'data.test' }).catch(String)) === 'v1',
      );
      expect(it.status('modified').conditions?.map((row) => row.observedGeneration)).toEqual([2, 2]);
      rig.server.change(gateways, `${infra}/modified`, (old) => ({
        ...old,
        spec: { ...old.spec, listeners: old.spec.listeners.slice(1) },
      }));
      await rig.until('one listener is left', () => it.attached('modified').join() === '1');
      expect(it.status('modified').conditions?.map((row) => row.observedGeneration)).toEqual([3, 3]);
    });

    test('gateway-secret-*-reference-grant-*', async () => {
      const from = { kind: 'Gateway', namespace: infra };
      it.grant('specific', from, { kind: 'Secret', name: 'granted' }, 'vault');
      it.grant('wrong-kind', { kind: 'HTTPRoute', namespace: infra }, { kind: 'Secret', name: 'other' }, 'vault');
      it.grant('wrong-namespace', { kind: 'Gateway', namespace: apps }, { kind: 'Secret', name: 'other' }, 'vault');
      it.gateway('grant-specific', [secretIn('granted')]);
      it.gateway('grant-invalid', [secretIn('other')]);
      it.gateway('grant-missing', [secretIn('cert', 'nowhere')]);
      await it.gatewayHas('grant-specific', 'Programmed=True Programmed');
      await it.gatewayHas('grant-specific', 'ResolvedRefs=True ResolvedRefs', 'http');
      await it.gatewayHas('grant-invalid', 'ResolvedRefs=False RefNotPermitted', 'http');
      await it.gatewayHas('grant-missing', 'ResolvedRefs=False RefNotPermitted', 'http');
      it.grant('everything', from, { kind: 'Secret' }, 'vault');
      it.gateway('grant-all', [secretIn('all')]);
      await it.gatewayHas('grant-all', 'ResolvedRefs=True ResolvedRefs', 'http');
    });

    test('gateway-with-attached-routes', async () => {
      const namespaces = { from: 'Selector', selector: { matchLabels: { 'kubernetes.io/metadata.name': infra } } };
      const allowedRoutes = { kinds: [{ kind: 'HTTPRoute' }], namespaces };
      it.gateway('attached', [{ allowedRoutes }]);
      it.route('attached-1', 'attached', [rule([], ['v1'])]);
      it.route('attached-2', 'attached', [rule([], ['v1'])]);
      it.gateway('unresolved', [{ ...certificate, allowedRoutes, tls: { certificateRefs: [{ name: 'missing' }] } }]);
      it.route('unresolved', 'unresolved', [rule([], ['missing'])]);
      await rig.until('two routes', () => it.attached('attached').join() === '2');
      await rig.until('one route', () => it.attached('unresolved').join() === '1');
      await it.gatewayHas('unresolved', 'Programmed=False Invalid', 'http');
      await it.routeHas('unresolved', 'ResolvedRefs=False BackendNotFound');
    });

    test('gatewayclass-observed-generation-bump', async () => {
      it.class('described');
      const observed = (): number | undefined =>
        rig.object(gatewayClasses, '', 'described')?.status?.conditions?.[0]?.observedGeneration;
      await rig.until('it is accepted', () => observed() === 1);
      rig.server.change(gatewayClasses, 'described', (old) => ({ ...old, spec: { ...old.spec, description: 'new' } }));
      await rig.until('the change is seen', () => observed() === 2);
      const features = rig.object(gatewayClasses, '', 'described')?.status?.supportedFeatures ?? [];
      expect(features.map(({ name }) => name)).toEqual(features.map(({ name }) => name).sort());
    });
  });

  describe('references of HTTPRoute', () => {
    test('httproute-cross-namespace, httproute-invalid-cross-namespace-parent-ref', async () => {
      const refs = { name: 'all', namespace: infra };
      it.route('crossing', refs, [rule([], ['web'])], { namespace: web, hostnames: ['cross.test'] });
      it.route('uninvited', { ...refs, name: 'same' }, [rule([], ['web'])], { namespace: web, hostnames: ['no.test'] });
      await settled('crossing', web);
      await it.routeHas('uninvited', 'Accepted=False NotAllowedByListeners', web);
      await it.routeHas('uninvited', 'ResolvedRefs=True ResolvedRefs', web);
      expect(await it.send('all', '/', { host: 'cross.test' })).toBe('web');
      expect(await it.send('same', '/', { host: 'no.test' })).toBe('404');
    });

    test('httproute-invalid-*-backendref*, httproute-invalid-reference-grant', async () => {
      const from = { kind: 'HTTPRoute', namespace: infra };
      it.grant('wrong-from', { kind: 'Gateway', namespace: infra }, { kind: 'Service' }, apps);
      it.grant('wrong-name', from, { kind: 'Service', name: 'another' }, apps);
      it.gateway('invalid');
      it.route('unknown-kind', 'invalid', [rule([prefix('/kind')], [{ name: 'x', kind: 'Odd', port: 8080 }])]);
      it.route('nonexistent', 'invalid', [rule([prefix('/none')], ['missing'])]);
      it.route('forbidden', 'invalid', [rule([prefix('/grant')], [app('app-v1')])]);
      await it.routeHas('unknown-kind', 'ResolvedRefs=False InvalidKind');
      await it.routeHas('nonexistent', 'ResolvedRefs=False BackendNotFound');
      await it.routeHas('forbidden', 'ResolvedRefs=False RefNotPermitted');
      for (const path of ['/kind', '/none', '/grant']) expect(await it.send('invalid', path)).toBe('500');
    });

    test('httproute-invalid-parentref-not-matching-section-name', async () => {
      it.gateway('sections');
      it.route('sections', { name: 'sections', namespace: infra, sectionName: 'missing' }, [rule([], ['v1'])]);
      await it.routeHas('sections', 'Accepted=False NoMatchingParent');
      expect(it.attached('sections')).toEqual([0]);
    });

    test('httproute-reference-grant, httproute-partially-invalid-via-invalid-reference-grant', async () => {
      it.grant('backend', { kind: 'HTTPRoute', namespace: infra }, { kind: 'Service', name: 'app-v1' }, apps);
      it.gateway('partial');
      it.route('partial', 'partial', [rule([prefix('/v2')], [app('app-v2')]), rule([], [app('app-v1')])]);
      await it.routeHas('partial', 'ResolvedRefs=False RefNotPermitted');
      expect(await it.send('partial', '/v2')).toBe('500');
      expect(await it.send('partial', '/')).toBe('app-v1');
    });

    test('httproute-observed-generation-bump', async () => {
      it.route('bumped', 'same', [rule([prefix('/bumped')], ['v1'])], { hostnames: ['bumped.test'] });
      await settled('bumped');
      rig.server.change(httpRoutes, `${infra}/bumped`, (old) => ({
        ...old,
        spec: { ...old.spec, rules: [rule([prefix('/bumped')], ['v2'])] },
      }));
      await rig.until('the change is seen', () => {
        const [parent] = rig.object(httpRoutes, infra, 'bumped')?.status?.parents ?? [];
        return parent?.conditions.every((row) => row.observedGeneration === 2) === true;
      });
      expect(await it.send('same', '/bumped', { host: 'bumped.test' })).toBe('v2');
    });
  });

  describe('matches of HTTPRoute', () => {
    const expectAll = async (gateway: string, rows: readonly (readonly [string, string, object?])[]): Promise<void> => {
      const seen = [];
      for (const [path, , more] of rows) seen.push([path, await it.send(gateway, path, more), more]);
      expect(seen).toEqual(rows.map(([path, wanted, more]) => [path, wanted, more]));
    };
    const having = (values: Readonly<Record<string, string>>): object => ({ headers: values });

    test('httproute-simple-same-namespace, httproute-matching', async () => {
      it.gateway('matching');
      it.route('matching', 'matching', [
        rule([prefix('/'), headers({ version: 'one' })], ['v1']),
        rule([prefix('/v2'), headers({ version: 'two' })], ['v2']),
      ]);
      await settled('matching');
      await expectAll('matching', [
        ['/', 'v1'],
        ['/example', 'v1'],
        ['/', 'v1', having({ Version: 'one' })],
        ['/v2', 'v2'],
        ['/v2/example', 'v2'],
        ['/', 'v2', having({ Version: 'two' })],
        ['/v2/', 'v2'],
        ['/v2example', 'v1'],
        ['/foo/v2/example', 'v1'],
      ]);
    });

    test('httproute-matching-across-routes', async () => {
      it.gateway('across');
      it.route('across-1', 'across', [rule([prefix('/'), headers({ version: 'one' })], ['v1'])], {
        hostnames: ['example.com', 'example.net'],
      });
      it.route('across-2', 'across', [rule([prefix('/v2'), headers({ version: 'two' })], ['v2'])], {
        hostnames: ['example.com'],
      });
      await settled('across-1');
      await settled('across-2');
      const [com, net] = [{ host: 'example.com' }, { host: 'example.net' }];
      await expectAll('across', [
        ['/example', 'v1', com],
        ['/example', 'v1', net],
        ['/example', 'v1', { ...com, ...having({ Version: 'one' }) }],
        ['/v2', 'v2', com],
        ['/v2', 'v1', net],
        ['/v2/example', 'v2', com],
        ['/', 'v2', { ...com, ...having({ Version: 'two' }) }],
      ]);
    });

    test('httproute-exact-path-matching, httproute-path-match-order', async () => {
      it.gateway('paths');
      it.route('paths', 'paths', [
        rule([exact('/one')], ['v1']),
        rule([exact('/two')], ['v2']),
        rule([exact('/match')], ['v1']),
        rule([exact('/match/exact')], ['v2']),
        rule([exact('/match/exact/one')], ['v3']),
        rule([prefix('/match/')], ['v3']),
        rule([prefix('/match/prefix/')], ['v1']),
        rule([prefix('/match/prefix/one')], ['v2']),
      ]);
      await settled('paths');
      await expectAll('paths', [
        ['/one', 'v1'],
        ['/two', 'v2'],
        ['/', '404'],
        ['/one/example', '404'],
        ['/two/', '404'],
        ['/Two', '404'],
        ['/match/exact/one', 'v3'],
        ['/match/exact', 'v2'],
        ['/match', 'v1'],
        ['/match/prefix/one/any', 'v2'],
        ['/match/prefix/any', 'v1'],
        ['/match/any', 'v3'],
      ]);
    });

    test('httproute-header-matching', async () => {
      it.gateway('headers');
      it.route('headers', 'headers', [
        rule([headers({ version: 'one' })], ['v1']),
        rule([headers({ version: 'two' })], ['v2']),
        rule([headers({ version: 'two', color: 'orange' })], ['v1']),
        rule([headers({ color: 'blue' }), headers({ color: 'green' })], ['v1']),
        rule([headers({ color: 'red' }), headers({ color: 'yellow' })], ['v2']),
      ]);
      await settled('headers');
      await expectAll('headers', [
        ['/', 'v1', having({ Version: 'one' })],
        ['/', 'v2', having({ Version: 'two' })],
        ['/', 'v1', having({ Version: 'two', Color: 'orange' })],
        ['/', 'v2', having({ Version: 'two', Color: 'blue' })],
        ['/', '404', having({ Color: 'orange' })],
        ['/', '404', having({ 'Some-Other-Header': 'one' })],
        ['/', 'v1', having({ Color: 'green' })],
        ['/', 'v2', having({ Color: 'yellow' })],
        ['/', '404', having({ Color: 'purple' })],
      ]);
    });

    test('httproute-hostname-intersection', async () => {
      const listeners = ['very.specific.com', '*.wildcard.io', '*.anotherwildcard.io'];
      it.gateway(
        'hosts',
        listeners.map((hostname, index) => ({ name: `l${index}`, hostname })),
      );
      const hostsOf = (name: string, path: string, ref: string, ...hostnames: readonly string[]): void =>
        it.route(name, 'hosts', [rule([prefix(path)], [ref])], { hostnames });
      hostsOf('host-1', '/s1', 'v1', 'non.matching.com', '*.nonmatchingwildcard.io', 'very.specific.com');
      hostsOf(
        'host-2',
        '/s2',
        'v2',
        'non.matching.com',
        'wildcard.io',
        'foo.wildcard.io',
        'bar.wildcard.io',
        'foo.bar.wildcard.io',
      );
      hostsOf('host-3', '/s3', 'v3', 'non.matching.com', '*.specific.com');
      hostsOf('host-4', '/s4', 'v1', '*.anotherwildcard.io');
      hostsOf('host-5', '/s5', 'v2', 'specific.but.wrong.com', 'wildcard.io');
      for (const name of ['host-1', 'host-2', 'host-3', 'host-4']) await settled(name);
      await it.routeHas('host-5', 'Accepted=False NoMatchingListenerHostname');
      await expectAll('hosts', [
        ['/s1', 'v1', { host: 'very.specific.com' }],
        ['/s1', 'v1', { host: 'very.specific.com:1234' }],
        ['/s1', '404', { host: 'non.matching.com' }],
        ['/s1', '404', { host: 'foo.wildcard.io' }],
        ['/other', '404', { host: 'very.specific.com' }],
        ['/s2', 'v2', { host: 'foo.wildcard.io' }],
        ['/s2', 'v2', { host: 'foo.bar.wildcard.io' }],
        ['/s2', '404', { host: 'wildcard.io' }],
        ['/s3', 'v3', { host: 'very.specific.com' }],
        ['/s3', '404', { host: 'foo.specific.com' }],
        ['/s4', 'v1', { host: 'foo.bar.anotherwildcard.io' }],
        ['/s4', '404', { host: 'anotherwildcard.io' }],
        ['/s5', '404', { host: 'wildcard.io' }],
      ]);
      // Routes that are not accepted do not count.
      await rig.until('the routes of each listener', () => it.attached('hosts').join() === '2,1,1');
    });

    test('httproute-listener-hostname-matching', async () => {
      const hostnames = ['bar.com', 'foo.bar.com', '*.bar.com', '*.foo.com'];
      it.gateway(
        'listeners',
        hostnames.map((hostname, index) => ({ name: `l${index + 1}`, hostname })),
      );
      const at = (sectionName: string): object => ({ name: 'listeners', namespace: infra, sectionName });
      it.route('listener-1', at('l1'), [rule([], ['v1'])]);
      it.route('listener-2', at('l2'), [rule([], ['v2'])]);
      it.route('listener-3', [at('l3'), at('l4')], [rule([], ['v3'])]);
      for (const name of ['listener-1', 'listener-2', 'listener-3']) await settled(name);
      await expectAll('listeners', [
        ['/', 'v1', { host: 'bar.com' }],
        ['/', 'v2', { host: 'foo.bar.com' }],
        ['/', 'v3', { host: 'baz.bar.com' }],
        ['/', 'v3', { host: 'multiple.prefixes.bar.com' }],
        ['/', 'v3', { host: 'multiple.prefixes.foo.com' }],
        ['/', '404', { host: 'foo.com' }],
        ['/', '404', { host: 'no.matching.host' }],
      ]);
    });

    test('httproute-https-listener', async () => {
      it.gateway('https', [certificate, { ...certificate, name: 'named', hostname: 'second-example.org' }]);
      it.route('https-1', 'https', [rule([], ['v1'])], { hostnames: ['example.org'] });
      it.route('https-2', { name: 'https', namespace: infra, sectionName: 'named' }, [rule([], ['v2'])]);
      await settled('https-1');
      await settled('https-2');
      const secure = { at: 443, tls: true };
      await expectAll('https', [
        ['/', 'v1', { ...secure, host: 'example.org' }],
        ['/', '404', { ...secure, host: 'unknown-example.org' }],
        ['/', 'v2', { ...secure, host: 'second-example.org' }],
      ]);
      for (const name of ['http', 'named'])
        await it.gatewayHas('https', 'OverlappingTLSConfig=True OverlappingHostnames', name);
    });
  });

  describe('HTTPRoute filters and backends', () => {
    test('httproute-redirect-host-and-status', async () => {
      const redirect = (more: object): object => ({
        filters: [{ type: 'RequestRedirect', requestRedirect: { hostname: 'example.org', ...more } }],
      });
      it.gateway('redirect');
      it.route('redirect', 'redirect', [
        rule([prefix('/hostname-redirect')], [], redirect({})),
        rule([prefix('/host-and-status')], [], redirect({ statusCode: 301 })),
      ]);
      await settled('redirect');
      const seen = [
        await it.fetchResponse('redirect', '/hostname-redirect'),
        await it.fetchResponse('redirect', '/host-and-status'),
      ];
      expect(seen.map((row) => [row.status, row.headers.location])).toEqual([
        [302, 'http://example.org/hostname-redirect'],
        [301, 'http://example.org/host-and-status'],
      ]);
    });

    test('httproute-request-header-modifier', async () => {
      const set = [{ name: 'X-Header-Set', value: 'set 100% "it\'s"' }];
      const requestHeaderModifier = {
        set,
        add: [{ name: 'X-Header-Add', value: 'added' }],
        remove: ['X-Header-Remove'],
      };
      it.gateway('modifier');
      it.route('modifier', 'modifier', [
        rule([], ['v1'], { filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier }] }),
      ]);
      await settled('modifier');
      const sent = { 'x-header-set': 'former', 'x-header-add': 'former', 'x-header-remove': 'former', other: 'val' };
      const { seen } = await it.fetchResponse('modifier', '/', { headers: sent });
      expect(seen?.headers).toMatchObject({
        'x-header-set': 'set 100% "it\'s"',
        'x-header-add': 'former, added',
        other: 'val',
      });
      expect(seen?.headers).not.toHaveProperty('x-header-remove');
    });

    test('httproute-service-types', async () => {
      await rig.serve(infra, 'headless');
      rig.server.change(services, `${infra}/headless`, (old) => ({
        ...old,
        spec: { ...old.spec, clusterIP: 'None', clusterIPs: ['None'] },
      }));
      it.route('types', 'same', [rule([exact('/headless')], ['headless'])]);
      await settled('types');
      expect(await it.send('same', '/headless')).toBe('headless');
    });

    test('httproute-weight', async () => {
      it.gateway('weight');
      const weighted = [70, 30, 0].map((weight, index) => ({ name: `v${index + 1}`, port: 8080, weight }));
      it.route('weight', 'weight', [rule([], weighted)]);
      await settled('weight');
      const counts = { v1: 0, v2: 0, v3: 0 };
      // With this many requests, the limit is more than five standard deviations from the weight.
      for (let sent = 0; sent < 900; sent += 10)
        for (const backend of await Promise.all(Array.from({ length: 10 }, () => it.send('weight', '/'))))
          counts[backend as keyof typeof counts]++;
      expect(counts.v3).toBe(0);
      expect(Math.abs(counts.v1 / 900 - 0.7)).toBeLessThan(0.08);
    });
  });
});
