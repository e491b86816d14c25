import { VirtualClock } from '../../base/clock.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { poll } from './poll.ts';

test('a check that outlasts the timeout is followed by another', async () => {
  const clock = new VirtualClock(0);
  let checks = 0;
  const check = (): boolean | Promise<boolean> =>
    ++checks > 1 || new Promise((resolve) => void clock.after(5_000, () => resolve(false)));
  const result = poll(check, 1_000, 10, clock);
  await advanceSeconds(clock, 7);
  expect(await result).toBe(true);
});
