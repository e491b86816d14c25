import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { services } from '../../../pkg/client/resources.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { exact, GatewayCases, infra, prefix, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';

const rig = new EdgeRig();
const it = new GatewayCases(rig);
let slow: Server;

const rewrite = (path: object, ...more: readonly object[]): object => ({
  filters: [{ type: 'URLRewrite', urlRewrite: { path } }, ...more],
});
const replacePrefix = (value: string): object => ({ type: 'ReplacePrefixMatch', replacePrefixMatch: value });
const replaceFull = (value: string): object => ({ type: 'ReplaceFullPath', replaceFullPath: value });
const redirect = (requestRedirect: object): object => ({ filters: [{ type: 'RequestRedirect', requestRedirect }] });
const setHeader = (value: string): object => ({
  filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'X-From', value }] } }],
});

/** Cases of the public conformance suite for features beyond the core, named after their files there. */
describeWith(installed('/usr/sbin/haproxy'))('extended conformance, with a real proxy', () => {
  beforeAll(async () => {
    rig.namespace(infra);
    for (const name of ['v1', 'v2']) await rig.serve(infra, name);
    slow = createServer((_, response) => {
      setTimeout(() => response.end('late'), 3_000);
    });
    await new Promise<void>((resolve) => {
      slow.listen(0, '127.0.0.1', resolve);
    });
    await rig.serve(infra, 'slow');
    rig.setEndpoints(infra, 'slow', [(slow.address() as AddressInfo).port]);
    it.class('coxswain');
    await rig.start();
  });
  afterAll(async () => {
    slow.closeAllConnections();
    slow.close();
    await rig.stop();
  });

  const routed = async (name: string, ...rules: readonly object[]): Promise<void> => {
    it.gateway(name);
    it.route(name, name, rules);
    await it.routeHas(name, 'ResolvedRefs=True ResolvedRefs');
  };

  test('httproute-method-matching, httproute-query-param-matching', async () => {
    const animal = (value: string): object => ({ queryParams: [{ name: 'animal', value }] });
    await routed(
      'query',
      rule([{ ...prefix('/'), method: 'POST' }], ['v2']),
      rule([animal('whale')], ['v1']),
      rule([animal('a b')], ['v2']),
    );
    expect(await it.send('query', '/', { method: 'POST' })).toBe('v2');
    expect(await it.send('query', '/')).toBe('404');
    expect(await it.send('query', '/?x=1&animal=whale')).toBe('v1');
    expect(await it.send('query', '/?animal=a%20b')).toBe('v2');
    expect(await it.send('query', '/?animal=whales')).toBe('404');
  });

  test('httproute-rewrite-path, httproute-rewrite-host', async () => {
    await routed(
      'rewrite',
      rule([prefix('/prefix/one')], ['v1'], rewrite(replacePrefix('/one'))),
      rule([prefix('/strip-prefix')], ['v1'], rewrite(replacePrefix('/'))),
      rule([prefix('/full/one')], ['v1'], rewrite(replaceFull('/one'))),
      rule([prefix('/full/empty')], ['v1'], rewrite(replaceFull(''))),
      rule([prefix('/host')], ['v1'], {
        filters: [{ type: 'URLRewrite', urlRewrite: { hostname: 'one.example.org' } }],
      }),
    );
    const seen = async (path: string): Promise<unknown> => (await it.fetchResponse('rewrite', path)).seen?.path;
    expect(await seen('/prefix/one/two?a=b')).toBe('/one/two?a=b');
    expect(await seen('/strip-prefix/three')).toBe('/three');
    expect(await seen('/strip-prefix')).toBe('/');
    expect(await seen('/full/one/two')).toBe('/one');
    expect(await seen('/full/empty')).toBe('/');
    expect((await it.fetchResponse('rewrite', '/host')).seen?.headers.host).toBe('one.example.org');
  });

  test('httproute-redirect-path, -port, -scheme, -port-and-scheme', async () => {
    const hostname = 'example.org';
    it.gateway('redirects', [{}, { name: 'other', port: 8080 }]);
    it.route('redirects', 'redirects', [
      rule([prefix('/original')], [], redirect({ path: replacePrefix('/replacement') })),
      rule([prefix('/full')], [], redirect({ hostname, path: replaceFull('/whole'), statusCode: 301 })),
      rule([prefix('/nil')], [], redirect({ hostname })),
      rule([prefix('/port-80')], [], redirect({ hostname, port: 80 })),
      rule([prefix('/port-8080')], [], redirect({ hostname, port: 8080 })),
      rule([prefix('/https')], [], redirect({ hostname, scheme: 'https' })),
      rule([prefix('/https-8443')], [], redirect({ hostname, scheme: 'https', port: 8443 })),
    ]);
    await it.routeHas('redirects', 'Accepted=True Accepted');
    const to = async (path: string, at = 80): Promise<unknown> =>
      (await it.fetchResponse('redirects', path, { at, host: 'a.test' })).headers.location;
    expect(await to('/original/lemon')).toBe('http://a.test/replacement/lemon');
    expect(await to('/full/path')).toBe('http://example.org/whole');
    expect(await to('/nil')).toBe('http://example.org/nil');
    expect(await to('/nil', 8080)).toBe('http://example.org:8080/nil');
    expect(await to('/port-80', 8080)).toBe('http://example.org/port-80');
    expect(await to('/port-8080')).toBe('http://example.org:8080/port-8080');
    expect(await to('/https', 8080)).toBe('https://example.org/https');
    expect(await to('/https-8443')).toBe('https://example.org:8443/https-8443');
  });

  test('httproute-response-header-modifier, httproute-request-header-modifier-backend-weights', async () => {
    const responseHeaderModifier = { set: [{ name: 'X-Set', value: 'yes' }], remove: ['Date'] };
    const backends = ['v1', 'v2'].map((name) => ({ name, port: 8080, ...setHeader(`to ${name}`) }));
    await routed(
      'modified',
      rule([], backends, { filters: [{ type: 'ResponseHeaderModifier', responseHeaderModifier }] }),
    );
    const responses = await Promise.all(Array.from({ length: 30 }, () => it.fetchResponse('modified', '/')));
    expect(new Set(responses.map((row) => `${row.backend ?? ''}: ${String(row.seen?.headers['x-from'])}`))).toEqual(
      new Set(['v1: to v1', 'v2: to v2']),
    );
    expect(responses[0]?.headers['x-set']).toBe('yes');
    expect(responses[0]?.headers).not.toHaveProperty('date');
  });

  test('httproute-timeout-request, httproute-timeout-backend-request', async () => {
    await routed(
      'timeouts',
      rule([prefix('/request')], ['slow'], { timeouts: { request: '500ms' } }),
      rule([prefix('/backend')], ['slow'], { timeouts: { backendRequest: '500ms' } }),
      rule([prefix('/disabled')], ['slow'], { timeouts: { request: '0s' } }),
    );
    expect(await it.send('timeouts', '/request')).toBe('504');
    expect(await it.send('timeouts', '/backend')).toBe('504');
    expect(await it.send('timeouts', '/disabled')).toBe('200');
  });

  test('httproute-request-mirror', async () => {
    const copies: string[] = [];
    const mirrored = createServer((requested, response) => {
      let text = '';
      requested.on('data', (piece: Buffer) => {
        text += piece.toString();
      });
      requested.on('end', () => {
        copies.push(`${requested.method} ${requested.url} ${text}`);
        response.end();
      });
    });
    await new Promise<void>((resolve) => {
      mirrored.listen(0, '127.0.0.1', resolve);
    });
    const { port } = mirrored.address() as AddressInfo;
    rig.server.seed(services, {
      metadata: { namespace: infra, name: 'mirror' },
      spec: { clusterIP: '127.0.0.1', clusterIPs: ['127.0.0.1'], ports: [{ port }] },
    } as never);
    const requestMirror = { backendRef: { name: 'mirror', port } };
    await routed('mirrored', rule([], ['v1'], { filters: [{ type: 'RequestMirror', requestMirror }] }));
    expect(await it.send('mirrored', '/copy?a=b', { method: 'POST', body: 'text' })).toBe('v1');
    await rig.until('the copy', () => copies.length > 0);
    expect(copies).toEqual(['POST /copy?a=b text']);
    mirrored.closeAllConnections();
    mirrored.close();
  });

  test('gateway-http-listener-isolation, httproute-listener-port-matching', async () => {
    const hostnames = [undefined, '*.example.com', '*.foo.example.com', 'abc.foo.example.com'];
    it.gateway('isolated', [
      ...hostnames.map((hostname, index) => ({ name: `l${index}`, ...(hostname !== undefined && { hostname }) })),
      { name: 'other-port', port: 8080 },
    ]);
    for (const index of hostnames.keys())
      it.route(`isolated-${index}`, { name: 'isolated', namespace: infra, sectionName: `l${index}` }, [
        rule([exact(`/l${index}`)], ['v1']),
      ]);
    it.route('isolated-port', { name: 'isolated', namespace: infra, port: 8080 }, [rule([], ['v2'])]);
    await it.routeHas('isolated-port', 'Accepted=True Accepted');
    await it.routeHas('isolated-3', 'Accepted=True Accepted');
    const hosts = ['bar.com', 'bar.example.com', 'bar.foo.example.com', 'abc.foo.example.com'];
    for (const [at, host] of hosts.entries())
      for (const index of hostnames.keys())
        expect([host, index, await it.send('isolated', `/l${index}`, { host })]).toEqual([
          host,
          index,
          index === at ? 'v1' : '404',
        ]);
    expect(await it.send('isolated', '/', { at: 8080 })).toBe('v2');
  });
});
