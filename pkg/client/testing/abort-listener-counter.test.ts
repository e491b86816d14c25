import { linkSignal } from '../../base/signals.ts';
import { AbortListenerCounter } from './abort-listener-counter.ts';

test('counts event listeners and signals that were never unlinked', () => {
  const counter = new AbortListenerCounter();
  try {
    const { signal } = new AbortController();
    signal.addEventListener('abort', () => undefined);
    for (let i = 0; i < 5; i++) linkSignal(signal);
    linkSignal(signal).unlink();
    expect(counter.most).toBe(6);
  } finally {
    counter.restore();
  }
});
