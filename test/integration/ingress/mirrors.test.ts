import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { GatewayCases, infra, prefix, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { services } from '../../../pkg/client/resources.ts';

interface Copy {
  readonly method: string | undefined;
  readonly url: string | undefined;
  readonly headers: IncomingHttpHeaders;
  /** Undefined if the request was aborted. */
  readonly body: string | undefined;
}

const rig = new EdgeRig();
const cases = new GatewayCases(rig);
const copies: Copy[] = [];
const startedUrls = new Set<string | undefined>();
const longBody = randomBytes(1024 * 1024).toString('hex');

const echo = createServer((requested, response) => {
  text(requested).then(
    (body) => response.end(body),
    () => response.destroy(),
  );
});
const mirror = createServer((requested, response) => {
  const { method, url, headers } = requested;
  startedUrls.add(url);
  void text(requested)
    .catch(() => undefined)
    .then((body) => {
      copies.push({ method, url, headers, body });
      response.end();
    });
});
const stalled = createServer(() => undefined);

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Returns the filter that mirrors requests to the server. */
async function mirrorTo(name: string, server: Server): Promise<object> {
  const port = await listen(server);
  rig.server.seed(services, {
    metadata: { namespace: infra, name },
    spec: { clusterIP: '127.0.0.1', clusterIPs: ['127.0.0.1'], ports: [{ port }] },
  } as never);
  return { type: 'RequestMirror', requestMirror: { backendRef: { name, port } } };
}

async function copiesOf(url: string, count = 1): Promise<readonly Copy[]> {
  const matching = (): readonly Copy[] => copies.filter((copy) => copy.url === url);
  await rig.until(`the copy of ${url}`, () => matching().length >= count);
  return matching();
}

describeWith(installed('/usr/sbin/haproxy'))('mirrors, with a real proxy', () => {
  beforeAll(async () => {
    rig.namespace(infra);
    await rig.serve(infra, 'echo');
    rig.setEndpoints(infra, 'echo', [await listen(echo)]);
    const toMirror = await mirrorTo('mirror', mirror);
    const toStalled = await mirrorTo('stalled', stalled);
    const setHeader = {
      type: 'RequestHeaderModifier',
      requestHeaderModifier: { set: [{ name: 'X-Step', value: '2' }] },
    };
    cases.class('coxswain');
    await rig.start();
    cases.gateway('edge');
    cases.route('edge', 'edge', [
      rule([prefix('/')], ['echo'], { filters: [toMirror] }),
      rule([prefix('/twice')], ['echo'], { filters: [toMirror, setHeader, toMirror] }),
      rule([prefix('/stalled')], ['echo'], { filters: [toStalled, toMirror] }),
      rule([prefix('/retried')], ['echo'], {
        filters: [toMirror],
        retry: { codes: [503] },
        timeouts: { request: '1m' },
      }),
    ]);
    await cases.gatewayHas('edge', 'Programmed=True Programmed');
    await cases.routeHas('edge', 'ResolvedRefs=True ResolvedRefs');
  });
  afterAll(async () => {
    for (const server of [echo, mirror, stalled]) {
      server.closeAllConnections();
      server.close();
    }
    await rig.stop();
  });

  test.each(['GET', 'HEAD', 'OPTIONS', 'DELETE', 'PATCH', 'PROPFIND'])('a mirror gets %s', async (method) => {
    expect(await cases.send('edge', `/${method}?a=b`, { method, host: 'shop.example' })).toBe('200');
    expect(await copiesOf(`/${method}?a=b`)).toMatchObject([{ method, headers: { host: 'shop.example' }, body: '' }]);
  });

  test.each([
    ['/length', { 'content-length': String(longBody.length) }],
    ['/chunked', { 'transfer-encoding': 'chunked' }],
    ['/stalled', {}],
    ['/retried', {}],
  ])('the backend and the mirror get all of a long body at %s', async (url, headers) => {
    const response = await cases.fetchResponse('edge', url, { method: 'PATCH', headers, body: longBody });
    const [copy] = await copiesOf(url);
    // A difference between such strings would be unreadable.
    expect(response.text === longBody).toBe(true);
    expect(copy?.body === longBody).toBe(true);
  });

  test('each mirror of a rule gets the request as the filters before it have left it', async () => {
    await cases.send('edge', '/twice', { method: 'POST', headers: { 'x-step': '1' }, body: 'text' });
    const received = (await copiesOf('/twice', 2)).map(({ headers, body }) => `${String(headers['x-step'])} ${body}`);
    expect(received.toSorted()).toEqual(['1 text', '2 text']);
  });

  test('an aborted upload does not look complete to the mirror', async () => {
    const upload = request({
      host: '127.0.0.1',
      port: rig.gatewayPort(infra, 'edge', 80),
      method: 'PUT',
      path: '/cut',
    });
    upload.on('error', () => undefined).write('the first part');
    await rig.until('the start of the copy', () => startedUrls.has('/cut'));
    upload.destroy();
    expect(await copiesOf('/cut')).toMatchObject([{ body: undefined }]);
  });
});
