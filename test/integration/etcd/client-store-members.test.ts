import { SystemClock } from '../../../pkg/base/clock.ts';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { EtcdCluster, etcdAvailable } from '../../../pkg/etcd/client/etcd-cluster.fixture.ts';
import { StoreMembers } from '../../../pkg/etcd/client/store-members.ts';

const isOurs = (process.env['COXSWAIN_TEST_ETCD'] ?? '').includes('coxswain');

testWith(hostFeature('etcd', etcdAvailable))(
  'any etcd reports its status, and only ours reports its log',
  async () => {
    const cluster = await EtcdCluster.start(1);
    const members = new StoreMembers({ endpoints: cluster.endpoints, clock: new SystemClock() });
    try {
      const { members: found } = await members.look();
      expect(found).toHaveLength(1);
      const [member] = found;
      expect(member).toMatchObject({ name: 'm0', isLearner: false, status: { leader: member?.id } });
      expect(member?.status?.commit).toBeGreaterThan(0);
      expect(member?.raft !== undefined).toBe(isOurs);
      expect(members.look()).toBe(members.look());
    } finally {
      members.close();
      await cluster.stop();
    }
  },
  60_000,
);
