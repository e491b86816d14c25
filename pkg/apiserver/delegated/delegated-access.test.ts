import { X509Certificate } from 'node:crypto';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { DelegatedAccess, type DelegatedAccessConfig } from './delegated-access.ts';
import { pathMatcher } from './path-matcher.ts';

const clock = new VirtualClock(Date.parse('2026-03-01T12:00:00Z'));
const life = { notBeforeMs: clock.nowMs() - 1000, notAfterMs: clock.nowMs() + 3_600_000 };
const stop = new AbortController();
afterAll(() => stop.abort());

interface Review {
  readonly spec: { readonly token?: string; readonly user?: string } & Readonly<Record<string, unknown>>;
}

/** The fake API server maps the token `good` to ann, and lets ann and the front proxy's user bob read everything. */
async function rig(config: Partial<DelegatedAccessConfig> = {}) {
  const reviews: Review['spec'][] = [];
  const server = {
    raw: (_method: string, _path: string, { spec }: Review) => {
      reviews.push(spec);
      if (spec.token === 'broken') return Promise.reject(new Error('no answer'));
      return Promise.resolve({
        status: {
          authenticated: spec.token === 'good',
          user: { username: 'ann', groups: ['dev'] },
          allowed: spec.user === 'ann' || spec.user === 'bob',
          reason: 'by rule',
        },
      });
    },
  } as unknown as ApiClient;
  const [clients, proxies] = await Promise.all(
    ['clients', 'proxies'].map((name) => createCa(name, life.notBeforeMs, life.notAfterMs)),
  );
  if (clients === undefined || proxies === undefined) throw new Error('two authorities were made');
  const files = new Map([
    ['ca', clients.certPem],
    ['proxy-ca', proxies.certPem],
  ]);
  const access = new DelegatedAccess(
    {
      authentication: server,
      authorization: server,
      lifetimes: { userMs: 1000, allowedMs: 1000, deniedMs: 1000 },
      alwaysAllowedPaths: ['/healthz', '/readyz', '/livez'],
      lookUp: false,
      readText: (path) => Promise.resolve(files.get(path) ?? ''),
      clientCaFile: 'ca',
      requestHeader: {
        caFile: 'proxy-ca',
        allowedNames: ['front-proxy'],
        usernameHeaders: ['X-Remote-User'],
        uidHeaders: [],
        groupHeaders: ['X-Remote-Group'],
        extraHeaderPrefixes: [],
      },
      ...config,
    },
    { clock, random: new SeededRandom(1), logger: silentLogger },
  );
  void access.run(stop.signal);
  await clock.advanceAsync(0);
  const certificate = async (ca: typeof clients, commonName: string, organizations: readonly string[] = []) =>
    new X509Certificate(
      (await createCertificate(ca, { commonName, organizations, usages: ['client auth'], ...life })).certPem,
    );
  const get = async (url: string, token?: string, certificate?: X509Certificate, rawHeaders: readonly string[] = []) =>
    (
      await access.check('GET', url, {
        rawHeaders: token === undefined ? rawHeaders : ['Authorization', `Bearer ${token}`],
        ...(certificate === undefined ? {} : { certificate }),
      })
    )?.status;
  return { access, reviews, clients, proxies, certificate, get };
}

test('health endpoints are public; others require a user that the API server authorizes', async () => {
  const { get, reviews, access } = await rig();
  expect(await get('/healthz?verbose')).toBeUndefined();
  expect(reviews).toEqual([]);
  expect(await access.check('GET', '/metrics', { rawHeaders: [] })).toEqual({
    status: 403,
    contentType: 'application/json',
    body: `${JSON.stringify({
      kind: 'Status',
      apiVersion: 'v1',
      metadata: {},
      status: 'Failure',
      message: 'forbidden: User "system:anonymous" cannot get path "/metrics": by rule',
      reason: 'Forbidden',
      details: {},
      code: 403,
    })}\n`,
  });
  expect(reviews.at(-1)).toMatchObject({
    user: 'system:anonymous',
    groups: ['system:unauthenticated'],
    nonResourceAttributes: { path: '/metrics', verb: 'get' },
  });
  expect(await get('/livez/ping')).toBe(403);
  expect(await get('/metrics', 'bad')).toBe(401);
  expect(await get('/metrics', 'broken')).toBe(401);
  expect(await get('/metrics', 'good')).toBeUndefined();
  expect(reviews.at(-1)).toMatchObject({ user: 'ann', groups: ['dev', 'system:authenticated'] });
});

test('resource requests are authorized with resource attributes', async () => {
  const { get, reviews } = await rig();
  expect(await get('/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods/web', 'good')).toBeUndefined();
  expect(reviews.at(-1)?.['resourceAttributes']).toEqual({
    verb: 'get',
    group: 'metrics.k8s.io',
    version: 'v1beta1',
    resource: 'pods',
    namespace: 'shop',
    name: 'web',
  });
});

test('accepts certificates from the trusted CAs, and headers from a front proxy', async () => {
  const { get, certificate, clients, proxies } = await rig();
  const named = (name: string) => ['X-Remote-User', name];
  expect(await get('/metrics', undefined, await certificate(clients, 'ann'))).toBeUndefined();
  expect(await get('/metrics', undefined, await certificate(clients, 'eve'))).toBe(403);
  expect(await get('/metrics', undefined, await certificate(clients, 'root', ['system:masters']))).toBeUndefined();
  expect(await get('/metrics', undefined, await certificate(proxies, 'front-proxy'), named('bob'))).toBeUndefined();
  expect(await get('/metrics', undefined, await certificate(proxies, 'front-proxy'), named('eve'))).toBe(403);
  expect(await get('/metrics', undefined, await certificate(proxies, 'other'), named('bob'))).toBe(401);
  expect(await get('/metrics', undefined, undefined, named('bob'))).toBe(403);
});

test('without an API server, only health endpoints and system:masters are allowed', async () => {
  const { access, certificate, clients } = await rig();
  expect(access).toBeDefined();
  const alone = new DelegatedAccess(
    {
      lifetimes: { userMs: 1, allowedMs: 1, deniedMs: 1 },
      alwaysAllowedPaths: ['healthz'],
      lookUp: true,
      readText: () => Promise.resolve(clients.certPem),
      clientCaFile: 'ca',
    },
    { clock, random: new SeededRandom(1), logger: silentLogger },
  );
  void alone.run(stop.signal);
  await clock.advanceAsync(0);
  const statusOf = async (path: string, ...groups: readonly string[]) =>
    (await alone.check('GET', path, { rawHeaders: [], certificate: await certificate(clients, 'x', groups) }))?.status;
  expect(await statusOf('/healthz')).toBeUndefined();
  expect(await statusOf('/metrics')).toBe(403);
  expect(await statusOf('/metrics', 'system:masters')).toBeUndefined();
});

test('allowed paths match exactly, or by prefix with a trailing star', () => {
  const allowed = pathMatcher(['/healthz', 'debug/*', '/']);
  expect(['/healthz', '/debug/why', '/', '/healthz/', '/debug'].map(allowed)).toEqual([true, true, true, false, false]);
  expect(() => pathMatcher(['/a*b'])).toThrow('only trailing * allowed in "a*b"');
});
