import type { JsonObject } from '../../base/json.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Storage } from '../storage/storage.ts';
import { TestServer, type Reply } from '../testdata/api-server.ts';

const pods = '/api/v1/namespaces/default/pods';
const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';
const merge = { 'content-type': 'application/merge-patch+json' };
const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
let server: TestServer;
/** Runs once, right after the eviction has read the pod. */
let meanwhile: (() => Promise<unknown>) | undefined;

const interrupted = (store: Storage): Storage =>
  new Proxy(store, {
    get: (target, name) => {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      if (name !== 'get') return value.bind(target) as unknown;
      return async (...args: Parameters<Storage['get']>) => {
        const stored = await store.get(...args);
        const interruption = args[0].name === 'pods' ? meanwhile : undefined;
        if (interruption !== undefined) {
          meanwhile = undefined;
          await interruption();
        }
        return stored;
      };
    },
  });

beforeAll(async () => {
  server = await new TestServer(interrupted).start();
  const budget = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'all' } };
  const spec = { minAvailable: 1, selector: { matchLabels: { app: 'web' } } };
  await server.send('POST', budgets, { body: { ...budget, spec } });
});
afterAll(() => server.end());

const setStatus = (path: string, status: object): Promise<Reply> =>
  server.send('PATCH', `${path}/status`, { body: { status }, headers: merge });

async function makePod(name: string, status: object): Promise<void> {
  const spec = { nodeName: 'n', containers: [{ name: 'c', image: 'i' }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: 'web' } }, spec };
  expect((await server.send('POST', pods, { body: pod })).status).toBe(201);
  await setStatus(`${pods}/${name}`, status);
}

const allow = (disruptionsAllowed: number, currentHealthy: number): Promise<Reply> =>
  setStatus(`${budgets}/all`, {
    observedGeneration: 1,
    disruptionsAllowed,
    currentHealthy,
    desiredHealthy: 1,
    expectedPods: 2,
  });

const evict = (name: string, deleteOptions?: JsonObject): Promise<Reply> =>
  server.send('POST', `${pods}/${name}/eviction`, {
    body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions },
  });

const isDeleted = async (name: string): Promise<boolean> => {
  const { status, body } = await server.send('GET', `${pods}/${name}`);
  return status === 404 || 'deletionTimestamp' in (body['metadata'] as object);
};

test('a pending pod that becomes ready during eviction is subject to its PDB', async () => {
  await allow(0, 1);
  await makePod('pending', { phase: 'Pending' });
  meanwhile = () => setStatus(`${pods}/pending`, ready);
  expect((await evict('pending')).status).toBe(429);
  expect(await isDeleted('pending')).toBe(false);
  await allow(1, 2);
  expect([(await evict('pending')).status, await isDeleted('pending')]).toEqual([201, true]);
});

test('an unready pod that becomes ready during eviction is kept, and the client must retry', async () => {
  await allow(0, 1);
  await makePod('unready', { phase: 'Running' });
  meanwhile = () => setStatus(`${pods}/unready`, ready);
  const { status, headers } = await evict('unready');
  expect([status, headers['retry-after'], await isDeleted('unready')]).toEqual([429, '10', false]);
  await setStatus(`${pods}/unready`, { conditions: null });
  expect([(await evict('unready')).status, await isDeleted('unready')]).toEqual([201, true]);
});

test('a new pod of the same name is not evicted for the old one', async () => {
  await allow(1, 1);
  await makePod('again', ready);
  meanwhile = async () => {
    await server.send('DELETE', `${pods}/again?gracePeriodSeconds=0`);
    await makePod('again', ready);
  };
  expect((await evict('again')).status).toBe(429);
  expect(await isDeleted('again')).toBe(false);
});

test("the client's resourceVersion precondition refers to the pod before eviction", async () => {
  await makePod('exact', { phase: 'Pending' });
  const { resourceVersion } = (await server.send('GET', `${pods}/exact`)).body['metadata'] as JsonObject;
  expect((await evict('exact', { preconditions: { resourceVersion: '1' } })).status).toBe(409);
  expect((await evict('exact', { preconditions: { resourceVersion } })).status).toBe(201);
  expect(await isDeleted('exact')).toBe(true);
});

test('a PDB with an invalid selector does not block evictions in its namespace', async () => {
  await makePod('free', ready);
  await allow(1, 2);
  const resource = storedAt('policy', 'poddisruptionbudgets');
  const metadata = { name: 'old', namespace: 'default', uid: 'old' };
  const selector = { matchLabels: { app: 'not a value' } };
  await server.storage.create(resource, metadata, { metadata, spec: { selector } });
  expect((await evict('free')).status).toBe(201);
});

test('deletecollection skips a new object that reuses a listed name', async () => {
  const all = '/api/v1/namespaces/default/pods?labelSelector=app%3Dweb&gracePeriodSeconds=0';
  await server.send('DELETE', all);
  await makePod('one', ready);
  meanwhile = async () => {
    await server.send('DELETE', `${pods}/one?gracePeriodSeconds=0`);
    await makePod('one', ready);
  };
  expect((await server.send('DELETE', all)).status).toBe(200);
  expect(await isDeleted('one')).toBe(false);
});

test('webhooks and policies for deletions are not invoked for evictions', async () => {
  const admission = '/apis/admissionregistration.k8s.io/v1';
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['DELETE'], resources: ['pods'] }];
  const make = (plural: string, kind: string, spec: object): Promise<Reply> =>
    server.send('POST', `${admission}/${plural}`, {
      body: { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: 'none' }, spec },
    });
  await make('validatingadmissionpolicies', 'ValidatingAdmissionPolicy', {
    matchConstraints: { resourceRules: rules },
    validations: [{ expression: 'false' }],
  });
  await make('validatingadmissionpolicybindings', 'ValidatingAdmissionPolicyBinding', {
    policyName: 'none',
    validationActions: ['Deny'],
  });
  await makePod('guarded', { phase: 'Failed' });
  await server.until(async () => (await server.send('DELETE', `${pods}/guarded?dryRun=All`)).status === 422);
  expect((await evict('guarded')).status).toBe(201);
});
