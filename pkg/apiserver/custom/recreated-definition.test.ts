import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { JsonObject } from '../../base/json.ts';
import { must } from '../../base/assert.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { type Clock, SystemClock, VirtualClock } from '../../base/clock.ts';
import { until } from '../../base/testing/until.ts';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { compileRules } from '../../api/structural/rule-set.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { storageResource } from '../contracts/stored-resources.ts';
import { markCrdTerminating } from '../objects/mark-crd-terminating.ts';
import { ResourceTable } from '../resources/served-resource.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import type { Storage, StorageResource, Stored } from '../storage/storage.ts';
import { CustomResources } from './custom-resources.ts';
import type { StructuralSchema } from '../../api/structural/schema.ts';

const definitions = must(
  storageResource('apiextensions.k8s.io', 'customresourcedefinitions', defaultKubernetesVersion),
  'they are stored',
);
const key = { namespace: '', name: 'foos.example.com' };
const foos: StorageResource = {
  name: key.name,
  prefix: '/registry/example.com/foos',
  group: 'example.com',
  kind: 'Foo',
  namespaced: true,
  storageVersion: 'example.com/v1',
};

/** Simulates a busy server: each call of the method for custom objects waits for `gate`. */
const busy = (store: Storage, method: keyof Storage, gate: () => Promise<void>): Storage =>
  new Proxy(store, {
    get: (target, name) => {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      if (name !== method) return value.bind(target) as unknown;
      return async (resource: StorageResource, ...args: readonly unknown[]) => {
        if (resource.group === foos.group) await gate();
        return value.call(target, resource, ...args) as unknown;
      };
    },
  });

function start(
  storage: Storage,
  signal: AbortSignal,
  serverCount = 1,
  clock: Clock = new SystemClock(),
): Promise<void> {
  const unchanged = { convert: async (object: JsonObject) => object, immediate: (object: JsonObject) => object };
  return new CustomResources({
    storage,
    table: new ResourceTable(behaviorOf, defaultFeatures, () => true),
    clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    serverCount,
    serving: {
      features: defaultFeatures,
      converter: () => unchanged,
      rules: (schema: StructuralSchema) => compileRules(schema, { version: defaultKubernetesVersion }),
    },
  } as unknown as ConstructorParameters<typeof CustomResources>[0]).run(signal);
}

async function define(store: Storage, uid: string): Promise<void> {
  const names = { plural: 'foos', singular: 'foo', kind: 'Foo', listKind: 'FooList' };
  const schema = { openAPIV3Schema: { type: 'object' } };
  await store.create(definitions, key, {
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1',
    metadata: { name: key.name, uid, generation: 1 },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names,
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
    status: { storedVersions: ['v1'] },
  });
}

test('with several API servers, a CRD is established after five seconds', async () => {
  const store = new MemoryStorage();
  const clock = new VirtualClock(0);
  const stop = new AbortController();
  const running = start(store, stop.signal, 2, clock);
  const stored = async (): Promise<string> => JSON.stringify(await store.get(definitions, key));
  await define(store, 'a');
  await advanceSeconds(clock, 4);
  expect(await stored()).toContain('"Established","status":"False"');
  await advanceSeconds(clock, 3);
  expect(await stored()).toContain('"Established","status":"True"');
  stop.abort();
  await running;
});

test('cleanup of a deleted CRD does not affect a recreated CRD with the same name', async () => {
  const store = new MemoryStorage();
  const stop = new AbortController();
  let open = (): void => undefined;
  const gate = new Promise<void>((resolve) => {
    open = resolve;
  });
  const servers = [
    start(store, stop.signal),
    start(
      busy(store, 'list', () => gate),
      stop.signal,
    ),
  ];
  const create = async (uid: string): Promise<void> => {
    await define(store, uid);
    await until(async () =>
      JSON.stringify(await store.get(definitions, key)).includes('"Established","status":"True"'),
    );
    const metadata = { name: 'a', namespace: 'x', uid: `object-of-${uid}` };
    await store.create(foos, { namespace: 'x', name: 'a' }, { kind: 'Foo', apiVersion: 'example.com/v1', metadata });
  };
  await create('first');
  await store.update(definitions, key, (now) =>
    markCrdTerminating(must(now, 'the definition exists').object, '2030-01-01T00:00:00Z'),
  );
  await until(async () => (await store.get(definitions, key)) === undefined);
  await create('second');
  open();
  await new Promise<void>((resolve) => {
    setTimeout(resolve, 50);
  });
  expect((await store.get(definitions, key))?.object['metadata']).toMatchObject({ uid: 'second' });
  expect((await store.list(foos, { match: 'latest' })).items).toHaveLength(1);
  stop.abort();
  await Promise.all(servers);
});

test.each(['list', 'get', 'update'] as const)(
  'a rollback during the %s of a custom object ends the cleanup of its CRD',
  async (method) => {
    const store = new MemoryStorage();
    const clock = new VirtualClock(0);
    const stop = new AbortController();
    const reached = Promise.withResolvers<void>();
    const rolledBack = Promise.withResolvers<void>();
    const gate = (): Promise<void> => {
      reached.resolve();
      return rolledBack.promise;
    };
    const running = start(busy(store, method, gate), stop.signal, 1, clock);
    await define(store, 'uid');
    await advanceSeconds(clock, 1);
    const createFoo = (name: string, finalizers: readonly string[]): Promise<Stored> => {
      const metadata = { name, namespace: 'x', uid: name, finalizers };
      return store.create(foos, { namespace: 'x', name }, { kind: 'Foo', apiVersion: 'example.com/v1', metadata });
    };
    const first = await createFoo('a', ['example.com/keep']);
    const untouched = await createFoo('b', []);
    const saved = must(await store.get(definitions, key), 'the definition exists');
    await store.update(definitions, key, () => markCrdTerminating(saved.object, '2030-01-01T00:00:00Z'));
    await reached.promise;

    store.overwrite(foos, first.key, undefined);
    store.overwrite(definitions, key, undefined);
    store.overwrite(definitions, key, saved.object);
    store.overwrite(foos, first.key, first.object);
    const restoredDefinition = await store.get(definitions, key);
    const restoredFirst = await store.get(foos, first.key);
    await advanceSeconds(clock, 1);
    rolledBack.resolve();
    await advanceSeconds(clock, 2);
    stop.abort();
    await running;

    expect(await store.get(definitions, key)).toEqual(restoredDefinition);
    expect(await store.get(foos, first.key)).toEqual(restoredFirst);
    expect(await store.get(foos, untouched.key)).toEqual(untouched);
  },
);
