import { Cancellation } from './signals.ts';

describe('Cancellation', () => {
  test('aborts signals obtained before and after it is cancelled', () => {
    const cancellation = new Cancellation();
    const reason = new Error('the client has gone');
    const early = cancellation.signal;
    expect([cancellation.aborted, early.aborted]).toEqual([false, false]);
    cancellation.abort(reason);
    expect([cancellation.aborted, early.reason]).toEqual([true, reason]);

    const unasked = new Cancellation();
    unasked.abort(reason);
    expect(unasked.signal.reason).toBe(reason);
  });

  test('keeps its first reason', () => {
    const cancellation = new Cancellation();
    const first = new Error('the time limit has passed');
    cancellation.abort(first);
    cancellation.abort(new Error('the client has gone'));
    expect(cancellation.signal.reason).toBe(first);
  });
});
