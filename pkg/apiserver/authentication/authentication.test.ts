import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { SignJWT } from 'jose';
import { invalidSinceLabel, lastUsedLabel } from '../../api/legacy-tokens.ts';
import type { JsonObject } from '../../base/json.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import type { RequestCredentials } from '../contracts/authenticator.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { loadSigningKey } from '../../base/crypto/token-keys.ts';
import { TokenIssuer } from '../tokens/token-issuer.ts';
import { TokenRequestResource } from '../tokens/token-request.ts';
import { authenticate } from '../request/authenticate.ts';
import type { Exchange } from '../responses/exchange.ts';
import type { ServerContext } from '../request/server-context.ts';
import { buildAuthentication, type AuthenticationConfig } from './authentication.ts';
import { put, startMs, testDeps, user, type TestDeps } from './testdata/deps.ts';

const hourMs = 3_600_000;
const issuer = 'https://kubernetes.default.svc.cluster.local';
const base: AuthenticationConfig = {
  bootstrapTokens: true,
  anonymous: true,
  issuers: [issuer],
  serviceAccountKeyFiles: ['sa.key'],
  serviceAccountLookup: true,
  clientCaFile: 'ca.crt',
  tokenFile: 'tokens.csv',
};
const key = generateKeyPairSync('rsa', { modulusLength: 2048 })
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString();

async function prepare(config: Partial<AuthenticationConfig> = {}) {
  const deps = testDeps();
  const ca = await createCa('kubernetes', startMs - hourMs, startMs + 100 * hourMs);
  deps.files
    .set('ca.crt', ca.certPem)
    .set('sa.key', key)
    .set('tokens.csv', 'secret-a,alice,alice-uid,"dev, qa"\nsecret-b,"bob, jr",bob-uid\n\n');
  const built = await buildAuthentication({ ...base, ...config }, deps);
  const authenticateAs = (credentials: Partial<RequestCredentials>) =>
    built.authenticator.authenticate({ rawHeaders: [], ...credentials }, deps.clock.nowMs());
  const bearer = (token: string) => authenticateAs({ rawHeaders: ['Authorization', `Bearer ${token}`] });
  return { deps, ca, built, authenticateAs, bearer };
}

const rejected = { status: 401, message: 'Unauthorized', reason: 'Unauthorized' };

describe('tokens in secrets', () => {
  const at = { namespace: 'default', name: 'token' };
  async function withSecret(labels: JsonObject) {
    const { deps, bearer } = await prepare();
    const claim = 'kubernetes.io/serviceaccount';
    const claims = {
      [`${claim}/namespace`]: 'default',
      [`${claim}/secret.name`]: 'token',
      [`${claim}/service-account.name`]: 'robot',
      [`${claim}/service-account.uid`]: 'u',
    };
    const token = await new SignJWT({
      iss: 'kubernetes/serviceaccount',
      sub: 'system:serviceaccount:default:robot',
      ...claims,
    })
      .setProtectedHeader({ alg: 'RS256' })
      .sign(createPrivateKey(key));
    await put(deps, '', 'serviceaccounts', { metadata: { name: 'robot', namespace: 'default', uid: 'u' } });
    const data = { token: Buffer.from(token).toString('base64') };
    await put(deps, '', 'secrets', { metadata: { ...at, uid: 's', labels }, data });
    const labelsNow = async () =>
      (await deps.storage.get(storedAt('', 'secrets'), at, { match: 'latest' }))?.object['metadata'];
    return { answer: await bearer(token).catch((err: unknown) => err), labelsNow };
  }
  const today = new Date(startMs).toISOString().slice(0, 10);

  test('the date of last use is recorded on the Secret', async () => {
    const { answer, labelsNow } = await withSecret({ own: 'x' });
    expect(answer).toMatchObject({ name: 'system:serviceaccount:default:robot' });
    expect(await labelsNow()).toMatchObject({ labels: { own: 'x', [lastUsedLabel]: today } });
  });

  test('a token marked invalid is rejected, but its use is still recorded', async () => {
    const { answer, labelsNow } = await withSecret({ [invalidSinceLabel]: '2020-01-01' });
    expect(answer).toMatchObject(rejected);
    expect(await labelsNow()).toMatchObject({ labels: { [lastUsedLabel]: today } });
  });
});

