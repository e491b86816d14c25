/** Ingresses, requests, and the responses that ingress-nginx gives with its default configuration. */
import type { EdgeRequest } from './edge-rig.ts';

export interface IngressSketch {
  /** Without the prefix, unless they have a slash. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** Each is `PATH [TYPE] [SERVICE]`. Default: `/ Prefix web`. */
  readonly paths?: readonly string[];
  /** `HOST` in it stands for the row's host. The class is `nginx` unless this sets another. */
  readonly spec?: object;
}

export interface Expected {
  /** `SERVICE PATH` if a backend responds, or else the status. */
  readonly result: string | number;
  /** The status of a backend's response. */
  readonly status?: number;
  readonly text?: string;
  /** Undefined means that the header is absent. `HOST` stands for the row's host. */
  readonly headers?: Readonly<Record<string, string | RegExp | undefined>>;
  /** The headers that the backend has received. */
  readonly seen?: Readonly<Record<string, string | RegExp | undefined>>;
}

export type Exchange = readonly [request: string | Partial<EdgeRequest>, expected: Expected['result'] | Expected];

export interface Row extends IngressSketch {
  readonly name: string;
  /** More Ingresses for the same host. */
  readonly others?: readonly IngressSketch[];
  readonly exchanges: readonly Exchange[];
  /** Part of the message of an event. Without it, the Ingresses must have none. */
  readonly event?: string;
  /** With its default settings, ingress-nginx rejects the Ingress. It is served here, and an event says so. */
  readonly isRejectedByNginx?: true;
}

const redirect = (result: number, location: string): Expected => ({ result, headers: { location } });
const withHeaders = (headers: Readonly<Record<string, string>>): Partial<EdgeRequest> => ({ headers });
const upload = (bytes: number): Partial<EdgeRequest> => ({ method: 'POST', body: 'x'.repeat(bytes) });
const chunked = (bytes: number): Partial<EdgeRequest> => ({
  ...upload(bytes),
  headers: { 'transfer-encoding': 'chunked' },
});
const cookieOf = (bytes: number): Partial<EdgeRequest> =>
  withHeaders({ 'x-respond-with-set-cookie': 'c'.repeat(bytes) });
const tls = { tls: [{ hosts: ['HOST'] }] };
const defaultClass = { ingressClassName: 'coxswain' };
const toApi = { service: { name: 'api', port: { number: 8080 } } };

