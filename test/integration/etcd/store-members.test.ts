import { must } from '../../../pkg/base/assert.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import type { StoreMember } from '../../../pkg/etcd/status/raft-state.ts';
import { StoreMembers } from '../../../pkg/etcd/client/store-members.ts';
import { eventually, TestCluster } from './test-cluster.ts';

jest.setTimeout(120_000);

describe('member status reports', () => {
  let cluster: TestCluster;
  let members: StoreMembers;

  beforeAll(async () => {
    cluster = await TestCluster.create();
    cluster.startAll();
    await cluster.waitUntilServing();
    // One address is enough: kubeadm gives each API server that of its own node.
    const [first] = cluster.members;
    members = new StoreMembers({
      endpoints: [cluster.url(must(first, 'a member').clientPort)],
      clock: new SystemClock(),
    });
  });
  afterAll(async () => {
    members.close();
    await cluster.destroy();
  });

  async function check(expected: (all: readonly StoreMember[]) => void): Promise<readonly StoreMember[]> {
    return eventually(async () => {
      const view = await members.look();
      expected(view.members);
      return view.members;
    }, 30_000);
  }

  test('the same log, one leader, and votes', async () => {
    const all = await check((found) => {
      expect(found.map(({ name }) => name)).toEqual(['e1', 'e2', 'e3']);
      const logs = new Set(found.map(({ raft }) => JSON.stringify(raft?.entries)));
      expect([...logs]).toEqual([expect.stringMatching(/^\[\[/)]);
      // The status is a separate request, which a member may have answered before the election, or not at all.
      const leading = found.find(({ raft }) => raft?.role === 'leader');
      expect(found.map(({ status }) => status?.leader)).toEqual(Array(3).fill(must(leading, 'a leader').id));
    });
    const leader = must(
      all.find(({ raft }) => raft?.role === 'leader'),
      'a leader',
    );
    expect(leader.raft?.vote).toBe(leader.id);
    const { raft, status } = leader;
    const [index, term] = must(raft?.entries.at(-1), 'an entry');
    expect([index, term]).toEqual([raft?.lastIndex, status?.term]);
    // A term begins with an empty entry.
    expect(raft?.entries.some(([, , bytes]) => bytes === 0)).toBe(true);
  });

  test('an isolated member still reports that it has no leader', async () => {
    const [, second, third] = cluster.members;
    await cluster.end(must(second, 'a member'), 'SIGKILL');
    await cluster.end(must(third, 'a member'), 'SIGKILL');
    const all = await check((found) => {
      expect(found.find(({ name }) => name === 'e1')?.status?.leader).toBe('');
    });
    expect(all.filter(({ status }) => status === undefined).map(({ name }) => name)).toEqual(['e2', 'e3']);
  });
});
