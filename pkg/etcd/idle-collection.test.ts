import { VirtualClock } from '../base/clock.ts';
import { collectWhenMemberIdle } from './idle-collection.ts';

test('a member collects the garbage of a compaction once only Leases are renewed', async () => {
  const clock = new VirtualClock();
  const member = { appliedIndex: 0, state: { store: { bytes: 2 ** 33 } } };
  const stop = new AbortController();
  let collections = 0;
  const running = collectWhenMemberIdle(member, clock, { signal: stop.signal }, () => collections++);
  const runFor = async (seconds: number, entriesPerSecond: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      member.appliedIndex += entriesPerSecond;
      await clock.advanceAsync(1000);
    }
  };

  member.state.store.bytes = 0;
  await runFor(30, 100);
  expect(collections).toBe(0);
  await runFor(30, 2);
  expect(collections).toBe(1);
  stop.abort();
  await running;
});
