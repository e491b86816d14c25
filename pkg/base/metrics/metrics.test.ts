import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { createRegistry } from './metrics.ts';

const lags = async (register: ReturnType<typeof createRegistry>): Promise<readonly number[]> =>
  [...(await register.metrics()).matchAll(/^nodejs_eventloop_lag_(?:\w+_)?seconds (\S+)$/gm)].map(([, value]) =>
    Number(value),
  );

test('event loop lag is recorded between two scrapes', async () => {
  const register = createRegistry();
  const first = await lags(register);
  expect(first).toHaveLength(8);
  expect(Math.max(...first)).toBeLessThan(1e6);
  const end = performance.now() + 150;
  await delay(30);
  while (performance.now() < end);
  await delay(30);
  expect(Math.max(...(await lags(register)))).toBeGreaterThan(0.05);
});
