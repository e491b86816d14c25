import { VirtualClock } from '../clock.ts';
import { HighResolutionTime } from './high-resolution-time.ts';
import { Ring } from '../collections/ring.ts';
import { enableWorkTracking } from './async-work-tracker.ts';
import type { Step, StepRecorder } from './step.ts';
import { traceWork, stopTracing } from './step-scope.ts';
import { workListener } from './work-listener.ts';

class Notes implements StepRecorder {
  wanted = true;
  readonly steps: Step[] = [];
  note(step: Step): void {
    this.steps.push(step);
  }
  onWanted(): void {}
}

beforeAll(enableWorkTracking);

const about = (name: string) => ({ process: 'p', source: 's', name });

test('concurrent operations are traced with their own writes and calls', async () => {
  const notes = new Notes();
  const clock = new VirtualClock();
  const work = (name: string, revision: number): Promise<void> =>
    traceWork(
      notes,
      clock,
      async () => {
        await Promise.resolve();
        workListener.onResponse?.('POST', { metadata: { resourceVersion: String(revision) } });
        await Promise.resolve();
        workListener.called?.(name, 2);
      },
      () => about(name),
    );
  await Promise.all([work('a', 7), work('b', 8)]);
  expect(notes.steps.map(({ name, wrote, parts }) => [name, wrote, parts])).toEqual([
    ['a', [7], [{ name: 'a', tookMs: 2 }]],
    ['b', [8], [{ name: 'b', tookMs: 2 }]],
  ]);
});

test('without a subscriber, no step is described and the listeners are removed', async () => {
  const notes = new Notes();
  const clock = new VirtualClock();
  await traceWork(
    notes,
    clock,
    async () => undefined,
    () => undefined,
  );
  expect(notes.steps).toEqual([]);
  expect(workListener.onResponse).toBeDefined();
  notes.wanted = false;
  const describe = (): never => {
    throw new Error('no subscriber');
  };
  expect(await traceWork(notes, clock, async () => 5, describe)).toBe(5);
  stopTracing();
  expect(workListener).toMatchObject({ onResponse: undefined, called: undefined });
});

test('high-resolution time uses monotonic fractions and follows wall clock jumps', () => {
  let [wall, monotonic] = [1000, 0.25];
  const time = new HighResolutionTime({
    nowMs: () => wall,
    monotonicMs: () => monotonic,
    after: () => ({ cancel: () => undefined }),
  });
  expect(time.nowMs()).toBe(1000);
  [wall, monotonic] = [1001, 1.125];
  expect(time.nowMs()).toBe(1001);
  monotonic = 1.5;
  expect(time.nowMs()).toBe(1001.375);
  [wall, monotonic] = [500, 2.5];
  expect(time.nowMs()).toBe(500);
});

test('a ring keeps the most recent items, oldest first', () => {
  const ring = new Ring<number>(3);
  for (const item of [1, 2]) ring.push(item);
  expect(ring.items()).toEqual([1, 2]);
  for (const item of [3, 4, 5]) ring.push(item);
  expect(ring.items()).toEqual([3, 4, 5]);
});
