import type { AlarmResponse, DeleteRangeResponse, StatusResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { eventually, TestClient } from '../../integration/etcd/test-cluster.ts';
import { expectShedding } from '../../robustness/limits/full-heap.ts';
import { startLimitedEtcd } from '../../robustness/limits/limited-etcd.ts';
import { LimitedServer } from '../../robustness/limits/limited-server.ts';

test('an API server with a full heap sheds load and recovers', async () => {
  await expectShedding(await LimitedServer.withEtcd(60, 64), 64);
});

test('etcd with a full heap raises NOSPACE, and accepts writes after a compaction and a disarm', async () => {
  const heapMb = 32;
  const { etcd, clientPort } = await startLimitedEtcd(60, heapMb);
  const kv = new TestClient(clientPort, 'etcdserverpb.KV');
  const maintenance = new TestClient(clientPort, 'etcdserverpb.Maintenance');
  let keys = 0;
  const putMany = (): Promise<string> => {
    const success = Array.from({ length: 128 }, () => ({ request_put: { key: Buffer.from(`key-${keys++}`) } }));
    return kv.call('Txn', { success }, 30_000).then(
      () => 'ok',
      (err: { details: string }) => err.details,
    );
  };
  try {
    const status = await eventually(() => maintenance.call<StatusResponse>('Status', {}));
    expect(Number(status.dbSizeQuota)).toBe(heapMb * 2 ** 20);
    let outcome = 'ok';
    // This many keys fit the storage quota, but not the heap.
    while (outcome === 'ok' && keys < 300_000) outcome = await putMany();
    expect(outcome).toBe('etcdserver: mvcc: database space exceeded');
    const alarm = await eventually(async () => {
      const { alarms } = await maintenance.call<AlarmResponse>('Alarm', { action: 'GET' });
      expect(alarms).toMatchObject([{ alarm: 'NOSPACE' }]);
      return alarms?.[0];
    });

    const remove = (key: string, end: string): Promise<DeleteRangeResponse> =>
      kv.call('DeleteRange', { key: Buffer.from(key), range_end: Buffer.from(end) }, 30_000);
    const { header } = await remove('key-', 'key.');
    await kv.call('Compact', { revision: header?.revision }, 30_000);
    await maintenance.call('Alarm', { action: 'DEACTIVATE', ...alarm }, 30_000);
    expect(await putMany()).toBe('ok');
  } finally {
    kv.close();
    maintenance.close();
    await etcd.stop();
  }
});
