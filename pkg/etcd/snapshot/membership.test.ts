import { computeJoinerId, computeMemberId, Membership, type Member, type MemberChange } from './membership.ts';
import { decodeMemberChange, encodeMemberChange, encodeMemberChanges } from '../server/member-change.ts';
import { identifyInCluster, rejectEmptyBootstrap, rejectSecondBootstrap, type RemoteCluster } from '../server/join.ts';

const member = (id: bigint, rest: Partial<Member> = {}): Member => ({
  id,
  name: `e${id}`,
  peerUrls: [`http://10.0.0.${id}:2380`],
  clientUrls: [],
  isLearner: false,
  ...rest,
});
const add = (id: bigint, rest: Partial<Member> = {}, learnersMax = 1): MemberChange => ({
  kind: 'add',
  member: member(id, { name: '', ...rest }),
  learnersMax,
});

function threeMembers(): Membership {
  const membership = new Membership(1n);
  membership.restore([member(1n), member(2n), member(3n)]);
  return membership;
}
function change(membership: Membership, ...changes: readonly MemberChange[]): void {
  for (const one of changes) {
    membership.check(one);
    membership.apply(one);
  }
}

describe('Membership', () => {
  test("rejects invalid changes with upstream's errors", () => {
    const membership = threeMembers();
    const rejection = (one: MemberChange): string => {
      try {
        membership.check(one);
        return 'fine';
      } catch (err) {
        return (err as { code: string }).code;
      }
    };
    expect(rejection(add(3n))).toBe('memberExists');
    expect(rejection(add(4n, { peerUrls: ['http://10.0.0.9:2380', 'http://10.0.0.2:2380'] }))).toBe('peerUrlExists');
    expect(rejection({ kind: 'update', id: 1n, peerUrls: ['http://10.0.0.2:2380'] })).toBe('peerUrlExists');
    expect(rejection({ kind: 'update', id: 1n, peerUrls: ['http://10.0.0.1:2380'] })).toBe('fine');
    expect(rejection({ kind: 'promote', id: 1n })).toBe('memberNotLearner');
    expect(rejection({ kind: 'remove', id: 9n })).toBe('memberNotFound');
    change(membership, add(4n, { isLearner: true }));
    expect(rejection(add(5n, { isLearner: true }))).toBe('tooManyLearners');
    expect(rejection(add(5n, { isLearner: true }, 2))).toBe('fine');
    change(membership, { kind: 'promote', id: 4n });
    expect(membership.voters().map(({ id }) => id)).toEqual([1n, 2n, 3n, 4n]);
  });
  test('a removed id is never reused, and the last voter cannot be removed', () => {
    const membership = threeMembers();
    change(membership, { kind: 'remove', id: 2n }, { kind: 'remove', id: 3n });
    for (const one of [add(2n), { kind: 'remove', id: 2n } as const, { kind: 'update', id: 2n, peerUrls: [] } as const])
      expect(() => membership.check(one)).toThrow('member not found');
    expect(() => membership.check({ kind: 'remove', id: 1n })).toThrow('not enough started members');
    const again = new Membership(1n);
    again.restore(membership.list(), [...membership.removed]);
    expect(again.isRemoved(2n)).toBe(true);
  });
  test('the ID of an added member depends on the current time in seconds', () => {
    const urls = ['http://10.0.0.4:2380'];
    expect(computeJoinerId(urls, 1_700_000_000_999)).toBe(computeMemberId(urls, '1700000000'));
    expect(computeJoinerId(urls, 1_700_000_001_000)).not.toBe(computeJoinerId(urls, 1_700_000_000_000));
  });
});

describe('changes as log entries', () => {
  const big = 0xfedc_ba98_7654_3210n;
  test.each<[string, MemberChange]>([
    ['a voter', add(big)],
    ['a learner', add(big, { isLearner: true }, 3)],
    ['a founder', { kind: 'add', member: member(7n, { clientUrls: ['http://c'] }), learnersMax: Infinity }],
    ['a promotion', { kind: 'promote', id: big }],
    ['a removal', { kind: 'remove', id: big }],
    ['other URLs', { kind: 'update', id: big, peerUrls: ['http://10.0.0.7:1', 'http://10.0.0.8:1'] }],
  ])('%s is decoded as it was encoded', (_, one) => {
    expect(decodeMemberChange(encodeMemberChange(one, 77n))).toMatchObject({ requestId: 77n, changes: [one] });
  });
  test('several at once are decoded in order, with their contexts', () => {
    const changes: readonly MemberChange[] = [add(big), { kind: 'remove', id: 2n }, { kind: 'promote', id: 4n }];
    expect(decodeMemberChange(encodeMemberChanges(changes, 'auto'))).toEqual({
      requestId: 0n,
      changes,
      raft: {
        transition: 'auto',
        changes: [
          { kind: 'addVoter', member: big },
          { kind: 'remove', member: 2n },
          { kind: 'addVoter', member: 4n },
        ],
      },
    });
    expect(decodeMemberChange(Buffer.alloc(0))).toMatchObject({ changes: [], raft: { changes: [] } });
  });
  test("the context is upstream's JSON", () => {
    const data = encodeMemberChange(add(big, { isLearner: true }), 1n).toString('latin1');
    expect(data).toContain(
      '{"id":18364758544493064720,"peerURLs":["http://10.0.0.18364758544493064720:2380"],"isLearner":true,"isPromote":false,"maxLearners":1}',
    );
  });
});

describe('joining', () => {
  const remote: RemoteCluster = {
    clusterId: 5n,
    members: [member(1n), member(2n), member(3n, { name: '' })],
    isRestored: false,
  };
  const flags = (...ids: readonly number[]): Map<string, string[]> =>
    new Map(ids.map((id) => [`e${id}`, [`http://10.0.0.${id}:2380`]]));
  test('finds this member by its peer URLs', () => {
    expect(identifyInCluster('e3', flags(1, 2, 3), remote).id).toBe(3n);
  });
  test('reports a different list of members', () => {
    expect(() => identifyInCluster('e3', flags(1, 3), remote)).toThrow(
      'member count is unequal: --initial-cluster has 2 (e1=http://10.0.0.1:2380, e3=http://10.0.0.3:2380), the cluster has 3',
    );
    expect(() => identifyInCluster('e4', flags(1, 2, 4), remote)).toThrow(
      'does not have member 3 of the cluster ((not started)=http://10.0.0.3:2380)',
    );
  });
  test('an initial member that has already started does not bootstrap again', () => {
    const started = { ...remote, members: [member(1n, { clientUrls: ['http://c'] }), member(2n)] };
    expect(() => rejectSecondBootstrap(1n, started, 5n)).toThrow('member 1 has already been bootstrapped');
    expect(() => rejectSecondBootstrap(4n, started, 5n)).toThrow('already been bootstrapped');
    rejectSecondBootstrap(2n, started, 5n);
    rejectSecondBootstrap(1n, started, 6n);
  });
  test('an empty initial member does not start alongside a restored one', () => {
    expect(() => rejectEmptyBootstrap({ ...remote, isRestored: true }, 5n)).toThrow(
      'restore the same snapshot for this member',
    );
    rejectEmptyBootstrap({ ...remote, isRestored: true }, 6n);
    rejectEmptyBootstrap(remote, 5n);
  });
});
