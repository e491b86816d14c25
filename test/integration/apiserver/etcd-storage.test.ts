import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { EtcdCluster, etcdAvailable } from '../../../pkg/etcd/client/etcd-cluster.fixture.ts';
import { openStorage } from '../../../pkg/apiserver/storage/open-storage.ts';
import type { StorageMediaType } from '../../../pkg/apiserver/storage/value-codec.ts';
import { contractPod, contractPods, storageContract } from '../../../pkg/apiserver/storage/storage.contract.ts';
import type { StorageEvent } from '../../../pkg/apiserver/storage/storage.ts';

const clock = new SystemClock();

/** Skipped where no etcd is installed (apt: etcd-server). */
describeWith(hostFeature('etcd', etcdAvailable))('EtcdStorage on a real etcd', () => {
  let cluster: EtcdCluster;
  let run = 0;
  beforeAll(async () => {
    cluster = await EtcdCluster.start(1);
  });
  afterAll(async () => {
    await cluster.stop();
  });

  // Every test has its own key prefix instead of its own etcd.
  const open = (prefix = `/test-${++run}`, mediaType: StorageMediaType = 'application/json') =>
    openStorage(
      {
        endpoints: cluster.endpoints,
        mediaType,
        prefix,
        compactionIntervalMs: 0,
      },
      { clock, logger: silentLogger, signal: new AbortController().signal },
    );

  const key = { namespace: 'a', name: 'x' };

  storageContract(async () => {
    const storage = open();
    return { storage, compact: (revision) => storage.compact(revision), close: () => storage.close() };
  });

  test('storage that writes JSON can read protobuf values, and the reverse; custom kinds are always JSON', async () => {
    const prefix = `/test-${++run}`;
    const [json, protobuf] = [open(prefix), open(prefix, 'application/vnd.kubernetes.protobuf')];
    const created = await protobuf.create(contractPods, key, contractPod('a', 'x', { app: 'web' }));
    expect(await json.get(contractPods, key)).toMatchObject({
      revision: created.revision,
      object: { kind: 'Pod', metadata: { labels: { app: 'web' } } },
    });
    await json.update(contractPods, key, (current) => ({
      ...current?.object,
      spec: { containers: [{ name: 'd', image: 'y' }] },
    }));
    expect((await protobuf.list(contractPods, { match: 'latest' })).items[0]?.object['spec']).toMatchObject({
      containers: [{ name: 'd', image: 'y' }],
    });
    const custom = {
      ...contractPods,
      prefix: '/registry/example.com/things',
      group: 'example.com',
      kind: 'Thing',
      name: 'things.example.com',
    };
    await protobuf.create(custom, key, {
      apiVersion: 'example.com/v1',
      kind: 'Thing',
      metadata: { namespace: 'a', name: 'x' },
      spec: 1,
    });
    const client = new EtcdClient({ endpoints: cluster.endpoints, clock, logger: silentLogger });
    const stored = await client.range({ key: `${prefix}/`, rangeEnd: Buffer.from(`${prefix}0`) });
    expect(stored.items.map((item) => [item.key.slice(prefix.length), item.value.subarray(0, 1).toString()])).toEqual([
      ['/example.com/things/a/x', '{'],
      ['/pods/a/x', '{'],
    ]);
    await Promise.all([json.close(), protobuf.close(), client.close()]);
  });

  test('a value that cannot be decoded fails as corrupt, and is served again once it is repaired', async () => {
    const prefix = `/test-${++run}`;
    const client = new EtcdClient({ endpoints: cluster.endpoints, clock, logger: silentLogger });
    const put = (value: string) =>
      client.txn({
        compare: [],
        success: [{ kind: 'put', key: `${prefix}/pods/a/x`, value: Buffer.from(value) }],
        failure: [],
      });
    await put('not an object');
    const storage = open(prefix);
    await expect(storage.get(contractPods, key)).rejects.toMatchObject({ code: 'corrupt' });
    await put(JSON.stringify(contractPod('a', 'x')));
    expect((await storage.list(contractPods, { match: 'latest' })).items).toHaveLength(1);
    await storage.close();
    await client.close();
  });

  test('writes of another API server are seen by latest reads at once, and an outdated cached object causes no error', async () => {
    const prefix = `/test-${++run}`;
    const [one, two] = [open(prefix), open(prefix)];
    await one.create(contractPods, key, { ...contractPod('a', 'x'), spec: { count: 0 } });
    await two.list(contractPods, { match: 'latest' });
    for (let i = 1; i <= 20; i++) {
      await one.update(contractPods, key, (current) => ({ ...current?.object, spec: { count: i } }));
      const listed = await two.list(contractPods, { match: 'latest' });
      expect(listed.items[0]?.object['spec']).toEqual({ count: i });
      await one.update(contractPods, key, (current) => ({ ...current?.object, spec: { count: -i } }));
      const seen = await two.update(contractPods, key, (current) => {
        const { count } = current?.object['spec'] as { count: number };
        if (count !== -i) throw new Error('refused on a stale object');
        return { ...current?.object, spec: { count: i } };
      });
      expect(seen.object['spec']).toEqual({ count: i });
    }
    await one.close();
    await two.close();
  });

  test('each of many concurrent gets sees everything that was written before it', async () => {
    const storage = open();
    const keyOf = (i: number): { readonly namespace: string; readonly name: string } => ({
      namespace: 'a',
      name: `x${i}`,
    });
    const rounds = Array.from({ length: 150 }, async (_, i) => {
      if (i % 3 === 0) return storage.get(contractPods, keyOf(i));
      const written = await storage.create(contractPods, keyOf(i), contractPod('a', `x${i}`));
      const read = await storage.get(contractPods, keyOf(i));
      expect(read?.revision).toBe(written.revision);
      return read;
    });
    expect((await Promise.all(rounds)).map((found) => found?.key.name)).toEqual(
      Array.from({ length: 150 }, (_, i) => (i % 3 === 0 ? undefined : `x${i}`)),
    );
    await storage.close();
  });

  test('createAll stores more objects than fit into a transaction, and never overwrites one', async () => {
    const storage = open();
    const items = Array.from({ length: 200 }, (_, index) => {
      const metadata = { namespace: 'a', name: `x${index}` };
      return { key: metadata, object: { apiVersion: 'v1', kind: 'Pod', metadata } };
    });
    expect(await storage.createAll(contractPods, items)).toBe(true);
    const stored = (await storage.list(contractPods, { match: 'latest' })).items;
    expect(stored).toHaveLength(200);
    expect(new Set(stored.map(({ revision }) => revision)).size).toBe(2);
    expect(await storage.createAll(contractPods, items.slice(0, 1))).toBe(false);
    expect((await storage.get(contractPods, { namespace: 'a', name: 'x0' }))?.revision).toBe(stored[0]?.revision);
    await storage.close();
  });

  test('objects with a time to live have a lease', async () => {
    const prefix = `/test-${++run}`;
    const storage = open(prefix);
    const created = await storage.create(contractPods, key, contractPod('a', 'x'), { ttlSeconds: 1 });
    const events = storage
      .watch(contractPods, { fromRevision: created.revision, signal: new AbortController().signal })
      [Symbol.asyncIterator]();
    expect([await storage.prolong(1), await storage.prolong(2)]).toEqual([true, false]);
    const event = (await events.next()).value as StorageEvent;
    expect(event.type).toBe('DELETED');
    expect(await storage.prolong(1)).toBe(false);
    await storage.close();
  });

  test('a watch from before the history of the cache fails as compacted', async () => {
    const storage = openStorage(
      {
        endpoints: cluster.endpoints,
        mediaType: 'application/json',
        prefix: `/test-${++run}`,
        compactionIntervalMs: 0,
        limits: { historyEventsMax: 2 },
      },
      { clock, logger: silentLogger, signal: new AbortController().signal },
    );
    const first = await storage.create(contractPods, key, contractPod('a', 'x'));
    await storage.list(contractPods, { match: 'latest' });
    for (let i = 0; i < 4; i++)
      await storage.create(contractPods, { namespace: 'a', name: `y${i}` }, contractPod('a', `y${i}`));
    await storage.list(contractPods, { match: 'latest' });
    const events = storage
      .watch(contractPods, { fromRevision: first.revision, signal: new AbortController().signal })
      [Symbol.asyncIterator]();
    await expect(events.next()).rejects.toMatchObject({ code: 'compacted' });
    await storage.close();
  });
});