describe('client certificates', () => {
  test('contain the user and groups; expired certificates and those from other CAs are rejected', async () => {
    const { ca, authenticateAs, deps } = await prepare();
    const cert = async (authority: typeof ca, notAfterMs: number) =>
      new X509Certificate(
        (
          await createCertificate(authority, {
            commonName: 'alice',
            organizations: ['dev', 'qa'],
            usages: ['client auth'],
            notBeforeMs: startMs - hourMs,
            notAfterMs,
          })
        ).certPem,
      );
    const good = await cert(ca, startMs + hourMs);
    const known = await authenticateAs({ certificate: good });
    expect(known).toMatchObject({ name: 'alice', groups: ['qa', 'dev', 'system:authenticated'] });
    expect(known?.extra['authentication.kubernetes.io/credential-id']?.[0]).toMatch(/^X509SHA256=[0-9a-f]{64}$/);
    deps.clock.advance(2 * hourMs);
    await expect(authenticateAs({ certificate: good })).rejects.toMatchObject(rejected);
    const other = await createCa('kubernetes', startMs - hourMs, startMs + 100 * hourMs);
    await expect(authenticateAs({ certificate: await cert(other, startMs + 100 * hourMs) })).rejects.toMatchObject(
      rejected,
    );
  });

  test('a certificate for servers only does not authenticate a client', async () => {
    const { ca, authenticateAs } = await prepare();
    const pair = await createCertificate(ca, {
      commonName: 'alice',
      usages: ['server auth'],
      notBeforeMs: startMs - hourMs,
      notAfterMs: startMs + hourMs,
    });
    await expect(authenticateAs({ certificate: new X509Certificate(pair.certPem) })).rejects.toMatchObject(rejected);
  });
});

describe('front proxy', () => {
  test('identity headers need a certificate of the proxy CA with an allowed name', async () => {
    const deps = testDeps();
    const proxyCa = await createCa('front-proxy-ca', startMs - hourMs, startMs + hourMs);
    deps.files
      .set('ca.crt', (await createCa('kubernetes', startMs - hourMs, startMs + hourMs)).certPem)
      .set('proxy.crt', proxyCa.certPem)
      .set('sa.key', key);
    const { tokenFile: _none, ...config } = base;
    const { authenticator } = await buildAuthentication(
      {
        ...config,
        requestHeader: {
          caFile: 'proxy.crt',
          allowedNames: ['front-proxy-client'],
          usernameHeaders: ['X-Remote-User'],
          uidHeaders: [],
          groupHeaders: ['X-Remote-Group'],
          extraHeaderPrefixes: ['X-Remote-Extra-'],
        },
      },
      deps,
    );
    const rawHeaders = ['X-Remote-User', 'zed', 'X-Remote-Group', 'g1', 'x-remote-group', 'g2'];
    const certificate = async (commonName: string) =>
      new X509Certificate(
        (
          await createCertificate(proxyCa, {
            commonName,
            usages: ['client auth'],
            notBeforeMs: startMs - hourMs,
            notAfterMs: startMs + hourMs,
          })
        ).certPem,
      );
    expect(
      await authenticator.authenticate({ rawHeaders, certificate: await certificate('front-proxy-client') }, startMs),
    ).toEqual({ name: 'zed', uid: '', groups: ['g1', 'g2', 'system:authenticated'], extra: {} });
    await expect(
      authenticator.authenticate({ rawHeaders, certificate: await certificate('other') }, startMs),
    ).rejects.toMatchObject(rejected);
    expect(await authenticator.authenticate({ rawHeaders }, startMs)).toMatchObject({ name: 'system:anonymous' });
  });
});

