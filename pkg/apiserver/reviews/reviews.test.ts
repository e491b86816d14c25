import { generateKeyPairSync } from 'node:crypto';
import { checkLabelValue } from '../../api/names.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { buildAuthentication } from '../authentication/authentication.ts';
import { testDeps, user } from '../authentication/testdata/deps.ts';
import { virtualResources } from './virtual-resources.ts';

const issuer = 'https://kubernetes.default.svc.cluster.local';

async function start(authorizer: Partial<Authorizer> = {}) {
  const deps = testDeps();
  deps.files
    .set('tokens.csv', 'secret,alice,alice-uid,dev')
    .set(
      'sa.key',
      generateKeyPairSync('rsa', { modulusLength: 2048 })
        .privateKey.export({ type: 'pkcs8', format: 'pem' })
        .toString(),
    );
  const authentication = await buildAuthentication(
    {
      tokenFile: 'tokens.csv',
      bootstrapTokens: false,
      anonymous: true,
      issuers: [issuer],
      serviceAccountKeyFiles: ['sa.key'],
      serviceAccountLookup: true,
    },
    deps,
  );
  const requested: RequestAttributes[] = [];
  const full: Authorizer = {
    authorize: (attributes) => {
      requested.push(attributes);
      return Promise.resolve({ allowed: attributes.user.name === 'zed', reason: '' });
    },
    rulesFor: () => Promise.resolve({ resourceRules: [{ verbs: ['get'] }], nonResourceRules: [], incomplete: false }),
    ...authorizer,
  };
  const { resources, documents } = await virtualResources(
    {
      issuer,
      signingKeyFile: 'sa.key',
      maxExpirationSeconds: 0,
      extendExpiration: true,
      keySetUri: 'https://192.0.2.10:6443/openid/v1/jwks',
    },
    { authentication, authorizer: full },
    deps,
  );
  const create = async (resource: string, body: JsonObject, namespace = '') => {
    const handler = resources.find((candidate) => candidate.resource === resource);
    return handler?.create({
      attributes: {
        user: user('alice', 'dev'),
        verb: 'create',
        resourceRequest: true,
        path: '',
        group: handler.group,
        version: 'v1',
        resource,
        subresource: '',
        namespace,
        name: '',
      },
      query: new URLSearchParams(),
      dryRun: false,
      warn: () => undefined,
      signal: new AbortController().signal,
      body,
    });
  };
  return { create, documents, requested };
}

const pods = { verb: 'get', resource: 'pods', namespace: 'ns' };

