import { until } from './until.ts';

test('returns the first result that is neither undefined nor false', async () => {
  const results = [undefined, false, 0, 1];
  expect(await until(() => results.shift())).toBe(0);
});

test('passes an error on, unless it is told to retry', async () => {
  const probe = (): Promise<true> => Promise.reject(new Error('refused'));
  await expect(until(probe)).rejects.toThrow(/^refused$/);
  await expect(until('a server', probe, { retriesErrors: true, timeoutMs: 10, details: () => 'log' })).rejects.toThrow(
    'timed out after 0.01 s waiting for: a server\nlog\nlast error: refused',
  );
});
