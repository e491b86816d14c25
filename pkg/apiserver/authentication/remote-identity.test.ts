import { exportJWK, generateKeyPair, SignJWT, type CryptoKey } from 'jose';
import { WatchedFiles } from '../files/watched-files.ts';
import { HttpsPeer } from '../testdata/https-peer.ts';
import { identityReviews } from '../reviews/identity-reviews.ts';
import { buildAuthentication, type Authentication, type AuthenticationConfig } from './authentication.ts';
import { startMs, testDeps, type TestDeps } from './testdata/deps.ts';

const base: AuthenticationConfig = {
  bootstrapTokens: false,
  anonymous: true,
  issuers: [],
  serviceAccountKeyFiles: [],
  serviceAccountLookup: true,
  audiences: ['api'],
};

let peer: HttpsPeer;
let keys: Map<string, { readonly privateKey: CryptoKey; readonly publicKey: CryptoKey }>;

async function addKey(id: string): Promise<void> {
  keys.set(id, await generateKeyPair('ES256', { extractable: true }));
}

beforeAll(async () => {
  peer = await HttpsPeer.start();
});
afterAll(() => peer.stop());
beforeEach(async () => {
  peer.requests.length = 0;
  keys = new Map();
  await addKey('one');
  peer.handle = async ({ url }) => {
    if (url === '/.well-known/openid-configuration')
      return { body: { issuer: peer.url, jwks_uri: `${peer.url}/keys` } };
    return {
      body: {
        keys: await Promise.all(
          [...keys].map(async ([kid, { publicKey }]) => ({
            ...(await exportJWK(publicKey)),
            kid,
            alg: 'ES256',
            use: 'sig',
          })),
        ),
      },
    };
  };
});

async function token(claims: Record<string, unknown> = {}, kid = 'one', shownKid = kid) {
  const full = {
    iss: peer.url,
    aud: 'client',
    sub: 'jane',
    iat: startMs / 1000 - 10,
    exp: startMs / 1000 + 600,
    ...claims,
  };
  return new SignJWT(Object.fromEntries(Object.entries(full).filter(([, value]) => value !== undefined)))
    .setProtectedHeader({ alg: 'ES256', ...(shownKid === '' ? {} : { kid: shownKid }) })
    .sign((keys.get(kid) as { readonly privateKey: CryptoKey }).privateKey);
}

async function identify(authentication: Authentication, deps: TestDeps, bearer: string): Promise<unknown> {
  return authentication.authenticator.authenticate(
    { rawHeaders: ['Authorization', `Bearer ${bearer}`] },
    deps.clock.nowMs(),
  );
}

/** Returns the status of a TokenReview, whose error contains the cause of a rejection. */
async function review(
  authentication: Authentication,
  deps: TestDeps,
  bearer: string,
): Promise<Record<string, unknown>> {
  const handler = identityReviews({
    tokens: authentication.tokens,
    audiences: authentication.audiences,
    clock: deps.clock,
  }).find(({ resource }) => resource === 'tokenreviews');
  const answer = await handler?.create({ body: { kind: 'TokenReview', spec: { token: bearer } } } as never);
  return answer?.['status'] as Record<string, unknown>;
}

const flags = (more: object = {}): NonNullable<AuthenticationConfig['oidc']> => ({
  issuerUrl: peer.url,
  clientId: 'client',
  caFile: 'ca',
  usernameClaim: 'sub',
  groupsClaim: 'groups',
  requiredClaims: new Map(),
  signingAlgorithms: ['ES256'],
  ...more,
});

async function withFlags(
  more: object = {},
): Promise<{ readonly deps: TestDeps; readonly authentication: Authentication }> {
  const deps = testDeps();
  deps.files.set('ca', peer.ca.certPem);
  return { deps, authentication: await buildAuthentication({ ...base, oidc: flags(more) }, deps) };
}

