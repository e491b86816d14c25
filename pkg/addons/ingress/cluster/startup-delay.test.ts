import { VirtualClock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { waitForClusterStartup } from './startup-delay.ts';

const { signal } = new AbortController();

test.each([
  { situation: 'without the Gateway API', installedAt: Infinity, startedAt: 0, seconds: 20 },
  { situation: 'with the Gateway API', installedAt: 0, startedAt: 0, seconds: 0 },
  { situation: 'until a checkpoint installs the Gateway API', installedAt: 5, startedAt: 0, seconds: 5 },
  { situation: 'not again after a rollback', installedAt: Infinity, startedAt: -30, seconds: 0 },
])('waits for cluster startup: $situation', async ({ installedAt, startedAt, seconds }) => {
  const clock = new VirtualClock(Date.UTC(2026, 0, 1));
  const begunMs = clock.monotonicMs();
  const passed = (): number => (clock.monotonicMs() - begunMs) / 1_000;
  const client = {
    get: () => (passed() >= installedAt ? Promise.resolve({ metadata: {} }) : Promise.reject(new Error('not found'))),
  } as unknown as ApiClient;
  let endedAt: number | undefined;
  void waitForClusterStartup(client, begunMs + startedAt * 1_000, { clock, signal }).then(() => (endedAt = passed()));
  for (let second = 0; second <= 60 && endedAt === undefined; second++) await clock.advanceAsync(1_000);
  // The clock advances in steps of one second.
  expect((endedAt ?? 0) - seconds).toBeLessThanOrEqual(1);
  expect(endedAt).toBeGreaterThanOrEqual(seconds);
});
