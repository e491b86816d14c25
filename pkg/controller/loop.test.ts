import { VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { ClientError } from '../client/client-error.ts';
import type { ControllerContext } from './contracts.ts';
import { ControllerLoop } from './loop.ts';

function rejection(cause: string): ClientError {
  return new ClientError('forbidden', 'no', {
    status: 403,
    reason: 'Forbidden',
    details: { causes: [{ reason: cause }] },
  });
}

test('does not retry a key whose namespace is terminating, but retries any other error', async () => {
  const clock = new VirtualClock();
  const context = { clock, logger: silentLogger } as unknown as ControllerContext;
  const tried: string[] = [];
  const loop = new ControllerLoop(context, {
    name: 'test',
    waitFor: [],
    reconcile: async (key) => {
      tried.push(key);
      return Promise.reject(rejection(key));
    },
  });
  const stop = new AbortController();
  const done = loop.run(stop.signal);
  loop.queue.add('NamespaceTerminating');
  loop.queue.add('Other');
  await clock.advanceAsync(60_000);
  stop.abort();
  await done;
  expect(tried.filter((key) => key === 'NamespaceTerminating')).toHaveLength(1);
  expect(tried.filter((key) => key === 'Other').length).toBeGreaterThan(2);
});
