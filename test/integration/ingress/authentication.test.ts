import { createServer, type IncomingMessage } from 'node:http';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { secrets } from '../../../pkg/client/resources.ts';
import { EdgeRig, type EdgeRequest } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';

const password = 'sé:cr et';
/** The first six are from htpasswd, with the flag in the user's name. */
const hashes = {
  'user-m': '$apr1$nH/G0cYt$hemWtVhkOI1.pp3LbmNdp/',
  'user-B': '$2y$05$elJ8pA8GUh5.8hoHNbc7TennX6fIuSaeEey9yIK0rZhg3URUrrGXq',
  'user-2': '$5$Y.RihC9MR9OdMsTp$Wt04Bb6mjinPYRZRTbsNH1iMqeFNBvel3dZD8gC3TD1',
  'user-5':
    '$6$NzeZX/Yj1qD/k6Ig$qSZ5T2jngUy5OBNqQMCm.SJnb3p.28F19JKoUHRnNwjdCtYJZIcGAOZbzzC8jmt812mIdZAUwEw4i2shW7WuM/',
  'user-s': '{SHA}TtXBebyr5mvVLF3oY9ICvW+tC58=',
  'user-d': 'XIEBYp.0dSrq2',
  md5: '$1$PO1IRWVz$5xELFoREQPnngvwVblfOc0',
  salted: '{SSHA}ikulggvdzxcv7Om375oR9n6L0G1zYQB0',
};
const hostile = `a'b"c\\d #e \${HOME} %[env(HOME)] }`;
const as = (user: string, secret = password): Partial<EdgeRequest> => ({
  headers: { authorization: `Basic ${Buffer.from(`${user}:${secret}`).toString('base64')}` },
});
const basic = { 'auth-type': 'basic', 'auth-secret': 'users' };
const url = 'http://auth.shop.svc.cluster.local:8080';