describe('tokens', () => {
  test('token file, anonymous requests and invalid tokens', async () => {
    const { bearer, authenticateAs } = await prepare();
    expect(await bearer('secret-a')).toEqual({
      name: 'alice',
      uid: 'alice-uid',
      groups: ['dev', 'qa', 'system:authenticated'],
      extra: {},
    });
    expect(await bearer('secret-b')).toMatchObject({ name: 'bob, jr', groups: ['system:authenticated'] });
    expect(await authenticateAs({})).toEqual({
      name: 'system:anonymous',
      uid: '',
      groups: ['system:unauthenticated'],
      extra: {},
    });
    expect(await authenticateAs({ rawHeaders: ['Authorization', 'Basic YTpi'] })).toMatchObject({
      name: 'system:anonymous',
    });
    await expect(bearer('wrong')).rejects.toMatchObject(rejected);
  });

  test('a token in a subprotocol is not forwarded', async () => {
    const token = `base64url.bearer.authorization.k8s.io.${Buffer.from('secret-a').toString('base64url')}`;
    const headers = { upgrade: 'websocket', 'sec-websocket-protocol': `${token}, binary.k8s.io` };
    const seen: unknown[] = [];
    const authenticator = {
      authenticate: ({ protocols }: RequestCredentials) => {
        seen.push(protocols);
        return Promise.resolve(undefined);
      },
    };
    await authenticate(
      { headers, request: { rawHeaders: [] }, info: { path: '/' } } as unknown as Exchange,
      { authenticator, clock: { nowMs: () => 0 } } as unknown as ServerContext,
    );
    expect(seen).toEqual([[token, 'binary.k8s.io']]);
    expect(headers['sec-websocket-protocol']).toBe('binary.k8s.io');
  });

  test('a token in a subprotocol is read as upstream does', async () => {
    const { authenticateAs } = await prepare();
    const offer = (...protocols: readonly string[]) => authenticateAs({ protocols });
    const token = (text: string) => `base64url.bearer.authorization.k8s.io.${text}`;
    const good = token(Buffer.from('secret-a').toString('base64url'));
    expect(await offer(good, 'binary.k8s.io')).toMatchObject({ name: 'alice' });
    expect(await offer('binary.k8s.io')).toMatchObject({ name: 'system:anonymous' });
    for (const refusedOffer of [[good], [good, good, 'x'], [token('?'), 'x'], [token('_w'), 'x'], [token('eA'), 'x']])
      await expect(offer(...refusedOffer)).rejects.toMatchObject(rejected);
  });

  test('anonymous requests can be disabled', async () => {
    const { authenticateAs } = await prepare({ anonymous: false });
    await expect(authenticateAs({})).rejects.toMatchObject(rejected);
  });

  test('bootstrap tokens are valid until they expire', async () => {
    const { deps, bearer } = await prepare();
    const data = (fields: Record<string, string>) =>
      Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, Buffer.from(value).toString('base64')]));
    await put(deps, '', 'secrets', {
      kind: 'Secret',
      apiVersion: 'v1',
      type: 'bootstrap.kubernetes.io/token',
      metadata: { namespace: 'kube-system', name: 'bootstrap-token-abcdef' },
      data: data({
        'token-id': 'abcdef',
        'token-secret': '0123456789abcdef',
        'usage-bootstrap-authentication': 'true',
        expiration: '2026-03-01T13:00:00Z',
        'auth-extra-groups': 'system:bootstrappers:kubeadm:default-node-token',
      }),
    });
    expect(await bearer('abcdef.0123456789abcdef')).toMatchObject({
      name: 'system:bootstrap:abcdef',
      groups: ['system:bootstrappers', 'system:bootstrappers:kubeadm:default-node-token', 'system:authenticated'],
    });
    await expect(bearer('abcdef.0123456789abcdee')).rejects.toMatchObject(rejected);
    deps.clock.advance(hourMs);
    await expect(bearer('abcdef.0123456789abcdef')).rejects.toMatchObject(rejected);
  });
});

