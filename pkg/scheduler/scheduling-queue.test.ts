import { describe, expect, test } from '@jest/globals';
import { VirtualClock } from '../base/clock.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { SchedulingQueue } from './scheduling-queue.ts';

function pod(name: string, priority = 0): Pod {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers: [], priority }, status: {} };
}

function make(): { readonly clock: VirtualClock; readonly queue: SchedulingQueue; readonly signal: AbortSignal } {
  const clock = new VirtualClock();
  const queue = new SchedulingQueue(
    {
      initialBackoffMs: 1000,
      maxBackoffMs: 10_000,
      unschedulableMaxMs: 300_000,
      worthRetry: (event, rejectedBy) => event === 'node-added' && rejectedBy.includes('NodeName'),
    },
    clock,
  );
  return { clock, queue, signal: new AbortController().signal };
}

describe('SchedulingQueue', () => {
  test('highest priority first, then oldest', async () => {
    const { clock, queue, signal } = make();
    queue.add('a', pod('a'));
    clock.advance(1);
    queue.add('b', pod('b'));
    queue.add('c', pod('c', 10));
    expect([(await queue.pop(signal))?.key, (await queue.pop(signal))?.key, (await queue.pop(signal))?.key]).toEqual([
      'c',
      'a',
      'b',
    ]);
  });

  test.each(['rejected', 'not bound'])('a pod that was %s goes behind pods that arrived meanwhile', async (how) => {
    const { clock, queue, signal } = make();
    queue.add('old', pod('old'));
    const entry = await queue.pop(signal);
    clock.advance(1);
    queue.add('new', pod('new'));
    clock.advance(1);
    if (how === 'rejected') queue.reject('old', pod('old'), ['NodeName']);
    else if (entry !== undefined) queue.failed(entry, pod('old'));
    queue.event('node-added');
    clock.advance(1000);
    expect([await queue.pop(signal), await queue.pop(signal)]).toMatchObject([
      { key: 'new' },
      { key: 'old', addedMs: 0 },
    ]);
  });

  test('rejections do not lengthen the back-off after an error', async () => {
    const { clock, queue, signal } = make();
    queue.add('a', pod('a'));
    for (const rejectedBy of [['NodeName'], ['NodeName'], ['NodeName'], []]) {
      await queue.pop(signal);
      queue.reject('a', pod('a'), rejectedBy);
      queue.event('node-added');
    }
    clock.advance(1000);
    expect(queue.sizes.active).toBe(1);
  });

  test('an unschedulable pod waits for an event of the plugin that rejected it, then for its back-off', async () => {
    const { clock, queue, signal } = make();
    queue.add('a', pod('a'));
    await queue.pop(signal);
    queue.reject('a', pod('a'), ['NodeName']);
    queue.event('pod-deleted');
    expect(queue.sizes).toEqual({ active: 0, backoff: 0, unschedulable: 1 });
    queue.event('node-added');
    expect(queue.sizes).toEqual({ active: 0, backoff: 1, unschedulable: 0 });
    clock.advance(999);
    expect(queue.sizes.active).toBe(0);
    clock.advance(1);
    expect(queue.sizes.active).toBe(1);
  });

  test('the back-off of an unschedulable pod ends early when no other pod waits', async () => {
    const { clock, queue, signal } = make();
    for (const key of ['old', 'urgent', 'broken']) {
      queue.add(key, pod(key, key === 'urgent' ? 10 : 0));
      clock.advance(1);
    }
    for (let i = 0; i < 3; i++) {
      const key = (await queue.pop(signal))?.key ?? '';
      queue.reject(key, pod(key, key === 'urgent' ? 10 : 0), key === 'broken' ? [] : ['NodeName']);
    }
    const waiting = queue.pop(signal);
    queue.event('node-added');
    queue.add('new', pod('new'));
    const order = [await waiting, await queue.pop(signal), await queue.pop(signal)].map((entry) => entry?.key);
    expect(order).toEqual(['new', 'urgent', 'old']);
    expect(queue.sizes).toEqual({ active: 0, backoff: 1, unschedulable: 0 });
    const last = queue.pop(signal);
    clock.advance(1000);
    expect((await last)?.key).toBe('broken');
    expect(clock.pendingTimers).toBe(0);
  });

  test('a pod whose preemption failed waits for its whole back-off', async () => {
    const { clock, queue, signal } = make();
    queue.add('a', pod('a'));
    await queue.pop(signal);
    queue.reject('a', pod('a'), ['NodeName']);
    let popped = false;
    const next = queue.pop(signal).then(() => {
      popped = true;
    });
    queue.retry('a');
    await clock.advanceAsync(999);
    expect(popped).toBe(false);
    await clock.advanceAsync(1);
    await next;
  });

  test('a pod that cannot be bound is tried again after a delay that doubles', async () => {
    const { clock, queue, signal } = make();
    queue.add('a', pod('a'));
    for (const delayMs of [1000, 2000, 4000]) {
      const entry = await queue.pop(signal);
      queue.done('a');
      if (entry !== undefined) queue.failed(entry, pod('a'));
      clock.advance(delayMs - 1);
      expect(queue.sizes).toEqual({ active: 0, backoff: 1, unschedulable: 0 });
      clock.advance(1);
      expect(queue.sizes.active).toBe(1);
    }
  });

  test('an event during the cycle is not lost', async () => {
    const { queue, signal } = make();
    queue.add('a', pod('a'));
    await queue.pop(signal);
    queue.event('node-added');
    queue.reject('a', pod('a'), ['NodeName']);
    expect(queue.sizes.unschedulable).toBe(0);
  });

  test('back-off doubles up to its limit', async () => {
    const { clock, queue, signal } = make();
    queue.add('a', pod('a'));
    for (const seconds of [1, 2, 4, 8, 10, 10]) {
      await queue.pop(signal);
      queue.reject('a', pod('a'), []);
      clock.advance(seconds * 1000 - 1);
      expect(queue.sizes.active).toBe(0);
      clock.advance(1);
      expect(queue.sizes.active).toBe(1);
    }
  });

  test('a removed pod does not return, and an aborted pop returns undefined', async () => {
    const { clock, queue } = make();
    const stop = new AbortController();
    queue.add('a', pod('a'));
    await queue.pop(stop.signal);
    queue.remove('a');
    queue.reject('a', pod('a'), []);
    clock.advance(60_000);
    expect(queue.sizes).toEqual({ active: 0, backoff: 0, unschedulable: 0 });
    const waiting = queue.pop(stop.signal);
    stop.abort();
    expect(await waiting).toBeUndefined();
    expect(clock.pendingTimers).toBe(0);
  });
});
