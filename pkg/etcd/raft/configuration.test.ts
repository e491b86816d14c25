import { asSet, Configuration } from './configuration.ts';
import { changeOf } from './testing/change-text.ts';
import { plainConf, type ConfState } from './types.ts';

function after(conf: ConfState, ...changes: readonly string[]): ConfState | string {
  let now = new Configuration(conf);
  for (const text of changes) {
    const next = now.changed(asSet(changeOf(text)));
    if (typeof next === 'string') return next;
    now = next;
  }
  return now.state;
}
const three = plainConf([1n, 2n, 3n]);

describe('a change', () => {
  test('of one member is simple', () => {
    expect(after(three, 'addVoter 4')).toEqual(plainConf([1n, 2n, 3n, 4n]));
    expect(after(three, 'auto remove 3')).toEqual(plainConf([1n, 2n]));
    expect(after(three, 'addLearner 4', 'addVoter 4')).toEqual(plainConf([1n, 2n, 3n, 4n]));
    expect(after(three, 'addLearner 3')).toEqual(plainConf([1n, 2n], [3n]));
  });
  test('of several goes through a joint configuration', () => {
    expect(after(three, 'auto addVoter 4 remove 1')).toEqual({
      ...plainConf([2n, 3n, 4n]),
      votersOutgoing: [1n, 2n, 3n],
      autoLeave: true,
    });
    expect(after(three, 'auto addVoter 4 remove 1', '')).toEqual(plainConf([2n, 3n, 4n]));
  });
  test('of one member is joint on request', () => {
    expect(after(three, 'implicit addLearner 4')).toEqual({
      ...plainConf(three.voters, [4n]),
      votersOutgoing: three.voters,
      autoLeave: true,
    });
    expect(after(three, 'explicit remove 1')).toEqual({ ...plainConf([2n, 3n]), votersOutgoing: three.voters });
  });
  test('that demotes a voter makes it a learner only when the joint configuration is left', () => {
    const joint = after(three, 'explicit addLearner 3 addVoter 4');
    expect(joint).toEqual({ ...plainConf([1n, 2n, 4n]), votersOutgoing: three.voters, learnersNext: [3n] });
    expect(after(joint as ConfState, '')).toEqual(plainConf([1n, 2n, 4n], [3n]));
  });
  test('applies the last of several changes to a member', () => {
    expect(after(three, 'auto addLearner 4 addVoter 4', '')).toEqual(plainConf([1n, 2n, 3n, 4n]));
    expect(after(three, 'auto remove 3 addLearner 3', '')).toEqual(plainConf([1n, 2n], [3n]));
    expect(after(three, 'auto addVoter 4 remove 4', '')).toEqual(three);
  });
  test('of member 0 has no effect', () => {
    expect(after(three, 'addVoter 0')).toEqual(three);
    expect(after(three, 'update 2')).toEqual(three);
    expect(after(plainConf([1n], [2n]), 'addLearner 2')).toEqual(plainConf([1n], [2n]));
  });
  test('is rejected while another is in progress, when there is nothing to leave, and when no voter would remain', () => {
    expect(after(three, 'explicit addVoter 4', 'addVoter 5')).toBe('alreadyJoint');
    expect(after(three, 'explicit addVoter 4', 'auto addVoter 5 addVoter 6')).toBe('alreadyJoint');
    expect(after(three, '')).toBe('notJoint');
    expect(after(plainConf([1n]), 'remove 1')).toBe('noVoterLeft');
    expect(after(three, 'auto remove 1 remove 2 remove 3')).toBe('noVoterLeft');
  });
});

test('members, electors and voters', () => {
  const conf = new Configuration({
    voters: [4n, 2n],
    learners: [5n],
    votersOutgoing: [3n, 2n],
    learnersNext: [3n],
    autoLeave: true,
  });
  expect(conf.members).toEqual([2n, 3n, 4n, 5n]);
  expect(conf.electors).toEqual([2n, 3n, 4n]);
  expect([conf.isVoter(3n), conf.isElector(3n), conf.isElector(5n), conf.has(5n), conf.has(6n)]).toEqual([
    false,
    true,
    false,
    true,
    false,
  ]);
  expect(new Configuration(plainConf([])).hasQuorum(() => true)).toBe(false);
});