// biome-ignore format: one request per line
const paths: readonly Row[] = [
  {
    name: 'a rewrite target that equals the path changes nothing',
    annotations: { 'rewrite-target': '/', 'x-forwarded-prefix': '/app' },
    exchanges: [['/assets/a.js?v=1', { result: 'web /assets/a.js?v=1', seen: { 'x-forwarded-prefix': undefined } }]],
  },
  {
    name: 'another target replaces the whole path, and makes it a pattern',
    annotations: { 'rewrite-target': '/' },
    paths: ['/', '/api Prefix api', '/shop/.* ImplementationSpecific api'],
    exchanges: [['/a/b', 'web /a/b'], ['/api/x?q=1', 'api /?q=1'], ['/APIs', 'api /'], ['/shop/cart', 'api /']],
  },
  {
    name: 'groups are taken from the normalized path',
    annotations: { 'rewrite-target': '/$2', 'x-forwarded-prefix': '/$1' },
    paths: ['/(api|v1)(?:/|$)(.*) ImplementationSpecific'],
    exchanges: [
      ['/api', 'web /'],
      ['/v1/a/b?c=%20', { result: 'web /a/b?c=%20', seen: { 'x-forwarded-prefix': '/v1' } }],
      ['//api/x/../%61%2Fb', 'web /a/b'],
      ['/api/a%20b%3f%25%0d%0a', 'web /a%20b%3F%25%0D%0A'],
      ['/apis', 404],
    ],
  },
  { name: 'a missing group is empty', annotations: { 'rewrite-target': '/$1' }, exchanges: [['/a', 'web /']] },
  {
    name: 'a target can start with a group',
    annotations: { 'rewrite-target': '$1' },
    paths: ['/app(/.*) ImplementationSpecific'],
    exchanges: [['/app/x', 'web /x']],
  },
  {
    name: 'a target can have a query',
    annotations: { 'rewrite-target': '/find?name=$1' },
    paths: ['/user/(.+) ImplementationSpecific'],
    exchanges: [['/user/ann?full=1', 'web /find?name=ann&full=1']],
  },
  {
    name: 'a URL as the target redirects',
    annotations: { 'rewrite-target': 'https://new.test/$1' },
    paths: ['/old/(.*) ImplementationSpecific'],
    exchanges: [['/old/a?b', redirect(302, 'https://new.test/a?b')]],
  },
  {
    name: 'one Ingress makes patterns of all paths of its host, and the longest wins',
    annotations: { 'use-regex': 'True' },
    paths: ['/a/[0-9.]+ ImplementationSpecific', '/(?!a|b).* ImplementationSpecific'],
    others: [{ paths: ['/a/1/literal Exact api', '/b Prefix api'] }],
    exchanges: [['/a/1', 'web /a/1'], ['/a/1/literally', 'api /a/1/literally'], ['/Bar', 'api /Bar'], ['/c', 'web /c'], ['/a', 404]],
  },
  {
    name: 'path types',
    isRejectedByNginx: true,
    paths: ['/', '/p Prefix api', '/e Exact api', '/i ImplementationSpecific api', '/docs/ Prefix api', '/é Prefix api'],
    exchanges: [
      ['/p/x', 'api /p/x'], ['/px', 'web /px'], ['/P', 'web /P'], ['/e', 'api /e'], ['/e/', 'web /e/'], ['/ix', 'api /ix'],
      ['/docs?a', redirect(301, 'http://HOST/docs/?a')],
      ['/%c3%a9', 'api /%c3%a9'],
    ],
  },
  {
    name: 'paths are normalized for matching, and passed on unchanged',
    paths: ['/', '/api Prefix api'],
    exchanges: [
      ['//api/x', 'api //api/x'], ['/x/../api', 'api /x/../api'], ['/%61pi', 'api /%61pi'], ['/api/..', 'web /api/..'],
      ['/../api', 400], ['/a%zz', 400], ['/a%00', 400],
      [{ host: 'HOST.', path: '/api' }, 'api /api'],
    ],
  },
  {
    name: 'a host does not fall back to a wildcard',
    paths: ['/a'],
    others: [{ spec: { rules: [{ host: '*.HOST', http: { paths: [{ path: '/', pathType: 'Prefix', backend: toApi }] } }] } },
      { spec: { rules: [{ host: 'own.HOST', http: { paths: [{ path: '/a', pathType: 'Prefix', backend: toApi }] } }] } }],
    exchanges: [[{ host: 'any.HOST' }, 'api /'], [{ host: 'own.HOST' }, 404]],
  },
  {
    name: 'a default backend serves the hosts of its Ingress, without a rewrite',
    annotations: { 'rewrite-target': '/' },
    paths: ['/a'],
    spec: { defaultBackend: toApi },
    exchanges: [['/b', 'api /b'], [{ host: 'unknown.HOST' }, 404]],
  },
  {
    name: 'a rewrite target other than the root also applies to the default backend',
    annotations: { 'rewrite-target': '/$2' },
    paths: ['/a(/|$)(.*) ImplementationSpecific'],
    spec: { defaultBackend: toApi },
    exchanges: [['/a/x', 'web /x'], ['/b?q=1', 'api /?q=1']],
  },
  {
    name: 'with annotations of ingress-nginx, a path of any class is ImplementationSpecific as it is there',
    annotations: { 'ssl-redirect': 'false' },
    paths: ['/api ImplementationSpecific'],
    spec: defaultClass,
    exchanges: [['/apis', 'web /apis']],
  },
  ...['nginx-public', 'my-nginx', 'public', 'webapprouting.kubernetes.azure.com'].map((ingressClassName): Row => ({
    name: `the class ${ingressClassName} has the defaults of ingress-nginx`,
    spec: { ingressClassName },
    exchanges: [['/', 'web /'], [upload(1024 ** 2 + 1), 413]],
  })),
  { name: 'a wrong class', spec: { ingressClassName: 'nginxx' }, exchanges: [['/', 404]], event: 'does not exist' },
  {
    name: 'a class of the controller of F5',
    annotations: { 'nginx.org/basic-auth-secret': 'users' },
    spec: { ingressClassName: 'nginx-plus' },
    exchanges: [['/', 404]],
    event: 'does not exist',
  },
  { name: 'the older Ingress gets a path', others: [{ paths: ['/ Prefix api'] }], exchanges: [['/', 'web /']], event: 'also has' },
  { name: 'aliases', annotations: { 'server-alias': 'a.HOST, b.HOST' }, exchanges: [[{ host: 'b.HOST' }, 'web /']] },
  {
    name: 'an alias stands for all Ingresses of its host',
    others: [{ paths: ['/b Prefix api'], annotations: { 'server-alias': 'a.HOST' } }],
    exchanges: [[{ host: 'a.HOST' }, 'web /'], [{ host: 'a.HOST', path: '/b' }, 'api /b']],
  },
  { name: 'the appProtocol of a port does not count', paths: ['/ Prefix labeled'], exchanges: [['/', 'labeled /']] },
  { name: 'an ExternalName for another Service', paths: ['/ Prefix alias'], exchanges: [['/x', 'api /x']] },
  { name: 'an ExternalName for the loopback address', paths: ['/ Prefix local'], exchanges: [['/', 503]], event: 'loopback' },
  { name: 'a Service without endpoints', paths: ['/ Prefix empty'], exchanges: [['/', 503]] },
  { name: 'an endpoint that refuses connections', paths: ['/ Prefix closed'], exchanges: [['/', 502]] },
];

