import { once } from 'node:events';
import { createServer, request as sendRequest } from 'node:http';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { hostPortsAnnotation } from '../../../pkg/api/published-ports.ts';
import { annotationPrefix } from '../../../pkg/api/ingress-auth.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { events, ingresses, services } from '../../../pkg/client/resources.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';
import { nginxTable, type Expected, type IngressSketch } from '../../../pkg/addons/ingress/testing/nginx-table.ts';

const rig = new EdgeRig();
const cases = new IngressCases(rig);
const silent = createServer();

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

async function createServices(): Promise<void> {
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

function eventsOf(name: string): string {
  const own = rig.server.all(events).filter(({ involvedObject }) => involvedObject.name?.startsWith(`${name}-`));
  return own.map(({ message }) => message).join('\n');
}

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
    await rig.start();
    await cases.applied();
  });
  afterAll(() => {
    silent.closeAllConnections();
    return rig.stop();
  });

  test.each(nginxTable.map((row, index) => [row.name, row, `row${index}`] as const))('%s', async (_, row, name) => {
    const host = `${name}.test`;
    for (const [given, outcome] of row.exchanges) {
      const request = withHost(typeof given === 'string' ? { path: given } : given, host);
      const expected = typeof outcome === 'object' ? outcome : { result: outcome };
      const { status, backend, seen, headers } = await cases.get(name, request);
      const label = JSON.stringify(given).slice(0, 100);
      expect({ [label]: backend === undefined ? status : `${backend} ${seen?.path}` }).toEqual({
        [label]: expected.result,
      });
      expectHeaders(headers, expected.headers, host);
      expectHeaders(seen?.headers ?? {}, expected.seen, host);
    }
    const { event } = row;
    if (event === undefined) expect(eventsOf(name)).toBe('');
    else await rig.until(`an event with: ${event}`, () => eventsOf(name).includes(event));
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