describe('OpenID Connect by flags', () => {
  test('a signed token authenticates a user, with the issuer as prefix', async () => {
    const { deps, authentication } = await withFlags({ groupsPrefix: 'oidc:' });
    expect(await identify(authentication, deps, await token({ groups: ['a', 'b'], jti: '7' }))).toEqual({
      name: `${peer.url}#jane`,
      uid: '',
      groups: ['oidc:a', 'oidc:b', 'system:authenticated'],
      extra: { 'authentication.kubernetes.io/credential-id': ['JTI=7'] },
    });
    expect(await review(authentication, deps, await token())).toMatchObject({
      authenticated: true,
      user: { username: `${peer.url}#jane` },
      audiences: ['api'],
    });
    await identify(authentication, deps, await token({ sub: 'other' }));
    expect(peer.requests.map(({ url }) => url)).toEqual(['/.well-known/openid-configuration', '/keys']);
  });

  test.each([
    ['another audience', { aud: 'other' }, /oidc: verify token: oidc: expected audience "client" got \["other"\]\]$/],
    ['a time gone by', { exp: startMs / 1000 - 1 }, /oidc: token is expired \(Token Expiry: 2026-03-01T11:59:59/],
    ['no end', { exp: undefined }, /oidc: token is expired/],
    ['a beginning over a minute ahead', { nbf: startMs / 1000 + 61 }, /before the nbf \(not before\) time/],
    ['a required claim that is not there', {}, /oidc: required claim hd not present in ID token/],
    [
      'a required claim of another value',
      { hd: 'x' },
      /oidc: required claim hd value does not match. Got = x, want = example.com/,
    ],
    ['groups of another shape', { hd: 'example.com', groups: 7 }, /oidc: parse groups claim "groups"/],
    [
      'groups kept elsewhere',
      { hd: 'example.com', _claim_names: { groups: 'src' }, _claim_sources: {} },
      /could not expand distributed claims: id token _claim_names contained a source src missing/,
    ],
  ])('rejects %s', async (_, claims, cause) => {
    const { deps, authentication } = await withFlags({ requiredClaims: new Map([['hd', 'example.com']]) });
    expect(await review(authentication, deps, await token(claims))).toMatchObject({
      user: {},
      error: expect.stringMatching(cause) as unknown,
    });
    await expect(identify(authentication, deps, await token(claims))).rejects.toThrow('Unauthorized');
  });

  test('a provider may have a clock that is ahead, and tokens without the id of one of its keys', async () => {
    const { deps, authentication } = await withFlags();
    const ahead = startMs / 1000 + 50;
    expect(await identify(authentication, deps, await token({ nbf: ahead, iat: ahead }))).toMatchObject({ uid: '' });
    await addKey('two');
    await deps.clock.advanceAsync(20_000);
    expect(await identify(authentication, deps, await token({ sub: 'b' }, 'two', ''))).toMatchObject({
      name: `${peer.url}#b`,
    });
    await addKey('unpublished');
    const forged = await token({ sub: 'c' }, 'unpublished', 'one');
    keys.delete('unpublished');
    await expect(identify(authentication, deps, forged)).rejects.toThrow('Unauthorized');
  });

  test('distributed groups are fetched, from a token that another provider may have signed', async () => {
    const { deps, authentication } = await withFlags({ groupsPrefix: 'oidc:' });
    const { handle: answer } = peer;
    let held: Record<string, unknown> = { groups: ['a'] };
    peer.handle = async (request) => (request.url === '/groups' ? { body: await token(held) } : answer(request));
    const elsewhere = (sub: string, more: object = {}): Promise<string> =>
      token({
        sub,
        _claim_names: { groups: 'src' },
        _claim_sources: { src: { endpoint: `${peer.url}/groups`, access_token: 'secret' } },
        ...more,
      });
    expect(await identify(authentication, deps, await elsewhere('jane'))).toMatchObject({
      groups: ['oidc:a', 'system:authenticated'],
    });
    expect(peer.requests.find(({ url }) => url === '/groups')?.headers.authorization).toBe('Bearer secret');
    expect(await identify(authentication, deps, await elsewhere('own', { groups: ['b'] }))).toMatchObject({
      groups: ['oidc:b', 'system:authenticated'],
    });
    held = { groups: ['a'], aud: 'other' };
    expect(await review(authentication, deps, await elsewhere('other'))).toMatchObject({
      error: expect.stringMatching(/distributed claims: oidc: expected audience "client"/) as unknown,
    });
    held = {};
    expect(await review(authentication, deps, await elsewhere('none'))).toMatchObject({
      error: expect.stringContaining('did not contain claim: groups') as unknown,
    });
  });

  test('an e-mail address is used only when it is verified, and has no prefix', async () => {
    const { deps, authentication } = await withFlags({ usernameClaim: 'email' });
    expect(await identify(authentication, deps, await token({ email: 'j@example.com' }))).toMatchObject({
      name: 'j@example.com',
    });
    expect(
      await review(authentication, deps, await token({ email: 'j@example.com', email_verified: false })),
    ).toMatchObject({ error: '[invalid bearer token, oidc: email not verified]' });
  });

  test('a new key is fetched when a token names it; a token of another algorithm is rejected', async () => {
    const { deps, authentication } = await withFlags();
    await identify(authentication, deps, await token());
    await addKey('two');
    deps.clock.advance(10_000);
    expect(await identify(authentication, deps, await token({}, 'two'))).toMatchObject({ name: `${peer.url}#jane` });
    keys.delete('two');
    await addKey('two');
    await expect(identify(authentication, deps, await token({ sub: 'x' }, 'two'))).rejects.toThrow('Unauthorized');
    deps.clock.advance(10_000);
    expect(await identify(authentication, deps, await token({ sub: 'x' }, 'two'))).toMatchObject({
      name: `${peer.url}#x`,
    });
    const { deps: other, authentication: rsaOnly } = await withFlags({ signingAlgorithms: ['RS256'] });
    expect(await review(rsaOnly, other, await token())).toMatchObject({
      error: expect.stringContaining('unsupported algorithm, expected ["RS256"] got "ES256"') as unknown,
    });
  });

  test('conflicting flags are rejected at startup', async () => {
    await expect(withFlags({ issuerUrl: 'http://x' })).rejects.toThrow('must begin with https://');
    await expect(withFlags({ clientId: '' })).rejects.toThrow('--oidc-client-id');
    await expect(withFlags({ signingAlgorithms: ['none'] })).rejects.toThrow('--oidc-signing-algs');
    await expect(buildAuthentication({ ...base, oidc: flags(), authenticationFile: 'f' }, testDeps())).rejects.toThrow(
      'mutually exclusive',
    );
  });
});

