import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, request as sendRequest } from 'node:http';
import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { hostPortsAnnotation } from '../../../pkg/api/published-ports.ts';
import { annotationPrefix } from '../../../pkg/api/ingress-auth.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { configMaps, events, ingresses, services } from '../../../pkg/client/resources.ts';
import { annotationsWithoutEffect, handledAnnotations } from '../../../pkg/addons/ingress/ingress/annotation-names.ts';
import { EdgeRig, type EdgeRequest } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';
import {
  nginxTable,
  valuesWithoutEffect,
  type Expected,
  type IngressSketch,
} from '../../../pkg/addons/ingress/testing/nginx-table.ts';

const rig = new EdgeRig();
const cases = new IngressCases(rig);
const silent = createServer();
const drowsy = createServer();
let stopStuck: (() => void) | undefined;

const withHost = <T>(value: T, host: string): T => JSON.parse(JSON.stringify(value).replaceAll('HOST', host));

function createIngress(name: string, host: string, sketch: IngressSketch): void {
  const paths = (sketch.paths ?? ['/']).map((text) => {
    const [path, pathType = 'Prefix', service = 'web'] = text.split(' ');
    return { path, pathType, backend: { service: { name: service, port: { number: 8080 } } } };
  });
  const annotations = Object.fromEntries(
    Object.entries(sketch.annotations ?? {}).map(([key, text]) => [
      key.includes('/') ? key : annotationPrefix + key,
      text,
    ]),
  );
  const spec = { ingressClassName: 'nginx', rules: [{ host, http: { paths } }], ...sketch.spec };
  rig.server.seed(ingresses, withHost({ metadata: { name, namespace: shop, annotations }, spec }, host) as never);
}

/** Starts a process that listens, but never accepts. The kernel ignores connections once its queue is full. */
async function listenStuck(): Promise<number> {
  const script = `const server = net.createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    fs.writeSync(1, String(server.address().port));
    fs.readSync(0, Buffer.alloc(1));
    process.exit();
  })`;
  const child = spawn(process.execPath, ['-e', script]);
  const port = Number(String(await once(child.stdout, 'data')));
  const queued: Socket[] = [connect(port, '127.0.0.1'), connect(port, '127.0.0.1')];
  await Promise.all(queued.map((socket) => once(socket, 'connect')));
  stopStuck = () => {
    for (const socket of queued) socket.destroy();
    child.kill();
  };
  return port;
}

async function createFailingServices(): Promise<void> {
  await rig.serve(shop, 'stuck');
  rig.setEndpoints(shop, 'stuck', [await listenStuck()]);
  const knownPaths = new Set<string | undefined>();
  // It responds to the second request for a path.
  drowsy.on('request', ({ url }, response) => (knownPaths.has(url) ? response.end() : knownPaths.add(url)));
  await rig.serveWith(shop, 'drowsy', drowsy);
  const page = createServer((_, response) => response.end('p'.repeat(200_000)));
  await rig.serveWith(shop, 'page', page);
}

async function createServices(): Promise<void> {
  await createFailingServices();
  await rig.serve(shop, 'labeled', 8080, { appProtocol: 'https' });
  for (const [name, value] of Object.entries({ headers: '$host 100%', multiline: 'a\nb' })) {
    rig.server.seed(configMaps, { metadata: { name, namespace: shop }, data: { 'X-A': value } } as never);
  }
  for (const name of ['web', 'api', 'empty', 'closed', 'several']) await rig.serve(shop, name);
  rig.setEndpoints(shop, 'empty', []);
  rig.setEndpoints(shop, 'several', [await rig.listen('a'), await rig.listen('b'), await rig.listen('c')]);
  await rig.serveWith(shop, 'silent', silent);
  let requestCount = 0;
  const flaky = createServer((_, response) => response.writeHead(requestCount++ === 0 ? 503 : 200).end());
  await rig.serveWith(shop, 'flaky', flaky);
  const closed = createServer();
  rig.setEndpoints(shop, 'closed', [await rig.serveWith(shop, 'unused', closed)]);
  closed.close();
  for (const [name, externalName] of Object.entries({ alias: 'api.shop', local: '127.0.0.1' })) {
    rig.server.seed(services, {
      metadata: { name, namespace: shop },
      spec: { type: 'ExternalName', externalName },
    } as never);
  }
  const ports = [
    { port: 80, nodePort: 30_080 },
    { port: 443, nodePort: 30_443 },
  ];
  rig.server.seed(services, {
    metadata: {
      namespace: 'kube-system',
      name: 'ingress',
      annotations: { [hostPortsAnnotation]: '80=8080,443=18443' },
    },
    spec: { ports },
  } as never);
}

