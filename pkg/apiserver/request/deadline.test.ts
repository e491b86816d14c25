import type { Exchange } from '../responses/exchange.ts';
import { allowedMs } from './deadline.ts';

describe('the time limit of a request', () => {
  const limit = (timeout: string, requestTimeoutMs: number) =>
    allowedMs(
      {
        info: { resourceRequest: true, verb: 'list', subresource: '', query: new URLSearchParams({ timeout }) },
      } as unknown as Exchange,
      requestTimeoutMs,
    );

  test.each([
    ['', 60_000, 60_000],
    ['5s', 60_000, 5000],
    ['2m', 60_000, 60_000],
    ['0s', 60_000, 60_000],
    ['-5s', 60_000, 60_000],
    ['', 0, undefined],
    ['5s', 0, 5000],
    ['0s', 0, undefined],
  ])('timeout=%s with --request-timeout of %i ms: %p', (timeout, ours, expected) => {
    expect(limit(timeout, ours)).toBe(expected);
  });
});
