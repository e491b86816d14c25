import { TestServer, type Reply } from '../testdata/api-server.ts';

const pods = '/api/v1/namespaces/default/pods';
const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';
const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
const merge = { 'content-type': 'application/merge-patch+json' };
let server: TestServer;

beforeAll(async () => {
  server = await new TestServer().start();
});
afterAll(() => server.end());

async function makePod(name: string, status?: object, more: object = {}): Promise<void> {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: { containers: [{ name: 'c', image: 'i' }], ...more },
  };
  expect((await server.send('POST', pods, { body: pod })).status).toBe(201);
  if (status !== undefined)
    expect((await server.send('PATCH', `${pods}/${name}/status`, { body: { status }, headers: merge })).status).toBe(
      200,
    );
}

async function makeBudget(name: string, app: string, status: object): Promise<void> {
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name },
    spec: { minAvailable: 1, selector: { matchLabels: { app } } },
  };
  expect((await server.send('POST', budgets, { body: budget })).status).toBe(201);
  const counts = {
    observedGeneration: 1,
    disruptionsAllowed: 0,
    currentHealthy: 1,
    desiredHealthy: 1,
    expectedPods: 1,
    ...status,
  };
  expect(
    (await server.send('PATCH', `${budgets}/${name}/status`, { body: { status: counts }, headers: merge })).status,
  ).toBe(200);
}

const evict = (name: string): Promise<Reply> =>
  server.send('POST', `${pods}/${name}/eviction`, {
    body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } },
  });
const causes = ({ body }: Reply): unknown => (body['details'] as { readonly causes?: unknown }).causes;

describe('eviction', () => {
  test('a pod with a node gets the condition DisruptionTarget first', async () => {
    await makePod('bound', ready, { nodeName: 'n' });
    expect(await evict('bound')).toMatchObject({ status: 201, body: { status: 'Success', code: 201 } });
    const { body } = await server.send('GET', `${pods}/bound`);
    expect(body['status']).toMatchObject({
      conditions: [
        { type: 'Ready' },
        {
          type: 'DisruptionTarget',
          status: 'True',
          reason: 'EvictionByEvictionAPI',
          message: 'Eviction API: evicting',
        },
      ],
    });
  });

  test('an eviction uses up a PDB and updates its condition', async () => {
    await makePod('spent', ready);
    await makeBudget('one', 'spent', { disruptionsAllowed: 1 });
    expect((await evict('spent')).status).toBe(201);
    expect((await server.send('GET', `${budgets}/one`)).body['status']).toMatchObject({
      disruptionsAllowed: 0,
      conditions: [{ type: 'DisruptionAllowed', status: 'False', reason: 'InsufficientPods' }],
    });
  });

  test('the previous version is accepted', async () => {
    await makePod('older', ready);
    expect(
      (
        await server.send('POST', `${pods}/older/eviction`, {
          body: { apiVersion: 'policy/v1beta1', kind: 'Eviction', metadata: { name: 'older' } },
        })
      ).status,
    ).toBe(201);
  });

  test('a pod that cannot be decoded is not evicted', async () => {
    const reply = await server.send('POST', `${pods}/unread/eviction`, {
      body: {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name: 'unread' },
        deleteOptions: { ignoreStoreReadErrorWithClusterBreakingPotential: true },
      },
    });
    expect([reply.status, causes(reply)]).toEqual([
      422,
      [
        {
          reason: 'FieldValueInvalid',
          message: 'Invalid value: true: can not be set for pod eviction, try after removing the option',
          field: 'deleteOptions.ignoreStoreReadErrorWithClusterBreakingPotential',
        },
      ],
    ]);
  });

  test('has delete options', async () => {
    await makePod('optional', ready);
    const reply = await server.send('POST', `${pods}/optional/eviction`, {
      body: {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name: 'optional' },
        deleteOptions: { dryRun: ['Some'] },
      },
    });
    expect([reply.status, causes(reply)]).toEqual([
      422,
      [
        {
          reason: 'FieldValueNotSupported',
          message: 'Unsupported value: ["Some"]: supported values: "All"',
          field: 'dryRun',
        },
      ],
    ]);
  });

  test('the reason of an error is that of the budget', async () => {
    await makePod('kept', ready);
    await makeBudget('none', 'kept', {});
    const message = async (status: object): Promise<unknown> => {
      await server.send('PATCH', `${budgets}/none/status`, { body: { status }, headers: merge });
      const reply = await evict('kept');
      expect([reply.status, reply.headers['retry-after']]).toEqual([429, undefined]);
      return causes(reply);
    };
    const condition = (reason: string): object => ({
      conditions: [
        {
          type: 'DisruptionAllowed',
          status: 'False',
          reason,
          message: 'why',
          lastTransitionTime: '2026-01-01T00:00:00Z',
          observedGeneration: 1,
        },
      ],
    });
    expect(await message({})).toEqual([
      { reason: 'DisruptionBudget', message: 'The disruption budget none needs 1 healthy pods and has 1 currently' },
    ]);
    expect(await message(condition('SyncFailed'))).toEqual([
      {
        reason: 'DisruptionBudget',
        message: 'The disruption budget none does not allow evicting pods currently because it failed sync: why',
      },
    ]);
    expect(await message({ currentHealthy: 2, ...condition('Other') })).toEqual([
      {
        reason: 'DisruptionBudget',
        message: 'The disruption budget none does not allow evicting pods currently (Other): why',
      },
    ]);
    await makeBudget('second', 'kept', {});
    expect(await evict('kept')).toMatchObject({
      status: 500,
      body: {
        metadata: {},
        status: 'Failure',
        message: 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.',
        code: 500,
      },
    });
  });
});

