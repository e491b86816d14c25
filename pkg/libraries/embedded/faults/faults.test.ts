import { SystemClock } from '../../../base/clock.ts';
import { ApiClient } from '../../../client/api-client.ts';
import { configMaps, pods } from '../../../client/resources.ts';
import type { ConfigMap } from '../../../generated/types/core-v1.ts';
import { type ControlPlane, startControlPlane } from '../control-plane.ts';
import type { RequestResult } from './fault-types.ts';

const namespace = 'default';
const collection = '/api/v1/namespaces/default/configmaps';
let controlPlane: ControlPlane;
let alice: ApiClient;
let bob: ApiClient;

const clientOf = (user: string, ...groups: readonly string[]): ApiClient =>
  new ApiClient(
    { server: 'https://embedded' },
    controlPlane.transport(user, ...groups),
    { token: () => undefined },
    { clock: new SystemClock() },
  );

beforeEach(async () => {
  controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  [alice, bob] = [clientOf('alice', 'system:masters'), clientOf('bob', 'system:masters')];
});
afterEach(() => controlPlane.stop());

const create = (client: ApiClient, name: string): Promise<ConfigMap> =>
  client.create(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name } });

async function names(client: ApiClient, query = ''): Promise<readonly unknown[]> {
  const { items } = await client.raw<{ readonly items: readonly ConfigMap[] }>('GET', `${collection}${query}`);
  return items.map(({ metadata }) => metadata.name);
}

/** Opens a watch, and returns a function that reads its next event as "TYPE NAME" or "ERROR CODE". */
async function watch(user: string, revision: number): Promise<() => Promise<string>> {
  const path = `${collection}?watch=1&resourceVersion=${revision}`;
  const request = { method: 'GET', path, headers: {}, signal: new AbortController().signal };
  const chunks = (await controlPlane.transport(user, 'system:masters').send(request)).body[Symbol.asyncIterator]();
  const lines: string[] = [];
  return async () => {
    if (lines.length === 0)
      lines.push(
        ...String((await chunks.next()).value)
          .trim()
          .split('\n'),
      );
    const { type, object } = JSON.parse(lines.shift() ?? '') as { type: string; object: ConfigMap & { code?: number } };
    return `${type} ${object.code ?? object.metadata.name}`;
  };
}

test("a fault for one user does not affect another user's writes", async () => {
  controlPlane.faults.failWrites({ user: 'alice', status: 500 });
  await create(bob, 'b');
  await expect(create(alice, 'a')).rejects.toMatchObject({ status: 500 });
  expect(await names(bob)).toEqual(['b']);
});

test('a fault after the commit returns an error although the write is stored', async () => {
  const existing = await create(alice, 'a');
  controlPlane.faults.failWrites({ user: 'alice', afterCommit: true, times: 2 });
  await alice.update(configMaps, existing);
  await expect(create(alice, 'b')).rejects.toMatchObject({ status: 504 });
  await expect(alice.delete(configMaps, { namespace, name: 'a' })).rejects.toMatchObject({ status: 504 });
  await create(alice, 'c');
  expect(await names(bob)).toEqual(['b', 'c']);
});

test('an expired watch loses its held events and cannot be resumed', async () => {
  const { faults } = controlPlane;
  const revision = await controlPlane.currentRevision();
  const [ofAlice, ofBob] = [await watch('alice', revision), await watch('bob', revision)];
  const release = faults.holdWatches({ user: 'alice' });
  await create(bob, 'a');
  expect(await ofBob()).toBe('ADDED a');
  await faults.expireWatches({ user: 'alice' });
  release();
  expect(await ofAlice()).toBe('ERROR 410');
  expect(await (await watch('alice', revision))()).toBe('ERROR 410');
  const relisted = await watch('alice', await controlPlane.currentRevision());
  await create(bob, 'b');
  expect([await relisted(), await ofBob()]).toEqual(['ADDED b', 'ADDED b']);
});

test('stale reads affect only resourceVersion=0 of one user, and catch up when the fault ends', async () => {
  await create(bob, 'old');
  const revision = await controlPlane.currentRevision();
  await bob.delete(configMaps, { namespace, name: 'old' });
  await create(bob, 'new');
  const end = controlPlane.faults.serveStale({ user: 'alice', revision });
  expect(await names(alice, '?resourceVersion=0')).toEqual(['old']);
  expect([await names(alice), await names(bob, '?resourceVersion=0')]).toEqual([['new'], ['new']]);
  const next = await watch('alice', 0);
  expect(await next()).toBe('ADDED old');
  end();
  expect([await next(), await next()]).toEqual(['DELETED old', 'ADDED new']);
});

test('listeners see changes, no-op writes and denied requests', async () => {
  const results: Promise<RequestResult>[] = [];
  controlPlane.faults.onRequest((_, result) => void results.push(result));
  await alice.update(configMaps, await create(alice, 'a'));
  await expect(create(clientOf('eve'), 'e')).rejects.toMatchObject({ status: 403 });
  expect(await Promise.all(results)).toMatchObject([
    { unchanged: false, writes: [{ operation: 'CREATE', name: 'a' }] },
    { unchanged: true, writes: [] },
    { authorized: false, error: { status: 403 } },
  ]);
});

test('the immediate deletion of a pod is one write, and a hook can prevent all of it', async () => {
  await alice.raw('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: 'runner' } });
  const key = { namespace, name: 'p' };
  const spec = { serviceAccountName: 'runner', containers: [{ name: 'c', image: 'i' }] };
  await alice.create(pods, { apiVersion: 'v1', kind: 'Pod', metadata: key, spec });
  const end = controlPlane.faults.interceptWrites(({ operation }) =>
    operation === 'DELETE' ? { status: 409 } : undefined,
  );
  await expect(alice.delete(pods, key)).rejects.toMatchObject({ status: 409 });
  expect((await alice.get(pods, key))?.metadata.deletionTimestamp).toBeUndefined();
  end();
  const results: Promise<RequestResult>[] = [];
  controlPlane.faults.onRequest((_, result) => void results.push(result));
  await alice.delete(pods, key);
  expect(await Promise.all(results)).toMatchObject([{ writes: [{ operation: 'DELETE', name: 'p' }] }]);
});

describe.each([
  ['faults.clear()', async () => controlPlane.faults.clear()],
  ['reset()', () => controlPlane.reset()],
  ['restore()', () => controlPlane.restore(controlPlane.snapshot())],
])('after %s', (_, endFaults) => {
  test('no fault or hook fails a write', async () => {
    controlPlane.faults.failWrites({ resource: 'configmaps', status: 500 });
    controlPlane.faults.interceptWrites(() => ({ status: 500 }));
    await endFaults();
    expect(await create(alice, 'a')).toHaveProperty('metadata.name', 'a');
  });

  test('reads are current', async () => {
    controlPlane.faults.serveStale({ user: 'alice', revision: await controlPlane.currentRevision() });
    await endFaults();
    await create(bob, 'a');
    expect(await names(alice, '?resourceVersion=0')).toContain('a');
  });

  test('the controllers do not crash', async () => {
    const crash = controlPlane.crashControllersAfter(0);
    await endFaults();
    const manager = clientOf('system:kube-controller-manager', 'system:masters');
    expect(await create(manager, 'a')).toHaveProperty('metadata.name', 'a');
    await crash;
  });
});