describe('the authentication configuration', () => {
  const config = (more: object = {}, anonymous?: object): string =>
    JSON.stringify({
      kind: 'AuthenticationConfiguration',
      apiVersion: 'apiserver.config.k8s.io/v1',
      ...(anonymous === undefined ? {} : { anonymous }),
      jwt: [
        {
          issuer: {
            url: peer.url,
            certificateAuthority: peer.ca.certPem,
            audiences: ['client', 'second'],
            audienceMatchPolicy: 'MatchAny',
          },
          claimMappings: {
            username: { claim: 'sub', prefix: 'p:' },
            groups: { claim: 'roles', prefix: '' },
            uid: { claim: 'sub' },
          },
          ...more,
        },
      ],
    });

  test('issuers, mappings and anonymous paths come from the file, and are reloaded with it', async () => {
    const deps = testDeps();
    deps.files.set('f', config({}, { enabled: true, conditions: [{ path: '/healthz' }] }));
    const watched = new WatchedFiles(deps.readText, deps);
    const authentication = await buildAuthentication({ ...base, authenticationFile: 'f' }, {
      ...deps,
      watched,
    } as never);
    const bearer = await token({ aud: 'second', roles: 'one' });
    expect(await identify(authentication, deps, bearer)).toEqual({
      name: 'p:jane',
      uid: 'jane',
      groups: ['one', 'system:authenticated'],
      extra: {},
    });
    const anonymous = (path: string): Promise<unknown> =>
      authentication.authenticator.authenticate({ rawHeaders: [], path }, deps.clock.nowMs());
    expect(await anonymous('/healthz')).toMatchObject({ name: 'system:anonymous' });
    await expect(anonymous('/api')).rejects.toThrow('Unauthorized');
    deps.files.set('f', config({ claimValidationRules: [{ claim: 'hd', requiredValue: 'x' }] }));
    await watched.check();
    await expect(identify(authentication, deps, bearer)).rejects.toThrow('Unauthorized');
    expect(await anonymous('/api')).toMatchObject({ name: 'system:anonymous' });
    deps.files.set('f', '{}');
    await watched.check();
    expect(await anonymous('/api')).toMatchObject({ name: 'system:anonymous' });
  });

  test('the file cannot override --anonymous-auth=false', async () => {
    const deps = testDeps();
    deps.files.set('f', config({}, { enabled: true }));
    const flags = { ...base, anonymous: false, forbidsAnonymous: true, authenticationFile: 'f' };
    await expect(buildAuthentication(flags, deps)).rejects.toThrow('--anonymous-auth flag cannot be set');
  });

  test('expressions map and validate claims, and validate the user', async () => {
    const deps = testDeps();
    deps.files.set(
      'f',
      config({
        claimMappings: {
          username: { expression: 'claims.email_verified ? claims.email : "unverified:" + claims.sub' },
          groups: { expression: 'claims.roles.split(",")' },
          uid: { expression: 'claims.sub' },
          extra: [{ key: 'example.com/tenant', valueExpression: 'claims.tenant' }],
        },
        claimValidationRules: [{ expression: 'claims.exp - claims.iat <= 3600', message: 'the token lives too long' }],
        userValidationRules: [
          { expression: '!user.username.startsWith("system:")', message: 'reserved' },
          { expression: 'user.groups.all(g, g != "root")' },
        ],
      }),
    );
    const authentication = await buildAuthentication({ ...base, authenticationFile: 'f' }, deps);
    const claims = { email: 'j@example.com', email_verified: true, roles: 'a,b', tenant: 't' };
    expect(await identify(authentication, deps, await token(claims))).toEqual({
      name: 'j@example.com',
      uid: 'jane',
      groups: ['a', 'b', 'system:authenticated'],
      extra: { 'example.com/tenant': ['t'] },
    });
    expect(await review(authentication, deps, await token({ ...claims, exp: startMs / 1000 + 7200 }))).toMatchObject({
      error: expect.stringContaining('failed: the token lives too long') as unknown,
    });
    expect(await review(authentication, deps, await token({ ...claims, email: 'system:admin' }))).toMatchObject({
      error: expect.stringContaining('failed: reserved') as unknown,
    });
    expect(await review(authentication, deps, await token({ ...claims, roles: 'root' }))).toMatchObject({
      error: expect.stringContaining('validation expression') as unknown,
    });
    expect(await review(authentication, deps, await token({ email: 'x', email_verified: true }))).toMatchObject({
      error: expect.stringContaining('no such key') as unknown,
    });
  });

  const mapped = (...extra: readonly object[]): object => ({
    claimMappings: { username: { claim: 'sub', prefix: '' }, extra },
  });
  test.each([
    [{ claimMappings: { username: { expression: 'claims.email' } } }, 'claims.email_verified must be used'],
    [{ claimMappings: { username: { expression: 'claims.?email.orValue("x")' } } }, 'email_verified must be used'],
    [
      mapped({ key: 'authentication.kubernetes.io/node-name', valueExpression: 'claims.node' }),
      'claimMappings.extra[0].key: Invalid value: "authentication.kubernetes.io/node-name": k8s.io, kubernetes.io',
    ],
    [
      mapped({ key: 'a.io/b', valueExpression: 'claims.b' }, { key: 'a.io/b', valueExpression: 'claims.c' }),
      'claimMappings.extra[1].key: Duplicate value: "a.io/b"',
    ],
    [{ issuer: { url: 'https://x', audiences: [''] } }, 'jwt[0].issuer.audiences[0]: Required value'],
    [{ claimMappings: { username: { expression: 'nobody.email' } } }, "undeclared reference to 'nobody'"],
    [{ claimMappings: { username: { expression: '1 + 1' } } }, 'must evaluate to string, not int'],
    [{ userValidationRules: [{ expression: 'user.username' }] }, 'must evaluate to bool, not string'],
    [
      { issuer: { url: 'http://x', audiences: ['a'] } },
      'jwt[0].issuer.url: Invalid value: "http://x": URL scheme must be https',
    ],
    [{ issuer: { url: 'https://x', audiences: [] } }, 'jwt[0].issuer.audiences: Required value'],
    [{ issuer: { url: 'https://x', audiences: ['a', 'b'] } }, 'audienceMatchPolicy must be MatchAny'],
    [{ claimMappings: { username: { claim: 'sub' } } }, 'prefix is required when claim is set'],
    [{ claimMappings: {} }, 'jwt[0].claimMappings.username: Required value'],
    [{ nonsense: 1 }, 'jwt[0].nonsense: unknown field'],
  ])('rejects an invalid file: %#', async (more, cause) => {
    const deps = testDeps();
    deps.files.set('f', config(more));
    await expect(buildAuthentication({ ...base, authenticationFile: 'f' }, deps)).rejects.toThrow(cause);
  });
});

