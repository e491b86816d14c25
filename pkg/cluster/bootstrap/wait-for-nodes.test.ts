import { VirtualClock } from '../../base/clock.ts';
import { aborted } from '../../base/signals.ts';
import type { ClusterNode } from '../contracts/node.ts';
import { type NodeWait, waitForNodes } from './wait-for-nodes.ts';

test('the nodes are listed once, and a watch reports when they are Ready', async () => {
  const clock = new VirtualClock(0);
  const node = (status: string): object => ({
    metadata: { name: 'w1' },
    status: { conditions: [{ type: 'Ready', status }] },
  });
  const poll = jest.fn(() => Promise.resolve({ metadata: { resourceVersion: '7' }, items: [node('False')] }));
  let hasEnded = false;
  async function* watch(_: unknown, query: unknown, { signal }: { readonly signal: AbortSignal }) {
    expect(query).toEqual({ resourceVersion: '7' });
    await new Promise<void>((resolve) => void clock.after(3_010, resolve));
    yield { type: 'MODIFIED', object: node('True') };
    await aborted(signal);
    hasEnded = true;
  }
  const wait = { poll, client: { watch }, clock, detail: () => undefined, boots: new Map() } as unknown as NodeWait;
  const waiting = waitForNodes([{ name: 'w1', readyTimeoutMs: 60_000 } as ClusterNode], wait);
  // The wait ends with the event, without another timer.
  for (let step = 0; step < 303; step++) await clock.advanceAsync(10);
  await waiting;
  expect([poll.mock.calls.length, hasEnded]).toEqual([1, true]);
});
