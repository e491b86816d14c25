import { VirtualClock } from '../../base/clock.ts';
import type { Step } from '../../base/tracing/step.ts';
import { Journal, journalBytesMax, stepBytesMax } from './journal.ts';
import { Outbox, outboxBytesMax } from './outbox.ts';

const step = (at: number, length: number): Step => ({
  at,
  tookMs: 1,
  process: 'p',
  source: 's',
  name: 'n',
  parts: [{ name: 'a'.repeat(length), tookMs: 1 }],
});

test('the journal keeps the latest steps that fit its limit of bytes, and none that is too large', () => {
  const journal = new Journal(new VirtualClock());
  for (let at = 1; at <= 20; at++) journal.note(step(at, stepBytesMax - 1000));
  journal.note(step(21, stepBytesMax));
  const kept = journal.since(0);
  expect(kept.join('').length).toBeLessThanOrEqual(journalBytesMax);
  expect(kept.map((line) => (JSON.parse(line) as { step: Step }).step.at)).toEqual([13, 14, 15, 16, 17, 18, 19, 20]);
});

test('an outbox that is not read closes at its limit of bytes', async () => {
  const overflowed = jest.fn();
  const outbox = new Outbox([], overflowed);
  const line = 'a'.repeat(outboxBytesMax / 32);
  for (let count = 0; count < 32; count++) outbox.add(line);
  expect(overflowed).not.toHaveBeenCalled();
  outbox.add('a');
  outbox.add('a');
  expect(overflowed).toHaveBeenCalledTimes(1);
  expect(await outbox.next()).toEqual([]);
});