describe('webhook tokens', () => {
  async function withWebhook(
    cacheTtlMs = 120_000,
  ): Promise<{ readonly deps: TestDeps; readonly authentication: Authentication }> {
    const deps = testDeps();
    deps.files.set('kubeconfig', peer.kubeconfig({ token: 'mine' }, '/review'));
    return {
      deps,
      authentication: await buildAuthentication(
        { ...base, webhook: { configFile: 'kubeconfig', version: 'v1', cacheTtlMs } },
        deps,
      ),
    };
  }

  test('sends a TokenReview, and caches positive and negative responses', async () => {
    peer.handle = ({ body }) => {
      const good = (body as { readonly spec: { readonly token: string } }).spec.token === 'good';
      return {
        body: {
          kind: 'TokenReview',
          apiVersion: 'authentication.k8s.io/v1',
          status: good
            ? {
                authenticated: true,
                user: { username: 'w', uid: 'u', groups: ['g'], extra: { 'k.io/x': ['1'] } },
                audiences: ['api'],
              }
            : { authenticated: false, error: 'unknown token' },
        },
      };
    };
    const { deps, authentication } = await withWebhook();
    for (let i = 0; i < 2; i++) {
      expect(await identify(authentication, deps, 'good')).toEqual({
        name: 'w',
        uid: 'u',
        groups: ['g', 'system:authenticated'],
        extra: { 'k.io/x': ['1'] },
      });
      await expect(identify(authentication, deps, 'bad')).rejects.toThrow('Unauthorized');
      deps.clock.advance(30_000);
    }
    expect(peer.requests).toHaveLength(2);
    expect(peer.requests[0]).toMatchObject({
      method: 'POST',
      url: '/review',
      headers: { authorization: 'Bearer mine' },
      body: {
        kind: 'TokenReview',
        apiVersion: 'authentication.k8s.io/v1',
        spec: { token: 'good', audiences: ['api'] },
      },
    });
    expect(await review(authentication, deps, 'bad')).toMatchObject({ error: '[invalid bearer token, unknown token]' });
    deps.clock.advance(120_000);
    await identify(authentication, deps, 'good');
    expect(peer.requests).toHaveLength(3);
  });

  test('a token for other audiences is not valid for this server', async () => {
    peer.handle = () => ({
      body: { status: { authenticated: true, user: { username: 'w' }, audiences: ['elsewhere'] } },
    });
    const { deps, authentication } = await withWebhook();
    await expect(identify(authentication, deps, 'good')).rejects.toThrow('Unauthorized');
  });
});