// biome-ignore format: one request per line
const redirects: readonly Row[] = [
  {
    name: 'the redirect to HTTPS leads to the matching port',
    paths: ['/', '/.well-known/acme-challenge/a'],
    spec: tls,
    exchanges: [
      ['/a/?b', redirect(308, 'https://HOST/a/?b')],
      ['/a/', redirect(308, 'https://HOST/a')],
      [{ host: 'HOST:8080', path: '/a' }, redirect(308, 'https://HOST:18443/a')],
      [{ host: 'HOST:30080', path: '/a' }, redirect(308, 'https://HOST:30443/a')],
      [{ host: 'HOST:9', path: '/a' }, redirect(308, 'https://HOST/a')],
      ['/.well-known/acme-challenge/a', 'web /.well-known/acme-challenge/a'],
      [{ tls: true }, { result: 'web /', headers: { 'strict-transport-security': 'max-age=31536000; includeSubDomains' } }],
      [{ tls: true, host: 'HOST:18443' }, { result: 'web /', headers: { 'strict-transport-security': undefined } }],
    ],
  },
  { name: 'the TLS of another Ingress counts', others: [{ paths: ['/b'], spec: tls }], exchanges: [['/a', 308]] },
  { name: 'a wildcard certificate counts', spec: { ...defaultClass, tls: [{ hosts: ['*.test'] }] }, exchanges: [['/', 308]] },
  { name: 'ssl-redirect', annotations: { 'ssl-redirect': 'false' }, spec: tls, exchanges: [['/', 'web /']] },
  { name: 'ssl-redirect without TLS', annotations: { 'ssl-redirect': 'true' }, exchanges: [['/', 'web /']] },
  {
    name: 'force-ssl-redirect',
    annotations: { 'force-ssl-redirect': 'true', 'ssl-redirect': 'false', 'preserve-trailing-slash': 'true' },
    exchanges: [['/a/', redirect(308, 'https://HOST/a/')]],
  },
  {
    name: 'a redirect has variables, and needs no Service',
    annotations: { 'permanent-redirect': 'https://new.test/100%$request_uri', 'permanent-redirect-code': '308' },
    paths: ['/ Prefix missing'],
    exchanges: [['/a?b', redirect(308, 'https://new.test/100%/a?b')]],
    event: 'does not exist',
  },
  {
    name: 'a temporal redirect wins',
    annotations: { 'permanent-redirect': 'https://a.test', 'temporal-redirect': 'https://b.test', 'temporal-redirect-code': '307' },
    exchanges: [['/', redirect(307, 'https://b.test')]],
  },
  {
    name: 'app-root needs no rule for /',
    annotations: { 'app-root': '/app' },
    paths: ['/app'],
    exchanges: [[{ host: 'HOST:8080' }, redirect(302, 'http://HOST:8080/app')], ['/app', 'web /app']],
  },
  {
    name: 'from-to-www-redirect',
    annotations: { 'from-to-www-redirect': 'true' },
    exchanges: [[{ host: 'www.HOST:8080', path: '/a?b' }, redirect(308, 'http://HOST:8080/a?b')],
      [{ host: 'www.HOST', path: '/a/' }, redirect(308, 'http://HOST/a')]],
  },
  { name: 'a redirect to a path', annotations: { 'permanent-redirect': '/new' }, exchanges: [['/', redirect(301, 'http://HOST/new')]] },
  {
    name: 'relative-redirects',
    annotations: { 'permanent-redirect': '/new', 'relative-redirects': 'true' },
    paths: ['/docs/'],
    exchanges: [['/docs/', redirect(301, '/new')], ['/docs', redirect(301, '/docs/')]],
  },
];

const allowOrigin = 'access-control-allow-origin';

