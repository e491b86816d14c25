import type { StoreMember } from '../../../etcd/status/raft-state.ts';
import { EtcdSamples } from './etcd-samples.ts';
import { etcdStatus } from './etcd-status.ts';

type Role = NonNullable<StoreMember['raft']>['role'];

function member(
  id: string,
  role: Role,
  term: number,
  leader: string,
  terms: readonly number[],
  commit: number,
): StoreMember {
  return {
    id,
    name: `m${id}`,
    isLearner: false,
    status: { version: '3.6.0', leader, term, commit, applied: commit },
    raft: { role, vote: leader, lastIndex: terms.length, entries: terms.map((one, i) => [i + 1, one, i * 10]) },
  };
}

const silent = (id: string): StoreMember => ({ id, name: `m${id}`, isLearner: false });

/** Renders one line per member: name, state, vote and the terms of its log. Uncommitted entries are in brackets. */
function drawn(...views: readonly (readonly StoreMember[])[]): readonly string[] {
  const frames = new EtcdSamples();
  views.forEach((members, at) => frames.add({ at, members }));
  const frame = frames.at(views.length);
  if (frame === undefined) throw new Error('no frame');
  const { headline, members } = etcdStatus(frame);
  return [
    headline.en,
    headline.ko,
    ...members.map(({ member: { name }, isLeader, state, vote, cells }) => {
      const log = cells
        ?.map((cell) => (cell === undefined ? '-' : cell.isCommitted ? cell.term : `(${cell.term})`))
        .join('');
      return `${isLeader ? '*' : ' '}${name} ${state.en}, ${vote}: ${log}`;
    }),
  ];
}

const quiet = [
  member('1', 'leader', 1, '1', [1, 1, 1], 3),
  member('2', 'follower', 1, '1', [1, 1, 1], 2),
  member('3', 'follower', 1, '1', [1, 1], 2),
];

test('three members agree on one log', () => {
  expect(drawn(quiet)).toEqual([
    '`m1` is the leader in term 1. An entry is committed when 2 of 3 members have it.',
    '`m1` 멤버가 임기 1의 리더입니다. 3개 중 2개가 저장하면 커밋됩니다.',
    '*m1 leader, m1: 111--------',
    ' m2 follower, m1: 111--------',
    ' m3 follower, m1: 11---------',
  ]);
});

test('a partitioned leader keeps its last state while a new one takes over', () => {
  const others = [member('2', 'leader', 2, '2', [1, 1, 1, 2, 2], 4), member('3', 'follower', 2, '2', [1, 1, 1, 2], 3)];
  expect(drawn(quiet, [silent('1'), ...others])).toEqual([
    '`m2` is the leader in term 2. `m1` cannot be reached and cannot commit entries.',
    '`m2` 멤버가 임기 2의 리더입니다. `m1` 멤버는 연결되지 않아 엔트리를 커밋할 수 없습니다.',
    ' m1 unreachable, m1: 111--------',
    '*m2 leader, m2: 1112(2)------',
    ' m3 follower, m2: 1112-------',
  ]);
  // The API server can reach this member, but its peers cannot. Its last entry stays uncommitted in the old term.
  const alone = member('1', 'leader', 1, '1', [1, 1, 1, 1], 3);
  expect(drawn([alone, ...others]).slice(2)).toEqual([
    ' m1 leader, m1: 111(1)-------',
    '*m2 leader, m2: 1112(2)------',
    ' m3 follower, m2: 1112-------',
  ]);
});

test('reports lost quorum, a running election and a single member', () => {
  const [first = silent('1')] = quiet;
  expect(drawn([member('1', 'preCandidate', 2, '', [1], 1), silent('2'), silent('3')])[0]).toBe(
    'No quorum: 1 of 3 members respond, and writes need 2.',
  );
  const candidates = ['1', '2', '3'].map((id) => member(id, 'candidate', 3, '', [1], 1));
  expect(drawn(candidates)[0]).toBe('A leader election is in progress.');
  expect(drawn([first])[0]).toBe('`m1` is the only etcd member, so the data is not replicated.');
});

test('members of upstream etcd report only their status', () => {
  const others = quiet.map(({ raft: _, ...rest }) => rest);
  expect(drawn(others).slice(2)).toEqual([
    '*m1 leader, undefined: undefined',
    ' m2 follower, undefined: undefined',
    ' m3 follower, undefined: undefined',
  ]);
});
