import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { Membership, type Member } from '../snapshot/membership.ts';
import { Removal } from './removal.ts';
import { memberOf } from './testing/servers.ts';

/** The view of `memberId`, after member 1 was removed. */
function afterRemoval(memberId: bigint, remaining: Member[]) {
  const clock = new VirtualClock();
  const membership = new Membership(1n);
  membership.restore(remaining, [1n]);
  const removal = new Removal({ memberId, membership, clock, logger: silentLogger });
  const onLeave = jest.fn();
  removal.done.catch(onLeave);
  removal.membersChanged();
  return { clock, removal, onLeave };
}

test('a removed member stops by itself if two voters remain', async () => {
  const { clock, onLeave } = afterRemoval(1n, [memberOf(2n), memberOf(3n)]);
  await clock.advanceAsync(60_000);
  expect(onLeave).toHaveBeenCalled();
});

test('a removed member runs until the only remaining voter knows of the removal', async () => {
  const { clock, removal, onLeave } = afterRemoval(1n, [memberOf(2n), memberOf(3n, true)]);
  await clock.advanceAsync(60_000);
  expect(onLeave).not.toHaveBeenCalled();
  removal.reportedBy(2n);
  await clock.advanceAsync(60_000);
  expect(onLeave).toHaveBeenCalled();
});

test('only a voter tells a removed member to stop', () => {
  const remaining = [memberOf(2n), memberOf(3n, true)];
  expect(afterRemoval(2n, remaining).removal.rejects(1n)).toBe(true);
  expect(afterRemoval(3n, remaining).removal.rejects(1n)).toBe(false);
});
