import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { gateways, httpRoutes } from '../../../pkg/addons/ingress/gateway/types.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { GatewayCases, infra, prefix, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { hostPortsAnnotation } from '../../../pkg/api/published-ports.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { services } from '../../../pkg/client/resources.ts';

const rig = new EdgeRig();
const cases = new GatewayCases(rig);
/** How many requests the scripted backend has received for each URL. */
const attempts = new Map<string, number>();
const closedUrls = new Set<string>();

/** The parameter `steps` lists what it does for each attempt: a status, or a behavior. The last repeats. */
const scripted = createServer((requested, response) => {
  const url = requested.url ?? '';
  const attempt = attempts.get(url) ?? 0;
  attempts.set(url, attempt + 1);
  const steps = new URL(url, 'http://backend').searchParams.get('steps')?.split(',') ?? ['200'];
  const step = steps[attempt] ?? steps.at(-1);
  response.once('close', () => closedUrls.add(url));
  if (step === 'hang') return;
  if (step === 'early') return void response.write('.', () => setImmediate(() => response.end('.')));
  if (step === 'stall' || step === 'drip') {
    response.write('.');
    const timer = step === 'drip' ? setInterval(() => response.write('.'), 50) : undefined;
    response.once('close', () => clearInterval(timer));
    return;
  }
  void text(requested).then((body) => response.writeHead(Number(step)).end(body));
});

async function routed(name: string, ...rules: readonly object[]): Promise<void> {
  cases.gateway(name);
  cases.route(name, name, rules);
  await cases.gatewayHas(name, 'Programmed=True Programmed');
  await cases.routeHas(name, 'ResolvedRefs=True ResolvedRefs');
}

const toScript = (path: string, more: object): object => rule([prefix(path)], ['scripted'], more);
const redirect = (path: string, requestRedirect: object, ...more: readonly object[]): object =>
  rule([prefix(path)], [], { filters: [{ type: 'RequestRedirect', requestRedirect }, ...more] });

function message(route: string, type: string): string | undefined {
  const [parent] = rig.object(httpRoutes, infra, route)?.status?.parents ?? [];
  return parent?.conditions.find((condition) => condition.type === type)?.message;
}

const hasEvent = (event: string): Promise<void> => rig.until(event, () => rig.events.includes(event));

