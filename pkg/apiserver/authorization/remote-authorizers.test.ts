import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { WatchedFiles } from '../files/watched-files.ts';
import { HttpsPeer, type PeerResponse } from '../testdata/https-peer.ts';
import { testDeps, user, type TestDeps } from '../authentication/testdata/deps.ts';
import { buildAuthorization, type AuthorizationConfig } from './authorization.ts';
import { readAuthorizationFile } from './authorization-file.ts';
import { compileMatchCondition } from './match-condition.ts';
import { WebhookAuthorizer } from './webhook.ts';
import { JsonClient } from '../outgoing/json-client.ts';

function get(name: string, more: Partial<RequestAttributes> = {}): RequestAttributes {
  return {
    user: user(name, 'dev'),
    verb: 'get',
    resourceRequest: true,
    path: '/x',
    group: '',
    version: 'v1',
    resource: 'pods',
    subresource: '',
    namespace: 'ns',
    name: 'p',
    ...more,
  };
}
const url = (name: string, path: string, verb = 'get'): RequestAttributes =>
  get(name, { resourceRequest: false, path, verb, group: '', version: '', resource: '', namespace: '', name: '' });

describe('ABAC', () => {
  const line = (spec: object): string =>
    JSON.stringify({ apiVersion: 'abac.authorization.kubernetes.io/v1beta1', kind: 'Policy', spec });
  async function allowed(lines: readonly string[], attributes: RequestAttributes): Promise<boolean | undefined> {
    const deps = testDeps();
    deps.files.set('policies', lines.join('\n'));
    const { authorizer } = await buildAuthorization({ modes: ['ABAC'], nodeRules: [], policyFile: 'policies' }, deps);
    return (await authorizer.authorize(attributes)).allowed;
  }

  test.each([
    ['a user, everywhere', { user: 'alice', namespace: '*', resource: '*', apiGroup: '*' }, get('alice'), true],
    ['another user', { user: 'alice', namespace: '*', resource: '*', apiGroup: '*' }, get('bob'), undefined],
    ['a group', { group: 'dev', namespace: 'ns', resource: 'pods', apiGroup: '' }, get('bob'), true],
    [
      'user and group, both needed',
      { user: 'alice', group: 'ops', namespace: '*', resource: '*', apiGroup: '*' },
      get('alice'),
      undefined,
    ],
    [
      'reads only',
      { user: 'alice', readonly: true, namespace: '*', resource: '*', apiGroup: '*' },
      get('alice', { verb: 'create' }),
      undefined,
    ],
    ['another namespace', { user: 'alice', namespace: 'other', resource: '*', apiGroup: '*' }, get('alice'), undefined],
    [
      'another API group',
      { user: 'alice', namespace: '*', resource: 'pods', apiGroup: 'apps' },
      get('alice'),
      undefined,
    ],
    ['no user or group', { namespace: '*', resource: '*', apiGroup: '*' }, get('alice'), undefined],
    ['any user', { user: '*', namespace: '*', resource: '*', apiGroup: '*' }, get('zed'), true],
    [
      'any user, for an anonymous request',
      { user: '*', namespace: '*', resource: '*', apiGroup: '*' },
      get('x', { user: { name: 'system:anonymous', uid: '', groups: ['system:unauthenticated'], extra: {} } }),
      undefined,
    ],
    ['a path', { user: 'alice', readonly: true, nonResourcePath: '/healthz/*' }, url('alice', '/healthz/ping'), true],
    ['another path', { user: 'alice', nonResourcePath: '/healthz/*' }, url('alice', '/version'), undefined],
  ])('%s', async (_, spec, attributes, want) => {
    expect(await allowed(['# comment', '', line(spec)], attributes)).toBe(want);
  });

  test('lines without a version match everything in their missing fields', async () => {
    expect(await allowed(['{"user":"alice"}'], get('alice', { group: 'apps' }))).toBe(true);
    expect(await allowed(['{"user":"alice"}'], url('alice', '/version'))).toBe(true);
    expect(await allowed(['{"user":"alice","resource":"pods"}'], url('alice', '/version'))).toBeUndefined();
  });

  test('an invalid line stops the server; rules are listed', async () => {
    await expect(allowed(['{'], get('a'))).rejects.toThrow('error reading policy file policies, line 0');
    await expect(buildAuthorization({ modes: ['ABAC'], nodeRules: [] }, testDeps())).rejects.toThrow(
      '--authorization-policy-file',
    );
    const deps = testDeps();
    deps.files.set(
      'p',
      [
        line({ user: 'alice', readonly: true, namespace: '*', resource: 'pods', apiGroup: '' }),
        line({ user: 'alice', nonResourcePath: '/x' }),
      ].join('\n'),
    );
    const { authorizer } = await buildAuthorization(
      { modes: ['ABAC', 'AlwaysDeny'], nodeRules: [], policyFile: 'p' },
      deps,
    );
    expect(await authorizer.rulesFor(user('alice'), 'ns')).toEqual({
      resourceRules: [{ verbs: ['get', 'list', 'watch'], apiGroups: [''], resources: ['pods'] }],
      nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['/x'] }],
      incomplete: false,
    });
    expect(await authorizer.authorize(get('zed'))).toEqual({
      allowed: undefined,
      reason: 'No policy matched.\nEverything is forbidden.',
    });
  });
});

