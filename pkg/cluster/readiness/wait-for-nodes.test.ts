import { VirtualClock } from '../../base/clock.ts';
import { aborted } from '../../base/signals.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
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

/** Waits for the node w1 until the timeout, while the API server has these Nodes. */
async function timeOutWith(items: readonly object[]) {
  const clock = new VirtualClock(0);
  const details = new Set<string>();
  const poll = () => Promise.resolve({ metadata: { resourceVersion: '7' }, items });
  const wait = { poll, client: { watch: () => [] }, clock, detail: details.add.bind(details), boots: new Map() };
  const node = { name: 'w1', readyTimeoutMs: 60_000, kubeletLog: 'read the log' } as ClusterNode;
  const failure = waitForNodes([node], wait as unknown as NodeWait).catch((err: unknown) => err);
  for (let second = 0; second < 120; second++) await clock.advanceAsync(1_000);
  return { error: await failure, details: [...details] };
}

test('the progress names a node without a Node object, and the error says how to register it', async () => {
  const { error, details } = await timeOutWith([]);
  expect(details).toEqual(['0 of 1', '0 of 1; w1 is not registered']);
  expect(error).toMatchObject({
    message: 'not Ready: w1: it is not registered',
    fix: expect.stringMatching(/^read the log; .*"coxswain stop" and "coxswain start"/),
  });
});

test('the error for a registered node only refers to its log', async () => {
  const { error, details } = await timeOutWith([{ metadata: { name: 'w1' } }]);
  expect(details).toEqual(['0 of 1']);
  expect(error).toMatchObject({ message: 'not Ready: w1: its kubelet has not reported', fix: 'read the log' });
});