// biome-ignore format: one request per line
const headers: readonly Row[] = [
  {
    name: 'forwarded headers',
    exchanges: [
      [
        { host: 'HOST:8080', headers: { 'x-forwarded-for': '192.0.2.1', a_b: '1', proxy: 'p', 'x-respond-with-server': 's' } },
        {
          result: 'web /',
          headers: { server: undefined },
          seen: {
            'x-forwarded-for': '127.0.0.1', 'x-real-ip': '127.0.0.1', 'x-original-forwarded-for': '192.0.2.1',
            host: 'HOST:8080', 'x-forwarded-host': 'HOST:8080', 'x-forwarded-port': '8080',
            'x-forwarded-proto': 'http', 'x-forwarded-scheme': 'http', 'x-scheme': 'http',
            'x-request-id': /^[0-9a-f]{32}$/, a_b: undefined, proxy: undefined,
          },
        },
      ],
      [{ tls: true, headers: { 'x-request-id': 'r' } }, { result: 'web /', seen: { 'x-request-id': 'r', 'x-forwarded-port': '443' } }],
    ],
  },
  {
    name: 'upstream-vhost',
    annotations: { 'upstream-vhost': 'inner.$Host' },
    exchanges: [['/', { result: 'web /', seen: { host: 'inner.HOST', 'x-forwarded-host': 'HOST' } }]],
  },
  {
    name: 'CORS for all origins',
    annotations: { 'enable-cors': 'true' },
    exchanges: [
      ['/', { result: 'web /', headers: { [allowOrigin]: '*', 'access-control-allow-credentials': 'true' } }],
      [{ method: 'OPTIONS' }, { result: 204, headers: { 'access-control-max-age': '1728000' } }],
    ],
  },
  {
    name: 'CORS for a list of origins',
    annotations: {
      'enable-cors': 'true', 'cors-allow-origin': 'http://localhost:3000, https://*.shop.test',
      'cors-allow-credentials': 'false', 'cors-expose-headers': 'X-A, X-B',
    },
    exchanges: [
      [withHeaders({ origin: 'https://a.shop.test' }), {
        result: 'web /',
        headers: { [allowOrigin]: 'https://a.shop.test', 'access-control-expose-headers': 'X-A, X-B', 'access-control-allow-credentials': undefined },
      }],
      [withHeaders({ origin: 'https://a.b.shop.test' }), { result: 'web /', headers: { [allowOrigin]: undefined } }],
      [{ method: 'OPTIONS', headers: { origin: 'http://localhost:3000' } }, { result: 204, headers: { [allowOrigin]: 'http://localhost:3000' } }],
      [{ method: 'OPTIONS', headers: { origin: 'http://localhost:30001' } }, 'web /'],
    ],
  },
  {
    name: 'CORS skips empty entries and origins without a scheme',
    annotations: { 'enable-cors': 'true', 'cors-allow-origin': 'a.test:8080, ,app://localhost,' },
    exchanges: [
      [withHeaders({ origin: 'a.test:8080' }), { result: 'web /', headers: { [allowOrigin]: undefined } }],
      [withHeaders({ origin: 'app://localhost' }), { result: 'web /', headers: { [allowOrigin]: 'app://localhost' } }],
    ],
    event: 'has no scheme',
  },
  {
    name: 'CORS without a usable origin',
    annotations: { 'enable-cors': 'true', 'cors-allow-origin': 'a.test' },
    exchanges: [[{ method: 'OPTIONS', headers: { origin: 'a.test' } }, { result: 'web /', headers: { [allowOrigin]: undefined } }]],
    event: 'has no scheme',
  },
  {
    name: 'CORS with its own lists, also for a rejected client',
    annotations: {
      'enable-cors': 'true', 'cors-allow-methods': 'POST, GET', 'cors-allow-headers': 'DNT', 'cors-max-age': '200',
      'allowlist-source-range': '192.0.2.1',
    },
    exchanges: [['/', {
      result: 403,
      headers: { 'access-control-allow-methods': 'POST, GET', 'access-control-allow-headers': 'DNT', 'access-control-max-age': '200' },
    }]],
  },
  {
    name: 'connection-proxy-header',
    annotations: { 'connection-proxy-header': 'close' },
    exchanges: [['/', { result: 'web /', seen: { connection: 'close' } }]],
  },
  {
    name: 'the proxy omits Connection: keep-alive, which is the default of HTTP/1.1',
    annotations: { 'connection-proxy-header': 'keep-alive' },
    exchanges: [['/', { result: 'web /', seen: { connection: undefined } }]],
  },
  {
    name: 'custom-headers has no variables',
    annotations: { 'custom-headers': 'shop/headers' },
    exchanges: [[withHeaders({ 'x-respond-with-x-a': 'own' }), { result: 'web /', headers: { 'x-a': '$host 100%' } }]],
  },
  {
    name: 'old browsers get no SameSite=None',
    annotations: { affinity: 'cookie', 'session-cookie-samesite': 'None', 'session-cookie-conditional-samesite-none': 'true' },
    exchanges: [
      [withHeaders({ 'user-agent': 'Mozilla/5.0 (KHTML, like Gecko) Chrome/60.0' }), { result: 'web /', headers: { 'set-cookie': /HttpOnly$/ } }],
      [withHeaders({ 'user-agent': 'Chrome/120.0' }), { result: 'web /', headers: { 'set-cookie': /SameSite=None$/ } }],
    ],
  },
  {
    name: 'a snippet that sets headers',
    isRejectedByNginx: true,
    annotations: {
      'configuration-snippet': `
        more_set_headers "X-A: it's 100%; \\"a\\"" 'X-Origin: $http_origin'; # A comment;
        add_header X-B b;
        add_header X-C c always;
        proxy_hide_header X-C;
        proxy_http_version 1.1;
        proxy_set_header Connection "upgrade";
        proxy_set_header X-D \${scheme}:$arg_d;`,
    },
    exchanges: [
      [{ path: '/?d=1', headers: { origin: 'o', 'x-respond-with-x-c': 'own' } },
        { result: 'web /?d=1', headers: { 'x-a': `it's 100%; "a"`, 'x-origin': 'o', 'x-b': 'b', 'x-c': 'c' }, seen: { 'x-d': 'http:1' } }],
      [withHeaders({ 'x-respond-status': '404' }), { result: 'web /', headers: { 'x-origin': undefined, 'x-b': undefined, 'x-c': 'c' } }],
    ],
  },
  {
    name: 'redirects and cookies of the backend',
    annotations: {
      'proxy-redirect-from': 'http://inner/', 'proxy-redirect-to': 'https://outer/',
      'proxy-cookie-path': '/ /app/', 'proxy-cookie-domain': 'inner outer',
    },
    exchanges: [[
      withHeaders({ 'x-respond-with-location': 'http://inner/a', 'x-respond-with-refresh': '0; url=http://inner/a', 'x-respond-with-set-cookie': 'a=1; Path=/b; domain=inner' }),
      { result: 'web /', headers: { location: 'https://outer/a', refresh: '0; url=https://outer/a', 'set-cookie': 'a=1; Path=/app/b; domain=outer' } },
    ]],
  },
  {
    name: 'a session cookie has the path of its rule',
    annotations: { affinity: 'cookie' },
    paths: ['/app'],
    exchanges: [
      ['/app', { result: 'web /app', headers: { 'set-cookie': /^INGRESSCOOKIE=\w+; Path=\/app; HttpOnly$/ } }],
      [{ path: '/app', tls: true }, { result: 'web /app', headers: { 'set-cookie': /; Secure$/ } }],
    ],
  },
  {
    name: 'the attributes of a session cookie',
    annotations: {
      affinity: 'cookie', 'session-cookie-name': 'route', 'session-cookie-path': '/p', 'session-cookie-expires': '60',
      'session-cookie-max-age': '60', 'session-cookie-domain': 'd.test', 'session-cookie-samesite': 'Lax', 'session-cookie-secure': 'true',
    },
    exchanges: [['/', {
      result: 'web /',
      headers: { 'set-cookie': /^route=\w+; Expires=.* GMT; Max-Age=60; Domain=d.test; Path=\/p; HttpOnly; SameSite=Lax; Secure$/ },
    }]],
  },
];

