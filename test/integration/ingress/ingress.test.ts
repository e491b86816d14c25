import { request } from 'node:http';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { ingressClasses, ingresses, services } from '../../../pkg/client/resources.ts';
import { appLabel, ingressControllerName } from '../../../pkg/api/ingress-classes.ts';
import { EdgeRig, type EdgeResponse, type EdgeRequest } from '../../../pkg/addons/ingress/testing/edge-rig.ts';

let rig: EdgeRig;

interface Given {
  readonly name: string;
  readonly namespace?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec: object;
}

function ingress({ name, namespace = 'shop', annotations = {}, spec }: Given): void {
  const prefixed = Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]),
  );
  rig.server.seed(ingresses, { metadata: { name, namespace, annotations: prefixed }, spec, status: {} } as never);
}

const to = (name: string, port: object = { number: 8080 }): object => ({ service: { name, port } });
const row = (path: string, service: string, pathType = 'Prefix'): object => ({ path, pathType, backend: to(service) });
const rule = (host: string | undefined, ...paths: readonly object[]): object => ({ host, http: { paths } });

const get = (path: string, host = 'shop.example.com', more: Partial<EdgeRequest> = {}): Promise<EdgeResponse> =>
  rig.send({ port: rig.http, path, host, ...more });

/** Returns "backend PATH", or the status of a response that did not come from a backend. */
async function route(path: string, host?: string, more: Partial<EdgeRequest> = {}): Promise<string> {
  const { status, backend, seen } = await get(path, host, more);
  return backend === undefined ? String(status) : `${backend} ${seen?.path ?? ''}`;
}

async function served(path: string, wanted: string, host?: string): Promise<void> {
  await rig.until(`${path} is ${wanted}`, async () => (await route(path, host).catch(String)) === wanted);
}

