import { getEventListeners } from 'node:events';
import { Cancellation, linkSignal, onAbort } from './signals.ts';

describe('onAbort', () => {
  test('calls the listeners that were not removed, and a late one immediately', () => {
    const controller = new AbortController();
    const called: string[] = [];
    const [, remove] = ['first', 'removed', 'last'].map((name) => onAbort(controller.signal, () => called.push(name)));
    remove?.();
    controller.abort();
    onAbort(controller.signal, () => called.push('late'));
    expect(called).toEqual(['first', 'last', 'late']);
  });

  test('linked signals share one event listener, which goes with the last of them', () => {
    const parent = new AbortController();
    const links = Array.from({ length: 100 }, () => linkSignal(parent.signal));
    expect(getEventListeners(parent.signal, 'abort')).toHaveLength(1);
    for (const link of links) link.unlink();
    expect(getEventListeners(parent.signal, 'abort')).toHaveLength(0);
    const later = linkSignal(parent.signal);
    parent.abort();
    expect([links[0]?.signal.aborted, later.signal.aborted]).toEqual([false, true]);
  });
});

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
