import type { StoreMember } from '../../base/raft-state.ts';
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

/** Each member on a line: name, state, vote, and its log: terms, in brackets while they do not count. */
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

test('three members with one log', () => {
  expect(drawn(quiet)).toEqual([
    '`m1` leads in term 1. What 2 of 3 have, counts.',
    '`m1` 멤버가 임기 1의 리더입니다. 3개 중 2개가 가지면 확정입니다.',
    '*m1 leads, m1: 111--------',
    ' m2 follows, m1: 111--------',
    ' m3 follows, m1: 11---------',
  ]);
});

test('a leader that is cut off is seen as it was, and the next one leads', () => {
  const others = [member('2', 'leader', 2, '2', [1, 1, 1, 2, 2], 4), member('3', 'follower', 2, '2', [1, 1, 1, 2], 3)];
  expect(drawn(quiet, [silent('1'), ...others])).toEqual([
    '`m2` leads in term 2. `m1` cannot be heard: what it writes alone does not count.',
    '`m2` 멤버가 임기 2의 리더입니다. `m1` 멤버는 응답이 없습니다. 혼자 쓴 것은 확정되지 않습니다.',
    ' m1 does not answer, m1: 111--------',
    '*m2 leads, m2: 1112(2)------',
    ' m3 follows, m2: 1112-------',
  ]);
  // It can be asked, but not by the others: its own entry stays open, and its term is the earlier one.
  const alone = member('1', 'leader', 1, '1', [1, 1, 1, 1], 3);
  expect(drawn([alone, ...others]).slice(2)).toEqual([
    ' m1 leads, m1: 111(1)-------',
    '*m2 leads, m2: 1112(2)------',
    ' m3 follows, m2: 1112-------',
  ]);
});

test('no majority, no leader, nobody else', () => {
  const [first = silent('1')] = quiet;
  expect(drawn([member('1', 'preCandidate', 2, '', [1], 1), silent('2'), silent('3')])[0]).toBe(
    'Only 1 of 3 members answer. Nothing can be written until 2 hear each other.',
  );
  const candidates = ['1', '2', '3'].map((id) => member(id, 'candidate', 3, '', [1], 1));
  expect(drawn(candidates)[0]).toBe('They are choosing a leader.');
  expect(drawn([first])[0]).toBe('`m1` keeps all data alone: there is nobody to agree with.');
});

test('members of another etcd tell their status alone', () => {
  const others = quiet.map(({ raft: _, ...rest }) => rest);
  expect(drawn(others).slice(2)).toEqual([
    '*m1 leads, undefined: undefined',
    ' m2 follows, undefined: undefined',
    ' m3 follows, undefined: undefined',
  ]);
});
