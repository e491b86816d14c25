import { createPrivateKey, createPublicKey, sign } from 'node:crypto';
import { at } from '../../api/behavior.ts';
import { Features } from '../../api/features/features.ts';
import { formatTime } from '../../api/meta/time.ts';
import { jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import { issuedStatus } from '../../client/testing/issue-pod-certificate.ts';
import { createStubRequest } from '../../base/pki/signing-requests.ts';
import { TestServer, type Reply } from '../testdata/api-server.ts';

const server = new TestServer();
const api = '/apis/certificates.k8s.io';
const bundles = `${api}/v1/clustertrustbundles`;
const requests = `${api}/v1/namespaces/default/podcertificaterequests`;
const betaRequests = `${api}/v1beta1/namespaces/default/podcertificaterequests`;
const core = '/api/v1/namespaces/default';
const signerName = 'example.com/pods';
const asNode = { 'impersonate-user': 'system:node:w1', 'impersonate-group': 'system:nodes' };
let spec: JsonObject;

const field = (reply: Reply, ...path: readonly (string | number)[]): JsonValue | undefined =>
  at(reply.body as JsonObject, ...path);
const causes = (reply: Reply): readonly string[] =>
  jsonObjects(field(reply, 'details', 'causes')).map((cause) => `${cause['field']}: ${cause['message']}`);

async function created(path: string, body: object): Promise<Reply> {
  const reply = await server.send('POST', path, { body });
  expect([reply.status, field(reply, 'message')]).toEqual([201, undefined]);
  return reply;
}

const request = (changes: JsonObject = {}): object => ({
  metadata: { generateName: 'r-' },
  spec: { ...spec, ...changes },
});
const nameOf = (reply: Reply): string => String(field(reply, 'metadata', 'name'));
const stub = async (algorithm: Parameters<typeof createStubRequest>[0]): Promise<string> =>
  (await createStubRequest(algorithm)).der.toString('base64');

function patch(path: string, body: object, headers: Record<string, string> = {}): Promise<Reply> {
  return server.send('PATCH', path, { body, headers: { 'content-type': 'application/merge-patch+json', ...headers } });
}

async function grant(user: string, rule: object): Promise<void> {
  const [rbac, metadata] = ['/apis/rbac.authorization.k8s.io/v1', { generateName: 'grant-' }];
  const role = await created(`${rbac}/clusterroles`, {
    metadata,
    rules: [{ apiGroups: ['certificates.k8s.io'], ...rule }],
  });
  const roleRef = { kind: 'ClusterRole', name: nameOf(role) };
  await created(`${rbac}/clusterrolebindings`, { metadata, roleRef, subjects: [{ kind: 'User', name: user }] });
}

beforeAll(async () => {
  await server.start({
    features: new Features('1.37'),
    enabledVersions: new Set(['certificates.k8s.io/v1beta1']),
    authorizationModes: ['Node', 'RBAC'],
    admission: { enabled: ['NodeRestriction'], disabled: ['ServiceAccount'] },
  });
  const podCertificate = { signerName, keyType: 'ED25519', keyPath: 'key' };
  const uid = async (path: string, name: string, more: object = {}): Promise<JsonValue | undefined> =>
    field(await created(path, { metadata: { name }, ...more }), 'metadata', 'uid');
  spec = {
    signerName,
    nodeName: 'w1',
    nodeUID: await uid('/api/v1/nodes', 'w1'),
    serviceAccountName: 'app',
    serviceAccountUID: await uid(`${core}/serviceaccounts`, 'app'),
    podName: 'web',
    podUID: await uid(`${core}/pods`, 'web', {
      spec: {
        nodeName: 'w1',
        serviceAccountName: 'app',
        containers: [{ name: 'c', image: 'i' }],
        volumes: [{ name: 'v', projected: { sources: [{ podCertificate }] } }],
      },
    }),
    stubPKCS10Request: await stub('Ed25519'),
  };
});

afterAll(() => server.end());

describe('ClusterTrustBundle', () => {
  const bundle = (name: string, trustBundle: string, signer?: string): object => ({
    metadata: { name },
    spec: { trustBundle, signerName: signer },
  });

  test.each<[string, (ca: string, leaf: string) => string, string]>([
    ['no certificate', () => 'text', 'at least one trust anchor must be provided'],
    ['a leaf', (ca, leaf) => ca + leaf, 'entry 1 does not have the CA bit set'],
    ['a duplicate', (ca) => `${ca}text\n${ca}`, 'duplicate trust anchor (indices [0 1])'],
    ['a key', (ca) => ca.replaceAll('CERTIFICATE', 'PRIVATE KEY'), 'entry 0 has bad block type: PRIVATE KEY'],
    ['headers', (ca) => ca.replace('\n', '\nName: value\n\n'), 'entry 0 has PEM block headers'],
    ['other bytes', (ca) => ca.replace('\nMII', '\nAAA'), 'entry 0 does not parse as X.509'],
  ])('rejects a bundle with %s', async (_, pem, detail) => {
    const body = bundle('bad', pem(server.ca.certPem, server.admin.certPem));
    expect(causes(await server.send('POST', bundles, { body }))).toEqual([
      `spec.trustBundle: Invalid value: "<value omitted>": ${detail}`,
    ]);
  });

  test('the name must match the signer, which is immutable', async () => {
    const pem = server.ca.certPem;
    expect(causes(await server.send('POST', bundles, { body: bundle('a', pem, signerName) }))).toEqual([
      'metadata.name: Invalid value: "a": ClusterTrustBundle for signerName example.com/pods must be named with prefix example.com:pods:',
    ]);
    await created(bundles, bundle('example.com:pods:a', pem, signerName));
    expect(causes(await patch(`${bundles}/example.com:pods:a`, { spec: { signerName: null } }))).toEqual([
      'metadata.name: Invalid value: "example.com:pods:a": ClusterTrustBundle without signer name must not have ":" in its name',
      'spec.signerName: Invalid value: "": field is immutable',
    ]);
    const listed = await server.send(
      'GET',
      `${api}/v1beta1/clustertrustbundles?fieldSelector=spec.signerName=${signerName}`,
    );
    expect(field(listed, 'items')).toMatchObject([{ metadata: { name: 'example.com:pods:a' } }]);
  });

  test('nodes and service accounts can read bundles, and other users cannot', async () => {
    const readers = [
      asNode,
      { 'impersonate-user': 'system:serviceaccount:default:app' },
      { 'impersonate-user': 'bob' },
    ];
    const replies = await Promise.all(readers.map((headers) => server.send('GET', bundles, { headers })));
    expect(replies.map(({ status }) => status)).toEqual([200, 200, 403]);
  });
});

describe('PodCertificateRequest', () => {
  test.each<[JsonObject, string]>([
    [{ podUID: '' }, 'spec.podUID: Invalid value: "": must not be empty'],
    [
      { signerName: 'a/b' },
      'spec.signerName: Invalid value: "a": should be a domain with at least two segments separated by dots',
    ],
    [
      { signerName: 'kubernetes.io/a', maxExpirationSeconds: 86_401 },
      'spec.maxExpirationSeconds: Invalid value: 86401: must be in the range [3600, 86400]',
    ],
    [{ stubPKCS10Request: 'AAAA' }, 'spec.stubPKCS10Request: Invalid value: must be a valid PKCS#10 CSR'],
    [
      { stubPKCS10Request: null },
      'spec: Invalid value: exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set',
    ],
  ])('rejects %j', async (changes, cause) => {
    expect(causes(await server.send('POST', requests, { body: request(changes) }))).toEqual([cause]);
  });

  test('rejects a weak key and a wrong signature', async () => {
    const { der } = await createStubRequest('Ed25519');
    der.fill(0, der.length - 8);
    const stubs = [await stub('RSA-2048'), der.toString('base64')];
    const replies = stubs.map((each) => server.send('POST', requests, { body: request({ stubPKCS10Request: each }) }));
    expect((await Promise.all(replies)).flatMap(causes)).toEqual([
      'spec.stubPKCS10Request: Invalid value: "2048-bit modulus": RSA keys must have modulus size 3072 or 4096',
      'spec.stubPKCS10Request: Invalid value: invalid signature',
    ]);
  });

  test("v1 keeps v1beta1's public key and proof in annotations", async () => {
    const key = createPrivateKey((await createStubRequest('ECDSA-P256')).keyPem);
    const pkixPublicKey = createPublicKey(key).export({ format: 'der', type: 'spki' }).toString('base64');
    const proving = (text: JsonValue | undefined): object => {
      const proofOfPossession = sign('sha256', Buffer.from(String(text)), key).toString('base64');
      return request({ stubPKCS10Request: null, pkixPublicKey, proofOfPossession });
    };
    expect(causes(await server.send('POST', betaRequests, { body: proving('another pod') }))).toEqual([
      'spec.proofOfPossession: Invalid value: could not verify proof-of-possession signature',
    ]);
    const name = nameOf(await created(betaRequests, proving(spec['podUID'])));
    const patched = await patch(`${requests}/${name}`, { metadata: { labels: { a: 'b' } } });
    expect(field(patched, 'metadata', 'annotations', 'certificates.k8s.io/initial-pkix-public-key')).toBe(
      pkixPublicKey,
    );
    expect(field(patched, 'spec')).not.toHaveProperty('pkixPublicKey');
    const beta = await server.send('GET', `${betaRequests}/${name}`);
    expect([field(beta, 'spec', 'pkixPublicKey'), field(beta, 'metadata', 'annotations')]).toEqual([
      pkixPublicKey,
      undefined,
    ]);
  });

  test('the issued certificate must match the request, and the status is then immutable', async () => {
    const path = `${requests}/${nameOf(await created(requests, request()))}`;
    const nowMs = Date.now();
    const issued = (changes: JsonObject = {}, atMs = nowMs): object =>
      issuedStatus(server.ca, { ...spec, ...changes }, atMs);
    const denied = { type: 'Denied', status: 'True', reason: 'No', lastTransitionTime: formatTime(nowMs) };
    const rejected: readonly (readonly [object, string])[] = [
      [issued({ stubPKCS10Request: await stub('ECDSA-P521') }), 'was not issued to the requested public key'],
      [issued({}, nowMs - 600_000), "must be set to within 5 minutes of kube-apiserver's current time"],
      [issued({ maxExpirationSeconds: 3599 }), '3599000000000: leaf certificate lifetime must be >= 1 hour'],
      [issued({ maxExpirationSeconds: 86_401 }), 'must be <= spec.maxExpirationSeconds (86400)'],
      [{ ...issued(), notAfter: null }, 'status.notAfter: Required value'],
      [{ ...issued(), beginRefreshAt: formatTime(nowMs) }, 'must be at least 10 minutes after status.notBefore'],
      [{ ...issued(), conditions: [denied] }, 'non-condition status fields must be empty'],
      [{ ...issued(), conditions: [] }, 'status is immutable unless transitioning'],
      [{ conditions: [{ ...denied, type: 'Approved' }] }, 'status.conditions.[0].type: Unsupported value: "Approved"'],
    ];
    for (const [status, detail] of rejected)
      expect(causes(await patch(`${path}/status`, { status }))).toEqual([expect.stringContaining(detail)]);
    expect((await patch(`${path}/status`, { status: issued() })).status).toBe(200);
    expect(causes(await patch(`${path}/status`, { status: issued() }))).toEqual([
      'status: Invalid value: immutable after PodCertificateRequest is issued, denied, or failed',
    ]);
    expect(causes(await patch(path, { spec: { podName: 'other' } }))).toEqual([
      expect.stringMatching(/^spec: .*field is immutable$/),
    ]);
    const table = await server.send('GET', path, {
      headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
    });
    expect(field(table, 'rows', 0, 'cells')).toEqual([
      expect.any(String),
      'web',
      'app',
      'w1',
      signerName,
      'Issued',
      '<none>',
    ]);
  });

  test('server-side apply changes the labels and the status', async () => {
    const name = nameOf(await created(requests, request()));
    const apply = (subresource: string, body: object): Promise<Reply> =>
      patch(
        `${requests}/${name}${subresource}?fieldManager=test`,
        { apiVersion: 'certificates.k8s.io/v1', kind: 'PodCertificateRequest', metadata: { name }, ...body },
        { 'content-type': 'application/apply-patch+yaml' },
      );
    await apply('', { metadata: { name, labels: { a: 'b' } } });
    const status = issuedStatus(server.ca, spec, Date.now());
    expect((await apply('/status', { status })).body).toMatchObject({ metadata: { labels: { a: 'b' } }, spec, status });
  });

  test('writing the status requires the verb sign', async () => {
    const path = `${requests}/${nameOf(await created(requests, request()))}/status`;
    const issue = (): Promise<Reply> =>
      patch(path, { status: issuedStatus(server.ca, spec, Date.now()) }, { 'impersonate-user': 'signer' });
    await grant('signer', { verbs: ['patch'], resources: ['podcertificaterequests/status'] });
    await server.until(async () => (await issue()).status !== 403);
    expect(causes(await issue())).toEqual([
      'spec.signerName: Forbidden: User "signer" is not permitted to "sign" for signer "example.com/pods"',
    ]);
    await grant('signer', { verbs: ['sign'], resources: ['signers'], resourceNames: ['example.com/*'] });
    await server.until(async () => (await issue()).status === 200);
  });
});

describe('a node', () => {
  const post = (changes: JsonObject): Promise<Reply> =>
    server.send('POST', requests, { body: request(changes), headers: asNode });

  test.each<[JsonObject, number, string]>([
    [{ nodeName: 'w2' }, 403, 'Spec.NodeName="w2", which is not the requesting node "w1"'],
    [{ nodeUID: 'x' }, 500, 'names node UID "x", inconsistent with the running node'],
    [{ podName: 'x' }, 500, 'pod "default/x" named in the PodCertificateRequest: pod "x" not found'],
    [{ podUID: 'x' }, 500, 'contains pod UID ("x") which differs from running pod'],
    [{ serviceAccountName: 'x' }, 403, 'contains serviceAccountName ("x") that differs from running pod ("app")'],
    [{ serviceAccountUID: 'x' }, 500, 'names service account UID "x", which differs'],
    [{ signerName: 'a.b/c' }, 403, 'does not mount a podCertificate projected volume for signer "a.b/c"'],
  ])('cannot request %j', async (changes, status, message) => {
    const reply = await post(changes);
    expect([reply.status, field(reply, 'message')]).toEqual([status, expect.stringContaining(message)]);
  });

  test.each(['request-serviceaccounts-podcertificate-signer', 'request-podcertificate-signer'])(
    'can request another signer with the verb %s',
    async (verb) => {
      await grant('system:node:w1', { verbs: [verb], resources: [`example.com:${verb}`], resourceNames: ['app'] });
      await server.until(async () => (await post({ signerName: `example.com/${verb}` })).status === 201);
    },
  );

  test('reads only its own requests, and cannot issue or delete them', async () => {
    const other = nameOf(await created(requests, request({ nodeName: 'w2' })));
    const own = `${requests}/${nameOf(await post({}))}`;
    const status = async (method: string, path: string): Promise<number> =>
      (await server.send(method, path, { headers: asNode })).status;
    await server.until(async () => (await status('GET', own)) === 200);
    expect(await status('GET', `${requests}?fieldSelector=spec.nodeName=w1`)).toBe(200);
    const denied = [
      status('GET', requests),
      status('GET', `${requests}/${other}`),
      status('PUT', `${own}/status`),
      status('DELETE', own),
    ];
    expect(await Promise.all(denied)).toEqual([403, 403, 403, 403]);
  });
});