test("a binding's preconditions apply to the pod", async () => {
  await makePod('changed');
  const bind = (metadata: object): Promise<Reply> =>
    server.send('POST', `${pods}/changed/binding`, {
      body: { apiVersion: 'v1', kind: 'Binding', metadata: { name: 'changed', ...metadata }, target: { name: 'n' } },
    });
  const { status, body } = await bind({ resourceVersion: '1' });
  expect([status, body['message']]).toEqual([
    409,
    expect.stringMatching(/ResourceVersion in precondition: 1, ResourceVersion in object meta: \d+$/),
  ]);
  const { metadata } = (await server.send('GET', `${pods}/changed`)).body as { metadata: { resourceVersion: string } };
  expect((await bind({ resourceVersion: metadata.resourceVersion })).status).toBe(201);
});

test('a bound pod is no longer nominated, and gets the labels of the binding', async () => {
  await makePod('chosen', { nominatedNodeName: 'm' });
  expect(
    (
      await server.send('POST', `${pods}/chosen/binding`, {
        body: {
          apiVersion: 'v1',
          kind: 'Binding',
          metadata: { name: 'chosen', labels: { app: 'placed' } },
          target: { name: 'n' },
        },
      })
    ).status,
  ).toBe(201);
  const { metadata, spec, status } = (await server.send('GET', `${pods}/chosen`)).body as {
    readonly metadata: object;
    readonly spec: object;
    readonly status: object;
  };
  expect(metadata).toMatchObject({ labels: { app: 'placed' } });
  expect([spec, status]).toEqual([
    expect.objectContaining({ nodeName: 'n' }),
    expect.not.objectContaining({ nominatedNodeName: 'm' }),
  ]);
});

test('static pods cannot be changed', async () => {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'static', annotations: { 'kubernetes.io/config.mirror': 'x' } },
    spec: { nodeName: 'n', containers: [{ name: 'c', image: 'i' }] },
  };
  expect((await server.send('POST', pods, { body: pod })).status).toBe(201);
  const debug = await server.send('PATCH', `${pods}/static/ephemeralcontainers`, {
    body: { spec: { ephemeralContainers: [{ name: 'd', image: 'i' }] } },
    headers: merge,
  });
  expect(debug).toMatchObject({
    status: 422,
    body: { message: 'Pod "static" is invalid: []: Forbidden: static pods do not support ephemeral containers' },
  });
  const resize = await server.send('PATCH', `${pods}/static/resize`, { body: {}, headers: merge });
  expect(resize).toMatchObject({
    status: 422,
    body: { message: 'Pod "static" is invalid: []: Forbidden: static pods cannot be resized' },
  });
});

test('a resize that adds a container is rejected, not ignored', async () => {
  await makePod('sized');
  const { status, body } = await server.send('PATCH', `${pods}/sized/resize`, {
    body: {
      spec: {
        containers: [
          { name: 'c', image: 'i' },
          { name: 'd', image: 'i' },
        ],
      },
    },
    headers: merge,
  });
  expect([status, body['message']]).toEqual([
    422,
    'Pod "sized" is invalid: spec.containers: Forbidden: containers may not be added or removed on resize',
  ]);
});

test('a uid conflict while scaling names the scale subresource', async () => {
  const url = '/apis/apps/v1/namespaces/default/replicasets';
  const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  expect(
    (
      await server.send('POST', url, {
        body: {
          apiVersion: 'apps/v1',
          kind: 'ReplicaSet',
          metadata: { name: 'r' },
          spec: { selector: { matchLabels: { a: 'b' } }, template },
        },
      })
    ).status,
  ).toBe(201);
  const { status, body } = await server.send('PATCH', `${url}/r/scale`, {
    body: { metadata: { uid: 'gone' }, spec: { replicas: 2 } },
    headers: merge,
  });
  expect([status, body['message'], body['details']]).toEqual([
    409,
    expect.stringContaining(
      'Operation cannot be fulfilled on replicasets/scale.apps "r": Precondition failed: UID in precondition: gone, UID in object meta: ',
    ),
    { name: 'r', group: 'apps', kind: 'replicasets/scale' },
  ]);
});