describe('service account tokens', () => {
  const request = (deps: TestDeps, spec: object, name = 'sa', metadata: JsonObject = {}) => {
    const resource = new TokenRequestResource(
      { audiences: [issuer], maxExpirationSeconds: 0, extendExpiration: true },
      new TokenIssuer(issuer, loadSigningKey(key)),
      deps,
    );
    return resource.create({
      attributes: {
        user: user('admin'),
        verb: 'create',
        resourceRequest: true,
        path: '',
        group: '',
        version: 'v1',
        resource: 'serviceaccounts',
        subresource: 'token',
        namespace: 'ns',
        name,
      },
      query: new URLSearchParams(),
      dryRun: false,
      warn: () => undefined,
      signal: new AbortController().signal,
      body: { kind: 'TokenRequest', apiVersion: 'authentication.k8s.io/v1', metadata, spec: spec as never },
    });
  };
  const tokenOf = async (answer: Promise<unknown>) => ((await answer) as { status: { token: string } }).status.token;
  const pod = (nodeName?: string) => ({
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { namespace: 'ns', name: 'p' },
    spec: { serviceAccountName: 'sa', ...(nodeName === undefined ? {} : { nodeName }) },
  });

  async function withAccount() {
    const parts = await prepare();
    const account = await put(parts.deps, '', 'serviceaccounts', {
      kind: 'ServiceAccount',
      apiVersion: 'v1',
      metadata: { namespace: 'ns', name: 'sa' },
    });
    return { ...parts, uid: (account['metadata'] as { uid: string }).uid };
  }

  test('authenticate the account until they expire', async () => {
    const { deps, bearer, uid } = await withAccount();
    const token = await tokenOf(request(deps, {}));
    expect(await bearer(token)).toMatchObject({
      name: 'system:serviceaccount:ns:sa',
      uid,
      groups: ['system:serviceaccounts', 'system:serviceaccounts:ns', 'system:authenticated'],
    });
    await expect(bearer(`${token.slice(0, -6)}AAAAAA`)).rejects.toMatchObject(rejected);
    // The tolerance for clock differences is a minute.
    deps.clock.advance(hourMs + 59_000);
    await expect(bearer(token)).resolves.toBeDefined();
    deps.clock.advance(12_000);
    await expect(bearer(token)).rejects.toMatchObject(rejected);
  });

  test('of another audience are rejected', async () => {
    const { deps, bearer } = await withAccount();
    await expect(bearer(await tokenOf(request(deps, { audiences: ['vault'] })))).rejects.toMatchObject(rejected);
  });

  test('bound to a pod become invalid with the pod, once the cache entry has expired', async () => {
    const { deps, bearer } = await withAccount();
    await put(deps, '', 'nodes', { kind: 'Node', apiVersion: 'v1', metadata: { name: 'w1' } });
    await put(deps, '', 'pods', pod('w1'));
    const token = await tokenOf(
      request(deps, { expirationSeconds: 3607, boundObjectRef: { kind: 'Pod', apiVersion: 'v1', name: 'p' } }),
    );
    const claims = JSON.parse(Buffer.from(token.split('.')[1] as string, 'base64url').toString()) as {
      exp: number;
      iat: number;
      'kubernetes.io': { warnafter: number; node: { name: string } };
    };
    expect(claims.exp - claims.iat).toBe(365 * 24 * 3600);
    expect(claims['kubernetes.io'].warnafter - claims.iat).toBe(3607);
    expect(claims['kubernetes.io'].node.name).toBe('w1');
    expect((await bearer(token))?.extra).toMatchObject({
      'authentication.kubernetes.io/pod-name': ['p'],
      'authentication.kubernetes.io/node-name': ['w1'],
    });
    await deps.storage.delete((await import('../contracts/stored-resources.ts')).storedAt('', 'pods'), {
      namespace: 'ns',
      name: 'p',
    });
    deps.clock.advance(11_000);
    await expect(bearer(token)).rejects.toMatchObject(rejected);
  });

  test("requests are rejected with upstream's messages", async () => {
    const { deps } = await withAccount();
    await put(deps, '', 'pods', pod());
    await expect(request(deps, { expirationSeconds: 10 })).rejects.toMatchObject({
      status: 422,
      message:
        'TokenRequest.authentication.k8s.io "" is invalid: spec.expirationSeconds: Invalid value: 10: may not specify a duration less than 10 minutes',
    });
    await expect(
      request(deps, { boundObjectRef: { kind: 'Pod', apiVersion: 'v1', name: 'absent' } }),
    ).rejects.toMatchObject({
      status: 404,
      message: 'pods "absent" not found',
      details: { name: 'absent', kind: 'pods' },
    });
    await expect(
      request(deps, { boundObjectRef: { kind: 'Pod', apiVersion: 'v1', name: 'p', uid: 'other' } }),
    ).rejects.toMatchObject({
      status: 409,
      message:
        'Operation cannot be fulfilled on Pod "p": the UID in the bound object reference (other) does not match the UID in record. The object might have been deleted and then recreated',
    });
    const named = (metadata: JsonObject): Promise<unknown> => request(deps, {}, 'sa', metadata);
    await expect(named({ name: 'other' })).rejects.toMatchObject({
      status: 422,
      message:
        'TokenRequest.authentication.k8s.io "sa" is invalid: metadata.name: Invalid value: "other": must match the service account name if specified',
    });
    await expect(named({ uid: 'gone' })).rejects.toMatchObject({
      status: 409,
      message: expect.stringContaining(
        'Operation cannot be fulfilled on TokenRequest.authentication.k8s.io "sa": the UID in the token request (gone) does not match',
      ) as never,
    });
    await expect(
      request(deps, { boundObjectRef: { kind: 'Bogus', apiVersion: 'v1', name: 'p' } }),
    ).rejects.toMatchObject({ status: 400, message: 'cannot bind token to object of type /v1, Kind=Bogus' });
    await expect(request(deps, {}, 'absent')).rejects.toMatchObject({
      status: 404,
      message: 'serviceaccounts "absent" not found',
    });
  });
});
