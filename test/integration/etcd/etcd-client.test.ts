import { Etcd3 } from 'etcd3';
import { must } from '../../../pkg/base/assert.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { EtcdCluster, etcdAvailable } from '../../../pkg/etcd/client/etcd-cluster.fixture.ts';
import type { KeyEvent } from '../../../pkg/etcd/client/responses.ts';

const clock = new SystemClock();

/** Skipped where no etcd is installed (apt: etcd-server). */
describeWith(hostFeature('etcd', etcdAvailable))('EtcdClient', () => {
  let cluster: EtcdCluster;
  let client: EtcdClient;
  beforeAll(async () => {
    cluster = await EtcdCluster.start(1);
    // Nothing listens at the first address, so every test here also tests failover.
    client = new EtcdClient({ endpoints: ['http://127.0.0.1:1', ...cluster.endpoints], clock, logger: silentLogger });
  });
  afterAll(async () => {
    await client.close();
    await cluster.stop();
  });
  const put = (key: string, value: string) =>
    client.txn({ compare: [], success: [{ kind: 'put', key, value: Buffer.from(value) }], failure: [] });

  test('reads what the etcd3 package writes, and vice versa', async () => {
    const other = new Etcd3({ hosts: [...cluster.endpoints] });
    await put('/shared/ours', 'ü');
    expect(await other.get('/shared/ours').string()).toBe('ü');
    await other.put('/shared/theirs').value('x');
    const { items, count } = await client.range({ key: '/shared/', rangeEnd: Buffer.from('/shared0') });
    expect(items.map((item) => [item.key, item.value.toString()])).toEqual([
      ['/shared/ours', 'ü'],
      ['/shared/theirs', 'x'],
    ]);
    expect(count).toBe(2);
    other.close();
  });

  test('a transaction with a false condition changes nothing and returns the present value', async () => {
    const { revision } = await put('/txn', '1');
    const attempt = (equals: number) =>
      client.txn({
        compare: [{ key: '/txn', target: 'modRevision', equals }],
        success: [{ kind: 'put', key: '/txn', value: Buffer.from('2') }],
        failure: [{ kind: 'get', key: '/txn' }],
      });
    const lost = await attempt(revision - 1);
    expect([lost.succeeded, must(lost.found[0], 'found').value.toString(), lost.found[0]?.modRevision]).toEqual([
      false,
      '1',
      revision,
    ]);
    expect((await attempt(revision)).succeeded).toBe(true);
  });

  test('past revisions can be read until they are compacted', async () => {
    const first = await put('/past', '1');
    const second = await put('/past', '2');
    expect((await client.range({ key: '/past', revision: first.revision })).items[0]?.value.toString()).toBe('1');
    await client.compact(second.revision);
    await expect(client.range({ key: '/past', revision: first.revision })).rejects.toMatchObject({ code: 'compacted' });
    await expect(client.range({ key: '/past', revision: second.revision + 100 })).rejects.toMatchObject({
      code: 'futureRevision',
    });
    const gone = new Promise<number>((resolve) => {
      client.watch(
        { key: '/past', startRevision: first.revision },
        { onEvents: () => undefined, onProgress: () => undefined, onCompacted: resolve },
      );
    });
    expect(await gone).toBe(second.revision);
  });

  test('a revision that is too large for one message is delivered completely', async () => {
    const { revision } = await put('/big/start', '');
    const received = new Promise<readonly KeyEvent[]>((resolve) => {
      const watch = client.watch(
        { key: '/big/', rangeEnd: Buffer.from('/big0'), startRevision: revision + 1 },
        {
          onEvents: (events) => {
            watch.cancel();
            resolve(events);
          },
          onProgress: () => undefined,
          onCompacted: () => undefined,
        },
      );
    });
    const value = Buffer.alloc(300_000, 'x');
    await client.txn({
      compare: [],
      success: ['a', 'b', 'c', 'd'].map((name) => ({ kind: 'put', key: `/big/${name}`, value })),
      failure: [],
    });
    expect((await received).map((event) => [event.key, event.value?.length])).toEqual(
      ['a', 'b', 'c', 'd'].map((name) => [`/big/${name}`, 300_000]),
    );
  });

  test('lease ids keep all 64 bits', async () => {
    const other = new Etcd3({ hosts: [...cluster.endpoints] });
    // The first bits of an ID that etcd chooses come from the member's ID, so they can be zero.
    const chosen = await client.leaseGrant(600);
    expect((await other.leaseClient.leaseLeases()).leases).toEqual([{ ID: String(chosen) }]);
    const id = 2n ** 62n + 1n;
    await other.leaseClient.leaseGrant({ TTL: 600, ID: String(id) });
    other.close();
    const written = await client.txn({
      compare: [],
      success: [{ kind: 'put', key: '/leased', value: Buffer.from('x'), lease: id }],
      failure: [],
    });
    expect(written.succeeded).toBe(true);
    expect(await client.leaseKeepAlive(id)).toBe(true);
    expect(await client.leaseKeepAlive(id + 1n)).toBe(false);
  });

  test('a call can be cancelled', async () => {
    await expect(client.range({ key: '/x' }, { signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'cancelled',
    });
  });
});

describeWith(hostFeature('etcd', etcdAvailable))('EtcdClient over TLS', () => {
  test('a client certificate is required and verified against the CA', async () => {
    const validity = { notBeforeMs: clock.nowMs() - 60_000, notAfterMs: clock.nowMs() + 3_600_000 };
    const ca = await createCa('etcd-ca', validity.notBeforeMs, validity.notAfterMs);
    const pair = await createCertificate(ca, {
      commonName: 'member',
      usages: ['server auth', 'client auth'],
      ipAddresses: ['127.0.0.1'],
      ...validity,
    });
    const tls = { ca: Buffer.from(ca.certPem), cert: Buffer.from(pair.certPem), key: Buffer.from(pair.keyPem) };
    const cluster = await EtcdCluster.start(1, tls);
    const other = await createCa('other', validity.notBeforeMs, validity.notAfterMs);
    const mistrusting = new EtcdClient({
      endpoints: cluster.endpoints,
      tls: { ...tls, ca: Buffer.from(other.certPem) },
      clock,
      logger: silentLogger,
    });
    const known = new EtcdClient({ endpoints: cluster.endpoints, tls, clock, logger: silentLogger });
    const unknown = new EtcdClient({ endpoints: cluster.endpoints, tls: { ca: tls.ca }, clock, logger: silentLogger });
    try {
      expect((await known.range({ key: '/x' })).revision).toBeGreaterThan(0);
      await expect(unknown.range({ key: '/x' }, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'unavailable' });
      await expect(mistrusting.range({ key: '/x' }, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'unavailable' });
    } finally {
      await Promise.all([known.close(), unknown.close(), mistrusting.close()]);
      await cluster.stop();
    }
  });
});
