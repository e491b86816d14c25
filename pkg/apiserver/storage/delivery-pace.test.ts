import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Channel } from '../../base/collections/channel.ts';
import { VirtualClock } from '../../base/clock.ts';
import { DeliveryPace } from './delivery-pace.ts';

/** Runs all pending callbacks without advancing time. */
async function settle(): Promise<void> {
  for (let i = 0; i < 5; i++) await turn();
}

test('delivers the first change immediately, and batches the next ones for as long as that took', async () => {
  const clock = new VirtualClock(0);
  const channel = new Channel<number>(10, new DeliveryPace(clock).schedule);
  const received: number[][] = [];
  const consumer = (async () => {
    let now: number[] = [];
    for await (const item of channel) {
      if (now.push(item) === 1) {
        received.push(now);
        setImmediate(() => {
          now = [];
        });
      }
      // Delivery takes 20 ms.
      if (item === 1) await clock.advance(20);
    }
  })();
  await settle();
  channel.push(1);
  await settle();
  for (const item of [2, 3, 4]) {
    channel.push(item);
    await settle();
  }
  expect(received).toEqual([[1]]);
  await clock.advance(19);
  await settle();
  expect(received).toEqual([[1]]);
  await clock.advance(1);
  await settle();
  expect(received).toEqual([[1], [2, 3, 4]]);
  channel.push(5);
  await settle();
  expect(received.at(-1)).toEqual([5]);
  channel.close();
  await consumer;
  expect(clock.pendingTimers).toBe(0);
});

test('other requests run before all of many watchers have been woken', async () => {
  const { schedule } = new DeliveryPace(new VirtualClock(0));
  let woken = 0;
  for (let i = 0; i < 100; i++) schedule(() => woken++);
  await turn();
  expect(woken).toBeGreaterThan(0);
  expect(woken).toBeLessThan(100);
  for (let i = 0; i < 20; i++) await turn();
  expect(woken).toBe(100);
});

test('on a busy server, a delivery to many watchers takes few turns and is followed by a short pause', async () => {
  let nowMs = 0;
  const pauses: number[] = [];
  const { schedule } = new DeliveryPace({
    monotonicMs: () => nowMs,
    after: (delayMs) => (pauses.push(delayMs), { cancel: () => undefined }),
  });
  let [woken, turns] = [0, 0];
  for (let i = 0; i < 1000; i++) schedule(() => woken++);
  for (; pauses.length === 0; turns++) {
    await turn();
    // Requests take this long in each turn.
    nowMs += 100;
  }
  expect(woken).toBe(1000);
  expect(turns).toBeLessThan(10);
  expect(pauses).toEqual([100]);
});