describe('access reviews', () => {
  test("return the authorizer's decision and the spec", async () => {
    const { create, requested } = await start();
    expect(
      await create('subjectaccessreviews', {
        kind: 'SubjectAccessReview',
        apiVersion: 'authorization.k8s.io/v1',
        spec: {
          user: 'zed',
          resourceAttributes: {
            ...pods,
            labelSelector: { requirements: [{ key: 'a', operator: 'In', values: ['b'] }] },
            fieldSelector: { requirements: [{ key: 'c', operator: 'NotIn', values: ['d,e=f'] }] },
          },
        },
      }),
    ).toMatchObject({ kind: 'SubjectAccessReview', metadata: {}, status: { allowed: true } });
    expect(requested[0]).toMatchObject({
      verb: 'get',
      resource: 'pods',
      namespace: 'ns',
      version: '*',
      labelSelector: 'a=b',
      fieldSelector: 'c!=d\\,e\\=f',
    });
    expect(
      await create('selfsubjectaccessreviews', { spec: { nonResourceAttributes: { path: '/healthz', verb: 'get' } } }),
    ).toMatchObject({ status: { allowed: false, denied: true } });
    expect(requested[1]).toMatchObject({ resourceRequest: false, path: '/healthz', user: { name: 'alice' } });
    expect(await create('selfsubjectrulesreviews', { spec: { namespace: 'ns' } })).toMatchObject({
      spec: {},
      status: { resourceRules: [{ verbs: ['get'] }], incomplete: false },
    });
  });

  test('name the selectors that could not be parsed', async () => {
    const { create } = await start();
    const labelSelector = {
      requirements: [
        { key: 'a', operator: 'Exists' },
        { key: 'b', operator: 'Near' },
      ],
    };
    expect(
      await create('selfsubjectaccessreviews', {
        spec: { resourceAttributes: { ...pods, fieldSelector: { rawSelector: 'a=b,c' }, labelSelector } },
      }),
    ).toMatchObject({
      status: {
        evaluationError:
          'spec.resourceAttributes.fieldSelector ignored due to parse error; spec.resourceAttributes.labelSelector partially ignored due to parse error',
      },
    });
  });

  test.each([
    [
      'subjectaccessreviews',
      { resourceAttributes: pods },
      'spec.user: Invalid value: "": at least one of user or group must be specified',
    ],
    [
      'subjectaccessreviews',
      { user: 'zed' },
      'spec: Invalid value: null: exactly one of nonResourceAttributes or resourceAttributes must be specified',
    ],
    [
      'subjectaccessreviews',
      {
        user: 'zed',
        resourceAttributes: {
          ...pods,
          labelSelector: { requirements: [{ key: 'a', operator: 'Bogus' }], rawSelector: 'x' },
        },
      },
      'spec.resourceAttributes.labelSelector.rawSelector: Invalid value: "x": may not specified at the same time as requirements',
    ],
    [
      'subjectaccessreviews',
      {
        user: 'zed',
        resourceAttributes: { ...pods, labelSelector: { requirements: [{ key: 'a', operator: 'In', values: ['-'] }] } },
      },
      `spec.resourceAttributes.labelSelector.requirements[0].values[0]: Invalid value: "-": ${checkLabelValue('-').join('')}`,
    ],
    [
      'localsubjectaccessreviews',
      { user: 'zed', nonResourceAttributes: { path: '/', verb: 'get' } },
      'spec.nonResourceAttributes: Invalid value: {"Path":"/","Verb":"get"}: disallowed on this kind of request',
    ],
    [
      'localsubjectaccessreviews',
      { user: 'zed', resourceAttributes: { ...pods, namespace: 'other' } },
      'spec.resourceAttributes.namespace: Invalid value: "other": must match metadata.namespace',
    ],
  ])('%s with an error is rejected', async (resource, spec, text) => {
    const { create } = await start();
    await expect(create(resource, { spec: spec as JsonObject }, 'ns')).rejects.toMatchObject({
      status: 422,
      message: `.authorization.k8s.io "" is invalid: ${text}`,
    });
  });
});

describe('identity reviews', () => {
  test('return the user of a token, or an error', async () => {
    const { create } = await start();
    expect(await create('tokenreviews', { spec: { token: 'secret' } })).toMatchObject({
      status: {
        authenticated: true,
        user: { username: 'alice', uid: 'alice-uid', groups: ['dev', 'system:authenticated'] },
        audiences: [issuer],
      },
    });
    expect(await create('tokenreviews', { spec: { token: 'bogus' } })).toMatchObject({
      status: { user: {}, error: 'invalid bearer token' },
    });
    expect(
      (await create('tokenreviews', { spec: { token: 'secret', audiences: ['vault'] } }))?.['status'],
    ).not.toHaveProperty('authenticated');
    await expect(create('tokenreviews', { spec: {} })).rejects.toMatchObject({
      status: 400,
      message: 'token is required for TokenReview in authentication',
    });
    expect(await create('selfsubjectreviews', {})).toMatchObject({
      status: { userInfo: { username: 'alice', groups: ['dev', 'system:authenticated'] } },
    });
  });
});

test('the public keys are published', async () => {
  const { documents } = await start();
  const read = async (path: string) =>
    JSON.parse((await documents.find((document) => document.path === path)?.body())?.toString() ?? '') as JsonObject;
  expect(await read('/.well-known/openid-configuration')).toEqual({
    issuer,
    jwks_uri: 'https://192.0.2.10:6443/openid/v1/jwks',
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: ['RS256'],
  });
  expect(await read('/openid/v1/jwks')).toMatchObject({ keys: [{ use: 'sig', kty: 'RSA', alg: 'RS256', e: 'AQAB' }] });
});