describeWith(installed('/usr/sbin/haproxy'))('Ingress, with a real proxy', () => {
  beforeEach(async () => {
    rig = new EdgeRig();
    rig.server.seed(ingressClasses, {
      metadata: { name: 'coxswain', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
      spec: { controller: ingressControllerName },
    } as never);
    rig.server.seed(services, {
      metadata: { namespace: 'kube-system', name: 'ingress' },
      spec: { clusterIP: '10.96.0.99', clusterIPs: ['10.96.0.99'], ports: [{ port: 80 }] },
      status: {},
    } as never);
    for (const name of ['web', 'api', 'login', 'other']) await rig.serve('shop', name);
    await rig.start();
  });
  afterEach(() => rig.stop());

  test('hosts and paths: the most specific wins, and a prefix ends at a slash', async () => {
    ingress({
      name: 'shop',
      spec: {
        defaultBackend: to('other', { name: 'web' }),
        rules: [
          rule('shop.example.com', row('/', 'web'), row('/api', 'api'), row('/api/login', 'login', 'Exact')),
          rule('*.example.com', row('/', 'api')),
        ],
      },
    });
    await served('/', 'web /');
    expect(await route('/api')).toBe('api /api');
    expect(await route('/api/')).toBe('api /api/');
    expect(await route('/api/v1?a=%20b')).toBe('api /api/v1?a=%20b');
    expect(await route('/apis')).toBe('web /apis');
    expect(await route('/api/login')).toBe('login /api/login');
    expect(await route('/api/login/')).toBe('api /api/login/');
    expect(await route('/', 'SHOP.example.com:8080')).toBe('web /');
    expect(await route('/', 'blog.example.com')).toBe('api /');
    expect(await route('/', 'a.blog.example.com')).toBe('other /');
    expect(await route('/', 'example.com')).toBe('other /');
    await rig.until('the address is written', () => {
      const found = rig.object(ingresses, 'shop', 'shop')?.status.loadBalancer?.ingress;
      return found?.[0]?.ip === '10.96.0.99';
    });
  });

  test('serves only its own classes, and reports problems in events', async () => {
    const spec = (service: string, ingressClassName?: string): object => ({
      ingressClassName,
      rules: [rule(`${service}.example.com`, row('/', service))],
    });
    ingress({ name: 'mine', spec: spec('web') });
    ingress({ name: 'foreign', spec: spec('api', 'contour') });
    ingress({ name: 'lost', spec: spec('missing', 'coxswain'), annotations: { 'rate-limit': '5' } });
    ingress({ name: 'guarded', spec: spec('login'), annotations: { 'auth-type': 'basic' } });
    await served('/', 'web /', 'web.example.com');
    expect(await route('/', 'api.example.com')).toBe('404');
    expect(await route('/', 'missing.example.com')).toBe('503');
    expect(await route('/', 'login.example.com')).toBe('503');
    await rig.until('events', () => rig.events.length === 4);
    expect([...rig.events].sort()).toEqual([
      'IgnoredAnnotation: annotation nginx.ingress.kubernetes.io/rate-limit is ignored: ingress-nginx has no such annotation',
      'IngressClassNotFound: IngressClass contour does not exist; install its controller, set ingressClassName to coxswain, or create the class with the controller coxswain.io/ingress-controller',
      'InvalidAuthentication: annotation nginx.ingress.kubernetes.io/auth-secret: it must name a Secret in namespace shop; requests are denied',
      'ServiceNotFound: Service shop/missing does not exist',
    ]);
  });

  test('the class traefik is served until Traefik is installed', async () => {
    ingress({ name: 'k3d', spec: { ingressClassName: 'traefik', rules: [rule('a.example.com', row('/', 'web'))] } });
    await served('/', 'web /', 'a.example.com');
    const spec = { controller: 'traefik.io/ingress-controller' };
    rig.server.seed(ingressClasses, { metadata: { name: 'traefik' }, spec } as never);
    await served('/', '404', 'a.example.com');
  });

  test('a class that is named after a controller is served only while there is no other controller', async () => {
    const rules = [rule('a.example.com', row('/', 'web'))];
    ingress({ name: 'public', spec: { ingressClassName: 'nginx-public', rules } });
    await served('/', 'web /', 'a.example.com');
    const spec = { controller: 'k8s.io/ingress-nginx' };
    rig.server.seed(ingressClasses, { metadata: { name: 'nginx' }, spec } as never);
    await served('/', '404', 'a.example.com');
    await rig.until('an event', () => rig.events.some((event) => event.includes('nginx-public does not exist')));
  });

  test('an IngressClass of any name is reported if it comes without its controller', async () => {
    const spec = { controller: 'ingress-controllers.konghq.com/kong' };
    rig.server.seed(ingressClasses, { metadata: { name: 'kong' }, spec } as never);
    ingress({ name: 'kong', spec: { ingressClassName: 'kong', rules: [rule('a.example.com', row('/', 'web'))] } });
    await rig.until('an event', () =>
      rig.events.some((event) => event.startsWith('ControllerNotFound: IngressClass kong')),
    );
  });

  test.each(['contour', 'internal'])('the class %s is served once it exists, as its event says', async (name) => {
    ingress({ name: 'field', spec: { ingressClassName: name, rules: [rule('a.example.com', row('/', 'web'))] } });
    rig.server.seed(ingresses, {
      metadata: { name: 'legacy', namespace: 'shop', annotations: { 'kubernetes.io/ingress.class': name } },
      spec: { rules: [rule('b.example.com', row('/', 'api'))] },
    } as never);
    await rig.until('events', () => rig.events.length === 2);
    expect(rig.events).toContainEqual(
      expect.stringContaining('remove the annotation kubernetes.io/ingress.class and set'),
    );
    const controller = /create the class with the controller (\S+)$/.exec(rig.events[0] ?? '')?.[1];
    rig.server.seed(ingressClasses, { metadata: { name }, spec: { controller } } as never);
    await served('/', 'web /', 'a.example.com');
    await served('/', 'api /', 'b.example.com');
  });

  test('TLS: the certificate of the host, a redirect to it, and a self-signed one for others', async () => {
    await rig.certificate('shop', 'shop-cert');
    ingress({
      name: 'shop',
      spec: {
        tls: [{ hosts: ['shop.example.com'], secretName: 'shop-cert' }],
        rules: [rule('shop.example.com', row('/', 'web')), rule('plain.example.com', row('/', 'api'))],
      },
    });
    await served('/', 'api /', 'plain.example.com');
    const { status, headers } = await get('/a?b=c');
    expect([status, headers.location]).toEqual([308, 'https://shop.example.com/a?b=c']);
    const secure = await rig.send({ port: rig.https, tls: true, host: 'shop.example.com' });
    expect([secure.backend, secure.certificate]).toEqual(['web', 'shop-cert']);
    expect(secure.seen?.headers).toMatchObject({ 'x-forwarded-proto': 'https', 'x-forwarded-for': '127.0.0.1' });
    const other = await rig.send({ port: rig.https, tls: true, host: 'plain.example.com' });
    expect([other.backend, other.certificate]).toEqual(['api', 'coxswain-ingress']);
  });

  test('a client cannot spoof forwarding headers', async () => {
    ingress({ name: 'shop', spec: { rules: [rule('shop.example.com', row('/', 'web'))] } });
    await served('/', 'web /');
    const made = [
      'X-Forwarded-For',
      'X_Forwarded_For',
      'X-Forwarded-Host',
      'X-Forwarded-Port',
      'X-Forwarded-Proto',
      'X-Forwarded-User',
      'X-Original-Forwarded-For',
      'X-Real-IP',
      'X-Scheme',
      'Forwarded',
    ];
    const { seen } = await get('/', undefined, { headers: Object.fromEntries(made.map((name) => [name, 'made-up'])) });
    expect(JSON.stringify(seen?.headers)).not.toContain('made-up');
    expect(seen?.headers).toMatchObject({ 'x-forwarded-for': '127.0.0.1', 'x-real-ip': '127.0.0.1' });
  });

  test('serves the class nginx until another controller has it', async () => {
    const rules = (host: string): object[] => [rule(host, row('/', 'web'))];
    const address = (name: string): unknown => rig.object(ingresses, 'shop', name)?.status.loadBalancer?.ingress?.[0];
    ingress({ name: 'field', spec: { ingressClassName: 'nginx', rules: rules('field.test') } });
    rig.server.seed(ingresses, {
      metadata: { name: 'legacy', namespace: 'shop', annotations: { 'kubernetes.io/ingress.class': 'nginx' } },
      spec: { rules: rules('legacy.test') },
      status: {},
    } as never);
    await served('/', 'web /', 'field.test');
    await served('/', 'web /', 'legacy.test');
    await rig.until('both have an address', () => address('field') !== undefined && address('legacy') !== undefined);

    const labels = { [appLabel]: 'ingress-nginx' };
    const spec = { controller: 'k8s.io/ingress-nginx' };
    const install = (name: string): unknown =>
      rig.server.seed(ingressClasses, { metadata: { name, labels }, spec } as never);
    install('public');
    await served('/', '404', 'legacy.test');
    expect(await route('/', 'field.test')).toBe('web /');
    install('nginx');
    await served('/', '404', 'field.test');
    await rig.until('neither has an address', () => address('field') === undefined && address('legacy') === undefined);
    expect(rig.events).toEqual([]);
  });

  test('with the class nginx, a host without paths has the annotations, and no rules of other hosts', async () => {
    const spec = (...rules: readonly object[]): object => ({ ingressClassName: 'nginx', rules });
    const annotations = { 'permanent-redirect': 'https://new.test/' };
    ingress({ name: 'moved', annotations, spec: spec({ host: 'old.test' }) });
    ingress({ name: 'shop', spec: spec({ host: 'bare.test' }, rule(undefined, row('/', 'web'))) });
    await served('/', 'web /');
    expect(await route('/', 'bare.test')).toBe('404');
    expect((await get('/a', 'old.test')).headers.location).toBe('https://new.test/');
  });

  test('an Ingress that changes to a missing class gets an event', async () => {
    ingress({ name: 'shop', spec: { rules: [rule('shop.example.com', row('/', 'web'))] } });
    await rig.until('an address', () => rig.object(ingresses, 'shop', 'shop')?.status.loadBalancer !== undefined);
    rig.server.change(ingresses, 'shop/shop', (old) => ({ ...old, spec: { ...old.spec, ingressClassName: 'kong' } }));
    await rig.until('an event', () => rig.events.some((event) => event.includes('IngressClass kong does not exist')));
  });

  test('proxies WebSocket upgrades and gRPC with HTTP/2 trailers', async () => {
    await rig.serveGrpc('shop', 'greeter');
    const rules = [rule('shop.example.com', row('/', 'web')), rule('grpc.example.com', row('/', 'greeter'))];
    ingress({ name: 'shop', spec: { rules } });
    await served('/', 'web /');
    const headers = { host: 'shop.example.com', connection: 'Upgrade', upgrade: 'echo' };
    const echoed = await new Promise((resolve, reject) => {
      const requested = request({ host: '127.0.0.1', port: rig.http, path: '/', headers }).once('error', reject);
      requested.once('upgrade', (_, socket) => {
        socket.once('data', (data: Buffer) => {
          socket.destroy();
          resolve(data.toString());
        });
        socket.write('hello');
      });
      requested.end();
    });
    expect(echoed).toBe('hello');

    const session = connect(`http://127.0.0.1:${rig.http}`);
    const call = session.request({
      ':method': 'POST',
      ':path': '/greeter/Hello',
      ':authority': 'grpc.example.com',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const trailers = new Promise<IncomingHttpHeaders>((resolve, reject) => {
      call.once('trailers', resolve).once('error', reject);
    });
    call.resume().end('message');
    expect((await trailers)['grpc-status']).toBe('0');
    session.destroy();
  });

  test('a canary gets its weight, plus the requests that select it', async () => {
    const spec = (service: string): object => ({ rules: [rule('shop.example.com', row('/', service))] });
    ingress({ name: 'stable', spec: spec('web') });
    ingress({
      name: 'canary',
      spec: spec('api'),
      annotations: { canary: 'true', 'canary-weight': '30', 'canary-by-header': 'x-canary' },
    });
    await served('/', 'api /');
    // With this many requests, the limits are more than five standard deviations from the weight.
    const seen: string[] = [];
    while (seen.length < 600) seen.push(...(await Promise.all(Array.from({ length: 100 }, () => route('/')))));
    const share = seen.filter((backend) => backend === 'api /').length / seen.length;
    expect(share).toBeGreaterThan(0.2);
    expect(share).toBeLessThan(0.4);
    for (let i = 0; i < 10; i++)
      expect(await route('/', undefined, { headers: { 'x-canary': 'always' } })).toBe('api /');
    for (let i = 0; i < 30; i++)
      expect(await route('/', undefined, { headers: { 'x-canary': 'never' } })).toBe('web /');
  });

  test('no request fails while endpoints and routes change continuously', async () => {
    ingress({ name: 'shop', spec: { rules: [rule('shop.example.com', row('/', 'web'))] } });
    await served('/', 'web /');
    const failed: string[] = [];
    let requested = 0;
    let changing = true;
    const clients = Array.from({ length: 4 }, async () => {
      while (changing) {
        requested++;
        const got = await route('/').catch(String);
        if (got !== 'web /') failed.push(got);
      }
    });
    for (let round = 0; round < 12; round++) {
      const ports = [await rig.listen('web'), ...(round % 3 === 0 ? [await rig.listen('web')] : [])];
      rig.setEndpoints('shop', 'web', ports);
      if (round % 4 === 3)
        ingress({ name: `more-${round}`, spec: { rules: [rule(`more-${round}.example.com`, row('/', 'api'))] } });
      const before = requested;
      await rig.until('some responses', () => requested >= before + 12);
    }
    changing = false;
    await Promise.all(clients);
    expect(failed).toEqual([]);
  });
});