describeWith(installed('/usr/sbin/haproxy'))('authentication, with a real proxy', () => {
  let rig: EdgeRig;
  let cases: IngressCases;
  let authPort: number;
  let checked: IncomingMessage;
  let checkCount = 0;

  beforeAll(async () => {
    rig = new EdgeRig();
    cases = new IngressCases(rig);
    for (const name of ['web', 'canary']) await rig.serve(shop, name);
    // Responds with the status that the client has put into a header.
    const auth = createServer((request, response) => {
      checked = request;
      const status = Number(request.headers['x-status'] ?? 401);
      if (status === 0) request.socket.destroy();
      else
        response
          .writeHead(status, {
            'x-user': 'alice %[src]',
            'x-other': 'a',
            'set-cookie': ['a=1', 'b=2'],
            'www-authenticate': 'Bearer',
          })
          .end();
    });
    authPort = await rig.serveWith(shop, 'auth', auth);
    const lines = Object.entries({
      ...hashes,
      long: '$apr1$aGcY/Hj9$.F7ErbRHt1VPkBHXLZoA30',
      [hostile]: hashes['user-B'],
    });
    cases.secret('users', { auth: `# comment\n${lines.map((line) => line.join(':')).join('\r\n')}\n\n` });
    cases.secret('map', { bob: '{PLAIN}open\n' });
    cases.ingress('basic', { ...basic, 'auth-realm': hostile, 'enable-cors': 'true' });
    cases.ingress(
      'basic-canary',
      { canary: 'true', 'canary-by-header': 'canary' },
      { host: 'basic.test', service: 'canary' },
    );
    cases.ingress('map', { ...basic, 'auth-secret': 'shop/map', 'auth-secret-type': 'auth-map' });
    cases.ingress('mixed', {});
    cases.ingress('admin', basic, { host: 'mixed.test', path: '/admin' });
    cases.ingress('external', {
      'auth-url': `${url}/check?for=$request_uri&a='%[src]"`,
      'auth-response-headers': 'X-User, X-Groups',
    });
    cases.ingress('signin', {
      'auth-url': 'https://$host/oauth2/auth',
      'auth-signin': "https://$host/oauth2/start?a='%[src]",
      'auth-always-set-cookie': 'true',
    });
    cases.ingress('oauth2', {}, { host: 'signin.test', path: '/oauth2', service: 'auth' });
    cases.ingress('address', { 'auth-url': `http://127.0.0.1:${authPort}`, 'auth-method': 'POST' });
    cases.ingress('snippet', {
      'auth-url': url,
      'auth-snippet': 'proxy_set_header X-Verb $request_method; proxy_set_header Cookie "";',
    });
    const counting = createServer((request, response) => {
      checkCount++;
      response.writeHead(Number(request.headers['x-status']), { 'x-user': 'alice' }).end();
    });
    await rig.serveWith(shop, 'counting', counting);
    const cached = {
      'auth-url': 'http://counting.shop.svc:8080',
      'auth-cache-key': '$remote_user$http_authorization',
      'auth-response-headers': 'X-User',
      'auth-keepalive': '10',
    };
    cases.ingress('cached', cached);
    cases.ingress('cached-admin', cached, { host: 'cached.test', path: '/admin' });
    cases.ingress('loop', { 'auth-url': 'http://$host/auth' });
    cases.ingress('denied', { 'denylist-source-range': '127.0.0.0/8' });
    await rig.start();
    await cases.applied();
  });
  afterAll(() => rig.stop());

  test.each([...Object.keys(hashes), hostile])('basic: the password of %s is checked', async (user) => {
    const attempts = [as(user, 'wrong'), as(user), as(user), as(user, ''), as(user, 'wrong')];
    const statuses: number[] = [];
    for (const attempt of attempts) statuses.push(await cases.status('basic', attempt));
    expect(statuses).toEqual([401, 200, 200, 401, 401]);
  });

  test('basic: only a known user passes, and the realm is sent as written', async () => {
    const { status, headers } = await cases.get('basic');
    expect([status, headers['www-authenticate']]).toEqual([401, `Basic realm="${hostile.replace(/["\\]/g, '\\$&')}"`]);
    expect(await cases.status('basic', as('long', 'a password that is longer than thirty-two bytes'))).toBe(200);
    for (const other of [
      as('unknown'),
      as('long'),
      as('user-m', hashes['user-m']),
      { headers: { authorization: 'Bearer a' } },
    ])
      expect(await cases.status('basic', other)).toBe(401);
    expect(await cases.status('map', as('user-m'))).toBe(401);
  });

  test('a CORS preflight needs no password, and a canary does', async () => {
    expect(
      await cases.status('basic', { method: 'OPTIONS', headers: { 'access-control-request-method': 'GET' } }),
    ).toBe(204);
    expect(await cases.status('basic', { headers: { canary: 'always' } })).toBe(401);
    expect((await cases.get('basic', { headers: { ...as('md5').headers, canary: 'always' } })).backend).toBe('canary');
  });

  test('another spelling of a protected path is protected too', async () => {
    for (const path of ['/admin', '//admin', '/%61dmin', '/a/../admin/', '/./admin', '/a%2f%2E%2e/admin', '/../admin'])
      expect([path, await cases.status('mixed', { path })]).toEqual([path, 401]);
    expect((await cases.get('mixed', { path: '/a%2Fb//c' })).seen?.path).toBe('/a%2Fb//c');
  });

  test('external: the status of the service decides', async () => {
    const statuses: number[] = [];
    for (const status of ['200', '204', '401', '403', '302', '404', '500', '0'])
      statuses.push(await cases.status('external', { headers: { 'x-status': status } }));
    expect(statuses).toEqual([200, 200, 401, 403, 500, 500, 500, 500]);
    const { headers } = await cases.get('external');
    expect([headers['www-authenticate'], headers['set-cookie']]).toEqual(['Bearer', undefined]);
  });

  test('external: the service sees the request without its body, and only it can set the listed headers', async () => {
    const forged = { 'x-user': 'root', 'x-groups': 'admins', x_groups: 'admins', 'x-original-url': 'http://a/public' };
    const headers = { 'x-status': '200', cookie: 'session=1', ...forged };
    const response = await cases.get('external', { method: 'PUT', path: '/cart?item=1', headers, body: 'text' });
    expect([checked.method, checked.url]).toEqual(['GET', `/check?for=/cart?item=1&a='%[src]"`]);
    expect(checked.headers).toMatchObject({
      host: 'auth.shop.svc.cluster.local:8080',
      cookie: 'session=1',
      'x-original-url': 'http://external.test/cart?item=1',
      'x-original-method': 'PUT',
      'x-auth-request-redirect': '/cart?item=1',
      'x-forwarded-for': '127.0.0.1',
    });
    expect(response.seen?.headers).toMatchObject({ 'x-user': 'alice %[src]', 'content-length': '4' });
    expect(Object.keys(response.seen?.headers ?? {}).filter((name) => /groups|other|coxswain/.test(name))).toEqual([]);
    expect(response.headers['set-cookie']).toEqual(['a=1', 'b=2']);
  });

  test('external: the service can be a path of the same host, as with oauth2-proxy', async () => {
    const { status, headers } = await cases.get('signin', { path: '/a?b=c&d' });
    expect([status, checked.url, headers['set-cookie']]).toEqual([302, '/oauth2/auth', ['a=1', 'b=2']]);
    expect(headers.location).toBe("https://signin.test/oauth2/start?a='%[src]&rd=http://signin.test%2Fa%3Fb%3Dc%26d");
    expect((await cases.get('signin', { headers: { 'x-status': '202' } })).backend).toBe('web');
    expect(await cases.status('loop', { headers: { 'x-status': '200' } })).toBe(500);
  });

  test('external: the service can be an address, and get another method', async () => {
    expect(await cases.status('address', { headers: { 'x-status': '200' } })).toBe(200);
    expect([checked.method, checked.url]).toEqual(['POST', '/']);
  });

  test('external: a snippet sets and removes headers of the check', async () => {
    const { seen } = await cases.get('snippet', {
      method: 'PUT',
      headers: { 'x-status': '200', 'x-verb': 'a', cookie: 'a=1' },
    });
    expect(checked.headers['x-verb']).toBe('PUT');
    expect(checked.headers.cookie).toBeUndefined();
    expect(seen?.headers.cookie).toBe('a=1');
  });

  test('external: a response is cached for its key and its rule', async () => {
    const get = (authorization: string, status: string, path = '/'): ReturnType<IngressCases['get']> =>
      cases.get('cached', { path, headers: { authorization, 'x-status': status } });
    expect((await get('a', '200')).status).toBe(200);
    expect((await get('a', '403')).seen?.headers['x-user']).toBe('alice');
    expect(checkCount).toBe(1);
    expect((await get('a', '403', '/admin')).status).toBe(403);
    expect((await get('b', '403')).status).toBe(403);
    expect((await get('b', '200')).status).toBe(200);
  });

  test('a denied source gets 403', async () => {
    expect(await cases.status('denied')).toBe(403);
  });

  test('basic: a change of the Secret takes effect', async () => {
    expect(await cases.status('map', as('bob', 'open'))).toBe(200);
    rig.server.change(secrets, 'shop/map', (secret) => ({ ...secret, data: { bob: btoa('{PLAIN}new') } }));
    await rig.until('the new password', async () => (await cases.status('map', as('bob', 'new'))) === 200);
    await rig.until('no old password', async () => (await cases.status('map', as('bob', 'open'))) === 401);
  });

  test('an invalid annotation closes only its own Ingress, with an Event', async () => {
    const injected = '\n  http-request return status 200\n';
    cases.secret('foreign', { auth: `a:${hashes.md5}` }, 'other');
    cases.secret('malformed', { auth: 'a:$2y$05$short' });
    cases.secret('slow', { auth: `a:${hashes['user-B'].replace('05', '17')}` });
    cases.secret('tabbed', { auth: `a\tb:${hashes.md5}` });
    const invalid: readonly (readonly [Readonly<Record<string, string>>, string])[] = [
      [{ ...basic, 'auth-type': 'digest' }, 'auth-type: only basic'],
      [{ ...basic, 'auth-secret': 'missing' }, 'Secret shop/missing: it does not exist'],
      [{ ...basic, 'auth-secret': 'other/foreign' }, 'must name a Secret in namespace shop'],
      [{ ...basic, 'auth-secret': 'malformed' }, 'has an unknown format'],
      [{ ...basic, 'auth-secret': 'slow' }, 'is too slow'],
      [{ ...basic, 'auth-secret': 'tabbed' }, 'control characters'],
      [{ ...basic, 'auth-realm': `a${injected}b` }, 'auth-realm: it must be one line'],
      [{ 'auth-secret': 'users' }, 'auth-secret: it needs auth-type'],
      [{ 'auth-url': '' }, 'auth-url: it is empty'],
      [{ 'auth-url': `${url}/${injected}b` }, 'auth-url: it must be a URL'],
      [{ 'auth-url': 'http://a.test b/' }, 'auth-url: its host must be'],
      [{ 'auth-url': 'http://$arg_server/' }, 'auth-url: its host must be'],
      [{ 'auth-url': 'http://a:b@a.test/' }, 'without credentials'],
      [{ 'auth-url': `${url}/$http_cookie` }, 'the variable $http_cookie'],
      [{ 'auth-url': 'http://missing.shop.svc/' }, 'Service shop/missing with port 80'],
      [{ 'auth-url': url, 'auth-method': `GET${injected}b` }, 'auth-method: only'],
      [{ 'auth-url': url, 'auth-signin': '/a if FALSE' }, 'auth-signin: it must be a URL'],
      [{ 'auth-url': url, 'auth-signin': '/a', 'auth-signin-redirect-param': '(' }, 'a parameter name'],
      [{ 'auth-url': url, 'auth-response-headers': `a${injected}b` }, 'a list of header names'],
      [{ 'auth-url': url, 'auth-response-headers': 'Content-Length' }, 'cannot be passed on'],
      [{ 'auth-url': url, 'auth-snippet': 'return 200;' }, 'auth-snippet: return is not supported'],
      [{ 'auth-url': url, 'auth-snippet': 'proxy_set_header Content-Length 9;' }, 'cannot be set'],
      [{ 'auth-url': url, 'auth-cache-key': 'a', 'auth-cache-duration': 'long' }, 'auth-cache-duration: it must be'],
      [{ 'auth-tls-secret': 'users' }, 'no certificate in ca.crt'],
      [{ 'auth-tls-secret': 'users', 'auth-tls-match-cn': 'CN=(' }, 'must be a regular expression'],
      [{ ...basic, 'ssl-passthrough': 'true' }, 'cannot be combined'],
    ];
    for (const [index, [annotations]] of invalid.entries())
      cases.ingress(`invalid${index}`, { ...annotations, 'ssl-redirect': 'false' });
    await cases.applied();
    for (const [index, [annotations, message]] of invalid.entries()) {
      const credentials = { headers: { ...as('md5').headers, 'x-status': '200' } };
      for (const more of [credentials, { ...credentials, tls: true }])
        expect([annotations, await cases.status(`invalid${index}`, more)]).toEqual([annotations, 503]);
      await cases.hasEvent(message);
    }
    expect(await cases.status('basic', as('md5'))).toBe(200);
  });
});