// biome-ignore format: one request per line
const limits: readonly Row[] = [
  {
    name: 'default limits',
    exchanges: [
      [upload(1024 ** 2), 'web /'], [chunked(1024 ** 2), 'web /'],
      [{ method: 'POST', headers: { 'content-length': String(1024 ** 2 + 1) } }, 413], [chunked(1024 ** 2 + 1), 413],
      [cookieOf(3800), 'web /'], [cookieOf(4200), 502],
      [withHeaders({ a: 'a'.repeat(8000), b: 'b'.repeat(8000), c: 'c'.repeat(8000) }), 'web /'],
      [withHeaders({ a: 'a'.repeat(8200) }), 400], [`/${'a'.repeat(8200)}`, 414],
    ],
  },
  { name: 'other classes have no default limits', spec: defaultClass, exchanges: [[chunked(2e6), 'web /'], [cookieOf(20_000), 'web /']] },
  {
    name: 'changed limits',
    annotations: { 'proxy-body-size': '1k', 'proxy-buffer-size': '64k' },
    spec: defaultClass,
    exchanges: [[chunked(1024), 'web /'], [chunked(1025), 413], [upload(1025), 413], [cookieOf(60_000), 'web /']],
  },
  { name: 'no body limit', annotations: { 'proxy-body-size': '0' }, exchanges: [[upload(2e6), 'web /']] },
  {
    name: 'a malformed size counts as unset',
    annotations: { 'proxy-body-size': '8MB' },
    exchanges: [[chunked(1024 ** 2 + 1), 413]],
    event: 'proxy-body-size is ignored',
  },
  { name: 'a timeout has no unit', annotations: { 'proxy-read-timeout': '9s' }, exchanges: [['/', 'web /']], event: 'not a number of seconds' },
  {
    name: 'a read timeout',
    annotations: { 'proxy-read-timeout': '1', 'proxy-send-timeout': '600', 'proxy-next-upstream': 'off' },
    paths: ['/ Prefix silent'],
    exchanges: [['/', 504]],
  },
  {
    name: 'a read timeout is retried, except for a POST',
    annotations: { 'proxy-read-timeout': '1' },
    paths: ['/ Prefix drowsy'],
    exchanges: [['/get', 200], [{ method: 'POST', path: '/post' }, 504]],
  },
  {
    name: 'no retry starts after proxy-next-upstream-timeout',
    annotations: { 'proxy-read-timeout': '1', 'proxy-next-upstream-timeout': '1' },
    paths: ['/ Prefix drowsy'],
    exchanges: [['/late', 504]],
  },
  {
    name: 'an endpoint that accepts no connections',
    annotations: { 'proxy-connect-timeout': '1', 'proxy-next-upstream-tries': '1' },
    paths: ['/ Prefix stuck'],
    exchanges: [['/', 504]],
  },
  { name: 'limit-rps', annotations: { 'limit-rps': '1', 'limit-burst-multiplier': '0', 'limit-allowlist': '127.0.0.1' }, exchanges: [['/', 'web /'], ['/', 'web /']] },
  {
    name: 'the paths of an Ingress share a rate limit',
    annotations: { 'limit-rpm': '1', 'limit-burst-multiplier': '2', 'limit-connections': '9' },
    paths: ['/', '/api Prefix api'],
    exchanges: [['/', 'web /'], ['/api', 'api /api'], ['/', 'web /'], ['/api', 503]],
  },
  {
    name: 'a client that is exempt from the rate limit',
    annotations: { 'limit-rpm': '1', 'limit-burst-multiplier': '0', 'limit-whitelist': '127.0.0.0/8' },
    exchanges: [['/', 'web /'], ['/', 'web /']],
  },
  { name: 'an allowlist', annotations: { 'whitelist-source-range': '192.0.2.0/24' }, exchanges: [['/', 403]] },
  { name: 'a denylist', annotations: { 'denylist-source-range': '127.0.0.1' }, exchanges: [['/', 403]] },
  {
    name: 'a status that is retried',
    annotations: { 'proxy-next-upstream': 'error http_503', 'proxy-next-upstream-tries': '2' },
    paths: ['/ Prefix flaky'],
    exchanges: [['/', 200]],
  },
];

