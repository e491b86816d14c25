import { VirtualClock } from '../../../base/clock.ts';
import { RunningClock } from './running-clock.ts';

const hourMs = 3_600_000;

let source: VirtualClock;
let clock: RunningClock;
let fired: string[];
const note = (name: string) => () => void fired.push(`${name} at ${clock.nowMs()}`);

beforeEach(() => {
  source = new VirtualClock(1000);
  clock = new RunningClock(source, 5000);
  fired = [];
});

test('follows the source clock and fires timers on time', () => {
  source.advance(10);
  clock.after(30, note('later'));
  clock.after(20, note('first'));
  clock.after(25, note('cancelled')).cancel();
  source.advance(100);
  expect([clock.nowMs(), fired]).toEqual([5110, ['first at 5030', 'later at 5040']]);
});

test('a jump fires the timers that are due and moves later ones closer', () => {
  clock.after(2 * hourMs, note('in two hours'));
  clock.after(60_000, note('in a minute'));
  clock.jump(hourMs);
  expect(fired).toEqual([`in a minute at ${5000 + hourMs}`]);
  source.advance(hourMs - 1);
  expect(fired).toHaveLength(1);
  source.advance(1);
  expect(fired[1]).toBe(`in two hours at ${5000 + 2 * hourMs}`);
});

test('keeps firing a timer that reschedules itself', () => {
  const beat = (): void => {
    note('beat')();
    if (fired.length < 4) clock.after(10, beat);
  };
  clock.after(10, beat);
  source.advance(100);
  expect(fired).toEqual(['beat at 5010', 'beat at 5020', 'beat at 5030', 'beat at 5040']);
});

test('fires timers once after a suspend, and ignores a system clock that is set back', () => {
  let daytimeMs = 0;
  const systemClock = {
    nowMs: () => source.nowMs() + daytimeMs,
    monotonicMs: () => source.monotonicMs(),
    after: (delayMs: number, callback: () => void) => source.after(delayMs, callback),
  };
  clock = new RunningClock(systemClock, 0);
  clock.after(10, note('heartbeat'));
  daytimeMs = hourMs;
  source.advance(10);
  expect(fired).toEqual([`heartbeat at ${hourMs + 10}`]);
  daytimeMs = 0;
  clock.after(10, note('next'));
  source.advance(10);
  expect(fired[1]).toBe(`next at ${hourMs + 20}`);
});
