import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { EtcdCluster, etcdAvailable } from '../../../pkg/etcd/client/etcd-cluster.fixture.ts';
import { compactRound } from '../../../pkg/apiserver/storage/compactor.ts';
import type { StoreContext } from '../../../pkg/apiserver/storage/store-context.ts';
import { createValueCodec } from '../../../pkg/apiserver/storage/value-codec.ts';

describeWith(hostFeature('etcd', etcdAvailable))('compaction among several apiservers', () => {
  test('one server wins each round and compacts to the revision of the previous round; the others learn it', async () => {
    const cluster = await EtcdCluster.start(1);
    const clock = new SystemClock();
    const client = new EtcdClient({ endpoints: cluster.endpoints, clock, logger: silentLogger });
    const context: StoreContext = {
      client,
      clock,
      logger: silentLogger,
      codec: createValueCodec('application/json'),
      root: '/registry',
    };
    const put = async () =>
      (await client.txn({ compare: [], success: [{ kind: 'put', key: '/x', value: Buffer.from('x') }], failure: [] }))
        .revision;
    try {
      let one = await compactRound(context, { round: 0, revision: 0 });
      expect(one).toMatchObject({ round: 1 });
      let two = await compactRound(context, { round: 0, revision: 0 });
      expect(two).toMatchObject({ round: 1 });
      const old = await put();
      one = await compactRound(context, one);
      expect(one).toMatchObject({ round: 2, compacted: expect.any(Number) as number });
      expect((await client.range({ key: '/x', revision: old })).items).toHaveLength(1);
      two = await compactRound(context, two);
      expect(two).toMatchObject({ round: 2, compacted: one.compacted });
      await put();
      two = await compactRound(context, two);
      expect(two.round).toBe(3);
      await expect(client.range({ key: '/x', revision: old })).rejects.toMatchObject({ code: 'compacted' });
    } finally {
      await client.close();
      await cluster.stop();
    }
  });
});