const respondWith = (status: number, path = '/'): Partial<EdgeRequest> => ({
  path,
  headers: { 'x-respond-status': String(status), accept: 'text/html' },
});

// biome-ignore format: one request per line
const errors: readonly Row[] = [
  {
    name: 'default-backend serves a Service that has no endpoints, or does not exist',
    annotations: { 'default-backend': 'api' },
    paths: ['/', '/empty Prefix empty', '/missing Prefix missing'],
    exchanges: [
      [respondWith(404), { result: 'web /', seen: { 'x-code': undefined } }],
      [respondWith(200, '/empty/a'), {
        result: 'api /empty/a',
        seen: { 'x-code': '503', 'x-format': 'text/html', 'x-namespace': 'shop', 'x-service-name': 'empty', 'x-service-port': '8080' },
      }],
      ['/missing', { result: 'api /missing', seen: { 'x-service-name': 'missing', 'x-ingress-name': /^row/ } }],
    ],
    event: 'shop/missing does not exist',
  },
  { name: 'a missing default-backend', annotations: { 'default-backend': 'gone' }, exchanges: [['/', 'web /']], event: 'default-backend: ' },
  {
    name: 'custom-http-errors takes its pages from the default backend',
    annotations: { 'custom-http-errors': '404, 500', 'default-backend': 'api', 'rewrite-target': '/inner' },
    exchanges: [
      [respondWith(404, '/a?b'), {
        result: 'api /?b',
        status: 404,
        seen: { 'x-code': '404', 'x-format': 'text/html', 'x-original-uri': '/a?b', 'x-service-name': 'web', host: 'HOST', 'x-coxswain-auth': undefined },
      }],
      [{ ...respondWith(500), method: 'POST', body: 'text' }, { result: 'api /', status: 500 }],
      [respondWith(400), 'web /inner'],
    ],
  },
  {
    name: 'a large error page, which has its own status',
    annotations: { 'custom-http-errors': '404,502', 'default-backend': 'page' },
    exchanges: [[respondWith(404), { result: 200, text: 'p'.repeat(200_000) }], [{ ...respondWith(404), method: 'HEAD' }, 200]],
    event: 'with status 502 keep their plain text',
  },
  {
    name: 'custom-http-errors gives 404 without a default backend',
    annotations: { 'custom-http-errors': '500,503' },
    paths: ['/', '/empty Prefix empty'],
    exchanges: [[respondWith(500), 404], ['/empty', 404], [respondWith(502), 'web /']],
  },
  {
    name: 'disable-proxy-intercept-errors',
    annotations: { 'custom-http-errors': '503', 'disable-proxy-intercept-errors': 'true' },
    paths: ['/', '/empty Prefix empty'],
    exchanges: [[respondWith(503), { result: 'web /', status: 503 }], ['/empty', 404]],
  },
];

const snippet = (text: string): IngressSketch => ({ annotations: { 'configuration-snippet': text } });

// biome-ignore format: one request per line
const snippets: readonly Row[] = [
  { name: 'deny all',
    isRejectedByNginx: true, ...snippet('deny all;'), exchanges: [['/', 403]] },
  { name: 'an allow before a deny',
    isRejectedByNginx: true, ...snippet('deny 192.0.2.1; allow 127.0.0.0/8; deny all;'), exchanges: [['/', 'web /']] },
  { name: 'an allow after a deny',
    isRejectedByNginx: true, ...snippet('allow 192.0.2.1; deny 127.0.0.1; allow all;'), exchanges: [['/', 403]] },
  { name: 'a return comes before a deny',
    isRejectedByNginx: true, ...snippet('deny all; return 200 "a\\n100%";'), exchanges: [['/', { result: 200, text: 'a\n100%' }]] },
  { name: 'a return that redirects',
    isRejectedByNginx: true, ...snippet('return 301 https://new.test$request_uri;'), exchanges: [['/a', redirect(301, 'https://new.test/a')]] },
  {
    name: 'the variables of a rule',
    isRejectedByNginx: true,
    ...snippet('more_set_input_headers "X-To: $service_name.$namespace:$service_port"; more_clear_input_headers X-A;'),
    paths: ['/', '/api Prefix api'],
    exchanges: [
      [withHeaders({ 'x-a': 'a' }), { result: 'web /', seen: { 'x-to': 'web.shop:8080', 'x-a': undefined } }],
      ['/api', { result: 'api /api', seen: { 'x-to': 'api.shop:8080' } }],
    ],
  },
  {
    name: 'a server-snippet applies to all Ingresses of its host',
    isRejectedByNginx: true,
    annotations: {
      'server-snippet': `
        more_set_headers "X-A: a"; add_header X-B b;
        location /api/admin { deny all; }
        location = /ping { access_log off; return 204; }
        location ~* \\.env$ { allow 127.0.0.1; deny all; }`,
    },
    others: [{ paths: ['/api Prefix api'], ...snippet('add_header X-C c;') }],
    exchanges: [
      ['/', { result: 'web /', headers: { 'x-a': 'a', 'x-b': 'b' } }],
      ['/api', { result: 'api /api', headers: { 'x-a': 'a', 'x-b': undefined, 'x-c': 'c' } }],
      ['/api/admin/x', 403], ['//api/%61dmin', 403], ['/ping', 204], ['/ping/', 'web /ping/'], ['/api/admin/.ENV', 404],
    ],
  },
  ...['location /a { proxy_pass http://a; }', 'location @a { deny all; }', 'location /a { deny all;', '} deny all;'].map((text): Row => ({
    name: `the server-snippet ${text} closes its whole host`,
    annotations: { 'server-snippet': text },
    paths: ['/a'],
    others: [{ paths: ['/ Prefix api'] }],
    exchanges: [['/a', 503], ['/', 503]],
    event: 'applies to this host',
  })),
];

