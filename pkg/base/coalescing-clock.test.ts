import { VirtualClock } from './clock.ts';
import { CoalescingClock } from './coalescing-clock.ts';

test('timers due in the same five seconds fire together, and periodic timers keep their period', () => {
  const clock = new VirtualClock(1300);
  const ticks = new CoalescingClock(clock);
  const ran: string[] = [];
  const note = (name: string) => (): void => void ran.push(`${name} ${clock.nowMs()}`);
  const repeat = (): void => {
    note('a')();
    clock.advance(40);
    ticks.after(10_000, repeat);
  };
  ticks.after(10_000, repeat);
  clock.advance(2700);
  ticks.after(10_000, note('b'));
  const cancelled = ticks.after(10_000, note('c'));
  ticks.after(300, note('short'));
  expect(clock.pendingTimers).toBe(2);
  cancelled.cancel();
  clock.advance(32_000);
  expect(ran).toEqual(['short 4300', 'a 15000', 'b 15040', 'a 25000', 'a 35000']);
});

test('a cancelled timer leaves nothing pending', () => {
  const clock = new VirtualClock();
  const ticks = new CoalescingClock(clock);
  const timer = ticks.after(20_000, () => undefined);
  timer.cancel();
  timer.cancel();
  expect(clock.pendingTimers).toBe(0);
  let count = 0;
  ticks.after(20_000, () => count++);
  clock.advance(20_000);
  expect(count).toBe(1);
});