describe('the webhook', () => {
  let peer: HttpsPeer;
  beforeAll(async () => {
    peer = await HttpsPeer.start();
  });
  afterAll(() => peer.stop());
  beforeEach(() => {
    peer.requests.length = 0;
    peer.handle = ({ body }): PeerResponse => {
      const { user: name } = (body as { readonly spec: { readonly user: string } }).spec;
      if (name === 'broken') return { status: 400, body: {} };
      if (name === 'both') return { body: { status: { allowed: true, denied: true, reason: 'unsure' } } };
      return {
        body: {
          kind: 'SubjectAccessReview',
          status:
            name === 'alice'
              ? { allowed: true, reason: 'yes' }
              : name === 'mallory'
                ? { allowed: false, denied: true, reason: 'never' }
                : { allowed: false, reason: 'unknown' },
        },
      };
    };
  });

  async function build(
    more: Partial<AuthorizationConfig> = {},
  ): Promise<{ readonly deps: TestDeps; readonly authorize: (attributes: RequestAttributes) => Promise<unknown> }> {
    const deps = testDeps();
    deps.files.set('hook', peer.kubeconfig({ token: 't' }));
    const { authorizer } = await buildAuthorization(
      {
        modes: ['Webhook', 'AlwaysAllow'],
        nodeRules: [],
        webhook: { configFile: 'hook', version: 'v1', authorizedTtlMs: 300_000, unauthorizedTtlMs: 30_000 },
        ...more,
      },
      deps,
    );
    return { deps, authorize: (attributes) => authorizer.authorize(attributes) };
  }

  test('allows, denies, or has no opinion', async () => {
    const { authorize } = await build();
    const labelSelector = 'tier in (db,web),!old';
    expect(await authorize(get('alice', { fieldSelector: 'a=b\\,c,d!=e', labelSelector }))).toEqual({
      allowed: true,
      reason: 'yes',
    });
    expect(await authorize(get('mallory'))).toEqual({ allowed: false, reason: 'never' });
    expect(await authorize(get('both'))).toMatchObject({ allowed: false, reason: 'unsure' });
    expect(await authorize(get('bob'))).toEqual({ allowed: true, reason: '' });
    expect(await authorize(url('alice', '/healthz'))).toEqual({ allowed: true, reason: 'yes' });
    expect(peer.requests[0]?.body).toMatchObject({
      kind: 'SubjectAccessReview',
      apiVersion: 'authorization.k8s.io/v1',
      spec: {
        user: 'alice',
        groups: ['dev', 'system:authenticated'],
        resourceAttributes: {
          namespace: 'ns',
          verb: 'get',
          version: 'v1',
          resource: 'pods',
          name: 'p',
          fieldSelector: {
            requirements: [
              { key: 'a', operator: 'In', values: ['b,c'] },
              { key: 'd', operator: 'NotIn', values: ['e'] },
            ],
          },
          labelSelector: {
            requirements: [
              { key: 'old', operator: 'DoesNotExist' },
              { key: 'tier', operator: 'In', values: ['db', 'web'] },
            ],
          },
        },
      },
    });
    expect(peer.requests[4]?.body).toMatchObject({
      spec: { nonResourceAttributes: { path: '/healthz', verb: 'get' } },
    });
  });

  test('decisions are cached, positive ones longer', async () => {
    const { authorize, deps } = await build();
    for (let i = 0; i < 2; i++) for (const name of ['alice', 'bob']) await authorize(get(name));
    expect(peer.requests).toHaveLength(2);
    deps.clock.advance(30_000);
    for (const name of ['alice', 'bob']) await authorize(get(name));
    expect(peer.requests).toHaveLength(3);
    deps.clock.advance(300_000);
    await authorize(get('alice'));
    expect(peer.requests).toHaveLength(4);
  });

  test('a failed webhook has no opinion and reports the error; it is not cached', async () => {
    const { authorize } = await build({ modes: ['Webhook', 'AlwaysDeny'] });
    for (let i = 0; i < 2; i++)
      expect(await authorize(get('broken'))).toMatchObject({
        allowed: undefined,
        error: expect.stringContaining('returned 400') as unknown,
      });
    expect(peer.requests).toHaveLength(2);
  });

  test('v1beta1 has other field names', async () => {
    const { authorize } = await build({
      webhook: { configFile: 'hook', version: 'v1beta1', authorizedTtlMs: 0, unauthorizedTtlMs: 0 },
    });
    await authorize(get('alice', { labelSelector: 'x' }));
    expect(peer.requests[0]?.body).toMatchObject({
      apiVersion: 'authorization.k8s.io/v1beta1',
      spec: { group: ['dev', 'system:authenticated'] },
    });
    expect(JSON.stringify(peer.requests[0]?.body)).not.toContain('labelSelector');
  });

  test('match conditions decide whether it is called; an evaluation error is a failure', async () => {
    const deps = testDeps();
    const make = (
      matchConditions: readonly ((request: object) => boolean)[],
      failurePolicy: 'NoOpinion' | 'Deny',
    ): WebhookAuthorizer =>
      new WebhookAuthorizer(
        new JsonClient({ url: peer.url, ca: peer.ca.certPem }, deps),
        {
          name: 'w',
          version: 'v1',
          authorizedTtlMs: 0,
          unauthorizedTtlMs: 0,
          timeoutMs: 1000,
          failurePolicy,
          matchConditions,
        },
        deps,
      );
    const fails = (): boolean => {
      throw new Error('no such key');
    };
    expect(await make([() => false, fails], 'Deny').authorize(get('alice'))).toEqual({
      allowed: undefined,
      reason: '',
    });
    expect(await make([() => true, fails], 'Deny').authorize(get('alice'))).toEqual({
      allowed: false,
      reason: '',
      error: 'no such key',
    });
    expect(await make([fails], 'NoOpinion').authorize(get('alice'))).toEqual({
      allowed: undefined,
      reason: '',
      error: 'no such key',
    });
    expect(peer.requests).toHaveLength(0);
    expect(await make([() => true], 'NoOpinion').authorize(get('alice'))).toMatchObject({ allowed: true });
  });

  test('match conditions are expressions over the review', () => {
    const holds = (expression: string, request: object): boolean =>
      compileMatchCondition(expression, defaultKubernetesVersion)(request as never);
    const request = {
      user: 'alice',
      groups: ['dev'],
      resourceAttributes: { namespace: 'kube-system', verb: 'get', resource: 'pods', version: 'v1' },
    };
    expect(holds('has(request.resourceAttributes)', request)).toBe(true);
    expect(
      holds('request.resourceAttributes.namespace == "kube-system" && !("system:masters" in request.groups)', request),
    ).toBe(true);
    expect(
      holds("!('system:serviceaccounts:kube-system' in request.groups)", {
        user: 'x',
        groups: ['system:serviceaccounts:kube-system'],
      }),
    ).toBe(false);
    expect(() =>
      holds('request.resourceAttributes.verb == "get"', {
        user: 'x',
        nonResourceAttributes: { path: '/', verb: 'get' },
      }),
    ).toThrow('no such key');
    for (const expression of [
      'request.resourceAttributes.subresource != "status"',
      'request.resourceAttributes.name == "" && has(request.resourceAttributes.name)',
      'request.uid == "" && !("a" in request.extra) && !has(request.nonResourceAttributes)',
      '!has(request.resourceAttributes.fieldSelector)',
    ])
      expect([expression, holds(expression, request)]).toEqual([expression, true]);
    expect(holds('"dev" in request.groups', { user: 'x' })).toBe(false);
    expect(() => compileMatchCondition('request.user', defaultKubernetesVersion)).toThrow(
      'must evaluate to bool, not string',
    );
    expect(() => compileMatchCondition('request.nothing == 1', defaultKubernetesVersion)).toThrow(
      "undefined field 'nothing'",
    );
  });

  const row = (name: string, more: object = {}): object => ({
    type: 'Webhook',
    name,
    webhook: {
      timeout: '3s',
      subjectAccessReviewVersion: 'v1',
      failurePolicy: 'Deny',
      connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/hook' },
      ...more,
    },
  });
  const config = (...authorizers: readonly object[]): string =>
    JSON.stringify({ kind: 'AuthorizationConfiguration', apiVersion: 'apiserver.config.k8s.io/v1', authorizers });

  test('a configuration file orders authorizers, and is reloaded', async () => {
    const deps = testDeps();
    deps.files
      .set('/hook', peer.kubeconfig())
      .set('config', config(row('first'), { type: 'AlwaysAllow', name: 'rest' }));
    const watched = new WatchedFiles(deps.readText, deps);
    const { authorizer } = await buildAuthorization({ modes: [], nodeRules: [], file: 'config' }, {
      ...deps,
      watched,
    } as never);
    expect(await authorizer.authorize(get('mallory'))).toMatchObject({ allowed: false });
    expect(await authorizer.authorize(get('broken'))).toMatchObject({
      allowed: false,
      error: expect.any(String) as unknown,
    });
    expect(await authorizer.authorize(get('bob'))).toMatchObject({ allowed: true });
    deps.files.set('config', config({ type: 'AlwaysAllow', name: 'rest' }));
    await watched.check();
    expect(await authorizer.authorize(get('mallory'))).toMatchObject({ allowed: true });
    deps.files.set('config', config({ type: 'RBAC', name: 'rbac' }));
    await watched.check();
    expect(await authorizer.authorize(get('mallory'))).toMatchObject({ allowed: true });
  });

  test.each([
    [[], 'at least one authorization mode must be defined'],
    [[{ type: 'Bogus', name: 'a' }], 'authorizers[0].type: Unsupported value: "Bogus"'],
    [[row('a', { matchCondition: [] })], 'authorizers[0].webhook.matchCondition: unknown field'],
    [[{ type: 'RBAC', name: 'A B' }], 'authorizers[0].name: Invalid value'],
    [
      [
        { type: 'RBAC', name: 'a' },
        { type: 'Node', name: 'a' },
      ],
      'authorizers[1].name: Duplicate value: "a"',
    ],
    [
      [
        { type: 'RBAC', name: 'a' },
        { type: 'RBAC', name: 'b' },
      ],
      'authorizers[1].type: Duplicate value: "RBAC"',
    ],
    [[row('w', { timeout: '40s' })], 'webhook.timeout: Invalid value: must be <= 30s'],
    [[row('w', { failurePolicy: '' })], 'webhook.failurePolicy: Unsupported value'],
    [[row('w', { connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: 'hook' } })], 'must be an absolute path'],
  ])('an invalid file is rejected: %#', (authorizers, cause) => {
    expect(() => readAuthorizationFile(JSON.parse(config(...authorizers)), () => () => true)).toThrow(cause);
  });
});