describeWith(installed('/usr/sbin/haproxy'))('the fields of routes, with a real proxy', () => {
  beforeAll(async () => {
    rig.namespace(infra);
    await rig.serve(infra, 'web');
    await rig.serveWith(infra, 'scripted', scripted);
    cases.class('coxswain');
    await rig.start();
    const retry = { codes: [500, 503], attempts: 2 };
    await routed(
      'retries',
      toScript('/twice', { retry }),
      toScript('/timed', { retry, timeouts: { request: '1m' } }),
      toScript('/never', { retry: { ...retry, attempts: 0 } }),
      toScript('/attempt', { retry, timeouts: { request: '1m', backendRequest: '1s' } }),
      toScript('/total', { retry: { attempts: 1000 }, timeouts: { request: '1s', backendRequest: '300ms' } }),
      toScript('/plain', {}),
    );
    await routed(
      'timeouts',
      toScript('/request', { timeouts: { request: '1s' } }),
      toScript('/backend', { timeouts: { backendRequest: '1s' } }),
      toScript('/both', { timeouts: { request: '1h', backendRequest: '1s' } }),
      rule([prefix('/web')], ['web'], {
        timeouts: { request: '1m' },
        filters: [{ type: 'URLRewrite', urlRewrite: { hostname: 'inner.test' } }],
      }),
    );
  });
  afterAll(async () => {
    scripted.closeAllConnections();
    await rig.stop();
  });

  test.each([
    ['/twice?steps=500,503,200', '200', 3],
    ['/twice?steps=503', '503', 3],
    ['/twice?steps=502,200', '502', 1],
    ['/timed?steps=503,503,200', '200', 3],
    ['/timed?steps=503', '503', 3],
    ['/never?steps=503,200', '503', 1],
    ['/attempt?steps=hang,503,200', '200', 3],
    ['/attempt?steps=hang', '504', 3],
    ['/plain?steps=503,200', '503', 1],
  ])('retries: %s gets %s after %d attempts', async (url, status, count) => {
    expect(await cases.send('retries', url)).toBe(status);
    expect(attempts.get(url)).toBe(count);
  });

  test.each(['/twice', '/timed'])('a POST for %s is retried with its body', async (path) => {
    const body = 'x'.repeat(8000);
    const response = await cases.fetchResponse('retries', `${path}?steps=503,201`, { method: 'POST', body });
    expect(response).toMatchObject({ status: 201, text: body });
  });

  test('a refused connection is retried with another endpoint', async () => {
    await rig.serve(infra, 'half');
    rig.setEndpoints(infra, 'half', [await rig.listen('half'), await freePort()]);
    await routed('refused', rule([], ['half'], { retry: {} }));
    for (let count = 0; count < 4; count++) expect(await cases.send('refused', '/')).toBe('half');
  });

  test('timeouts.request covers all attempts together, and cancels the last', async () => {
    expect(await cases.send('retries', '/total?steps=hang')).toBe('504');
    expect(attempts.get('/total?steps=hang')).toBeLessThan(10);
    expect(await cases.send('timeouts', '/request?steps=hang')).toBe('504');
    await rig.until('the backend is released', () => closedUrls.has('/request?steps=hang'));
  });

  test.each(['/request', '/backend', '/both'])('the timeout of %s aborts a response that never ends', async (path) => {
    for (const step of ['drip', 'stall']) {
      const url = `${path}?steps=${step}`;
      const sent = request({ host: '127.0.0.1', port: rig.gatewayPort(infra, 'timeouts', 80), path: url }).end();
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      expect(response.statusCode).toBe(200);
      await expect(text(response)).rejects.toThrow('aborted');
      await rig.until('the backend is released', () => closedUrls.has(url));
    }
  });

  test('a deadline may pass while a client still sends, after its response has ended', async () => {
    const port = rig.gatewayPort(infra, 'timeouts', 80);
    const sent = request({ host: '127.0.0.1', port, method: 'PUT', path: '/backend?steps=early' });
    sent.on('error', () => undefined).write('.');
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    response.pause();
    for (const id of [1, 2]) expect(await cases.send('timeouts', `/request?steps=hang&id=${id}`)).toBe('504');
    sent.destroy();
  });

  test('a timeout changes neither the request nor a large response', async () => {
    const headers = { 'x-coxswain-backend': 'none' };
    const { seen } = await cases.fetchResponse('timeouts', '/web', { headers });
    expect(seen?.headers).toMatchObject({ host: 'inner.test', 'x-forwarded-for': '127.0.0.1' });
    expect(seen?.headers).not.toHaveProperty('x-coxswain-backend');
    const body = 'x'.repeat(3_000_000);
    expect((await cases.fetchResponse('retries', '/timed', { method: 'PUT', body })).text).toHaveLength(body.length);
  });

  test('a route with a timeout carries upgraded connections and trailers', async () => {
    const headers = { connection: 'Upgrade', upgrade: 'echo' };
    const sent = request({ host: '127.0.0.1', port: rig.gatewayPort(infra, 'timeouts', 80), path: '/web', headers });
    const [, socket] = await once(sent.end(), 'upgrade');
    socket.write('ping');
    expect(String(await once(socket, 'data'))).toBe('ping');
    socket.destroy();

    await rig.serveGrpc(infra, 'grpc');
    await routed('trailers', rule([], ['grpc'], { timeouts: { request: '1m', backendRequest: '1m' } }));
    const session = connectHttp2(`http://127.0.0.1:${rig.gatewayPort(infra, 'trailers', 80)}`);
    const [trailers] = await once(
      session.request({ ':method': 'POST', te: 'trailers' }).end('ping').resume(),
      'trailers',
    );
    session.destroy();
    expect(trailers).toMatchObject({ 'grpc-status': '0' });
  });

  test.each([
    ['sticky', { sessionPersistence: { type: 'Cookie' } }, 'spec.rules[0].sessionPersistence is not supported'],
    ['nested', { timeouts: { idle: '1s' } }, 'spec.rules[0].timeouts.idle is not supported'],
    ['status', { retry: { codes: [418] } }, 'spec.rules[0].retry.codes has 418'],
  ])('a rule with an unsupported field is closed, and its route says so: %s', async (name, more, cause) => {
    await routed(name, rule([prefix('/admin')], ['web'], more), rule([], ['web']));
    await cases.routeHas(name, 'PartiallyInvalid=True UnsupportedValue');
    expect(message(name, 'PartiallyInvalid')).toContain(`Dropped Rule: ${cause}`);
    expect(await cases.send(name, '/admin')).toBe('500');
    expect(await cases.send(name, '/')).toBe('web');
  });

  test('a route without a supported rule is not accepted, and gets an event', async () => {
    await routed('glob', rule([{ path: { type: 'Glob', value: '/*' } }], ['web']));
    await cases.routeHas('glob', 'Accepted=False UnsupportedValue');
    await hasEvent('UnsupportedValue: spec.rules[0].matches[0].path.type "Glob" is not supported');
    expect(cases.attached('glob')).toEqual([0]);
  });

  test('a route with a backoff is not accepted, as the specification demands of a proxy without one', async () => {
    await routed('backoff', rule([prefix('/a')], ['web'], { retry: { backoff: '100ms' } }), rule([], ['web']));
    await cases.routeHas('backoff', 'Accepted=False UnsupportedValue');
    expect(message('backoff', 'Accepted')).toBe('spec.rules[0].retry.backoff is not supported');
  });

  test('a field that leaves its feature off closes nothing', async () => {
    cases.gateway('off');
    cases.route('off', 'off', [rule([], ['web'])], { useDefaultGateways: 'None' });
    await cases.routeHas('off', 'Accepted=True Accepted');
  });

  test('a listener or a Gateway with an unsupported field is not accepted', async () => {
    cases.gateway('filtered', [{}, { name: 'guarded', port: 81, filters: { requests: [{ type: 'ExternalAuth' }] } }]);
    await cases.gatewayHas('filtered', 'Accepted=False UnsupportedValue', 'guarded');
    await cases.gatewayHas('filtered', 'Programmed=True Programmed', 'http');
    rig.server.change(gateways, `${infra}/filtered`, (gateway) => ({
      ...gateway,
      spec: { ...gateway.spec, defaultScope: 'All', allowedListeners: { namespaces: { from: 'All' } } },
    }));
    await cases.gatewayHas('filtered', 'Accepted=False UnsupportedValue');
    await hasEvent('UnsupportedValue: spec.defaultScope is not supported');
    await rig.until('an event', () => rig.events.some((event) => event.includes('spec.allowedListeners is ignored')));
  });

  test('a redirect leads to the kind of port that the client has used', async () => {
    await rig.certificate(infra, 'shop');
    const https = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'shop' }] } };
    cases.gateway('edge', [{}, https]);
    const header = {
      type: 'ResponseHeaderModifier',
      responseHeaderModifier: { set: [{ name: 'X-Why', value: 'tls' }] },
    };
    cases.route('edge', { name: 'edge', sectionName: 'http' }, [
      redirect('/secure', { scheme: 'https' }, header),
      redirect('/old', { path: { type: 'ReplaceFullPath', replaceFullPath: '/new' } }),
      redirect('/www', { scheme: 'https', hostname: 'www.shop.test' }),
      redirect('/away', { scheme: 'https', hostname: 'example.org' }),
      redirect('/other', { port: 9000 }),
    ]);
    cases.route('www', { name: 'edge', sectionName: 'https' }, [rule([], ['web'])], { hostnames: ['www.shop.test'] });
    await cases.gatewayHas('edge', 'Programmed=True Programmed');
    rig.server.change(services, `kube-system/gateway-${infra}-edge`, ({ metadata, spec, ...service }) => ({
      ...service,
      metadata: { ...metadata, annotations: { [hostPortsAnnotation]: '80=8080,443=8443' } },
      spec: { ...spec, ports: spec.ports?.map((port) => ({ ...port, nodePort: 30_000 + port.port })) },
    }));
    const location = async (host: string, path: string): Promise<string | undefined> =>
      (await cases.fetchResponse('edge', path, { host })).headers.location;
    let inRow = 0;
    await rig.until('only the new process responds', async () => {
      inRow = (await location('shop.test:8080', '/secure')) === 'https://shop.test:8443/secure' ? inRow + 1 : 0;
      return inRow === 5;
    });
    expect(await location('shop.test:30080', '/secure')).toBe('https://shop.test:30443/secure');
    expect(await location('shop.test', '/secure')).toBe('https://shop.test/secure');
    expect(await location('shop.test:8080', '/old')).toBe('http://shop.test:8080/new');
    expect(await location('shop.test:8080', '/www')).toBe('https://www.shop.test:8443/www');
    expect(await location('shop.test:8080', '/away')).toBe('https://example.org/away');
    expect(await location('shop.test:8080', '/other')).toBe('http://shop.test:9000/other');
    expect((await cases.fetchResponse('edge', '/secure')).headers['x-why']).toBe('tls');
  });
});