const canary = (annotations: Readonly<Record<string, string>>): readonly IngressSketch[] => [
  { annotations: { canary: 'true', ...annotations }, paths: ['/app Prefix api'] },
];
const toApp = (fields: Readonly<Record<string, string>>): Partial<EdgeRequest> => ({ path: '/app/x', headers: fields });

// biome-ignore format: one request per line
const canaries: readonly Row[] = [
  {
    name: 'a canary has the annotations of the stable Ingress, and its header decides before its cookie',
    annotations: { 'rewrite-target': '/' },
    paths: ['/app'],
    others: canary({ 'canary-by-header': 'x-c', 'canary-by-cookie': 'c', 'canary-weight': '1000', 'canary-weight-total': '1000' }),
    exchanges: [
      [toApp({}), 'api /'], [toApp({ cookie: 'c=never' }), 'web /'], [toApp({ 'x-c': 'never' }), 'web /'],
      [toApp({ 'x-c': 'always', cookie: 'c=never' }), 'api /'],
    ],
  },
  {
    name: 'a canary with a header pattern',
    paths: ['/app'],
    others: canary({ 'canary-by-header': 'x-c', 'canary-by-header-pattern': '^b.t' }),
    exchanges: [[toApp({ 'x-c': 'beta' }), 'api /app/x'], [toApp({ 'x-c': 'always' }), 'web /app/x']],
  },
  {
    name: 'a session stays on its side of a canary',
    annotations: { affinity: 'cookie', 'session-cookie-name': 's' },
    paths: ['/app'],
    others: canary({ 'canary-weight': '100' }),
    exchanges: [
      [toApp({}), { result: 'api /app/x', headers: { 'set-cookie': /s-canary=always/ } }],
      [toApp({ cookie: 's-canary=never' }), 'web /app/x'],
    ],
  },
  {
    name: 'a canary with a header value, whose sessions can change sides',
    annotations: { affinity: 'cookie', 'session-cookie-name': 's' },
    paths: ['/app'],
    others: canary({ 'canary-by-header': 'x-c', 'canary-by-header-value': 'on', 'affinity-canary-behavior': 'legacy' }),
    exchanges: [[toApp({ 'x-c': 'on' }), 'api /app/x'], [toApp({ 'x-c': 'always', cookie: 's-canary=always' }), 'web /app/x']],
  },
  {
    name: 'a canary with an invalid pattern gets no requests',
    paths: ['/app'],
    others: canary({ 'canary-by-header': 'x-c', 'canary-by-header-pattern': '[', 'canary-by-cookie': 'c' }),
    exchanges: [[toApp({ 'x-c': 'a', cookie: 'c=always' }), 'web /app/x']],
    event: 'the canary gets no requests',
  },
  { name: 'a canary alone', annotations: { canary: 'true' }, exchanges: [['/', 404]], event: 'needs another Ingress' },
];

const injected = 'a\n  http-request return status 200';