function expectHeaders(actual: NodeJS.Dict<string | string[]>, expected: Expected['headers'], host: string): void {
  for (const [name, value] of Object.entries(expected ?? {})) {
    const wanted = value instanceof RegExp ? expect.stringMatching(value) : value?.replace('HOST', host);
    expect({ [name]: actual[name]?.toString() }).toEqual({ [name]: wanted });
  }
}

function eventsOf(name: string, exceptReason?: string): string {
  const own = rig.server.all(events).filter(({ involvedObject }) => involvedObject.name?.startsWith(`${name}-`));
  return own
    .filter(({ reason }) => reason !== exceptReason)
    .map(({ message }) => message)
    .join('\n');
}

test('each annotation of ingress-nginx is in a table', () => {
  const sketches = nginxTable.flatMap((row) => [row, ...(row.others ?? [])]);
  const listed = new Set(sketches.flatMap(({ annotations = {} }) => Object.keys(annotations)));
  const testedSeparately = ['service-upstream', 'session-cookie-change-on-failure', 'ssl-passthrough'];
  expect(handledAnnotations.filter((name) => !listed.has(name))).toEqual(testedSeparately);
  expect(Object.keys(valuesWithoutEffect)).toEqual(annotationsWithoutEffect);
});

describeWith(installed('/usr/sbin/haproxy'))('the results of ingress-nginx, with a real proxy', () => {
  beforeAll(async () => {
    await createServices();
    for (const [index, row] of nginxTable.entries()) {
      for (const [position, sketch] of [row, ...(row.others ?? [])].entries()) {
        createIngress(`row${index}-${position}`, `row${index}.test`, sketch);
      }
    }
    cases.ingress('hashed', { 'upstream-hash-by': '$http_x_user' }, { service: 'several' });
    cases.ingress('single', { 'limit-connections': '1' }, { service: 'silent' });
    cases.ingress('idle', { 'proxy-read-timeout': '1', 'proxy-body-size': '1' });
    createIngress('plain-0', 'plain.test', {});
    createIngress('tuned-0', 'tuned.test', { annotations: valuesWithoutEffect });
    cases.ingress('ciphers', {
      'ssl-ciphers': 'AES256+SHA384:TLS_AES_128_GCM_SHA256',
      'ssl-prefer-server-ciphers': 'true',
    });
    await rig.start();
    await cases.applied();
  });
  afterAll(() => {
    silent.closeAllConnections();
    drowsy.closeAllConnections();
    stopStuck?.();
    return rig.stop();
  });

  test.each(nginxTable.map((row, index) => [row.name, row, `row${index}`] as const))('%s', async (_, row, name) => {
    const host = `${name}.test`;
    for (const [given, outcome] of row.exchanges) {
      const request = withHost(typeof given === 'string' ? { path: given } : given, host);
      const expected = typeof outcome === 'object' ? outcome : { result: outcome };
      const { status, backend, seen, headers, text } = await cases.get(name, request);
      const label = JSON.stringify(given).slice(0, 100);
      expect({ [label]: backend === undefined ? status : `${backend} ${seen?.path}` }).toEqual({
        [label]: expected.result,
      });
      if (expected.status !== undefined) expect(status).toBe(expected.status);
      if (expected.text !== undefined) expect(text).toBe(expected.text);
      expectHeaders(headers, expected.headers, host);
      expectHeaders(seen?.headers ?? {}, expected.seen, host);
    }
    const { event, isRejectedByNginx } = row;
    if (isRejectedByNginx) await rig.until('an event says so', () => eventsOf(name).includes('ingress-nginx rejects'));
    if (event === undefined) expect(eventsOf(name, isRejectedByNginx && 'RejectedByNginx')).toBe('');
    else await rig.until(`an event with: ${event}`, () => eventsOf(name).includes(event));
  });

  test.each<Partial<EdgeRequest>>([
    { path: '/a?b=<script>' },
    { tls: true, headers: { 'x-respond-with-link': '</a.css>; rel=preload' } },
    { headers: { 'x-respond-status': '302', 'x-respond-with-location': '/b' } },
    { method: 'POST', body: 'x'.repeat(500_000) },
  ])('the annotations without an effect change no exchange (%#)', async (request) => {
    const exchange = async (name: string): Promise<unknown> => {
      const headers = { ...request.headers, 'x-request-id': 'r' };
      const response = await cases.get(name, { ...request, headers });
      expect(response.backend).toBe('web');
      return JSON.stringify({ ...response, headers: { ...response.headers, date: '' } }).replaceAll(name, '');
    };
    expect(await exchange('tuned')).toEqual(await exchange('plain'));
    expect(eventsOf('tuned')).toBe('');
  });

  test('ssl-ciphers applies to its host only', async () => {
    const offering = (ciphers: string): Partial<EdgeRequest> => ({ tls: { maxVersion: 'TLSv1.2', ciphers } });
    expect(await cases.status('ciphers', offering('AES256+SHA384'))).toBe(200);
    await expect(cases.status('ciphers', offering('AESGCM'))).rejects.toThrow(/handshake failure/);
    expect(await cases.status('plain', offering('AESGCM'))).toBe(200);
  });

  test('service-upstream uses the address of the Service', async () => {
    const port = await rig.listen('cluster-ip');
    await rig.serve(shop, 'direct', port);
    const defaultBackend = { service: { name: 'direct', port: { number: port } } };
    const spec = { rules: [{ host: 'HOST' }], defaultBackend };
    createIngress('direct-0', 'direct.test', { annotations: { 'service-upstream': 'true' }, spec });
    await cases.applied();
    expect((await cases.get('direct')).backend).toBe('cluster-ip');
  });

  test('a session keeps its endpoint, and leaves a failing one only with session-cookie-change-on-failure', async () => {
    const server = createServer((_, response) => response.setHeader('connection', 'close').end('first'));
    const port = await rig.serveWith(shop, 'sessions', server);
    for (const [name, changes] of Object.entries({ staying: 'false', moving: 'true' })) {
      const annotations = { affinity: 'cookie', 'session-cookie-change-on-failure': changes };
      createIngress(`${name}-0`, `${name}.test`, { annotations, paths: ['/ Prefix sessions'] });
    }
    await cases.applied();
    const cookie = (await cases.get('staying')).headers['set-cookie']?.[0]?.split(';')[0] ?? '';
    const second = await rig.listen('second');
    rig.setEndpoints(shop, 'sessions', [port, second]);
    await rig.until('the second endpoint', async () => (await cases.get('moving')).backend === 'second');
    expect((await cases.get('staying', { headers: { cookie } })).text).toBe('first');

    server.close();
    expect(await cases.status('staying', { headers: { cookie } })).toBe(502);
    expect((await cases.get('moving', { headers: { cookie } })).backend).toBe('second');
    for (let count = 0; count < 2; count++) expect((await cases.get('staying')).backend).toBe('second');

    rig.setEndpoints(shop, 'sessions', [second]);
    await rig.until('a new session', async () => (await cases.status('staying', { headers: { cookie } })) === 200);
  });

  test('upstream-hash-by keeps a key on one endpoint', async () => {
    const backends = new Set<unknown>();
    for (let count = 0; count < 6; count++) {
      backends.add((await cases.get('hashed', { headers: { 'x-user': 'ann' } })).backend);
    }
    expect([...backends]).toEqual([expect.stringMatching(/^[abc]$/)]);
  });

  test('limit-connections counts the open requests', async () => {
    const first = cases.status('single');
    const [, response] = await once(silent, 'request');
    expect(await cases.status('single')).toBe(503);
    response.end();
    expect(await first).toBe(200);
  });

  test('a WebSocket has no size limit, and ends after the read timeout', async () => {
    const headers = { host: 'idle.test', connection: 'Upgrade', upgrade: 'echo' };
    const [, socket] = await once(sendRequest({ host: '127.0.0.1', port: rig.http, headers }).end(), 'upgrade');
    socket.write('hello');
    expect(String(await once(socket, 'data'))).toBe('hello');
    await once(socket, 'close');
  });
});