const rejected: readonly Row[] = [
  ...Object.entries({
    'configuration-snippet': 'rewrite ^/a /b break;',
    'ssl-ciphers': 'NO-SUCH-CIPHER',
    'modsecurity-snippet': 'SecRuleEngine On',
    'custom-headers': 'other/headers',
    'proxy-ssl-secret': 'shop/client',
    'backend-protocol': 'FCGI',
    'rewrite-target': '/$uri',
    'permanent-redirect': 'https://$geoip_city',
    'temporal-redirect': injected,
    'upstream-hash-by': '$pid',
    'proxy-cookie-path': '~^/(.*) /$1',
    'proxy-next-upstream': injected,
    'whitelist-source-range': 'office',
    'traefik.ingress.kubernetes.io/router.middlewares': 'shop-auth@kubernetescrd',
  }),
  ['configuration-snippet', 'if ($arg_a) { add_header A b; }'],
  ['configuration-snippet', 'add_header A b'],
  ['configuration-snippet', 'allow office;'],
  ['configuration-snippet', 'return 444;'],
  ['configuration-snippet', 'return 200 $host;'],
  ['modsecurity-snippet', 'SecRuleEngine DetectionOnly\nSecAction "id:1,ctl:ruleEngine=On"'],
  ['modsecurity-snippet', 'Include /etc/nginx/rules.conf'],
  ['custom-headers', 'missing'],
  ['custom-headers', 'shop/multiline'],
  ['ssl-ciphers', 'TLS_AES_128_GCM_SHA256'],
  ['ssl-ciphers', 'HIGH] *'],
  ['configuration-snippet', 'more_set_headers -s 404 "A: b";'],
  ['configuration-snippet', 'proxy_set_header Content-Length 0;'],
  ['configuration-snippet', `more_set_headers "${injected}: b";`],
].map(([name = '', value = '']) => ({
  name: `${name}: ${JSON.stringify(value)} closes only its own paths`,
  annotations: { [name]: value },
  paths: ['/a'],
  spec: defaultClass,
  others: [{ paths: ['/ Prefix api'] }],
  exchanges: [
    ['/a', 503],
    ['/', 'api /'],
  ],
  event: `${name}: `,
}));

const ignored: readonly Row[] = [
  { name: 'traces', annotations: { 'enable-opentelemetry': 'true' }, exchanges: [['/', 'web /']], event: 'no traces' },
  { name: 'limit-rate needs buffering', annotations: { 'limit-rate': '1' }, exchanges: [['/', 'web /']] },
  {
    name: 'limit-rate with buffering',
    annotations: { 'limit-rate': '1', 'proxy-buffering': 'on' },
    exchanges: [['/', 'web /']],
    event: 'limit-rate is ignored',
  },
  ...Object.entries({
    'stream-snippet': 'server { listen 9000; }',
    'ssl-prefer-server-ciphers': 'false',
    'proxy-http-version': '1.0',
    'upstream-hash-by-subset': 'true',
    'mirror-target': 'http://mirror.test',
    'modsecurity-snippet': 'SecRuleEngine DetectionOnly',
  }).map(
    ([name, value]): Row => ({
      name: `${name} changes neither access nor the response`,
      annotations: { [name]: value },
      exchanges: [['/', 'web /']],
      event: `${name} is ignored`,
    }),
  ),
  {
    name: 'satisfy with one check',
    annotations: { satisfy: 'any', 'allowlist-source-range': '192.0.2.1' },
    exchanges: [['/', 403]],
  },
  {
    name: 'empty values, and annotations without a visible effect',
    annotations: { 'rewrite-target': '', 'server-snippet': ' ', 'proxy-buffering': 'on', 'load-balance': 'ewma' },
    exchanges: [['/a', 'web /a']],
  },
  {
    name: 'the annotation of another controller',
    annotations: { 'nginx.org/rewrites': 'serviceName=web rewrite=/' },
    exchanges: [['/a', 'web /a']],
    event: 'is for another controller',
  },
  {
    name: 'malformed names cannot change the configuration',
    annotations: { affinity: 'cookie', 'session-cookie-name': injected, 'session-cookie-path': injected },
    paths: ['/app'],
    others: canary({ 'canary-by-header': injected, 'canary-by-cookie': injected }),
    exchanges: [['/app', 'web /app']],
    event: 'canary-by-header is ignored',
  },
];

/** For each annotation without an effect, a value that differs from the default. */
// biome-ignore format: a table
export const valuesWithoutEffect: Readonly<Record<string, string>> = {
  'affinity-mode': 'persistent', 'client-body-buffer-size': '1k', 'enable-access-log': 'false',
  'enable-global-auth': 'false', 'enable-modsecurity': 'true', 'enable-owasp-core-rules': 'true',
  'enable-rewrite-log': 'true', 'fastcgi-index': 'index.php', 'fastcgi-params-configmap': 'params',
  'http2-push-preload': 'true', 'limit-rate-after': '1', 'load-balance': 'ewma', 'mirror-host': 'mirror.test',
  'mirror-request-body': 'off', 'modsecurity-transaction-id': '$request_id', 'opentelemetry-operation-name': 'shop',
  'opentelemetry-trust-incoming-span': 'false', 'proxy-buffering': 'on', 'proxy-buffers-number': '8',
  'proxy-busy-buffers-size': '8k', 'proxy-max-temp-file-size': '0', 'proxy-request-buffering': 'off',
  'proxy-send-timeout': '1', 'proxy-ssl-ciphers': 'HIGH', 'proxy-ssl-name': 'inner.test',
  'proxy-ssl-protocols': 'TLSv1.3', 'proxy-ssl-server-name': 'on', 'proxy-ssl-verify': 'on',
  'proxy-ssl-verify-depth': '2', 'upstream-hash-by-subset-size': '2', 'use-port-in-redirects': 'true',
};

export const nginxTable: readonly Row[] = [
  paths,
  redirects,
  headers,
  limits,
  errors,
  snippets,
  canaries,
  rejected,
  ignored,
].flat();
